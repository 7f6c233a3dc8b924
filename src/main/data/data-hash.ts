import type { Hash } from 'node:crypto'

/** More rows than can stand above the first row of values. */
const MAX_LEAD_ROWS = 60

/**
 * The hash of a data file, in hex. If the values do not start in the second row, their position is added to it, so that
 * a node that finds other rows refuses the file. Tasks store the hash.
 * @param content has read the file, and is not changed.
 * @param lead how many rows precede the values.
 */
export function hashOfData(content: Hash, lead: number): string {
  return (lead === 1 ? content.copy() : content.copy().update(`lead=${lead}`)).digest('hex')
}

/** Whether a task can know this content by this hash, as an upload or as a data file. */
export function isHashOf(content: Hash, hash: string): boolean {
  return (
    hashOfData(content, 1) === hash ||
    Array.from({ length: MAX_LEAD_ROWS }, (_, lead) => hashOfData(content, lead)).includes(hash)
  )
}
