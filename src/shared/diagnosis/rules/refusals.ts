import { percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Overload } from '../evidence/overload.ts'
import type { Cause, Rule } from './rule.ts'
import { sum } from '../evidence/statistics.ts'
import type { Second } from '../evidence/timeline.ts'

/** The target turned requests away before it got slow. Limiters and broken servers both send 503, so neither is named. */
export const refusals: Rule = {
  name: 'refusals',
  find: (overload) => (overload.slowdown.symptom.kind === 'errors' ? refused(overload) : []),
}

/** A limiter may delay requests before it refuses them. Other causes end like that too, so their rules come first. */
export const lateRefusals: Rule = { name: 'refusals', find: refused }

function refused({ slowdown: { before, after, levels } }: Overload): Cause[] {
  const total = (seconds: readonly Second[], code: string): number => sum(seconds.map(({ statuses }) => statuses[code]))
  const share = (seconds: readonly Second[], code: string): number =>
    total(seconds, code) / sum(seconds.flatMap(({ statuses }) => Object.values(statuses)))
  const failures = sum(after.map(({ failed }) => failed))
  return ['429', '503']
    .filter((code) => total(after, code) >= failures / 2 && share(after, code) > 3 * share(before, code) + 0.01)
    .map((status) => ({
      sentence: msg(levels === undefined ? 'finding.refusals' : 'finding.refusals.highest', {
        share: percent(share(after, status)),
        status,
      }),
      evidence: [],
    }))
}
