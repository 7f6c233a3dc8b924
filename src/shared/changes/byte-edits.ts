import { ByteReader, ByteWriter } from '../varint.ts'

/** `Histogram.encode` begins with its version and four more varints, `ValueHistogram.encode` with three doubles. */
const HEAD = { version: 1, varints: 5, bytes: 24 }

/**
 * The edits that turn an encoded histogram into a later state of it. Their size depends only on the slots that have
 * changed. An edit consists of varints: how many bytes stay, how many are removed, how many are inserted, and those bytes.
 *
 * The result is right for any bytes, because their format is only used to find the same slot in both. Null if the edits
 * would not be much smaller than `after`.
 */
export function editsBetween(before: Uint8Array, after: Uint8Array): Uint8Array | null {
  const edits = new ByteWriter()
  let [from, to, size] = [0, 0, 0]
  const replace = (kept: number, fromEnd: number, toEnd: number): void => {
    edits.write(kept)
    edits.write(fromEnd - from - kept)
    edits.write(toEnd - to - kept)
    for (let i = to + kept; i < toEnd; i++) edits.write(after[i]!)
    size += 3 + toEnd - to - kept
    from = fromEnd
    to = toEnd
  }
  replace(0, headOf(before), headOf(after))
  while (size < after.length / 2) {
    const kept = equalSlots(before, from, after, to)
    if (from + kept === before.length) {
      replace(kept, before.length, after.length)
      return edits.take()
    }
    // A slot has a higher count, or there are new ones before it.
    let end = to + kept
    for (let left = varintAt(before, from + kept); left > 0 && end < after.length; end = skip(after, end, 2))
      left -= varintAt(after, end)
    replace(kept, skip(before, from + kept, 2), end === to + kept ? skip(after, end, 2) : end)
  }
  return null
}

export function withEdits(before: Uint8Array, edits: Uint8Array): Uint8Array {
  const after = new Uint8Array(before.length + edits.length)
  const reader = new ByteReader(edits)
  let [from, to] = [0, 0]
  while (!reader.ended) {
    const kept = reader.read()
    after.set(before.subarray(from, from + kept), to)
    from += kept + reader.read()
    to += kept
    for (let left = reader.read(); left > 0; left--) after[to++] = reader.read()
  }
  return after.subarray(0, to)
}

function headOf(bytes: Uint8Array): number {
  return bytes[0] === HEAD.version ? skip(bytes, 0, HEAD.varints) : Math.min(HEAD.bytes, bytes.length)
}

/** Length of the slots that are equal from these places on. A slot is its distance to the one before, and its count. */
function equalSlots(before: Uint8Array, from: number, after: Uint8Array, to: number): number {
  const most = Math.min(before.length - from, after.length - to)
  let [length, varints] = [0, 0]
  for (let i = 0; i < most && before[from + i] === after[to + i]; i++)
    if (before[from + i]! < 128 && ++varints % 2 === 0) length = i + 1
  return length
}

function varintAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! < 128 ? bytes[at]! : new ByteReader(bytes.subarray(at)).read()
}

/** The place after some varints, or the end. */
function skip(bytes: Uint8Array, at: number, varints: number): number {
  while (varints > 0 && at < bytes.length) if (bytes[at++]! < 128) varints--
  return at
}
