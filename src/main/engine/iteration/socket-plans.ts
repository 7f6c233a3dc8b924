import type { StepSpec } from '../../../shared/task/task.ts'
import {
  expectationOf,
  isListenedTo,
  sendsMessage,
  socketUses,
  type SocketUse,
} from '../../../shared/task/steps/socket-steps.ts'
import type { CompiledMessage } from '../transport/common/compiled-request.ts'
import { NOTHING } from '../transport/common/message-socket.ts'
import { isFound, soughtIn, type Sought } from '../transport/common/sought.ts'
import { eventPacket, type Incoming, type SocketRequest } from '../transport/websocket/socket-io-session.ts'
import type { Exchange } from '../transport/websocket/user-socket.ts'
import { BINARY, PING, TEXT, encodeFrame } from '../transport/websocket/websocket-frames.ts'
import type { CompiledStep } from './compile-steps.ts'

/** What all users have in common about one WebSocket. It is also the key under which each user holds its own. */
export interface SocketKind {
  /** It is opened by a `once: user` step, and lasts over iterations. */
  lasts: boolean
  /** The server may close it in an orderly way. That fails only a later step that uses it. */
  mayEnd: boolean
  /** A step waits for a message without sending one. */
  keepsMessages: boolean
}

/** How a step uses its WebSocket. */
export interface SocketPlan extends SocketUse {
  kind: SocketKind
  message: CompiledMessage
  socketIo: SocketRequest['socketIo']
  soughtFor: (n: number) => Sought
  /** The step replaces a WebSocket that is still open. */
  opensAnew: boolean
  closes: boolean
  wantsAck: boolean
  event: string | undefined
}

/** The plans of the steps that use WebSockets, by the index of the step. */
export function socketPlans(
  specs: readonly StepSpec[],
  steps: readonly CompiledStep[],
  keepsUsers: boolean,
): Map<number, SocketPlan> {
  const plans = new Map<number, SocketPlan>()
  const uses = socketUses(specs)
  for (const use of uses) {
    const { request, once } = specs[use.step]!
    const message = steps[use.step]!.request.message!
    const { socketIo }: SocketRequest = steps[use.joiner]!.request
    const lasts = keepsUsers && once === 'user'
    const kind = plans.get(use.opener)?.kind ?? {
      lasts,
      mayEnd: !lasts && !isListenedTo(specs, uses, use.opener),
      keepsMessages: false,
    }
    const waits = expectationOf(request) !== 'none'
    kind.keepsMessages ||= waits && !sendsMessage(request)
    plans.set(use.step, {
      ...use,
      kind,
      message,
      socketIo,
      soughtFor: soughtIn(message),
      opensAnew: use.step === use.opener && (kind.lasts || (!waits && !sendsMessage(request))),
      closes: request.close === true && request.hold === undefined,
      wantsAck: request.socketio?.ack === true,
      event: request.socketio?.on,
    })
  }
  return plans
}

/** The values of one execution of a step. */
export interface StepMessage {
  payload: Buffer | null
  sought: Sought
  /** Only with Socket.IO. */
  namespace: string | undefined
  ackId: number | undefined
}

export function frameOf({ message }: SocketPlan, { payload, namespace, ackId }: StepMessage): Buffer | null {
  if (message.expect.answer === 'pong') return encodeFrame(PING, payload ?? NOTHING)
  if (payload === null) return null
  if (namespace !== undefined) return encodeFrame(TEXT, eventPacket(namespace, payload, ackId))
  return encodeFrame(message.binary ? BINARY : TEXT, payload)
}

export function replyTest(plan: SocketPlan, { payload, sought, namespace, ackId }: StepMessage): Exchange['accepts'] {
  const { answer } = plan.message.expect
  if (answer === 'none') return null
  const hasContent = ({ body }: Incoming): boolean =>
    answer === 'echo' || answer === 'pong' ? body.equals(payload ?? NOTHING) : answer === 'any' || isFound(sought, body)
  return (message) =>
    (answer === 'pong'
      ? message.isPong === true
      : message.isPong !== true && message.namespace === namespace && message.ackId === ackId) &&
    (plan.event === undefined || message.event === plan.event) &&
    hasContent(message)
}
