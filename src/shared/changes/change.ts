import { bytesToJson } from '../bytes-json.ts'

/**
 * The difference between two JSON values, which may contain byte arrays. This form is stored: do not change it.
 * - a number, string, boolean or null, or `[value]`: the new value.
 * - `[]`: the field is removed.
 * - an object: the changes of fields, or of an array's elements by index, with its new `length`.
 * - `['from', index, change?]`: the element that was at another index before.
 * - `['bytes', edits]`: edits of a byte array or of base64 text, see `byte-edits.ts`.
 * - `['json', change]`: a change inside a {@link JsonText}.
 */
export type Change =
  | Primitive
  | []
  | [value: unknown]
  | { [key: string]: Change }
  | ['from', index: number, change?: Change]
  | ['bytes', edits: string]
  | ['json', change: Change]

export type Primitive = number | string | boolean | null

/** A value that is written as a string with its JSON, as `bytesToJson` makes it. Its changes are found all the same. */
export class JsonText {
  readonly value: unknown

  constructor(value: unknown) {
    this.value = value
  }

  toJSON(): string {
    return bytesToJson(this.value)
  }
}

/** As `object[key] = value`, but `__proto__` is a field like any other. Names of steps and headers become keys. */
export function setField(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') object[key] = value
  else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
}
