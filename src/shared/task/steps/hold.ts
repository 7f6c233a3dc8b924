import { protocolOf } from '../protocol.ts'
import type { TaskSpec } from '../task.ts'

/**
 * `hold` of a request keeps its stream or WebSocket open after the response:
 *
 *     30s, 20s-40s   the user waits for this long
 *     end            the user waits until the load ends
 *     background     the user goes on with its later steps
 */
export const [UNTIL_END, IN_BACKGROUND] = ['end', 'background']

/** Whether users keep connections that the server must not end. Every WebSocket of a step is one. */
export function holdsConnections({ steps = [] }: Pick<TaskSpec, 'steps'>): boolean {
  return steps.some(({ request }) => request.hold !== undefined || protocolOf(request.url) === 'websocket')
}

export function hasHold(spec: Pick<TaskSpec, 'request' | 'steps'>): boolean {
  return (spec.steps ?? [spec]).some(({ request }) => request.hold !== undefined)
}

/** Whether users can reach a step with `hold: end`, after which they complete no visit. @param spec without scenarios. */
export function mayStay({ steps = [] }: Pick<TaskSpec, 'steps'>): boolean {
  return steps.some(({ request }) => request.hold === UNTIL_END)
}
