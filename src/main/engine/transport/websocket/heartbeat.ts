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
/** Of this many different heartbeats, the echo is still recognized. The server may never send one. */
const MAX_AWAITED = 16

/** The heartbeat of one WebSocket. */
export class Heartbeat {
  readonly plan: HeartbeatPlan
  readonly #message: () => Outgoing
  readonly #reply: (() => Outgoing) | undefined
  /** The latest messages, whose echoes a slow server may still send. */
  #awaited: Outgoing[] = []
  /** Further messages that look like an answer belong to steps. */
  #unanswered = 0

  /** Throws like {@link MessageSource}. */
  constructor(plan: HeartbeatPlan, n: number) {
    this.plan = plan
    this.#message = plan.messageFor?.(n) ?? pingFrame
    this.#reply = plan.reply?.messageFor(n)
  }

  /** Takes the place of an earlier one, whose answers may still come. @param earlier null if its WebSocket had none. */
  follow(earlier: Heartbeat | null): void {
    this.#awaited = earlier === null ? [] : earlier.#awaited
    this.#unanswered = earlier === null ? 0 : earlier.#unanswered
  }

  next(): Outgoing {
    const [message, awaited] = [this.#message(), this.#awaited]
    if (this.#unanswered++ === 0 || this.plan.answer !== 'echo') awaited.length = 0
    if (message !== awaited.at(-1) && awaited.push(message) > MAX_AWAITED) awaited.shift()
    return message
  }

  /** Returns whether the message answers a heartbeat, which then counts as answered. */
  takeAnswer(message: Incoming): boolean {
    const [{ body }, isPong] = [message, message.isPong === true]
    if (this.#unanswered === 0) return false
    const { answer } = this.plan
    const isAnswer = this.#awaited.some(
      (sent) =>
        isPong === (sent === PING_FRAME) &&
        (isPong || answer === 'echo' ? body.equals(sent.payload) : isFound(answer, body)),
    )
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
