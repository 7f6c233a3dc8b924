/**
 * The text of a body that is not UTF-8. k6 keeps its bytes inside the text, so the whole text is hashed, encoded and sent with
 * them. Any part or copy has U+FFFD for each invalid byte. A string cannot hold such bytes, so they are kept beside it.
 */

/** The oldest are forgotten first. */
const KEPT_BYTES = 64 * 2 ** 20
/** What an entry costs beside its content. */
const ENTRY_BYTES = 256

const originals = new Map<string, Buffer>()
let keptBytes = 0

const sizeOf = ({ length }: Buffer): number => 3 * length + ENTRY_BYTES

/** @param bytes not valid UTF-8. They must not change afterwards. */
export function textOfInvalid(bytes: Buffer): string {
  const text = withCutSequencesSplit(bytes).toString()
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
  return originals.size === 0 || !text.includes('\ufffd') ? undefined : originals.get(text)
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
