import { hasWord } from '../../../shared/task/code/code-mentions.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { blocksIn, isLoop, stepsIn } from '../../../shared/task/steps/flow.ts'
import {
  expectationOf,
  isListenedTo,
  sendsMessage,
  socketUses,
  type SocketUse,
} from '../../../shared/task/steps/socket-steps.ts'
import type { StepSpec } from '../../../shared/task/task.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'
import type { CompiledMessage } from '../transport/common/compiled-request.ts'
import { NOTHING } from '../transport/common/message-socket.ts'
import { isFound, soughtIn, type Expected, type Sought } from '../transport/common/sought.ts'
import type { BeatingRequest } from '../transport/websocket/heartbeat.ts'
import type { Listener } from '../transport/websocket/inbox.ts'
import { eventPacket, type Incoming, type SocketRequest } from '../transport/websocket/socket-io-session.ts'
import type { Exchange, SocketTraits } from '../transport/websocket/user-socket.ts'
import { BINARY, PING, TEXT, type Outgoing } from '../transport/websocket/websocket-frames.ts'
import type { CompiledStep } from './compile-steps.ts'

/** What all users have in common about one WebSocket. It is also the key under which each user holds its own. */
export interface SocketKind extends SocketTraits {
  /** It is opened by a `once: user` step, and lasts over iterations. */
  lasts: boolean
}

/** How a step uses its WebSocket. */
export interface SocketPlan extends SocketUse {
  kind: SocketKind
  message: CompiledMessage
  socketIo: SocketRequest['socketIo']
  heartbeat: BeatingRequest['heartbeat']
  listener: Listener | null
  soughtFor: (n: number) => Sought
  /** The step replaces a WebSocket that is still open. */
  opensAnew: boolean
  closes: boolean
  wantsAck: boolean
  event: string | undefined
}

/** The plans of the steps that use WebSockets, by the index of the step. */
export function socketPlans(spec: StepsWorkload, steps: readonly CompiledStep[]): Map<number, SocketPlan> {
  const specs = spec.steps
  const plans = new Map<number, SocketPlan>()
  const uses = socketUses(specs)
  for (const use of uses) {
    const { request, once } = specs[use.step]!
    const message = steps[use.step]!.request.message!
    const { socketIo }: SocketRequest = steps[use.joiner]!.request
    const { heartbeat }: BeatingRequest = steps[use.step]!.request
    const lasts = keepsUsers(spec.load) && once === 'user'
    const kind: SocketKind = plans.get(use.opener)?.kind ?? {
      lasts,
      mayEnd: !lasts && !isListenedTo(specs, uses, use.opener),
      isSocketIo: socketIo !== undefined,
      listeners: [],
    }
    const waits = expectationOf(request) !== 'none'
    const listener = listenerOf(spec, use, message)
    if (listener !== null) kind.listeners.push(listener)
    plans.set(use.step, {
      ...use,
      kind,
      message,
      socketIo,
      heartbeat,
      listener,
      soughtFor: soughtIn(message),
      opensAnew: use.step === use.opener && (kind.lasts || (!waits && !sendsMessage(request))),
      closes: request.close === true && request.hold === undefined,
      wantsAck: request.socketio?.ack === true,
      event: request.socketio?.on,
    })
  }
  return plans
}

/** Null unless the step can find its message on a WebSocket that is already open. */
function listenerOf(
  spec: StepsWorkload,
  { step, opener }: SocketUse,
  { expect, soughtFor }: Expected,
): Listener | null {
  const { request, once } = spec.steps[step]!
  const waits = !sendsMessage(request) && expect.answer !== 'none' && expect.answer !== 'pong'
  if (!waits || (step === opener && (once === 'user' || request.hold !== undefined))) return null
  const event = request.socketio?.on
  const sought = soughtFor === undefined ? soughtIn({ expect })(0) : null
  const isGreeting = step === opener && expect.answer === 'any' && event === undefined
  const wantsAll = once === undefined && request.hold === undefined && !isGreeting
  return {
    mayAccept: ({ body, isPong, ackId, event: name }) =>
      isPong !== true && ackId === undefined && (event ?? name) === name && (sought === null || isFound(sought, body)),
    isFixed: soughtFor === undefined,
    takesEarlier: wantsAll && !mayWaitForEffect(spec, step),
    wantsAll,
  }
}

/** Whether a step may measure the effect of something in its iteration. That cannot have arrived in an earlier one. */
function mayWaitForEffect(spec: StepsWorkload, step: number): boolean {
  const [before, { after: _, ...own }] = [stepsBefore(spec, step), spec.steps[step]!]
  const { code, flow } = spec
  const onSockets = before.filter(({ request }) => protocolOf(request.url) === 'websocket')
  return (
    before.some(mayCauseMessage) ||
    hasWord({ code, flow, steps: [...before, own], onlyReached: true }, 'sendRequest', 'axios') ||
    onSockets.some((one) => hasWord({ code, steps: [one], onlyReached: true }, 'request.body'))
  )
}

/** The steps that can precede a step in its iteration, also in an earlier round of a loop, or begin together with it. */
function stepsBefore({ steps, flow, stepOrder }: StepsWorkload, step: number): StepSpec[] {
  if (stepOrder === 'weighted') return []
  if (flow === undefined) return steps.slice(0, step).filter(({ once }) => once === undefined)
  const [order, own] = [stepsIn(flow), steps[step]!.name]
  const groups = blocksIn(flow)
    .filter((block) => 'parallel' in block || 'repeat' in block || isLoop(block))
    .map((block) => stepsIn([block]))
  const earlier = [order.slice(0, order.lastIndexOf(own)), ...groups.filter((group) => group.includes(own))].flat()
  return steps.filter(({ name }) => name !== own && earlier.includes(name))
}

function mayCauseMessage({ request }: StepSpec): boolean {
  return sendsMessage(request) ? request.expect !== 'pong' : request.method !== 'GET' && request.method !== 'HEAD'
}

/** The values of one execution of a step. */
export interface StepMessage {
  payload: Buffer | null
  binary: boolean
  sought: Sought
  /** Only with Socket.IO. */
  namespace: string | undefined
  ackId: number | undefined
}

export function outgoingOf(
  { message }: SocketPlan,
  { payload, binary, namespace, ackId }: StepMessage,
): Outgoing | null {
  if (message.expect.answer === 'pong') return { opcode: PING, payload: payload ?? NOTHING }
  if (payload === null) return null
  if (namespace !== undefined) return { opcode: TEXT, payload: eventPacket(namespace, payload, ackId) }
  return { opcode: binary ? BINARY : TEXT, payload }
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
