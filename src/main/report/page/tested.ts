import type { SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { stepRowsOf } from '../../../shared/results/views/step-rows.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import type { ReportWords } from './view.ts'

/** How many servers are named. */
const MAX_NAMED = 3

/** The request of a run, or the servers of its steps and scenarios. A script is named with them. */
export function testedText(summary: SummaryWithoutPoints, words: ReportWords): string {
  const { method, servers = [] } = summary.run
  const target = maskUrl(summary.run.target)
  const origin = /^\w+:\/\/[^/?#]+/.exec(target)?.[0]
  if (origin !== undefined && summary.scenarios === undefined && stepRowsOf(summary).length < 2)
    return `${method} ${target}`
  const all = servers.length > 0 || origin === undefined ? servers : [origin]
  const more = all.length > MAX_NAMED ? [words('compare.more', { count: all.length - MAX_NAMED })] : []
  // The target of a script is its file.
  return [...(origin === undefined ? [target] : []), ...all.slice(0, MAX_NAMED), ...more].join(', ')
}
