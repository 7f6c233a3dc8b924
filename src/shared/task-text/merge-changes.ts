import { isSame } from '../plain-input.ts'
import { isRecord } from '../records.ts'

type Fields = Record<string, unknown>

/**
 * Applies the changes from `before` to `after` to a value as a file writes it. The file may leave out defaults, or use
 * another notation than `before`, such as `50/s` for 50. Whatever did not change stays as it is written.
 */
export function mergeChanges(written: unknown, before: unknown, after: unknown): unknown {
  if (isSame(before, after)) return written
  if (isRecord(written) && isRecord(after) && isRecord(before ?? {}))
    return mergeFields(written, (before ?? {}) as Fields, after)
  if (!Array.isArray(written) || !Array.isArray(before) || !Array.isArray(after) || written.length !== before.length)
    return after
  return formerPlaces(before, after).map((from, to): unknown =>
    from === undefined ? after[to] : mergeChanges(written[from], before[from], after[to]),
  )
}

function mergeFields(written: Fields, before: Fields, after: Fields): Fields {
  const former = formerNames(before, after)
  const renamed = new Map([...former].map(([name, old]) => [old, name]))
  const entries = Object.entries(written).flatMap(([old, value]): [string, unknown][] => {
    const name = renamed.get(old) ?? old
    const merged = mergeChanges(value, before[old], after[name])
    return merged === undefined ? [] : [[name, merged]]
  })
  // A new field follows the field that precedes it in `after`.
  let place = 0
  for (const [name, value] of Object.entries(after)) {
    const found = entries.findIndex(([known]) => known === name)
    if (found >= 0) place = found + 1
    else if (value !== undefined && !isSame(before[name], value)) entries.splice(place++, 0, [name, value])
  }
  return Object.fromEntries(entries)
}

/** The former names of renamed fields, by their new names. A renamed field has kept its value. */
export function formerNames(before: Fields, after: Fields): Map<string, string> {
  const gone = new Set(Object.keys(before).filter((name) => after[name] === undefined))
  const names = new Map<string, string>()
  for (const name of Object.keys(after).filter((one) => before[one] === undefined)) {
    const old = [...gone].find((one) => isSame(before[one], after[name]))
    if (old !== undefined && gone.delete(old)) names.set(name, old)
  }
  return names
}

/**
 * For each item of `after`, its index in `before`; undefined for a new item. Items are recognized by their value, then
 * by their name, then by their other fields. The remaining ones are paired in order.
 */
export function formerPlaces(before: readonly unknown[], after: readonly unknown[]): (number | undefined)[] {
  const places: (number | undefined)[] = after.map(() => undefined)
  const free = new Set(before.keys())
  const nameOf = (item: unknown): unknown => (isRecord(item) ? (item['name'] ?? item['transaction']) : undefined)
  const pairBy = (keyOf: (item: unknown, index: number) => unknown): void => {
    const candidates = Map.groupBy(free, (index) => keyOf(before[index], index))
    candidates.delete(undefined)
    after.forEach((item, index) => {
      places[index] ??= candidates.get(keyOf(item, index))?.shift()
      free.delete(places[index] ?? -1)
    })
  }
  pairBy((item, index) => JSON.stringify([index, item]))
  pairBy((item) => JSON.stringify(item))
  pairBy(nameOf)
  pairBy((item) => (isRecord(item) ? JSON.stringify({ ...item, name: undefined }) : undefined))
  pairBy((item) => typeof item)
  return places
}
