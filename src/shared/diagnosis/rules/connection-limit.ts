import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached, roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** PostgreSQL keeps this many connections for superusers by default. */
const RESERVED = 3

/** A database had all the connections that it allows, or a server dropped new ones before it got slow. */
export const connectionLimit: Rule = {
  name: 'connection-limit',
  independentOf: ['refusals'],
  find: (overload) => [
    ...overload.all('db.connections').flatMap((used) => {
      const limit = overload.beside(used, 'db.connections_limit')
      if (!reached(used, Math.max(limit.after - RESERVED, 0.7 * limit.after))) return []
      const figures = { source: used.source, used: count(used.max), limit: count(limit.after) }
      return { sentence: msg('finding.connectionLimit', figures), evidence: [used, limit] }
    }),
    ...overload
      .all('server.refused')
      .filter((refused) => overload.slowdown.symptom.kind === 'errors' && roseTo(refused, 1))
      .map((refused) => ({
        sentence: msg('finding.connectionsRefused', { source: refused.source, count: count(refused.after) }),
        evidence: [refused, overload.beside(refused, 'server.connections')],
      })),
  ],
}
