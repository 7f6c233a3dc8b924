import { count } from '../format.ts'
import { msg } from '../messages/en/store.ts'
import type { Message, Text } from '../messages/message.ts'

/** Why lines are missing in a request log. */
export const OMISSIONS = [
  'limit',
  'slow-disk',
  'write-error',
  'slow-link',
  'busy-node',
  'redis',
  'node-lost',
  /** Only in stored results. */
  'older-release',
] as const

export type Omission = (typeof OMISSIONS)[number]
/** Numbers of lines. Causes that did not occur are left out. */
export type MissingLines = Partial<Record<Omission, number>>

/** What one file of the request log holds of a run on a cluster. */
export interface LoggedLines {
  /** The name of the file, without its folder. */
  file: string
  nodes: NodeLines[]
}

export interface NodeLines {
  id: string
  name: string
  /** Those that are in the file. */
  lines: number
  missing: MissingLines
  /** False if `missing` is an estimate, or lacks the last requests of a lost node. A cause can then have the number 0. */
  isExact: boolean
}

const MAX_NAMED_NODES = 10

/** One sentence for each file and cause. */
export function missingLinesTexts(files: readonly LoggedLines[]): Message[] {
  return files.flatMap(({ file, nodes }) =>
    OMISSIONS.flatMap((cause) => {
      const affected = nodes
        .flatMap(({ name, missing, isExact }) =>
          cause in missing ? { name, lines: missing[cause] ?? 0, isExact } : [],
        )
        .sort((one, other) => other.lines - one.lines)
      if (affected.length === 0) return []
      const named = affected.slice(0, MAX_NAMED_NODES).map(({ name, lines }) => `${name}: ${count(lines)}`)
      return msg('requestLog.lacks', {
        file,
        lines: missingCount(
          affected.reduce((sum, { lines }) => sum + lines, 0),
          cause,
          affected.every(({ isExact }) => isExact),
        ),
        nodes: [...named, ...(affected.length > named.length ? ['…'] : [])].join('; '),
        reason: msg(`requestLog.cause.${cause}`),
      })
    }),
  )
}

export function missingCount(lines: number, cause: Omission, isExact: boolean): Text {
  if (isExact) return count(lines)
  return msg(cause === 'older-release' ? 'requestLog.about' : 'requestLog.atLeast', { lines: count(lines) })
}

export function addMissing(sums: MissingLines, more: MissingLines, factor = 1): void {
  for (const cause of OMISSIONS) if (cause in more) sums[cause] = (sums[cause] ?? 0) + factor * (more[cause] ?? 0)
}

export function sumOfMissing(missing: MissingLines): number {
  return OMISSIONS.reduce((sum, cause) => sum + (missing[cause] ?? 0), 0)
}
