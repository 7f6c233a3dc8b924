import { bytesFromJson } from '../bytes-json.ts'
import { withEdits } from './byte-edits.ts'
import { JsonText, setField, type Change } from './change.ts'

/** The value after the changes of some editions, in their order. It shares its unchanged parts with `value`. */
export function afterChanges(value: unknown, changes: readonly string[]): unknown {
  return changes.reduce((before, text) => changed(before, bytesFromJson(text) as Change), value)
}

/** As {@link afterChanges}, for the text of an edition. */
export function textAfterChanges(text: string, changes: readonly string[]): string {
  return changes.length === 0 ? text : JSON.stringify(afterChanges(JSON.parse(text), changes))
}

function changed(before: unknown, change: Change): unknown {
  if (typeof change !== 'object' || change === null) return change
  if (!Array.isArray(change))
    return Array.isArray(before)
      ? changedList(before, change)
      : changedFields(before as Record<string, unknown>, change)
  if (change.length < 2) return change[0]
  const [kind, detail] = change as ['bytes', string] | ['json', Change]
  if (kind === 'json')
    return new JsonText(changed(before instanceof JsonText ? before.value : bytesFromJson(before as string), detail))
  return typeof before === 'string'
    ? withEdits(Uint8Array.fromBase64(before), Uint8Array.fromBase64(detail)).toBase64()
    : withEdits(before as Uint8Array, Uint8Array.fromBase64(detail))
}

function changedFields(before: Record<string, unknown>, changes: Record<string, Change>): unknown {
  const fields = { ...before }
  for (const key of Object.keys(changes)) {
    const value = changed(before[key], changes[key] as Change)
    if (value === undefined) delete fields[key]
    else setField(fields, key, value)
  }
  return fields
}

function changedList(before: unknown[], { length = before.length, ...changes }: Record<string, Change>): unknown[] {
  const list = before.slice(0, length as number)
  for (const [index, change] of Object.entries(changes)) {
    const isMoved = Array.isArray(change) && change.length > 1 && change[0] === 'from'
    const [, from, rest] = isMoved ? (change as ['from', number, Change?]) : [null, Number(index), change]
    list[Number(index)] = rest === undefined ? before[from] : changed(before[from], rest)
  }
  return list
}
