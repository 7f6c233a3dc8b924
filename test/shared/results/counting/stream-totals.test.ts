import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../samples.ts'

function encoded(...micros: number[]): Uint8Array {
  const histogram = new Histogram()
  for (const value of micros) histogram.record(value)
  return histogram.encode()
}

const task = spec({ rate: 2, duration: '2s' })
const streamSample = (second: number, chunks: number, first: number[], gaps: number[]) => {
  const made = sample(second, { response: times(2, 5000) })
  return { ...made, tally: { ...made.tally, stream: { chunks, firstChunk: encoded(...first), gap: encoded(...gaps) } } }
}

describe('chunks of streamed responses', () => {
  it('are summed over seconds and nodes, and continue on another master', () => {
    const first = new RunAggregate(task, compileLoad(task.load))
    first.add('a', streamSample(0, 3, [1000, 1000], [10_000]))
    first.add('b', streamSample(0, 2, [1000, 9000], []))
    const second = RunAggregate.restore(task, compileLoad(task.load), first.serialize())
    second.add('a', streamSample(1, 5, [1000, 1000], [10_000, 20_000, 10_000]))
    expect(second.figures.stream()).toMatchObject({
      chunks: 10,
      firstChunk: { p50: 1, max: 9 },
      gap: { p50: 10, max: 20 },
    })
  })

  it('are null if no response was a stream', () => {
    const aggregate = new RunAggregate(task, compileLoad(task.load))
    aggregate.add('a', sample(0, { response: times(2, 5000) }))
    expect(aggregate.figures.stream()).toBeNull()
  })

  it('are refused together with the rest of a damaged sample', () => {
    const aggregate = new RunAggregate(task, compileLoad(task.load))
    const damaged = streamSample(0, 3, [1000], [1000])
    damaged.tally.stream.gap = Uint8Array.of(255, 255, 1)
    expect(() => aggregate.add('a', damaged)).toThrow()
    expect(aggregate.figures.stream()).toBeNull()
    expect(aggregate.ledger().completed).toBe(0)
  })
})
