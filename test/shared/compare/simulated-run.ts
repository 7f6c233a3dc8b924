import { Histogram } from '../../../src/shared/results/histogram.ts'
import { distributionOf } from '../../../src/shared/results/counting/totals/time-figures.ts'
import { heatOf } from '../../../src/shared/results/heat.ts'
import type { Point, Summary } from '../../../src/shared/results/summary.ts'
import { pointOf, summaryOf } from '../../contract/fixtures.ts'
import { random } from '../../renderer/synthetic-run.ts'

/**
 * A simulated run with known statistics: log-normal response times, correlated seconds, and an occasional bad second.
 */
export interface Behaviour {
  seconds: number
  perSecond: number
  medianMs: number
  /** Standard deviation between seconds, on a logarithmic scale. */
  swing: number
  /** Correlation of consecutive seconds. */
  memory: number
  errors: number
}

export const CALM: Behaviour = { seconds: 60, perSecond: 200, medianMs: 20, swing: 0.04, memory: 0.5, errors: 0.01 }

export function simulatedRun(behaviour: Behaviour, seed: number): Summary {
  const rand = random(seed)
  const normal = (): number => Math.sqrt(-2 * Math.log(rand() + 1e-12)) * Math.cos(2 * Math.PI * rand())
  const [whole, second] = [new Histogram(), new Histogram()]
  let deviation = normal() * behaviour.swing
  let failed = 0
  const points: Point[] = Array.from({ length: behaviour.seconds }, (_, i) => {
    deviation = behaviour.memory * deviation + Math.sqrt(1 - behaviour.memory ** 2) * normal() * behaviour.swing
    second.clear()
    let bad = 0
    for (let k = 0; k < behaviour.perSecond; k++) {
      second.record(1000 * behaviour.medianMs * Math.exp(deviation + 0.5 * normal()))
      if (rand() < behaviour.errors) bad++
    }
    whole.merge(second)
    failed += bad
    return {
      ...pointOf((i + 1) * 1000),
      target: behaviour.perSecond,
      planned: behaviour.perSecond,
      started: behaviour.perSecond,
      completed: behaviour.perSecond,
      failed: bad,
      heat: heatOf(second),
    }
  })
  const summary = summaryOf(`run-${seed}`, 'task')
  const total = behaviour.seconds * behaviour.perSecond
  return {
    ...summary,
    points,
    responseTime: distributionOf(whole),
    rate: { target: behaviour.perSecond, achieved: behaviour.perSecond },
    ledger: { ...summary.ledger, planned: total, started: total, completed: total, failed },
    run: { ...summary.run, durationMs: behaviour.seconds * 1000 },
  }
}
