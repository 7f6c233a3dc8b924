import { editsBetween } from './byte-edits.ts'
import { JsonText, setField, type Change, type Primitive } from './change.ts'

type Fields = Record<string, unknown>

/** Shorter byte arrays and texts are replaced as a whole. */
const MIN_EDITED = 48
const BASE64 = /^[A-Za-z\d+/]+={0,2}$/

/** For the copy of an array: the elements that it was made from, by which they are recognised in other places. */
const originals = new WeakMap<unknown[], unknown[]>()
/** For a copy: how it differs from the one before. That is not searched again where the copy is part of a larger value. */
const steps = new WeakMap<object, { before: WeakRef<object>; change: Change }>()

/**
 * Copies a JSON value and finds how it differs from an earlier copy. `change` is undefined if it does not. Copies share
 * their equal parts, and must not be modified. Byte arrays and frozen objects are not copied, so the same holds for
 * them and for everything in them.
 */
export function copyWithChange(before: unknown, value: unknown): { copy: unknown; change: Change | undefined } {
  const finder = new Finder()
  const copy = finder.copy(before, value)
  const { change } = finder
  if (change !== undefined && isFields(before) && isFields(copy))
    steps.set(copy, { before: new WeakRef(before), change })
  return { copy, change }
}

/** Each method returns the copy and leaves its change in a field, because a state has thousands of unchanged values. */
class Finder {
  change: Change | undefined

  copy(before: unknown, value: unknown): unknown {
    if (Object.is(before, value)) return this.#same(before)
    if (typeof value === 'string') return this.#text(before, value)
    if (typeof value !== 'object' || value === null) return this.#changed(value, value as Primitive)
    if (value instanceof Uint8Array) return this.#bytes(before, value)
    if (value instanceof JsonText) return this.#json(before, value)
    if (Array.isArray(value))
      return Array.isArray(before) ? this.#list(before, value) : this.#replaced(this.#list([], value))
    const fields = value as Fields
    if (Object.isFrozen(fields)) return this.#frozen(before, fields)
    return isFields(before) ? this.#fields(before, fields) : this.#replaced(this.#fields({}, fields))
  }

  #frozen(before: unknown, fields: Fields): Fields {
    if (!isFields(before)) return this.#replaced(fields)
    const step = steps.get(fields)
    if (step?.before.deref() === before) return this.#changed(fields, step.change)
    this.#fields(before, fields)
    return this.change === undefined ? before : fields
  }

  #text(before: unknown, text: string): string {
    const isEncoded = text.length >= MIN_EDITED && isBase64(before) && isBase64(text)
    const edits = isEncoded ? editsBetween(Uint8Array.fromBase64(before), Uint8Array.fromBase64(text)) : null
    return this.#changed(text, edits === null ? text : ['bytes', edits.toBase64()])
  }

  #bytes(before: unknown, bytes: Uint8Array): Uint8Array {
    if (!(before instanceof Uint8Array)) return this.#replaced(bytes)
    if (areEqual(before, bytes)) return this.#same(before)
    const edits = bytes.length < MIN_EDITED ? null : editsBetween(before, bytes)
    return edits === null ? this.#replaced(bytes) : this.#changed(bytes, ['bytes', edits.toBase64()])
  }

  #json(before: unknown, { value }: JsonText): JsonText {
    if (!(before instanceof JsonText)) return this.#replaced(new JsonText(this.copy(undefined, value)))
    const copy = this.copy(before.value, value)
    return this.change === undefined ? before : this.#changed(new JsonText(copy), ['json', this.change])
  }

  #fields(before: Fields, fields: Fields): Fields {
    let changed: { copy: Fields; changes: Record<string, Change> } | undefined
    let kept = 0
    for (const key in fields) {
      const value = fields[key]
      if (value === undefined) continue
      const isKnown = Object.hasOwn(before, key)
      if (isKnown) kept++
      const copy = this.copy(isKnown ? before[key] : undefined, value)
      if (this.change === undefined) continue
      changed ??= { copy: { ...before }, changes: {} }
      setField(changed.copy, key, copy)
      setField(changed.changes, key, this.change)
    }
    const keys = Object.keys(before)
    if (kept < keys.length)
      for (const key of keys.filter((known) => !Object.hasOwn(fields, known) || fields[known] === undefined)) {
        changed ??= { copy: { ...before }, changes: {} }
        delete changed.copy[key]
        setField(changed.changes, key, [])
      }
    return changed === undefined ? this.#same(before) : this.#changed(changed.copy, changed.changes)
  }

  #list(before: unknown[], list: unknown[]): unknown[] {
    if (before.length === list.length && list.every((element, i) => element === before[i])) return this.#same(before)
    const places = new FormerPlaces(before)
    const changes: Record<string, Change> = before.length === list.length ? {} : { length: list.length }
    const copy: unknown[] = []
    let [count, hasObjects] = [0, false]
    for (let i = 0; i < list.length; i++) {
      const element = list[i] ?? null
      hasObjects ||= typeof element === 'object' && element !== null
      const from = isFields(element) ? places.of(element, i) : i
      copy.push(this.copy(before[from], element))
      if (from === i && this.change === undefined) continue
      changes[i] = from === i ? this.change! : this.change === undefined ? ['from', from] : ['from', from, this.change]
      count++
    }
    const isSame = count === 0 && before.length === list.length
    if (hasObjects) originals.set(isSame ? before : copy, [...list])
    if (isSame) return this.#same(before)
    return !hasObjects && count > list.length / 2 ? this.#replaced(copy) : this.#changed(copy, changes)
  }

  #same<T>(before: T): T {
    this.change = undefined
    return before
  }

  #replaced<T>(copy: T): T {
    return this.#changed(copy, [copy])
  }

  #changed<T>(copy: T, change: Change): T {
    this.change = change
    return copy
  }
}

/**
 * Finds where an element of an array was before, so that a list of the latest seconds or the most frequent errors is not
 * written again when it shifts. A wrong answer only makes the change larger.
 */
class FormerPlaces {
  readonly #before: unknown[]
  #originals: unknown[] | undefined
  #ofOriginal: Map<unknown, number> | undefined
  #ofCopy: Map<unknown, number> | undefined
  #ofLabel: Map<string, number> | undefined

  constructor(before: unknown[]) {
    this.#before = before
  }

  of(element: Fields, index: number): number {
    this.#originals ??= originals.get(this.#before) ?? []
    if (this.#originals[index] === element || this.#before[index] === element) return index
    this.#ofOriginal ??= new Map(this.#originals.map((original, i) => [original, i]))
    // An edition inside another one shares the elements of its earlier copy.
    this.#ofCopy ??= new Map(this.#before.map((copy, i) => [copy, i]))
    const place = this.#ofOriginal.get(element) ?? this.#ofCopy.get(element)
    if (place !== undefined) return place
    const label = labelOf(element)
    if (label === '' || label === labelOf(this.#before[index])) return index
    this.#ofLabel ??= new Map(this.#before.map((former, i) => [labelOf(former), i]))
    return this.#ofLabel.get(label) ?? index
  }
}

/** The texts of an object, such as its name or message. */
function labelOf(value: unknown): string {
  let label = ''
  if (isFields(value)) for (const key in value) if (typeof value[key] === 'string') label += value[key]
  return label
}

function isFields(value: unknown): value is Fields {
  if (typeof value !== 'object' || value === null) return false
  return !Array.isArray(value) && !(value instanceof Uint8Array) && !(value instanceof JsonText)
}

/** Only if encoding its bytes gives the same text. */
function isBase64(text: unknown): text is string {
  if (typeof text !== 'string' || text.length % 4 !== 0 || !BASE64.test(text)) return false
  return Uint8Array.fromBase64(text.slice(-4)).toBase64() === text.slice(-4)
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false
  return true
}
