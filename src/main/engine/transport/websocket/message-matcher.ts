import { SEARCHED_BODY_BYTES } from '../common/response-collector.ts'
import { isFound, soughtIn, type Expected, type Sought } from '../common/sought.ts'

/** Decides whether a message is the expected response. One per connection; messages arrive one after the other. */
export interface MessageMatcher {
  /** The request of iteration `n` is being sent. */
  requestSent(payload: Buffer, n: number): void
  start(): void
  part(bytes: Uint8Array, start: number, end: number): void
  /** The message is complete. Returns whether it is the expected one. */
  end(): boolean
}

/** Returns null when no message can be the response. */
export function messageMatcher(message: Expected): MessageMatcher | null {
  switch (message.expect.answer) {
    case 'any':
      return { requestSent: () => {}, start: () => {}, part: () => {}, end: () => true }
    case 'echo':
      return new EchoMatcher()
    case 'contains':
    case 'matches':
      return new TextMatcher(soughtIn(message))
    default:
      return null
  }
}

/** Compares the bytes only: many servers echo a text message as a binary one, and vice versa. */
class EchoMatcher implements MessageMatcher {
  private sent: Buffer = Buffer.alloc(0)
  private same = false
  private length = 0

  requestSent(payload: Buffer): void {
    this.sent = payload
  }

  start(): void {
    this.same = true
    this.length = 0
  }

  part(bytes: Uint8Array, start: number, end: number): void {
    const from = this.length
    this.length += end - start
    if (this.same)
      this.same = this.length <= this.sent.length && this.sent.compare(bytes, start, end, from, this.length) === 0
  }

  end(): boolean {
    return this.same && this.length === this.sent.length
  }
}

/** Searches the first MiB of a message. */
class TextMatcher implements MessageMatcher {
  private readonly soughtFor: (n: number) => Sought
  private sought: Sought = null
  private parts: Buffer[] = []
  private length = 0

  constructor(soughtFor: (n: number) => Sought) {
    this.soughtFor = soughtFor
  }

  requestSent(_payload: Buffer, n: number): void {
    this.sought = this.soughtFor(n)
  }

  start(): void {
    this.parts = []
    this.length = 0
  }

  part(bytes: Uint8Array, start: number, end: number): void {
    const room = SEARCHED_BODY_BYTES - this.length
    if (room <= 0) return
    this.parts.push(Buffer.from(bytes.subarray(start, Math.min(end, start + room))))
    this.length += end - start
  }

  end(): boolean {
    const message = this.parts.length === 1 ? this.parts[0]! : Buffer.concat(this.parts)
    this.start()
    return isFound(this.sought, message)
  }
}
