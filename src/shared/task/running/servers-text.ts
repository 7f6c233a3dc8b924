import { msg } from '../../messages/en/start.ts'
import type { Message } from '../../messages/message.ts'

/** Says before the start where the load will go. */
export function serversText(servers: readonly string[], isScript: boolean): Message {
  if (servers.length === 0) return msg('start.scriptDecides')
  return msg(isScript ? 'start.scriptServers' : 'start.servers', { servers: servers.join(', ') })
}
