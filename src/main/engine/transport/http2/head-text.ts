import { sameText } from '../http1/http1-bytes.ts'
import { STATIC_TABLE } from './hpack-tables.ts'
import type { HpackReader } from './hpack.ts'

/** Header fields about connections, which HTTP/2 forbids (RFC 9113 §8.2.2). */
export const OF_CONNECTION = ['connection', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']
/** Characters allowed in field names, apart from pseudo-headers (RFC 9113 §8.2.1). */
export const NAME = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/

const IN_NAME = new Uint8Array(256).map((_, byte) => Number(NAME.test(String.fromCharCode(byte))))
/** Names that are forbidden, or whose value has not been checked if the name is written out. */
const UNUSUAL = [...OF_CONNECTION, 'content-length']
/** The names of the static table by their index; null if a response may not have the field. */
const NAMES = [null, ...STATIC_TABLE.map(([name]) => (NAME.test(name) && !OF_CONNECTION.includes(name) ? name : null))]

const LF = 10
const CR = 13
/** Larger heads are rare. Bytes beyond the end are not stored, and the head is then not returned. */
const out = Buffer.allocUnsafeSlow(16_384)

/**
 * Formats a head like HTTP/1, without a string for each name and value. The result is valid until the next call. Returns
 * null if the head is unusual or invalid; it must then be decoded and checked field by field.
 * @param reader after the status of a block that needs no dynamic table.
 */
export function headText(status: number, reader: HpackReader): Buffer | null {
  let at = write(`HTTP/2 ${status}\r\n`, 0)
  while (!reader.atEnd) {
    const first = reader.peek
    if (first >= 0x80) return null
    const nameEnd = writeName(reader.integer(first >= 0x40 ? 6 : 4), reader, at)
    if (nameEnd < 0) return null
    const valueEnd = reader.copyText(out, write(': ', nameEnd))
    if (valueEnd < 0 || !isValue(nameEnd, valueEnd)) return null
    at = write('\r\n', valueEnd)
  }
  return at > out.length ? null : out.subarray(0, at)
}

/** Returns the offset after the name, or −1. */
function writeName(index: number, reader: HpackReader, start: number): number {
  if (index !== 0) return NAMES[index] == null ? -1 : write(NAMES[index], start)
  const end = reader.copyText(out, start)
  for (let at = start; at < end; at++) if (IN_NAME[out[at]!] === 0) return -1
  for (const name of UNUSUAL) if (sameText(out, start, end, name)) return -1
  return end > start ? end : -1
}

function isValue(start: number, end: number): boolean {
  for (let at = start; at < end; at++) {
    const byte = out[at]!
    if (byte <= CR && (byte === 0 || byte === CR || byte === LF)) return false
  }
  return true
}

function write(text: string, start: number): number {
  for (let i = 0; i < text.length; i++) out[start + i] = text.charCodeAt(i)
  return start + text.length
}
