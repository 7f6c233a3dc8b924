/**
 * The text of a body that is not UTF-8. k6 keeps its bytes inside the text, so the whole text is hashed, encoded and sent with
 * them. Any part or copy has U+FFFD for each invalid byte. A string cannot hold such bytes, so they are kept beside it.
 */

/** The oldest are forgotten first. */
const KEPT_BYTES = 64 * 2 ** 20
/** What an entry costs beside its content. */
const ENTRY_BYTES = 256
const MARKS = /[\udc80-\udcff]/gu
/** It also matches an escaped backslash, so that what follows that is not taken for a mark. */
const MARKS_IN_JSON = /\\(?:\\|udc[89a-f][\da-f])/g

const originals = new Map<string, Buffer>()
let keptBytes = 0
let hasMarked = false

const sizeOf = ({ length }: Buffer): number => 3 * length + ENTRY_BYTES

/** @param bytes not valid UTF-8. They must not change afterwards. */
export function textOfInvalid(bytes: Buffer): string {
  const usual = withCutSequencesSplit(bytes).toString()
  const text = originals.get(usual)?.equals(bytes) === false ? withMarks(usual, bytes) : usual
  forget(text)
  for (const oldest of originals.keys()) {
    if (keptBytes + sizeOf(bytes) <= KEPT_BYTES) break
    forget(oldest)
  }
  originals.set(text, bytes)
  keptBytes += sizeOf(bytes)
  return text
}

/** The bytes of the body that has this text; undefined for any other text. */
export function originalBytes(text: string): Buffer | undefined {
  return originals.size === 0 || (!text.includes('\ufffd') && text.isWellFormed()) ? undefined : originals.get(text)
}

/** The text of a body with U+FFFD for each invalid byte, for a parser. */
export function withoutMarks(text: string): string {
  return hasMarked ? text.replace(MARKS, '\ufffd') : text
}

/**
 * A text for a body whose usual one belongs to other bytes. Each invalid byte becomes a lone surrogate of its own, which has
 * the length of U+FFFD and is encoded like it.
 */
function withMarks(usual: string, bytes: Buffer): string {
  if (!hasMarked) hideMarks()
  hasMarked = true
  let at = 0
  return usual.replace(/\ufffd|[^\ufffd]+/g, (part) => {
    const isInvalid = part === '\ufffd' && bytes.toString('latin1', at, at + 3) !== '\xef\xbf\xbd'
    if (isInvalid) return String.fromCharCode(0xdc00 + bytes[at++]!)
    at += Buffer.byteLength(part)
    return part
  })
}

/** Only these built-in functions encode a lone surrogate in another way. Most threads never need the slower ones. */
function hideMarks(): void {
  for (const name of ['encodeURI', 'encodeURIComponent'] as const) {
    const encode = globalThis[name]
    globalThis[name] = (text) => encode(withoutMarks(String(text)))
  }
  JSON.stringify = new Proxy(JSON.stringify, {
    apply: (stringify, _, given: [unknown]) =>
      (stringify(...given) as string | undefined)?.replace(MARKS_IN_JSON, (one) => (one.length > 2 ? '\ufffd' : one)),
  })
}

function forget(text: string): void {
  const bytes = originals.get(text)
  if (bytes !== undefined) keptBytes -= sizeOf(bytes)
  originals.delete(text)
}

/** Node makes one U+FFFD of a character that lacks its last bytes, and Go one of each byte. */
function withCutSequencesSplit(bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes)
  const continues = (at: number): boolean => (bytes[at]! & 0xc0) === 0x80
  for (let at = 0; at < bytes.length; at++)
    if (bytes[at]! >= 0xe0 && !(continues(at + 2) && (bytes[at]! < 0xf0 || continues(at + 3)))) copy[at] = 0xff
  return copy
}
