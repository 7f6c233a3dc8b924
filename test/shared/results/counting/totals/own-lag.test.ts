import { expect, test } from 'vitest'
import { overviewText } from '../../../../../src/shared/locales/overview.ts'
import { wordsIn } from '../../../../../src/shared/locales/words.ts'
import { ownLagText } from '../../../../../src/shared/overview/generator.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { OpenSecond } from '../../../../../src/shared/results/counting/totals/open-second.ts'
import { Histogram, readCells } from '../../../../../src/shared/results/histogram.ts'
import type { Sample } from '../../../../../src/shared/results/sample.ts'
import { mergeSeconds } from '../../../../../src/shared/results/scenarios/merged-second.ts'
import type { Distribution } from '../../../../../src/shared/results/summary.ts'
import { taskLoad } from '../../../../../src/shared/task/workload/task-load.ts'
import { sampleOf, specOf, tallyOf } from '../../../../contract/fixtures.ts'

function times(ms: number): Uint8Array {
  const histogram = new Histogram()
  if (ms > 0) histogram.recordMany(1000 * ms, 10)
  return histogram.encode()
}

/** All requests are sent 200 ms after they were due. */
function sample(tlsMs: number, scheduleLagMs: number, loopLagMs = 0): Sample {
  const tally = {
    ...tallyOf(10),
    lag: times(200),
    late: times(scheduleLagMs < 1 ? 0 : scheduleLagMs),
    connect: times(tlsMs / 100),
    tls: times(tlsMs),
  }
  const usual = sampleOf('run', 0, { tally })
  return { ...usual, vitals: { ...usual.vitals, scheduleLagMs, loopLagMs } }
}

test('a second tells the own delay of each node from connecting', () => {
  const spec = specOf({ load: { rate: 30, duration: '1s' } })
  const aggregate = new RunAggregate(spec, taskLoad(spec).load)
  aggregate.add('handshake', sample(100, 0.2))
  aggregate.add('late', sample(0, 190))
  aggregate.add('stalled', sample(0, 0, 150))
  const point = aggregate.closeSecond(0)
  expect(point).toMatchObject({ lagP99: 200, ownLagMs: 190, connectMs: 101 })
  expect(point.nodes.map(({ ownLagMs }) => ownLagMs)).toEqual([0.2, 190, 150])
})

test('a second of scenarios has the highest values of those that know them', () => {
  const secondOf = (one: Sample) => {
    const open = new OpenSecond({
      response: new Histogram(),
      service: new Histogram(),
      lag: new Histogram(),
      steps: [],
    })
    const { response, service, lag } = one.tally
    open.add('node', one, { response: readCells(response), service: readCells(service), lag: readCells(lag) })
    return open.close({ second: 0, warmup: false, target: 10 })
  }
  const merged = (...samples: Sample[]) =>
    mergeSeconds(0, samples.map(secondOf), { hasTarget: true, measuredFromMs: 0 }).point
  expect(merged(sample(100, 1), sample(0, 7))).toMatchObject({ ownLagMs: 7, connectMs: 101, nodes: [{ ownLagMs: 7 }] })
  expect(merged(sample(0, 1), sample(0, 7))).not.toHaveProperty('connectMs')
})

test.each([
  ['a slow handshake', 308, 0, 'At most 1.00 ms of'],
  ['a late generator', 308, 290, ''],
  ['a short lag', 3, 0, ''],
  ['an older result', 308, undefined, ''],
])('the schedule lag is explained only if it is long and not ours: %s', (_, p99, own, start) => {
  const generatorDelay = own === undefined ? {} : { generatorDelay: { p50: 0, p90: 0, p95: 0, p99: own } }
  const text = ownLagText({ scheduleLag: { p99 } as Distribution, ...generatorDelay }, wordsIn('en', overviewText))
  expect(text.replace(/ the schedule lag.*/, '')).toBe(start)
})
