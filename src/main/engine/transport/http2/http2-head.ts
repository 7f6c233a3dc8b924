import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { STATIC_TABLE } from './hpack-tables.ts'
import { encodeHeaderBlock, HpackReader } from './hpack.ts'
import type { HpackDecoder } from './hpack.ts'
import { headText, NAME, OF_CONNECTION } from './head-text.ts'
import { joinValues, SERVER_TIMING } from '../common/exchange-details.ts'

const FORBIDDEN_IN_VALUE = /[\0\r\n]/
const STATUS = /^[1-9]\d\d$/
const LENGTH = /^\d{1,15}$/

/** The name of Server-Timing with its length, as it is and with Huffman coding. */
const PLAIN_TIMING = Buffer.from(String.fromCharCode(SERVER_TIMING.length) + SERVER_TIMING)
const CODED_TIMING = encodeHeaderBlock([[SERVER_TIMING, '']]).subarray(1, -1)

const FIRST_STATUS = 8
const LAST_STATUS = 14
const CONTENT_LENGTH = 28
const STATUSES = STATIC_TABLE.slice(FIRST_STATUS - 1, LAST_STATUS).map(([, value]) => Number(value))

/**
 * Reads the header blocks of a server. Usually only status, content length and Server-Timing are needed; other texts
 * are skipped. A block is decoded whole while the server uses a dynamic table, and when something looks unusual.
 */
export class Http2Head {
  status = 0
  /** −1: not given. */
  contentLength = -1
  serverTiming = ''
  /** Error message. */
  error: Text | null = null

  private readonly decoder: HpackDecoder
  private readonly reader = new HpackReader()
  /** Fields of the current block, if it was decoded whole: name, value, name, value, … */
  private fields: string[] = []
  private readonly addField = (name: string, value: string): void => void this.fields.push(name, value)

  constructor(decoder: HpackDecoder) {
    this.decoder = decoder
  }

  /** The error affects the whole connection: no further header block can be decoded. */
  get lost(): boolean {
    return this.decoder.error !== null
  }

  /** Reads the head of a response. Returns false on an error, see {@link error}. */
  read(bytes: Uint8Array, start: number, end: number): boolean {
    this.clear()
    if (this.decoder.stateless && this.skim(bytes, start, end)) return true
    this.contentLength = -1
    return this.readWhole(bytes, start, end) && this.judge(true)
  }

  /** Reads the trailers, for {@link field}. Returns false on an error, see {@link error}. */
  readTrailers(bytes: Uint8Array, start: number, end: number): boolean {
    this.clear()
    return this.readWhole(bytes, start, end) && this.judge(false)
  }

  /**
   * Formats the head just read like HTTP/1: `HTTP/2 200`, then the fields. The result is valid until the next head is
   * read. Returns null on an error, see {@link error}.
   */
  text(bytes: Uint8Array, start: number, end: number): Buffer | null {
    if (this.fields.length === 0) {
      this.reader.open(bytes, start, end)
      const usual = headText(this.skimStatus(), this.reader)
      if (usual !== null) return usual
    }
    return this.readFields(bytes, start, end) ? Buffer.from(`HTTP/2 ${this.status}\r\n${this.lines()}`, 'latin1') : null
  }

  /**
   * Fully decodes a head that may only have been skimmed, for {@link field}. Returns false on an error, see
   * {@link error}.
   */
  readFields(bytes: Uint8Array, start: number, end: number): boolean {
    return this.fields.length > 0 || (this.readWhole(bytes, start, end) && this.judge(true))
  }

  /** Value of a field of the last block, if it was decoded whole. @param name in lower case. */
  field(name: string): string | undefined {
    for (let i = 0; i < this.fields.length; i += 2) if (this.fields[i] === name) return this.fields[i + 1]
    return undefined
  }

  /** The fields of the last block as header lines. */
  lines(): string {
    let text = ''
    for (let i = 0; i < this.fields.length; i += 2)
      if (!this.fields[i]!.startsWith(':')) text += `${this.fields[i]}: ${this.fields[i + 1]}\r\n`
    return text
  }

  private clear(): void {
    this.status = 0
    this.contentLength = -1
    this.serverTiming = ''
    this.error = null
    if (this.fields.length > 0) this.fields = []
  }

  private readWhole(bytes: Uint8Array, start: number, end: number): boolean {
    return this.decoder.decode(bytes, start, end, this.addField) || this.fail(this.decoder.error!)
  }

  /** Reads only what is usually needed. Returns false when the block has to be decoded whole. */
  private skim(bytes: Uint8Array, start: number, end: number): boolean {
    const { reader } = this
    reader.open(bytes, start, end)
    const status = this.skimStatus()
    if (status === 0) return false
    while (!reader.atEnd) {
      const first = reader.peek
      const index = reader.integer(first >= 0x80 ? 7 : first >= 0x40 ? 6 : 4)
      const odd =
        (first & 0xe0) === 0x20 || index < 0 || index > STATIC_TABLE.length || (index > 0 && index <= LAST_STATUS)
      if (odd || (first >= 0x80 ? index === 0 : !this.skimLiteral(index))) return false
    }
    this.status = status
    return true
  }

  /** Returns 0 when the block does not begin with a simple status. */
  private skimStatus(): number {
    const { reader } = this
    if (reader.atEnd) return 0
    const first = reader.peek
    if ((first & 0xe0) === 0x20) return 0
    const index = reader.integer(first >= 0x80 ? 7 : first >= 0x40 ? 6 : 4)
    if (index < FIRST_STATUS || index > LAST_STATUS) return 0
    if (first >= 0x80) return STATUSES[index - FIRST_STATUS]!
    return statusOf(reader.text())
  }

  private skimLiteral(index: number): boolean {
    const { reader } = this
    if (index === 0 && (reader.take(CODED_TIMING) || reader.take(PLAIN_TIMING))) return this.addTiming(reader.text())
    if (index === 0 && !reader.skipText()) return false
    if (index !== CONTENT_LENGTH) return reader.skipText()
    const length = reader.text()
    return length !== null && this.lengthKnown(length)
  }

  private addTiming(value: string | null): boolean {
    if (value !== null) this.serverTiming = joinValues(this.serverTiming, value)
    return value !== null
  }

  /** Checks the rules that a receiver must enforce (RFC 9113 §8.2, §8.3). */
  private judge(head: boolean): boolean {
    const { fields } = this
    this.serverTiming = ''
    for (let i = 0; i < fields.length; i += 2) {
      const wrong = fields[i]!.startsWith(':')
        ? this.judgePseudo(head && i === 0, fields[i]!, fields[i + 1]!)
        : this.judgeField(fields[i]!, fields[i + 1]!)
      if (wrong !== null) return this.fail(wrong)
    }
    return !head || this.status !== 0 || this.fail(msg('http2Failure.statusMissing'))
  }

  private judgePseudo(expected: boolean, name: string, value: string): Text | null {
    if (!expected || name !== ':status') return `${name === ':status' ? 'status' : 'pseudo-header'} where none belongs`
    this.status = statusOf(value)
    return this.status === 0 ? msg('http2Failure.statusInvalid') : null
  }

  private judgeField(name: string, value: string): Text | null {
    if (!NAME.test(name)) return msg('http2Failure.headerName')
    if (FORBIDDEN_IN_VALUE.test(value)) return msg('httpFailure.controlCharacter')
    if (OF_CONNECTION.includes(name)) return msg('http2Failure.connectionHeader')
    if (name === SERVER_TIMING) this.addTiming(value)
    if (name === 'content-length' && !this.lengthKnown(value))
      return LENGTH.test(value) ? msg('httpFailure.twoLengths') : msg('httpFailure.contentLength')
    return null
  }

  private lengthKnown(text: string): boolean {
    if (!LENGTH.test(text) || (this.contentLength >= 0 && this.contentLength !== Number(text))) return false
    this.contentLength = Number(text)
    return true
  }

  private fail(what: Text): false {
    this.error = what
    return false
  }
}

function statusOf(text: string | null): number {
  return text !== null && STATUS.test(text) ? Number(text) : 0
}
