/** Functions that read a response head without creating strings; they work on offsets of the read buffer. */

const SPACE = 32
const TAB = 9
const COMMA = 44
const COLON = 58

/** Larger lengths are refused: they cannot be counted exactly. */
const MAX_LENGTH = 2 ** 50

/** Bytes allowed in a field name (`tchar` of RFC 9110). */
const TOKEN = new Uint8Array(256)
for (const char of "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz")
  TOKEN[char.charCodeAt(0)] = 1

const VERSION = Buffer.from('HTTP/1.')

/**
 * True while `[start, end)` may be the start of an HTTP/1.x status line, so that garbage is reported before its line
 * ends.
 */
export function mayBeStatusLine(bytes: Uint8Array, start: number, end: number): boolean {
  const length = Math.min(end - start, VERSION.length)
  for (let i = 0; i < length; i++) if (bytes[start + i] !== VERSION[i]) return false
  return true
}

/**
 * Returns the status of a line `HTTP/1.x NNN[ reason]`, or -1 for any other line. Accepts 100 to 999, because some
 * servers send 999.
 */
export function statusOf(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 12 || !mayBeStatusLine(bytes, start, end) || bytes[start + 8] !== SPACE) return -1
  const minor = bytes[start + 7]!
  if (minor !== 48 && minor !== 49) return -1
  if (end - start > 12 && bytes[start + 12] !== SPACE) return -1
  const hundreds = digit(bytes[start + 9]!)
  const tens = digit(bytes[start + 10]!)
  const ones = digit(bytes[start + 11]!)
  return hundreds < 1 || tens < 0 || ones < 0 ? -1 : hundreds * 100 + tens * 10 + ones
}

function digit(byte: number): number {
  return byte >= 48 && byte <= 57 ? byte - 48 : -1
}

/** Offset of the colon after a field name; -1 when there is no colon, no name, or an invalid byte in the name. */
export function nameEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start
  while (at < end && TOKEN[bytes[at]!] === 1) at++
  return at > start && at < end && bytes[at] === COLON ? at : -1
}

/** The bytes that were searched last, as words. All sockets of a thread read into the same buffer. */
let viewed: Uint8Array = VERSION
let words: DataView = new DataView(VERSION.buffer, VERSION.byteOffset, VERSION.length)

/** Offset of the first byte below a space, such as the CR that ends a line; `end` if there is none. */
export function controlAt(bytes: Uint8Array, start: number, end: number): number {
  if (bytes !== viewed) words = new DataView((viewed = bytes).buffer, bytes.byteOffset, bytes.length)
  const view = words
  let at = start
  for (; at + 4 <= end; at += 4) {
    const word = view.getInt32(at, true)
    // Four bytes at a time: only a byte below a space gains its highest bit by the subtraction.
    if (((word - 0x20202020) & ~word & 0x80808080) !== 0) break
  }
  while (at < end && bytes[at]! >= SPACE) at++
  return at
}

/** Compares ASCII text, ignoring case; `text` must be lower case. */
export function sameText(bytes: Uint8Array, start: number, end: number, text: string): boolean {
  if (end - start !== text.length) return false
  for (let i = 0; i < text.length; i++) {
    let byte = bytes[start + i]!
    if (byte >= 65 && byte <= 90) byte |= 32
    if (byte !== text.charCodeAt(i)) return false
  }
  return true
}

/** For the few values that are needed as text. */
export function latin1Text(bytes: Uint8Array, start: number, end: number): string {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return buffer.toString('latin1', start, end)
}

/** True when the range holds only spaces and tabs. */
export function isEmpty(bytes: Uint8Array, start: number, end: number): boolean {
  return skipBlanks(bytes, start, end) === end
}

/** Value of a Content-Length field; -1 when it is not a number or exceeds 2^50. */
export function contentLengthValue(bytes: Uint8Array, start: number, end: number): number {
  const from = skipBlanks(bytes, start, end)
  const to = trimBlanks(bytes, from, end)
  if (from === to) return -1
  let value = 0
  for (let i = from; i < to; i++) {
    const next = digit(bytes[i]!)
    if (next < 0) return -1
    value = value * 10 + next
    if (value > MAX_LENGTH) return -1
  }
  return value
}

/** Bits for the values of a Connection field. */
export const CLOSE = 1
export const KEEP_ALIVE = 2

/** Returns which of {@link CLOSE} and {@link KEEP_ALIVE} are in the comma-separated list. */
export function connectionTokens(bytes: Uint8Array, start: number, end: number): number {
  let found = 0
  for (let at = start; at < end;) {
    let comma = at
    while (comma < end && bytes[comma] !== COMMA) comma++
    const from = skipBlanks(bytes, at, comma)
    const to = trimBlanks(bytes, from, comma)
    if (sameText(bytes, from, to, 'keep-alive')) found |= KEEP_ALIVE
    else if (sameText(bytes, from, to, 'close')) found |= CLOSE
    at = comma + 1
  }
  return found
}

/** True when the last item of the list is `token` (lower case). The last transfer coding decides the framing. */
export function listEndsWith(bytes: Uint8Array, start: number, end: number, token: string): boolean {
  const to = trimBlanks(bytes, start, end)
  let from = to
  while (from > start && bytes[from - 1] !== COMMA) from--
  return sameText(bytes, skipBlanks(bytes, from, to), to, token)
}

/** Size of a chunk from its line, ignoring extensions; -1 when the line is invalid. */
export function chunkSizeOf(bytes: Uint8Array, start: number, end: number): number {
  let value = 0
  let at = start
  for (; at < end; at++) {
    const next = hexDigit(bytes[at]!)
    if (next < 0) break
    value = value * 16 + next
    if (value > MAX_LENGTH) return -1
  }
  if (at === start) return -1
  at = skipBlanks(bytes, at, end)
  return at === end || bytes[at] === 59 ? value : -1
}

function hexDigit(byte: number): number {
  if (byte >= 48 && byte <= 57) return byte - 48
  const lower = byte | 32
  return lower >= 97 && lower <= 102 ? lower - 87 : -1
}

function skipBlanks(bytes: Uint8Array, start: number, end: number): number {
  let at = start
  while (at < end && (bytes[at] === SPACE || bytes[at] === TAB)) at++
  return at
}

function trimBlanks(bytes: Uint8Array, start: number, end: number): number {
  let at = end
  while (at > start && (bytes[at - 1] === SPACE || bytes[at - 1] === TAB)) at--
  return at
}

/** Maximum length of a line that {@link PartialLine} holds, bytes. */
export const MAX_LINE_BYTES = 65_536

const FIRST_BYTES = 256
const KEPT_BYTES = 1024

/** Holds the beginning of a line that was cut by the end of a read. Allocates no memory until that happens. */
export class PartialLine {
  length = 0
  private memory: Buffer | null = null

  /** The held bytes are `[0, length)`; the bytes after them have no meaning. */
  get bytes(): Uint8Array {
    return (this.memory ??= Buffer.allocUnsafeSlow(FIRST_BYTES))
  }

  get lastByte(): number {
    return this.length === 0 ? -1 : this.bytes[this.length - 1]!
  }

  add(bytes: Uint8Array, start: number, end: number): void {
    this.reserve(this.length + end - start)
    const { memory } = this
    for (let from = start, to = this.length; from < end; from++, to++) memory![to] = bytes[from]!
    this.length += end - start
  }

  /** Clears the buffer and returns how many bytes it held; they stay readable until the next {@link add}. */
  clear(): number {
    const { length } = this
    this.length = 0
    return length
  }

  /** Releases the memory if one response made it large. */
  trim(): void {
    if (this.length === 0 && this.memory !== null && this.memory.length > KEPT_BYTES) this.memory = null
  }

  private reserve(needed: number): void {
    if (this.memory !== null && this.memory.length >= needed) return
    const larger = Buffer.allocUnsafeSlow(Math.max(FIRST_BYTES, Math.min(needed * 2, MAX_LINE_BYTES)))
    if (this.length > 0) larger.set(this.bytes.subarray(0, this.length))
    this.memory = larger
  }
}
