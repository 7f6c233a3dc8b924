import { parseExactly } from '../../../shared/long-numbers.ts'

export type JsonKey = string | number

/** A value in a JSON document that is neither an object nor a list. */
export interface Leaf {
  path: JsonKey[]
  value: string | number | bigint | boolean | null
}

/** All values of a JSON text in order; none if the text is not JSON. */
export function leavesOf(text: string): Leaf[] {
  return leavesIn(jsonOf(text))
}

/** Undefined if the text is not JSON. */
export function jsonOf(text: string): unknown {
  try {
    // The exact parser is slower, and long digits in strings do not need it.
    return /[:,[]\s*-?\d{16,}\s*[,}\]]/.test(text) ? parseExactly(text, BigInt) : JSON.parse(text)
  } catch {
    return undefined
  }
}

export function leavesIn(json: unknown): Leaf[] {
  const leaves: Leaf[] = []
  if (json !== undefined) forEachLeaf(json, [], (value, path) => leaves.push({ path: [...path], value }))
  return leaves
}

/** @param path is reused between calls of `visit`, which must copy it to keep it. */
function forEachLeaf(json: unknown, path: JsonKey[], visit: (value: Leaf['value'], path: JsonKey[]) => void): void {
  if (typeof json !== 'object' || json === null) return visit(json as Leaf['value'], path)
  const keys = Array.isArray(json) ? json.keys() : Object.keys(json)
  for (const key of keys) {
    path.push(key)
    forEachLeaf((json as Record<JsonKey, unknown>)[key], path, visit)
    path.pop()
  }
}

/** A JSON document whose values can be looked up by text or by path. */
export class JsonValues {
  readonly #root: unknown

  constructor(text: string) {
    this.#root = /^\s*[{[]/.test(text) ? jsonOf(text) : undefined
  }

  /** False if the text is not JSON. */
  get isJson(): boolean {
    return this.#root !== undefined
  }

  /** All values in order. They are not kept, because they need more memory than the document. */
  get leaves(): Leaf[] {
    return leavesIn(this.#root)
  }

  /** The leaves that equal this text when converted to a string, including numbers. */
  with(text: string): Leaf[] {
    const found: Leaf[] = []
    // Compare as numbers first, which is faster than converting each number to text.
    const number = Number(text)
    const isText = (value: Leaf['value']): boolean =>
      typeof value === 'string'
        ? value === text
        : (value === number || typeof value !== 'number') && String(value) === text
    if (this.isJson)
      forEachLeaf(this.#root, [], (value, path) => {
        if (isText(value)) found.push({ path: [...path], value })
      })
    return found
  }

  /** The primitive members of the object or list at this path. */
  valuesIn(path: readonly JsonKey[]): [key: string, value: Leaf['value']][] {
    return Object.entries(this.valueAt(path) as object).filter(
      ([, value]) => typeof value !== 'object' || value === null,
    )
  }

  valueAt(path: readonly JsonKey[]): unknown {
    return path.reduce<unknown>((value, key) => (value as Partial<Record<JsonKey, unknown>> | null)?.[key], this.#root)
  }

  /** Whether the path leads through a list with more than one element. */
  isOneOfMany(path: readonly JsonKey[]): boolean {
    let value = this.#root
    for (const key of path) {
      if (Array.isArray(value) && value.length > 1) return true
      value = (value as Record<JsonKey, unknown>)[key]
    }
    return false
  }
}

/** The name of the field that contains a leaf, also within a list; empty if there is none. */
export function leafFieldName({ path }: Pick<Leaf, 'path'>): string {
  return String(path.findLast((key) => typeof key === 'string') ?? '')
}

/** Serializes a JSON value, with `textOf` supplying each leaf and `nameOf` each field name. */
export function rewritten(
  value: unknown,
  textOf: (path: JsonKey[]) => string,
  nameOf: (path: JsonKey[]) => string,
  path: JsonKey[] = [],
): string {
  if (typeof value !== 'object' || value === null) return textOf(path)
  const write = (one: unknown, key: JsonKey): string => rewritten(one, textOf, nameOf, [...path, key])
  return Array.isArray(value)
    ? `[${value.map(write).join(',')}]`
    : `{${Object.entries(value)
        .map(([key, one]) => `${nameOf([...path, key])}:${write(one, key)}`)
        .join(',')}}`
}
