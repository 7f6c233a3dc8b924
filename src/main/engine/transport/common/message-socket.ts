import { SerialSocket } from './serial-socket.ts'

/** What a lane knows about the server's greeting. It learns this from the connections that it opens before the run. */
export interface Greeting {
  state: 'unknown' | 'expected' | 'ignored'
  /** The number of late greetings minus that of prompt ones. */
  late: number
}

const MAX_GREETING_MS = 1000
/** A greeting is late if it takes this much longer than opening the connection did. */
const PROMPT_MS = 50
/** If most greetings are late, they are really heartbeats or broadcasts, and the lane stops waiting for them. */
const MAX_LATE = 5
export const NOTHING: Buffer = Buffer.alloc(0)

/** Base class of TCP connections and WebSockets. Handles servers that speak first, and messages without a reply. */
export abstract class MessageSocket extends SerialSocket {
  protected abstract readonly greeting: Greeting
  private greetingTimer: NodeJS.Timeout | null = null
  private readonly createdAt = performance.now()
  private lateAt = 0

  override begin(dueAt: number, now: number, deadline: number): number {
    // Once load is sent, a message on an unused connection may be a broadcast, so it cannot count as a greeting.
    if (this.greeting.state === 'unknown') this.greeting.state = 'ignored'
    return super.begin(dueAt, now, deadline)
  }

  /** Called when the kernel has accepted the bytes of a message that expects no reply. */
  protected abstract sent(): void

  protected readonly whenSent = (error?: Error | null): void => {
    if (this.phase !== 'busy' || error != null) return
    // `drain` is only emitted after a write has exceeded the high-water mark, but every write has a callback.
    if (this.socket.writableLength > 0) this.socket.write(NOTHING, this.whenSent)
    else this.sent()
  }

  /** If a greeting is expected, waits for it first, so that it is not mistaken for the reply to a request. */
  protected override established(): void {
    if (this.greeting.state !== 'expected') return super.established()
    const now = performance.now()
    this.lateAt = now + (now - this.createdAt) + PROMPT_MS
    const waitMs = Math.max(0, Math.min(MAX_GREETING_MS, (this.deadline - now) / 2))
    this.greetingTimer = setTimeout(() => this.greeted(), waitMs).unref()
  }

  /** Called when the server sends something before the first request. */
  protected greeted(): void {
    if (this.greeting.state === 'unknown') this.greeting.state = 'expected'
    if (this.greetingTimer === null) return
    clearTimeout(this.greetingTimer)
    this.greetingTimer = null
    this.greeting.late += performance.now() > this.lateAt ? 1 : -1
    if (this.greeting.late >= MAX_LATE) this.greeting.state = 'ignored'
    if (this.phase === 'connecting') super.established()
  }
}
