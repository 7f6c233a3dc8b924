import { isRecord } from '../../../shared/records.ts'

/** Finds out where each part of an edited value was before the edit, also if it has moved to another list or level. */

export type Key = string | number

/** A whole value, one of its fields, or an item of a list. */
export interface Part {
  /** The name of a field, or the index of an item. */
  key: Key
  value: unknown
  parent: Part | undefined
  children: Part[]
  /** The same part on the other side of the edit. Undefined if it was added or removed. */
  match?: Part
}

/** Returns `after` as a tree, whose parts are matched with those of `before`. */
export function withOrigins(before: unknown, after: unknown): Part {
  const [old, edited] = [partOf(before), partOf(after)]
  pair(old, edited)
  const [removed, added] = [partsIn(old).filter(isFree), partsIn(edited).filter(isFree)]
  for (const part of added)
    while (isFree(part)) {
      const origin = mostAlike(part, removed)
      if (origin === undefined) break
      pair(origin, mostAlike(origin, added)!)
    }
  return edited
}

/** The part and everything in it, in the order of the text. */
export function partsIn(part: Part): Part[] {
  return [part, ...part.children.flatMap(partsIn)]
}

export function pathOf({ key, parent }: Part): Key[] {
  return parent === undefined ? [] : [...pathOf(parent), key]
}

/** The former name or index of a part that is still in the same map or list. */
export function formerKey({ match, parent }: Part): Key | undefined {
  return match?.parent === parent?.match ? match?.key : undefined
}

function partOf(value: unknown, key: Key = '', parent?: Part): Part {
  const part: Part = { key, value, parent, children: [] }
  const fields = Object.entries(isRecord(value) ? value : {}).filter(([, field]) => field !== undefined)
  const entries: [Key, unknown][] = Array.isArray(value) ? [...value.entries()] : fields
  part.children = entries.map(([name, child]) => partOf(child, name, part))
  return part
}

function isFree({ match }: Part): boolean {
  return match === undefined
}

/** Items are recognized by their value, then by their name, then by their other fields. */
const MARKS_OF_ITEMS: ((part: Part) => unknown)[] = [
  ({ key, value }) => JSON.stringify([key, value]),
  ({ value }) => JSON.stringify(value),
  ({ value }) => (isRecord(value) ? (value['name'] ?? value['transaction']) : undefined),
  ({ value }) => (isRecord(value) ? JSON.stringify({ ...value, name: undefined }) : undefined),
]

/** Matches two parts, and those of their children that have clearly stayed. */
function pair(old: Part, edited: Part): void {
  old.match = edited
  edited.match = old
  if (old.children.length === 0 || Array.isArray(old.value) !== Array.isArray(edited.value)) return
  for (const markOf of Array.isArray(old.value) ? MARKS_OF_ITEMS : [({ key }: Part) => key]) {
    const candidates = Map.groupBy(old.children.filter(isFree), markOf)
    candidates.delete(undefined)
    for (const child of edited.children.filter(isFree)) {
      const origin = candidates.get(markOf(child))?.shift()
      if (origin !== undefined) pair(origin, child)
    }
  }
}

/** Between equally good candidates, their surroundings decide, and then their order. */
function mostAlike(part: Part, candidates: readonly Part[]): Part | undefined {
  const possible = candidates.filter((other) => isFree(other) && canMatch(part, other))
  const alike = best(possible, (other) => sharedValues(part, other) + (areNeighbours(part, other) ? 0.5 : 0))
  const [parent] = best([...new Set(alike.map((other) => other.parent!))], (other) => sharedValues(part.parent!, other))
  return alike.find((other) => other.parent === parent)
}

function best(parts: Part[], scoreOf: (part: Part) => number): Part[] {
  if (parts.length < 2) return parts
  const byScore = Map.groupBy(parts, scoreOf)
  return byScore.get(Math.max(...byScore.keys()))!
}

function canMatch(one: Part, other: Part): boolean {
  if (typeof one.key !== typeof other.key || typeof one.value !== typeof other.value) return false
  if (typeof one.key === 'number') return areNeighbours(one, other) || sharedValues(one, other) > 0
  if (one.key === other.key) return typeof one.value === 'object' || one.value === other.value
  return areNeighbours(one, other) && sharedValues(one, other) > 0
}

function areNeighbours(one: Part, other: Part): boolean {
  return one.parent!.match === other.parent
}

function sharedValues(one: Part, other: Part): number {
  const [own, others] = [valuesIn(one), valuesIn(other)]
  if (own.size > others.size) return sharedValues(other, one)
  let count = 0
  for (const value of own) if (others.has(value)) count++
  return count
}

const knownValues = new WeakMap<Part, Set<string>>()

/** The texts and numbers in a part, each with the names of the fields that lead to it. */
function valuesIn(part: Part): Set<string> {
  const listed = ({ value, children }: Part, path: string): string[] =>
    children.length === 0
      ? [`${path}=${JSON.stringify(value)}`]
      : children.flatMap((child) => listed(child, `${path}/${typeof child.key === 'string' ? child.key : ''}`))
  return knownValues.getOrInsertComputed(part, () => new Set(listed(part, '')))
}
