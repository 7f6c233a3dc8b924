import { isAmongHosts } from '../../environments/servers.ts'
import { msg } from '../../messages/en/start.ts'
import { texts } from '../../messages/message.ts'
import type { Summary } from '../summary.ts'
import type { Preparation, StartWarning } from '../../task/preparation.ts'
import { environmentLabel } from '../../environments/apply-environment.ts'
import type { Judged } from './decide-ending.ts'

/** Adds the warnings from before a run to its judgement, unless it has them. Advice becomes a remark. */
export function withStartWarnings(judged: Judged, preparation: Preparation | undefined, run: Summary['run']): Judged {
  if (preparation === undefined) return judged
  const { warnings, remarks = [] } = judged
  const known = new Set([...warnings, ...remarks].map(({ text }) => text))
  const added = [...otherServers(preparation, run), ...preparation.warnings].filter(({ text }) => !known.has(text))
  const serious = added.flatMap(({ changesResult, ...one }) => (changesResult ? { kind: 'task' as const, ...one } : []))
  return {
    ...judged,
    warnings: [...warnings, ...serious],
    remarks: [...remarks, ...added.filter((one) => !one.changesResult)],
  }
}

/** Only the run shows where the requests of a script, of code and to servers from values go. */
function otherServers(
  { environmentHosts }: Preparation,
  { servers = [], environment = '' }: Summary['run'],
): StartWarning[] {
  const others = servers.filter((server) => environmentHosts !== undefined && !isAmongHosts(server, environmentHosts))
  const text = msg('start.serversReached', {
    servers: others.join(', '),
    source: environmentLabel({ name: environment }),
  })
  return others.length === 0 ? [] : [{ ...texts({ text }), changesResult: true }]
}
