import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import { Histogram } from '../../src/shared/results/histogram.ts'
import type { Point } from '../../src/shared/results/summary.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { sampleOf, specOf, tallyOf } from '../contract/fixtures.ts'
import { randomOf } from '../main/node/virtual-time.ts'
import { onlyWorkload } from '../../src/shared/task/workload.ts'

/** Points as a master makes them: two nodes with 50 iterations per second each, and widely spread log-normal times. */
export function measuredPoints(seconds: number, stepCount: number): Point[] {
  const random = randomOf(1)
  const histogram = new Histogram()
  const times = (count: number, medianUs: number): Uint8Array => {
    histogram.clear()
    for (let i = 0; i < count; i++)
      histogram.record(
        medianUs * Math.exp(0.8 * Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())),
      )
    return histogram.encode()
  }
  const spec = specOf({ load: { rate: 100, duration: `${seconds}s` } })
  const aggregate = new RunAggregate(onlyWorkload(spec), taskLoad(spec).load)
  return Array.from({ length: seconds }, (_, second) => {
    for (const node of ['one', 'two']) {
      const steps = Array.from({ length: stepCount }, (__, step) => {
        const requests = 45 + Math.floor(random() * 11)
        const medianUs = 5000 * (step + 1)
        return {
          requests,
          failed: 0,
          statusTimes: 200,
          response: times(requests, medianUs),
          service: times(requests, medianUs),
        }
      })
      const tally = {
        ...tallyOf(50),
        response: times(50, 90_000),
        service: times(50, 90_000),
        lag: times(50, 100),
        steps,
      }
      aggregate.add(node, sampleOf('run', second, { tally }))
    }
    return aggregate.closeSecond(second)
  })
}

/** `length` points from the second `from` on, which repeat the given ones. */
export function repeated(points: readonly Point[], from: number, length: number): Point[] {
  return Array.from({ length }, (_, i) => ({ ...points[(from + i) % points.length]!, atMs: (from + i + 1) * 1000 }))
}
