import { count, latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'
import { slowCalls } from '../evidence/slots.ts'

/** Queries got slower. Without their times, it shows in most open requests being inside the database. */
export const database: Rule = {
  name: 'database',
  independentOf: ['refusals'],
  find: (overload) => {
    const requests = overload.change(({ inFlight }) => inFlight)
    const sessions =
      overload.all('db.query_time').length > 0 || Number.isNaN(overload.addedMs) ? [] : overload.all('db.active')
    return [
      ...slowCalls(overload, 'db.query_time').map((time) => ({
        sentence: msg('finding.database', {
          source: time.source,
          before: latency(time.before),
          after: latency(time.after),
        }),
        evidence: [time],
      })),
      ...sessions
        .filter(
          (active) =>
            roseTo(active, 5) && active.after > Math.max(0.7 * requests.after, 2 * overload.healthyConcurrency),
        )
        .map((active) => ({
          sentence: msg('finding.databaseBusy', {
            source: active.source,
            before: count(active.before),
            after: count(active.after),
          }),
          evidence: [active],
        })),
    ]
  },
}
