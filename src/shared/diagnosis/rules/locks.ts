import { count, percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { gotSlower, roseTo } from '../evidence/overload.ts'
import { pileUp } from '../evidence/slots.ts'
import { known, shareOf } from '../evidence/statistics.ts'
import type { Second } from '../evidence/timeline.ts'
import type { Rule } from './rule.ts'

/** Sessions of a database waited for locks: a large part of them, or often some while queries got slower. */
export const locks: Rule = {
  name: 'locks',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) =>
    overload.all('db.lock_waits').flatMap((waits) => {
      const active = overload.beside(waits, 'db.active')
      const isMost = roseTo(waits, waits.isFromStart === true ? 3 : 1) && !(waits.after < 0.3 * active.after)
      // Older exporters of PostgreSQL show only a few of the sessions that wait for a row, and not in every reading.
      const seenIn = (seconds: readonly Second[]): number =>
        shareOf(known(seconds.map(({ monitored }) => monitored?.[waits.index])), (sessions) => sessions >= 1)
      const isFrequent = seenIn(overload.slowdown.after) >= 0.3 + seenIn(overload.slowdown.before)
      const queries = overload.beside(waits, 'db.query_time')
      const isSlow = pileUp(overload, active) || (waits.low >= 1 && gotSlower(queries))
      if (!isMost && !(isFrequent && isSlow)) return []
      return {
        sentence:
          isMost || active.index < 0
            ? msg('finding.locks', { source: waits.source, count: count(waits.max) })
            : msg('finding.locksOften', {
                source: waits.source,
                share: percent(seenIn(overload.slowdown.after)),
                count: count(active.max),
              }),
        evidence: [waits, active],
      }
    }),
}
