import { percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** A disk was busy nearly all the time. */
export const disk: Rule = {
  name: 'disk',
  independentOf: ['refusals', 'cpu-limit', 'one-core', 'host-cpu'],
  find: (overload) =>
    overload
      .all('host.disk')
      .filter((busy) => reached(busy, 1) && busy.before < busy.after - 0.15)
      .map((busy) => ({
        sentence: msg('finding.disk', {
          source: busy.source,
          before: percent(busy.before),
          after: percent(busy.after),
        }),
        evidence: [busy],
      })),
}
