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
  /** How the server answers the message. Null: it does not. */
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
  /** The heartbeat that has no answer yet. Only one is sent at a time, because equal answers cannot be told apart. */
  #awaited: { message: Outgoing; answer: HeartbeatPlan['answer']; sentAt: number } | null = null

  /** Throws like {@link MessageSource}. */
  constructor(plan: HeartbeatPlan, n: number) {
    this.plan = plan
    this.#message = plan.messageFor?.(n) ?? pingFrame
    this.#reply = plan.reply?.messageFor(n)
  }

  /** When the heartbeat was sent that has no answer yet; Infinity if there is none. */
  get awaitedSince(): number {
    return this.#awaited?.sentAt ?? Infinity
  }

  /** Takes the place of an earlier one, whose answer may still come. @param earlier null if its WebSocket had none. */
  follow(earlier: Heartbeat | null): void {
    this.#awaited = earlier && earlier.#awaited
  }

  /** Null while the last one has no answer. */
  next(now: number): Outgoing | null {
    if (this.#awaited !== null) return null
    const [message, { answer }] = [this.#message(), this.plan]
    if (answer !== null) this.#awaited = { message, answer, sentAt: now }
    return message
  }

  /** Returns whether the message answers the heartbeat, which then counts as answered. */
  takeAnswer({ body, isPong }: Incoming): boolean {
    if (this.#awaited === null) return false
    const { message, answer } = this.#awaited
    const isAnswer =
      (isPong === true) === (message === PING_FRAME) &&
      (answer === 'echo' ? body.equals(message.payload) : isFound(answer, body))
    if (isAnswer) this.#awaited = null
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

  get nextAt(): number {
    return Math.min(...this.#dueAt.values().map((times) => times.values().next().value ?? Infinity))
  }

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
