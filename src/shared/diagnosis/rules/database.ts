import { count, latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Rule } from './rule.ts'
import { pileUp, slowCalls } from '../evidence/slots.ts'

/** Queries got slower, or piled up. */
export const database: Rule = {
  name: 'database',
  independentOf: ['refusals'],
  find: (overload) => [
    ...slowCalls(overload, 'db.query_time').map((time) => ({
      sentence: msg('finding.database', {
        source: time.source,
        before: latency(time.before),
        after: latency(time.after),
      }),
      evidence: [time],
    })),
    ...overload
      .all('db.active')
      .filter((active) => pileUp(overload, active))
      .map((active) => ({
        sentence: msg('finding.databaseBusy', {
          source: active.source,
          before: count(active.before),
          after: count(active.after),
        }),
        evidence: [active, overload.beside(active, 'db.query_time')],
      })),
  ],
}
