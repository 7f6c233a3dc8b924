import { isLongNumber, losesDigits, parseAsWritten } from '../../../../shared/long-numbers.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { typeNameOf, valueNameOf, VALUE_TYPES } from '../../../../shared/task/expressions/value-types.ts'
import { textOfValue } from '../../json/json-reader.ts'

/**
 * The values `{{step.NAME}}` of a virtual user. Each name that a task uses has a place, and so have the fields such as
 * `item.id` and the types such as `item:type`. A missing field is like any missing value.
 */
export interface UserValues {
  /** Null if there is no value. */
  get(place: number): string | null
  /** For what a step extracts or the flow sets. The fields follow; the type is set after the value. */
  set(place: number, text: string | null): void
  /** Forgets what steps and the flow have set, except at the places that are kept. */
  forget(isKept: readonly boolean[]): void
  /** Whether the value would be missing without code. */
  isOfCode(place: number): boolean
  /** Why a value that exists has no text. */
  problemOf(place: number): Text | null
}

/** What the values of all users have in common. */
export interface ValueLayout {
  /** By place: the values of the setup, with their fields. */
  initial: readonly (string | null)[]
  /** By place; undefined if no field of the value is used. */
  fields: readonly (readonly Field[] | undefined)[]
}

interface Field {
  place: number
  /** −1 if its type is not needed. */
  typeAt: number
  keys: string[]
}

export function valueLayout(names: readonly string[], ofSetup: Readonly<Record<string, string | null>>): ValueLayout {
  const fields = names.map((owner) => {
    const found = names.flatMap((name, place) =>
      name.startsWith(`${owner}.`) && valueNameOf(name) === name
        ? [{ place, typeAt: names.indexOf(typeNameOf(name)), keys: name.slice(owner.length + 1).split('.') }]
        : [],
    )
    return found.length === 0 ? undefined : found
  })
  const initial = names.map((name) => ofSetup[name] ?? null)
  for (const name of Object.keys(ofSetup)) writeFields(initial, names.indexOf(name), fields[names.indexOf(name)] ?? [])
  return { initial, fields }
}

/** The values of a user without code. They are texts, and the JSON of each is parsed once for all its fields. */
export class TextValues implements UserValues {
  readonly #layout: ValueLayout
  readonly #texts: (string | null)[]

  constructor(layout: ValueLayout) {
    this.#layout = layout
    this.#texts = [...layout.initial]
  }

  get(place: number): string | null {
    return this.#texts[place] ?? null
  }

  set(place: number, text: string | null): void {
    this.#texts[place] = text
    const fields = this.#layout.fields[place]
    if (fields !== undefined) writeFields(this.#texts, place, fields)
  }

  forget(isKept: readonly boolean[]): void {
    const { initial } = this.#layout
    for (let place = 0; place < initial.length; place++)
      if (isKept[place] !== true) this.#texts[place] = initial[place]!
  }

  isOfCode(): boolean {
    return false
  }

  problemOf(): null {
    return null
  }
}

function writeFields(texts: (string | null)[], from: number, fields: readonly Field[]): void {
  if (fields.length === 0) return
  const root = parsedExactly(texts[from] ?? 'null')
  for (const { place, typeAt, keys } of fields) {
    const value = keys.reduce(memberOf, root)
    texts[place] = value == null ? null : textOfValue(value)
    if (typeAt >= 0) texts[typeAt] = typeOfField(value)
  }
}

/** Undefined unless the text is JSON. Numbers keep their digits. */
export function parsedExactly(text: string): unknown {
  try {
    return losesDigits(text) ? parseAsWritten(text) : JSON.parse(text)
  } catch {
    return undefined
  }
}

export function memberOf(value: unknown, key: string): unknown {
  const has = typeof value === 'object' && value !== null && !isLongNumber(value) && Object.hasOwn(value, key)
  return has ? (value as Record<string, unknown>)[key] : undefined
}

export function typeOfField(value: unknown): string | null {
  if (value === undefined) return null
  return value === null ? VALUE_TYPES.null : typeof value === 'string' ? VALUE_TYPES.string : VALUE_TYPES.json
}
