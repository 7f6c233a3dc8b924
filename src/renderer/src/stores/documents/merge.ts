import { diff3Merge } from 'node-diff3'
import { sortedJson } from '../../../../shared/plain-input.ts'
import { isRecord } from '../../../../shared/records.ts'
import { MASK } from '../../../../shared/task/masking.ts'

/** Three-way merges of plain data. Each returns null if the changes overlap. */

const OVERLAP = Symbol('overlap')
const CHANGED_MASK = `${MASK}\0`
type Merged<T> = T | typeof OVERLAP

/** Whether two values are equal. A field that is undefined counts as missing. Parts that they share cost nothing. */
export function isEqual(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((item, i) => isEqual(item, other[i]))
  return isRecord(one) && isRecord(other) && keysOf(one, other).every((key) => isEqual(one[key], other[key]))
}

export function mergeTexts(base: string, mine: string, theirs: string): string | null {
  const lines = mergeInOrder(base.split('\n'), mine.split('\n'), theirs.split('\n'), mergeByPlace)
  return lines === OVERLAP ? null : lines.join('\n')
}

/**
 * Merges objects by fields, lists by items and texts by lines. An item with a `name` is followed by that name. A mask in
 * `theirs` may stand for a new secret, so it overlaps with every change of it.
 * @param wholes the fields whose parts depend on each other, so that only one side may change them.
 */
export function mergeValues<T>(base: T, mine: T, theirs: T, wholes: readonly string[] = []): T | null {
  function merge(o: unknown, a: unknown, b: unknown, key = ''): unknown {
    if (isEqual(o, a) || isEqual(a, b)) return b
    if (isEqual(o, b) && !hasMask(b)) return a
    if (wholes.includes(key)) return OVERLAP
    if (typeof o === 'string' && typeof a === 'string' && typeof b === 'string')
      return mergeTexts(o, a, b.replaceAll(MASK, CHANGED_MASK))?.replaceAll(CHANGED_MASK, MASK) ?? OVERLAP
    if (Array.isArray(o) && Array.isArray(a) && Array.isArray(b)) return mergeLists(o, a, b, merge)
    if (!isRecord(o) || !isRecord(a) || !isRecord(b)) return OVERLAP
    const fields = keysOf(a, b).map((name) => [name, merge(o[name], a[name], b[name], name)] as const)
    if (fields.some(([, value]) => value === OVERLAP)) return OVERLAP
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
  }
  const merged = merge(base, mine, theirs)
  return merged === OVERLAP ? null : (merged as T)
}

export function hasMask(value: unknown): boolean {
  if (typeof value === 'string') return value.includes(MASK)
  return typeof value === 'object' && value !== null && Object.values(value).some(hasMask)
}

function keysOf(one: object, other: object): string[] {
  return [...new Set([...Object.keys(one), ...Object.keys(other)])]
}

function mergeLists(
  base: unknown[],
  mine: unknown[],
  theirs: unknown[],
  merge: (base: unknown, mine: unknown, theirs: unknown) => unknown,
): Merged<unknown[]> {
  const [o, a, b] = [byIdentity(base), byIdentity(mine), byIdentity(theirs)]
  const order = mergeInOrder([...o.keys()], [...a.keys()], [...b.keys()], mergeNeighbours)
  if (order === OVERLAP) return OVERLAP
  // Also of the items that one side has removed, because the other side may have changed them.
  const items = new Map([...a.keys(), ...b.keys()].map((id) => [id, merge(o.get(id), a.get(id), b.get(id))]))
  if ([...items.values()].includes(OVERLAP)) return OVERLAP
  return [...new Set(order)].map((id) => items.get(id)).filter((item) => item !== undefined)
}

/** An item is known by its name, or else by its content. Repetitions are numbered. */
function byIdentity(list: readonly unknown[]): Map<string, unknown> {
  const counts = new Map<string, number>()
  return new Map(
    list.map((item) => {
      const name = sortedJson(isRecord(item) && item['name'] ? item['name'] : item)
      counts.set(name, (counts.get(name) ?? 0) + 1)
      return [`${name}${String(counts.get(name))}`, item]
    }),
  )
}

type MergeBlock = (base: string[], mine: string[], theirs: string[]) => Merged<string[]>

/** @param mergeBlock is asked about changes that touch each other. */
function mergeInOrder(base: string[], mine: string[], theirs: string[], mergeBlock: MergeBlock): Merged<string[]> {
  const blocks = diff3Merge(mine, base, theirs).map(
    ({ ok, conflict }) => ok ?? mergeBlock(conflict.o, conflict.a, conflict.b),
  )
  return blocks.includes(OVERLAP) ? OVERLAP : (blocks as string[][]).flat()
}

/** Both sides have replaced lines that are next to each other. */
function mergeByPlace(base: string[], mine: string[], theirs: string[]): Merged<string[]> {
  if (mine.length !== base.length || theirs.length !== base.length) return OVERLAP
  if (base.some((one, i) => new Set([one, mine[i], theirs[i]]).size === 3)) return OVERLAP
  return base.map((one, i) => (one === mine[i] ? theirs[i]! : mine[i]!))
}

/** In a list, one side may also add items next to a change of the other. */
function mergeNeighbours(base: string[], mine: string[], theirs: string[]): Merged<string[]> {
  for (const [adding, other] of [
    [mine, theirs],
    [theirs, mine],
  ] as const) {
    const added = adding.length - base.length
    if (added > 0 && isEqual(adding.slice(0, base.length), base)) return [...other, ...adding.slice(base.length)]
    if (added > 0 && isEqual(adding.slice(added), base)) return [...adding.slice(0, added), ...other]
  }
  return mergeByPlace(base, mine, theirs)
}
