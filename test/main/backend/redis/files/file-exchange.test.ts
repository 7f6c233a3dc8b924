import { describe, expect, test } from 'vitest'
import { WINDOW_FILES } from '../../../../../src/main/backend/redis/files/file-board.ts'
import { wait } from '../../../../support/until.ts'
import { sinkOf, sourceOf } from '../file-ends.ts'
import { Link, simulateTransfer, useFakeClock, type Sink, type Source } from '../simulated-transfer.ts'

/** What a transfer sends, and how fast. */

useFakeClock()

const sinksOf = (sources: Source[]): Sink[] => sources.map((source) => sinkOf(source))

describe.for(['published', 'stored'])('with %s pieces', (way) => {
  const transfer = (sinks: Sink[][], ...sources: Source[][]) =>
    simulateTransfer(
      way,
      sinks.map((own) => ({ sinks: own })),
      sources.map((own) => ({ sources: own })),
    )

  test('files of every size are sent once for three nodes', async () => {
    const sizes = [20e6, 16_000, 16_001, 0, ...Array.from({ length: 100 }, (_, i) => i + 20)]
    const sources = sizes.map((size) => sourceOf(Buffer.alloc(size)))
    await transfer([sinksOf(sources), sinksOf(sources), sinksOf(sources)], sources)
    expect(sources.map(({ sent }) => sent)).toEqual(sizes)
  })

  test('small files are sent once, also for a node that is too far behind to have asked for them', async () => {
    const large = sourceOf(Buffer.alloc(20e6))
    const small = Array.from({ length: 200 }, (_, i) => sourceOf(Buffer.from(`file ${i}`)))
    const sources = [large, ...small.filter(({ hash }) => hash < large.hash)]
    expect(sources.length).toBeGreaterThan(2 * WINDOW_FILES)
    const [fast, slow] = [sinksOf(sources), sinksOf(sources)]
    const isFarAhead = Promise.withResolvers<void>()
    // Published pieces keep the nodes together, so none gets far ahead.
    if (way === 'published') void wait(2000).then(isFarAhead.resolve)
    fast[0]!.afterAppend = async () => fast[0]!.received > 1e6 && isFarAhead.resolve()
    for (const sink of slow) sink.afterAppend = () => isFarAhead.promise
    await transfer([fast, slow], sources)
    expect(sources.filter(({ sent, bytes }) => sent !== bytes)).toEqual([])
  })

  test('a starter on a slow link leaves most of a file to a worker that has it', async () => {
    const content = Buffer.alloc(10e6)
    const [ofStarter, ofWorker] = [sourceOf(content), sourceOf(content)]
    const read = ofStarter.read.bind(ofStarter)
    ofStarter.read = (offset, length) => wait(length / 100).then(() => read(offset, length))
    await transfer([sinksOf([ofStarter])], [ofStarter], [ofWorker])
    expect(ofStarter.sent).toBeLessThan(1e6)
  })

  test.for([
    ['sender', 150],
    ['receiver', 50],
    ['receiver', 150],
    ['receiver', 300],
  ] as const)('the link of a %s with 100 kB/s and %i ms is used, and heartbeats pass', async ([end, delayMs]) => {
    const [source, link] = [sourceOf(Buffer.alloc(2e6)), new Link(100_000, delayMs)]
    const tookMs = await simulateTransfer(
      way,
      [{ sinks: [sinkOf(source)], ...(end === 'receiver' && { link }) }],
      [{ sources: [source], ...(end === 'sender' && { link }) }],
    )
    expect(link.longestWaitMs).toBeLessThan(450)
    expect(tookMs).toBeLessThan(21_000 + 20 * delayMs)
  })
})
