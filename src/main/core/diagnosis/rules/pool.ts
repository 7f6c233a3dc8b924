import { count, latency } from '../../../../shared/format.ts'
import { msg } from '../../../../shared/messages/en/findings.ts'
import { gotSlower } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'
import { areHeldLonger, fullSlots } from '../evidence/slots.ts'

/** A pool is too small only if its connections are given back as quickly as before. */
export const pool: Rule = {
  name: 'pool',
  independentOf: ['refusals'],
  find: (overload) => [
    ...fullSlots(overload, 'pool').flatMap((slots) => {
      const { source, used, size, waiting } = slots
      const queries = overload.beside(waiting.index < 0 ? used : waiting, 'db.query_time')
      if (gotSlower(queries) || areHeldLonger(overload, slots)) return []
      const full =
        slots.count > 0
          ? msg('finding.pool', { source, count: count(slots.count) })
          : msg('finding.poolOfUnknownSize', { source })
      const state = waiting.max >= 1 ? msg('finding.andWaited', { full, count: count(waiting.max) }) : full
      const sentence =
        queries.before >= 0
          ? msg('finding.queriesStayed', { state, time: latency(queries.after) })
          : msg('finding.fullStop', { state })
      return { sentence, evidence: [waiting, used, size, queries] }
    }),
    ...overload
      .all('pool.wait_time')
      .filter((time) => overload.explains(time) && fullSlots(overload, 'pool').length === 0)
      .map((time) => ({
        sentence: msg('finding.poolWait', {
          source: time.source,
          before: latency(time.before),
          after: latency(time.after),
        }),
        evidence: [time],
      })),
  ],
}
