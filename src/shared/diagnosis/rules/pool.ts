import { count, latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { gotSlower } from '../evidence/overload.ts'
import { watchesDatabase, withQueue } from './place.ts'
import { joined, type Rule } from './rule.ts'
import { areKeptLonger, fullSlots } from '../evidence/slots.ts'

/** A pool is too small only if its connections are given back as quickly as before. */
export const pool: Rule = {
  name: 'pool',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) => [
    ...fullSlots(overload, 'pool').flatMap((slots) => {
      const { source, used, size, waiting } = slots
      const queries = overload.beside(waiting.index < 0 ? used : waiting, 'db.query_time')
      if (gotSlower(queries) || areKeptLonger(overload, slots)) return []
      const full =
        slots.count > 0
          ? msg('finding.pool', { source, count: count(slots.count) })
          : msg('finding.poolOfUnknownSize', { source })
      const state = withQueue(overload, full, waiting)
      const said =
        queries.before >= 0
          ? msg('finding.queriesStayed', { state, time: latency(queries.after) })
          : msg('finding.fullStop', { state })
      const sentence = watchesDatabase(overload) ? said : joined(said, msg('finding.unwatchedDatabase'))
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
