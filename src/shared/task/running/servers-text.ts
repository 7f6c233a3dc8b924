import { msg } from '../../messages/en/start.ts'
import type { Message } from '../../messages/message.ts'
import type { Preparation } from '../preparation.ts'

/** Says before the start where the load will go. */
export function serversText({ servers, codeServers }: Omit<Preparation, 'warnings'>, isScript: boolean): Message {
  if (servers.length === 0) return msg('start.scriptDecides')
  const listed = { servers: servers.join(', ') }
  if (codeServers !== undefined) return msg('start.codeServers', { ...listed, others: codeServers.join(', ') })
  return msg(isScript ? 'start.scriptServers' : 'start.servers', listed)
}
