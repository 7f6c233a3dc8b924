import type { CompiledRequest } from '../common/compiled-request.ts'
import { isFound, type Sought } from '../common/sought.ts'
import type { Incoming } from './socket-io-session.ts'
import { PING, type Outgoing } from './websocket-frames.ts'

/** Takes the values of iteration `n`, and returns what makes each message. Throws LaneFailure if they give none. */
export type MessageSource = (n: number) => () => Outgoing

/** `heartbeat` of a step, for all users. */
export interface HeartbeatPlan {
  /** Infinity: the user only replies. */
  everyMs: number
  /** Null: a ping frame. */
  messageFor: MessageSource | null
  /** How the server answers the message. */
  answer: Sought | 'echo'
  reply: { to: Sought; messageFor: MessageSource } | null
}

export interface BeatingRequest extends CompiledRequest {
  heartbeat?: HeartbeatPlan
}

/** Its payload tells the pongs from those that steps wait for. */
const PING_FRAME: Outgoing = { opcode: PING, payload: Buffer.from('heartbeat') }
const pingFrame = (): Outgoing => PING_FRAME

/** The heartbeat of one WebSocket. */
export class Heartbeat {
  readonly plan: HeartbeatPlan
  readonly #message: () => Outgoing
  readonly #reply: (() => Outgoing) | undefined
  #last = PING_FRAME
  /** Further messages that look like an answer belong to steps. */
  #unanswered = 0

  /** Throws like {@link MessageSource}. */
  constructor(plan: HeartbeatPlan, n: number) {
    this.plan = plan
    this.#message = plan.messageFor?.(n) ?? pingFrame
    this.#reply = plan.reply?.messageFor(n)
  }

  /** Takes the place of an earlier one, whose answers may still come. */
  follow(earlier: Heartbeat): void {
    this.#last = earlier.#last
    this.#unanswered = earlier.#unanswered
  }

  next(): Outgoing {
    this.#unanswered++
    return (this.#last = this.#message())
  }

  /** Returns whether the message answers a heartbeat, which then counts as answered. */
  takeAnswer(message: Incoming): boolean {
    const [{ body }, isPong] = [message, message.isPong === true]
    if (this.#unanswered === 0 || isPong !== (this.#last === PING_FRAME)) return false
    const { answer } = this.plan
    const isAnswer = isPong || answer === 'echo' ? body.equals(this.#last.payload) : isFound(answer, body)
    if (isAnswer) this.#unanswered--
    return isAnswer
  }

  /** Null unless the message is a heartbeat of the server. */
  replyTo({ body, isPong }: Incoming): Outgoing | null {
    return this.#reply !== undefined && isPong !== true && isFound(this.plan.reply!.to, body) ? this.#reply() : null
  }
}

/** When the WebSockets of a lane send their heartbeats. A tick looks only at those that are due. */
export class HeartbeatClock<Socket extends { beat(): void }> {
  /** By interval, so that each map is in the order of its times. */
  readonly #dueAt = new Map<number, Map<Socket, number>>()

  /** A WebSocket that already has this interval keeps its time. */
  set(socket: Socket, everyMs: number, now: number): void {
    if (this.#dueAt.get(everyMs)?.has(socket) === true) return
    this.remove(socket)
    if (everyMs < Infinity) this.#dueAt.getOrInsertComputed(everyMs, () => new Map()).set(socket, now + everyMs)
  }

  remove(socket: Socket): void {
    for (const times of this.#dueAt.values()) times.delete(socket)
  }

  tick(now: number): void {
    for (const [everyMs, times] of this.#dueAt)
      for (const [socket, dueAt] of times) {
        if (dueAt > now) break
        times.delete(socket)
        // The delays of ticks do not add up, and those that a stall has left out are not made up for.
        times.set(socket, dueAt + everyMs > now ? dueAt + everyMs : now + everyMs)
        socket.beat()
      }
  }
}
