import { isAscii } from 'node:buffer'

/** A copy of a response body, which a script may read at any time: ASCII text, or bytes that must not be changed. */
export type KeptBody = string | Buffer

const LARGE_BYTES = 65_536
const MAX_RECENT_BYTES = 16 * 2 ** 20

/** The last large body of each size, oldest first. */
const recent = new Map<number, Buffer>()
let recentBytes = 0

/**
 * Copies a body, if possible without a new buffer: V8 collects the whole heap after every 64 MB of them. Large bodies
 * are mostly files that all users download, so equal ones share a copy.
 */
export function keepBody(bytes: Buffer): KeptBody {
  if (bytes.length < LARGE_BYTES) return isAscii(bytes) ? bytes.toString('latin1') : Buffer.from(bytes)
  const known = recent.get(bytes.length)
  return known?.equals(bytes) === true ? known : remember(Buffer.from(bytes))
}

function remember(body: Buffer): Buffer {
  if (!recent.delete(body.length)) recentBytes += body.length
  for (const size of recent.keys()) {
    if (recentBytes <= MAX_RECENT_BYTES) break
    recent.delete(size)
    recentBytes -= size
  }
  recent.set(body.length, body)
  return body
}
