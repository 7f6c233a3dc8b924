import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/task.ts'
import { joinPath } from '../../plain-input.ts'
import { MASK } from '../masking.ts'

/** Finds the masks that a draft has left in requests and variables. No store has values for these. */

/** At the start of a value, also within a URL or a body. `•••• 4242` is none. */
const AS_VALUE = /(?<![^\s="':>])•••(?![• ])/
const WORKLOAD = String.raw`(?:scenarios(?:\.[^.]+|\[.*\])\.)?(?:steps\[\d+\]\.)?`
const SENT = new RegExp(String.raw`^(?:${WORKLOAD}(?:request|headers|vars|draw)|monitors\[\d+\]\.(?:url|headers))\b`)

/** @param task its fields, which need not be valid. */
export function leftMasks(task: unknown): Problem[] {
  return pathsOfMasks(task, () => '')
    .filter((path) => SENT.test(path))
    .map((path) => problem(path, msg('mask.unknown'), msg('mask.writeValue')))
}

function pathsOfMasks(value: unknown, pathOf: () => string): string[] {
  if (typeof value === 'string') return value.includes(MASK) && AS_VALUE.test(value) ? [pathOf()] : []
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, part]) =>
    pathsOfMasks(part, () => joinPath(pathOf(), Array.isArray(value) ? Number(key) : key)),
  )
}
