import { latency } from '../../format.ts'
import { thresholdOf } from '../../task/thresholds/threshold-parser.ts'
import type { ListedTime } from '../run.ts'
import type { SummaryWithoutPoints } from '../summary.ts'

const STORED = [50, 75, 90, 95, 99, 99.9, 99.99] as const

/** At the percentile of the first threshold for all responses, or else of the first for some of them, or else p95. */
export function listedTime(summary: SummaryWithoutPoints): ListedTime {
  const ofScenarios = (summary.scenarios ?? []).flatMap(({ thresholds }) => thresholds)
  const times = [...summary.thresholds, ...ofScenarios].flatMap((result) => {
    const threshold = thresholdOf(result)
    if (threshold?.metric !== 'response' || typeof threshold.stat !== 'number') return []
    const isWhole =
      !ofScenarios.includes(result) && (threshold.step ?? threshold.status ?? threshold.everyMs) === undefined
    const stored = STORED.find((one) => one === threshold.stat)
    if (stored === undefined && !isWhole) return []
    const ms = stored === undefined ? result.value : summary.responseTime[`p${stored}`]
    return [{ isWhole, time: { percentile: threshold.stat, ms } }]
  })
  return (times.find(({ isWhole }) => isWhole) ?? times[0])?.time ?? { percentile: 95, ms: summary.responseTime.p95 }
}

/** `p95 630 ms` */
export function listedTimeText({ percentile, ms }: ListedTime): string {
  return `p${percentile} ${latency(ms)}`
}
