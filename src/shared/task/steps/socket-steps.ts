import { protocolOf } from '../protocol.ts'
import type { RequestSpec, StepSpec } from '../task.ts'
import { executionOrder } from './steps.ts'

/** Which WebSocket a step uses. All numbers are indexes of steps. */
export interface SocketUse {
  step: number
  /** The step whose URL and headers open the WebSocket. It also identifies the WebSocket. */
  opener: number
  /** With Socket.IO, the step whose namespace and `auth` apply. */
  joiner: number
}

/**
 * Assigns steps to WebSockets. A step continues on the WebSocket of the nearest earlier step with the same address. It
 * may leave out the query, the headers and `auth` of Socket.IO; with other ones it has a WebSocket of its own.
 */
export function socketUses(steps: readonly StepSpec[]): SocketUse[] {
  const uses: SocketUse[] = []
  const requestOf = (step: number): RequestSpec => steps[step]!.request
  for (const step of executionOrder(steps)) {
    const request = requestOf(step)
    if (protocolOf(request.url) !== 'websocket') continue
    const { namespace, auth } = request.socketio ?? {}
    const earlier = uses.filter(({ opener }) => continues(request, requestOf(opener)))
    const inNamespace = earlier.filter(
      ({ joiner }) => namespace === undefined || namespace === (requestOf(joiner).socketio?.namespace ?? '/'),
    )
    const same = inNamespace.findLast(({ joiner }) => auth === undefined || auth === requestOf(joiner).socketio?.auth)
    const opener = inNamespace.length > 0 ? step : (earlier.at(-1)?.opener ?? step)
    uses.push({ opener, joiner: step, ...same, step })
  }
  return uses
}

function continues(request: RequestSpec, opening: RequestSpec): boolean {
  const isPassive = !sendsMessage(request) && request.expect === undefined
  return (
    (request.url === opening.url || request.url === opening.url.split('?')[0]) &&
    Object.entries(request.headers).every(([name, value]) => String(value) === String(opening.headers[name])) &&
    (request.socketio === undefined ? isPassive || opening.socketio === undefined : opening.socketio !== undefined)
  )
}

/**
 * Whether the connection that a step opens is there to stay open: a step on it has `hold`, or the iteration ends by
 * opening it. Any other WebSocket is a conversation, which may be over before its iteration.
 */
export function isListenedTo(steps: readonly StepSpec[], uses: readonly SocketUse[], opener: number): boolean {
  const { request } = steps[opener]!
  const hasHold = uses.some((use) => use.opener === opener && steps[use.step]!.request.hold !== undefined)
  const onlyOpens = !sendsMessage(request) && expectationOf(request) === 'none'
  return hasHold || request.hold !== undefined || (onlyOpens && opener === steps.findLastIndex(({ once }) => !once))
}

export function sendsMessage({ send, sendHex, sendBase64, socketio }: RequestSpec): boolean {
  return (send ?? sendHex ?? sendBase64 ?? socketio?.emit) !== undefined
}

/** `expect` of a request over a WebSocket or TCP, or its default. */
export function expectationOf(request: RequestSpec): string {
  const { expect, socketio } = request
  const waits = socketio === undefined ? sendsMessage(request) : socketio.ack === true || socketio.on !== undefined
  return expect ?? (waits ? 'any' : 'none')
}
