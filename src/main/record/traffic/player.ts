import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RequestSpec, TransportSpec } from '../../../shared/task/task.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'
import { loneUser } from '../../engine/try/lone-user.ts'
import { answerOf, type Answer } from './recorded-request.ts'

/** Sends one request of a recording again. Null: there was no response. */
export type Play = (request: RequestSpec) => Promise<Answer | null>

/** A long timeout, because only one request is sent at a time and none can be repeated. */
const TIMEOUT = '30s'
/** Longer responses are cut. */
const MAX_BODY = 4 * 2 ** 20

/** Plays requests as one user. */
export function createPlayer(transport: Partial<TransportSpec> = {}): Play {
  const send = loneUser(MAX_BODY)
  return async (request) => {
    const load = { connections: 1, requests: 1 }
    const reply = await send(
      onlyWorkload(requireTaskSpec({ load, request, transport: { timeout: TIMEOUT, ...transport } })),
    )
    return 'error' in reply ? null : answerOf(reply.status, reply.headers, reply.body)
  }
}
