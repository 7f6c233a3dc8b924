import type { Document, Scalar, visit } from 'yaml'
import { parseExactly } from '../long-numbers.ts'

/**
 * YAML reads a postcode such as `01234`, a version such as `1.10` and a long id as numbers, which changes their digits.
 * These functions keep the digits where they matter. `walk` is `visit` of the yaml package, which is loaded on demand.
 */

/**
 * Numbers whose digits are kept. Other notations, such as `1e3` or `0x10`, stay numbers unless they are huge: `1234e56`
 * is probably a hash.
 */
const DIGITS = /^(?:-?\d+(?:\.\d+)?|\+\d{7,})$/
const LONG_INTEGER = /^-?[1-9]\d{15,}$/
const VALUES_OF_SCHEMA = new Set(['example', 'examples', 'default', 'enum', 'const'])
const TEXTS_OF_TASK = new Set(['vars', 'env', 'draw', 'tags', 'headers', 'form', 'multipart'])

/** Keeps such numbers as text where a task expects text, and long integers in a gRPC message too. */
export function keepDigitsOfTask(document: Document, walk: typeof visit): void {
  eachChanged(document, walk, (scalar, written, keys) => {
    if (TEXTS_OF_TASK.has(keys.at(-2) ?? '') || (keys.includes('message') && LONG_INTEGER.test(written)))
      scalar.value = written
  })
}

/** Keeps long integers exact. Examples, defaults and constants of strings and parameters stay as written. */
export function keepDigitsOfOpenApi(document: Document, walk: typeof visit): void {
  eachChanged(document, walk, (scalar, written, keys, holder) => {
    if (LONG_INTEGER.test(written)) scalar.value = parseExactly(written)
    else if (
      VALUES_OF_SCHEMA.has(keys.at(-1) ?? '') &&
      (holder.get?.('type') === 'string' || holder.get?.('in') !== undefined)
    )
      scalar.value = written
  })
}

/** Keeps long integers exact, as Taurus does. */
export function keepDigitsOfTaurus(document: Document, walk: typeof visit): void {
  eachChanged(document, walk, (scalar, written) => {
    if (LONG_INTEGER.test(written)) scalar.value = parseExactly(written)
  })
}

/** The YAML map that contains a value. */
interface Holder {
  get?(key: string): unknown
}

function eachChanged(
  document: Document,
  walk: typeof visit,
  keep: (scalar: Scalar, written: string, keys: string[], holder: Holder) => void,
): void {
  walk(document, {
    Scalar(place, scalar, path) {
      const { value, source = '' } = scalar
      if (place === 'key' || typeof value !== 'number' || source === String(value)) return
      if (!DIGITS.test(source) && (Math.abs(value) <= Number.MAX_SAFE_INTEGER || !/^\d/.test(source))) return
      const keys = path.flatMap((node) => ('key' in node ? [String(node.key)] : []))
      keep(scalar, source, keys, (path[path.findLastIndex((node) => 'key' in node) - 1] ?? {}) as Holder)
    },
  })
}
