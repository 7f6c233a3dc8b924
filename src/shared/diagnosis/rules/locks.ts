import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { gotSlower, roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** Sessions of a database waited for locks: a large part of them, or some all the time while queries got slower. */
export const locks: Rule = {
  name: 'locks',
  independentOf: ['refusals'],
  find: (overload) =>
    overload.all('db.lock_waits').flatMap((waits) => {
      const active = overload.beside(waits, 'db.active')
      // Older exporters of PostgreSQL show one waiting session for each locked row, however many there are.
      const slowsQueries = waits.low >= 1 && gotSlower(overload.beside(waits, 'db.query_time'))
      if (!roseTo(waits, 1) || (waits.after < 0.3 * active.after && !slowsQueries)) return []
      return {
        sentence: msg('finding.locks', { source: waits.source, count: count(waits.max) }),
        evidence: [waits, active],
      }
    }),
}
