import type { LocationQuery } from 'vue-router'
import type { Finding } from '../../../../shared/results/diagnosis.ts'

/** What the charts of a run mark for a finding. */
export type Evidence = Pick<Finding, 'series' | 'fromMs' | 'toMs'>

/** For a link to the run from another screen. */
export function evidenceQuery({ series, fromMs, toMs }: Evidence): LocationQuery {
  return { series: series.join(), from: String(fromMs), to: String(toMs) }
}

export function evidenceIn({ series, from, to }: LocationQuery): Evidence | null {
  const [fromMs, toMs] = [Number(from), Number(to)]
  return typeof series === 'string' && fromMs <= toMs ? { series: series.split(',').map(Number), fromMs, toMs } : null
}
