import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { STATIC_TABLE, maxDecoded, decodeHuffman, huffmanLength, encodeHuffman } from './hpack-tables.ts'
import { FIRST_TABLE_BYTES } from './http2-frames.ts'

/** Overhead that counts for each table entry (RFC 7541 §4.1). */
const ENTRY_BYTES = 32
/** Limit for the decoded text of one block: a single byte can refer to a long table entry. */
const MAX_TEXT_BYTES = 65_536

type AddField = (name: string, value: string) => void

/**
 * Decodes header blocks with the full HPACK format (RFC 7541). We ask the server not to use a dynamic table; this class
 * handles the blocks sent before it receives that setting, and servers that ignore it. While {@link stateless} is
 * false, every block must be decoded, in order.
 */
export class HpackDecoder {
  /** Error message; after an error nothing more can be decoded. */
  error: Text | null = null

  private readonly reader = new HpackReader()
  /** Newest first. */
  private readonly table: (readonly [name: string, value: string])[] = []
  private tableBytes = 0
  private capacity = FIRST_TABLE_BYTES
  private limit = FIRST_TABLE_BYTES

  /** The server uses no dynamic table, so each block can be decoded on its own. */
  get stateless(): boolean {
    return this.capacity === 0
  }

  /** The server has acknowledged our setting: from now on it must not use a dynamic table. */
  refuseTable(): void {
    this.limit = 0
  }

  /**
   * Passes each field to `addField`, in order. Returns false for an invalid block, see {@link error}; some fields may have
   * been passed by then.
   */
  decode(bytes: Uint8Array, start: number, end: number, addField: AddField): boolean {
    const { reader } = this
    reader.open(bytes, start, end)
    while (!reader.atEnd && (reader.peek & 0xe0) === 0x20) if (!this.resize(reader.integer(5))) return false
    for (let left = MAX_TEXT_BYTES; !reader.atEnd;) {
      const field = this.field()
      if (field === null) return this.fail(this.error ?? msg('http2Failure.headersCut'))
      left -= field[0].length + field[1].length
      if (left < 0) return this.fail(msg('httpFailure.headTooLarge'))
      addField(field[0], field[1])
    }
    return true
  }

  private field(): readonly [name: string, value: string] | null {
    const { reader } = this
    const first = reader.peek
    if (first >= 0x80) return this.entry(reader.integer(7))
    if (first >= 0x40) return this.literal(6, true)
    if (first < 0x20) return this.literal(4, false)
    this.fail(msg('http2Failure.tableChanged'))
    return null
  }

  private literal(prefix: number, indexed: boolean): readonly [name: string, value: string] | null {
    const { reader } = this
    const index = reader.integer(prefix)
    const name = index > 0 ? (this.entry(index)?.[0] ?? null) : index === 0 ? reader.text() : null
    const value = name === null ? null : reader.text()
    if (name === null || value === null) return null
    const field = [name, value] as const
    if (indexed) this.remember(field)
    return field
  }

  private entry(index: number): readonly [name: string, value: string] | null {
    const found = index <= STATIC_TABLE.length ? STATIC_TABLE[index - 1] : this.table[index - STATIC_TABLE.length - 1]
    if (found === undefined) this.fail(index < 0 ? msg('http2Failure.headersCut') : msg('http2Failure.indexInvalid'))
    return found ?? null
  }

  private resize(capacity: number): boolean {
    if (capacity < 0 || capacity > this.limit) return this.fail(msg('http2Failure.tableTooLarge'))
    this.capacity = capacity
    this.evict(0)
    return true
  }

  /** An entry larger than the table empties it (RFC 7541 §4.4). */
  private remember(field: readonly [name: string, value: string]): void {
    const bytes = sizeOf(field)
    this.evict(bytes)
    if (bytes > this.capacity) return
    this.table.unshift(field)
    this.tableBytes += bytes
  }

  private evict(room: number): void {
    while (this.table.length > 0 && this.tableBytes + room > this.capacity) this.tableBytes -= sizeOf(this.table.pop()!)
  }

  private fail(what: Text): false {
    this.error ??= what
    return false
  }
}

function sizeOf([name, value]: readonly [name: string, value: string]): number {
  return name.length + value.length + ENTRY_BYTES
}

/** Output buffer for Huffman-coded texts; grows as needed. */
let scratch = Buffer.allocUnsafeSlow(1024)

/** Limit of continuation bytes of an integer; larger values exceed any block. */
const MAX_CONTINUATION = 4

/**
 * Reads the integers and texts of a header block one by one. Returns −1 or null when the block ends too early or is
 * invalid.
 */
export class HpackReader {
  /** Offset of the next byte. */
  at = 0
  private bytes: Uint8Array = scratch
  private end = 0

  open(bytes: Uint8Array, start: number, end: number): void {
    this.bytes = bytes
    this.at = start
    this.end = end
  }

  get atEnd(): boolean {
    return this.at >= this.end
  }

  /** The next byte, without consuming it. */
  get peek(): number {
    return this.bytes[this.at]!
  }

  /** Reads an integer (RFC 7541 §5.1). @param prefix number of its bits in the first byte. */
  integer(prefix: number): number {
    if (this.at >= this.end) return -1
    const max = (1 << prefix) - 1
    const first = this.bytes[this.at++]! & max
    return first < max ? first : this.longInteger(first)
  }

  /** Reads a text (RFC 7541 §5.2) as Latin-1. */
  text(): string | null {
    const coded = this.at < this.end && this.peek >= 0x80
    const length = this.textLength()
    if (length < 0) return null
    const start = this.at
    this.at += length
    return coded ? decoded(this.bytes, start, this.at) : latin1(this.bytes, start, this.at)
  }

  /** Reads a text into `out`. Returns the offset after it; −1 also if it may not fit. */
  copyText(out: Uint8Array, offset: number): number {
    const coded = this.at < this.end && this.peek >= 0x80
    const length = this.textLength()
    if (length < 0 || offset + maxDecoded(length) > out.length) return -1
    const { bytes, at: start } = this
    this.at += length
    if (coded) return decodeHuffman(bytes, start, this.at, out, offset)
    for (let i = 0; i < length; i++) out[offset + i] = bytes[start + i]!
    return offset + length
  }

  /** Skips these bytes, if they come next. */
  take(expected: Uint8Array): boolean {
    if (expected.length > this.end - this.at) return false
    for (let i = 0; i < expected.length; i++) if (this.bytes[this.at + i] !== expected[i]) return false
    this.at += expected.length
    return true
  }

  skipText(): boolean {
    const length = this.textLength()
    if (length < 0) return false
    this.at += length
    return true
  }

  private textLength(): number {
    const length = this.integer(7)
    return length <= this.end - this.at ? length : -1
  }

  private longInteger(first: number): number {
    let value = first
    for (let i = 0, scale = 1; i < MAX_CONTINUATION; i++, scale *= 128) {
      if (this.at >= this.end) return -1
      const byte = this.bytes[this.at++]!
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
    return -1
  }
}

function decoded(bytes: Uint8Array, start: number, end: number): string | null {
  const needed = maxDecoded(end - start)
  if (scratch.length < needed) scratch = Buffer.allocUnsafeSlow(needed)
  const length = decodeHuffman(bytes, start, end, scratch)
  return length < 0 ? null : scratch.toString('latin1', 0, length)
}

function latin1(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1')
}

/** To be sent at the start of a block: sets the size of the dynamic table to 0 (RFC 7541 §6.3). */
export const NO_TABLE = Buffer.from([0x20])

const INDEXED = 0x80
const LITERAL = 0x00
const NEVER_INDEXED = 0x10

/** Values that proxies must not store in a table either (RFC 7541 §7.1.3). */
const SECRETS = new Set(['authorization', 'proxy-authorization', 'cookie'])

const wholeFields = new Map(STATIC_TABLE.map(([name, value], i) => [`${name}\0${value}`, i + 1]))
/** The first index of each name. */
const names = new Map([...STATIC_TABLE.entries()].reverse().map(([i, [name]]) => [name, i + 1]))

/**
 * Encodes a header block that does not change the dynamic table of the server, so that the same bytes can be sent again.
 * @param fields names in lower case. Values are encoded as UTF-8.
 */
export function encodeHeaderBlock(fields: readonly (readonly [name: string, value: string])[]): Buffer {
  let block = ''
  for (const [name, value] of fields) block += knownField(name, value)
  return Buffer.from(block, 'latin1')
}

/** Encoded fields by their values, one character per byte. Requests that differ still have most fields in common. */
const knownFields = new Map<string, { name: string; encoded: string }>()
const MAX_KNOWN_FIELDS = 2048
const MAX_KNOWN_LENGTH = 2048

function knownField(name: string, value: string): string {
  const known = knownFields.get(value)
  if (known?.name === name) return known.encoded
  const encoded = encodeField(name, value).toString('latin1')
  if (knownFields.size === MAX_KNOWN_FIELDS) knownFields.clear()
  // The key is a copy, because a value that was cut out of a response would keep all of it in memory.
  if (value.length <= MAX_KNOWN_LENGTH) knownFields.set(Buffer.from(value).toString(), { name, encoded })
  return encoded
}

function encodeField(name: string, value: string): Buffer {
  const whole = value === '' ? undefined : wholeFields.get(`${name}\0${value}`)
  if (whole !== undefined) return encodeInteger(whole, 7, INDEXED)
  const known = names.get(name)
  const kind = SECRETS.has(name) ? NEVER_INDEXED : LITERAL
  const head = encodeInteger(known ?? 0, 4, kind)
  return Buffer.concat([head, ...(known === undefined ? [encodeText(name)] : []), encodeText(value)])
}

function encodeText(text: string): Buffer {
  const plain = Buffer.from(text, 'utf8')
  if (huffmanLength(plain) >= plain.length) return Buffer.concat([encodeInteger(plain.length, 7, 0), plain])
  const encoded = encodeHuffman(plain)
  return Buffer.concat([encodeInteger(encoded.length, 7, 0x80), encoded])
}

/**
 * Encodes an integer (RFC 7541 §5.1). @param prefix number of bits in the first byte. @param flags the other bits of
 * that byte.
 */
export function encodeInteger(value: number, prefix: number, flags: number): Buffer {
  const max = (1 << prefix) - 1
  if (value < max) return Buffer.from([flags | value])
  const bytes = [flags | max]
  let rest = value - max
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128)
  return Buffer.from([...bytes, rest])
}
