import { LARGE_BYTES, largeBuffers, roundedSize } from './spare-buffers.ts'

/** Limit of a collected head, bytes. The parsers accept no larger one. */
export const MAX_COLLECTED_HEAD = 65_536

/** So much of a body is collected at least if its status is an error, because the message of a page may follow much CSS. */
export const ERROR_BODY_BYTES = 65_536

const SPACE = Buffer.from(' ')
const LINE_END = Buffer.from('\r\n')
const FIRST_HEAD_BYTES = 2048
const FIRST_BODY_BYTES = 4096
const KEPT_COLLECTORS = 64

/** Length of the last large body. The next one is likely to be similar, and then fits its first buffer. */
let lastLarge = 0

/**
 * Collects head and body of one response up to their limits. Reused, so the returned views are valid only until it is
 * given back to its pool.
 */
export class ResponseCollector {
  maxBodyBytes: number
  private headBytes = Buffer.allocUnsafeSlow(FIRST_HEAD_BYTES)
  private ownBytes: Buffer = Buffer.alloc(0)
  /** `ownBytes`, or a large buffer that is borrowed for one response. */
  private bodyBytes = this.ownBytes
  private headLength = 0
  private bodyLength = 0
  /** False: the body is not needed. */
  wantsBody = true

  constructor(maxBodyBytes: number) {
    this.maxBodyBytes = maxBodyBytes
  }

  /** The lines of the head as received, without the final empty line. */
  get head(): Buffer {
    return this.headBytes.subarray(0, this.headLength)
  }

  get body(): Buffer {
    return this.bodyBytes.subarray(0, this.bodyLength)
  }

  addHeadLines(bytes: Uint8Array, start: number, end: number): void {
    const length = Math.min(end - start, MAX_COLLECTED_HEAD - this.headLength)
    if (this.headLength + length > this.headBytes.length) this.growHead(this.headLength + length)
    this.headBytes.set(bytes.subarray(start, start + length), this.headLength)
    this.headLength += length
  }

  /** Adds a folded line: the end of the previous line becomes a space. */
  continueHeadLine(bytes: Uint8Array, start: number, end: number): void {
    while (this.headLength > 0 && LINE_END.includes(this.headBytes[this.headLength - 1]!)) this.headLength--
    this.addHeadLines(SPACE, 0, 1)
    this.addHeadLines(bytes, start, end)
  }

  addBody(bytes: Uint8Array, start: number, end: number): void {
    if (!this.wantsBody) return
    const length = Math.min(end - start, this.maxBodyBytes - this.bodyLength)
    if (length <= 0) return
    this.reserve(this.bodyLength + length)
    this.bodyBytes.set(bytes.subarray(start, start + length), this.bodyLength)
    this.bodyLength += length
  }

  /** Drops the body collected so far, because it belonged to another message. */
  clearBody(): void {
    this.bodyLength = 0
  }

  clear(): void {
    if (this.bodyLength > LARGE_BYTES) lastLarge = this.bodyLength
    this.headLength = 0
    this.bodyLength = 0
    this.giveBack()
  }

  private growHead(needed: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.min(2 * needed, MAX_COLLECTED_HEAD))
    this.headBytes.copy(larger, 0, 0, this.headLength)
    this.headBytes = larger
  }

  private reserve(needed: number): void {
    if (needed <= this.bodyBytes.length) return
    const larger = needed > LARGE_BYTES ? this.borrow(needed) : this.allocate(needed)
    this.bodyBytes.copy(larger, 0, 0, this.bodyLength)
    this.giveBack()
    if (needed <= LARGE_BYTES) this.ownBytes = larger
    this.bodyBytes = larger
  }

  private allocate(needed: number): Buffer {
    const size = Math.max(FIRST_BODY_BYTES, 2 ** Math.ceil(Math.log2(needed)))
    return Buffer.allocUnsafeSlow(Math.min(this.maxBodyBytes, size))
  }

  private borrow(needed: number): Buffer {
    return largeBuffers.take(Math.min(this.maxBodyBytes, roundedSize(needed <= lastLarge ? lastLarge : needed * 1.5)))
  }

  private giveBack(): void {
    if (this.bodyBytes !== this.ownBytes) largeBuffers.release(this.bodyBytes.buffer)
    this.bodyBytes = this.ownBytes
  }
}

/** Lends collectors, so that connections that collect nothing do not hold one. */
export class CollectorPool {
  private readonly free: ResponseCollector[] = []
  private readonly maxBodyBytes: number

  constructor(maxBodyBytes: number) {
    this.maxBodyBytes = maxBodyBytes
  }

  acquire(wantsBody = true, status = 0): ResponseCollector {
    const collector = this.free.pop() ?? new ResponseCollector(this.maxBodyBytes)
    collector.wantsBody = wantsBody
    collector.maxBodyBytes = Math.max(this.maxBodyBytes, status >= 400 ? ERROR_BODY_BYTES : 0)
    return collector
  }

  release(collector: ResponseCollector): void {
    collector.clear()
    if (this.free.length < KEPT_COLLECTORS) this.free.push(collector)
  }

  /** Takes back the collector of an exchange, if it has one. */
  reclaim(borrower: { collector: ResponseCollector | null }): void {
    if (borrower.collector === null) return
    this.release(borrower.collector)
    borrower.collector = null
  }
}

/** Limit of a body collected for checks; text beyond it is not found. */
export const SEARCHED_BODY_BYTES = 1_048_576
