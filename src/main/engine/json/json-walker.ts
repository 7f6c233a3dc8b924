import { ALL } from '../../../shared/task/expressions/json-path.ts'
import type { JsonPath } from '../../../shared/task/expressions/json-path.ts'
import {
  skipSpace,
  NOT_JSON,
  OPEN_OBJECT,
  OPEN_ARRAY,
  skipValue,
  CLOSE_OBJECT,
  QUOTE,
  skipString,
  skipColon,
  COMMA,
  CLOSE_ARRAY,
  BACKSLASH,
} from './json-skip.ts'

/**
 * Returned instead of an offset, like NOT_JSON, when the result depends on the order of the members of an object, or on
 * duplicate names. This is rare enough to leave it to JSON.parse.
 */
export const UNDECIDED = -2

/** Finds the values of several paths in a document, in one pass that also validates the document. */
export class JsonWalker {
  /** One list per path, with the start and end offsets of the values that were found. */
  readonly spans: number[][] = []
  readonly #root: PathNode = newNode()
  #bytes: Buffer = Buffer.alloc(0)
  #objects = 0

  /** @param path must be walkable, see {@link isWalkable}. */
  add(path: JsonPath, place: number): void {
    addPath(this.#root, path, place)
    this.spans[place] = []
  }

  /** Fills {@link spans}. Returns NOT_JSON, UNDECIDED, or the length of a valid document. */
  walk(bytes: Buffer): number {
    for (const spans of this.spans) spans.length = 0
    this.#bytes = bytes
    const end = this.#value(this.#root, skipSpace(bytes, startOfJson(bytes)))
    if (end < 0) return end
    return skipSpace(bytes, end) === bytes.length ? bytes.length : NOT_JSON
  }

  /** Returns the offset after the value. The recursion is as deep as the paths, not as the document. */
  #value(node: PathNode, at: number): number {
    const end = this.#inside(node, at)
    if (end >= 0) for (const place of node.places) this.spans[place]!.push(at, end)
    return end
  }

  #inside(node: PathNode, at: number): number {
    const byte = this.#bytes[at]
    if (byte === OPEN_OBJECT && node.each !== null) return UNDECIDED
    if (byte === OPEN_OBJECT && node.members.length > 0) return this.#object(node, at)
    if (byte === OPEN_ARRAY && (node.each !== null || node.lastElement !== null || node.elements.length > 0))
      return this.#array(node, at)
    return skipValue(this.#bytes, at)
  }

  #object({ members }: PathNode, from: number): number {
    const bytes = this.#bytes
    const number = ++this.#objects
    let at = skipSpace(bytes, from + 1)
    if (bytes[at] === CLOSE_OBJECT) return at + 1
    for (;;) {
      if (bytes[at] !== QUOTE) return NOT_JSON
      const name = at + 1
      at = skipString(bytes, name)
      if (at < 0) return NOT_JSON
      const member = memberAt(members, bytes, name, at - 1)
      if (member === UNDECIDED || (member !== null && member.seenIn === number)) return UNDECIDED
      at = skipColon(bytes, at)
      if (at < 0) return NOT_JSON
      if (member === null) {
        at = skipValue(bytes, at)
      } else {
        member.seenIn = number
        at = this.#value(member.node, at)
      }
      if (at < 0) return at
      at = skipSpace(bytes, at)
      if (bytes[at] === CLOSE_OBJECT) return at + 1
      if (bytes[at] !== COMMA) return NOT_JSON
      at = skipSpace(bytes, at + 1)
    }
  }

  #array(node: PathNode, from: number): number {
    const bytes = this.#bytes
    let at = skipSpace(bytes, from + 1)
    if (bytes[at] === CLOSE_ARRAY) return at + 1
    for (let i = 0; ; i++) {
      const element = at
      at = this.#element(node, i, element)
      if (at < 0) return at
      at = skipSpace(bytes, at)
      if (bytes[at] === CLOSE_ARRAY) {
        const last = node.lastElement === null ? 0 : this.#value(node.lastElement, element)
        return last < 0 ? last : at + 1
      }
      if (bytes[at] !== COMMA) return NOT_JSON
      at = skipSpace(bytes, at + 1)
    }
  }

  /** Several paths may select the same element in different ways; then it is walked for each of them. */
  #element({ each, elements }: PathNode, i: number, at: number): number {
    let end = each === null ? 0 : this.#value(each, at)
    for (const { at: wanted, node } of elements) if (wanted === i && end >= 0) end = this.#value(node, at)
    return end === 0 ? skipValue(this.#bytes, at) : end
  }
}

/**
 * Returns the member with this name, or null if no path selects it. Returns UNDECIDED for a name with escapes, unless
 * the name is too short to match.
 */
function memberAt(
  members: readonly PathMember[],
  bytes: Buffer,
  from: number,
  to: number,
): PathMember | null | typeof UNDECIDED {
  let mayBeEscaped = false
  for (const member of members) {
    if (member.bytes.length === to - from) {
      if (isAt(member.bytes, bytes, from)) return member
    } else if (member.bytes.length < to - from) {
      mayBeEscaped = true
    }
  }
  if (mayBeEscaped) for (let at = from; at < to; at++) if (bytes[at] === BACKSLASH) return UNDECIDED
  return null
}

function isAt(wanted: Buffer, bytes: Buffer, from: number): boolean {
  for (let i = 0; i < wanted.length; i++) if (wanted[i] !== bytes[from + i]) return false
  return true
}

/** The paths as a prefix tree. A node describes which parts of one value are needed. */
interface PathNode {
  members: PathMember[]
  elements: { at: number; node: PathNode }[]
  lastElement: PathNode | null
  /** For paths that continue with every member or element. */
  each: PathNode | null
  /** Indexes of the paths that end here. */
  places: number[]
}

interface PathMember {
  name: string
  /** The name as UTF-8. */
  bytes: Buffer
  node: PathNode
  /** Number of the object in which the member was last seen. */
  seenIn: number
}

function newNode(): PathNode {
  return { members: [], elements: [], lastElement: null, each: null, places: [] }
}

/**
 * Whether the path can be followed without JSON.parse. It cannot if it selects the whole document, or contains a
 * negative index other than −1, a search, a condition, or a name that could also result from invalid UTF-8.
 */
export function isWalkable({ steps }: JsonPath): boolean {
  return (
    steps.length > 0 &&
    steps.every((step) =>
      typeof step === 'number'
        ? step >= -1
        : step === ALL || (typeof step === 'string' && step.isWellFormed() && !step.includes('\ufffd')),
    )
  )
}

/** @param path must be walkable. */
function addPath(root: PathNode, { steps }: JsonPath, place: number): void {
  let node = root
  for (const step of steps) node = childOf(node, step as WalkableStep)
  node.places.push(place)
}

type WalkableStep = string | number | typeof ALL

function childOf(node: PathNode, step: WalkableStep): PathNode {
  if (step === ALL) return (node.each ??= newNode())
  if (step === -1) return (node.lastElement ??= newNode())
  const known =
    typeof step === 'number'
      ? node.elements.find(({ at }) => at === step)
      : node.members.find(({ name }) => name === step)
  if (known !== undefined) return known.node
  const child = newNode()
  if (typeof step === 'number') node.elements.push({ at: step, node: child })
  else node.members.push({ name: step, bytes: Buffer.from(step, 'utf8'), node: child, seenIn: 0 })
  return child
}

/** Skips a byte order mark, as browsers do. Some .NET and PHP servers send one. */
export function startOfJson(bytes: Buffer): number {
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0
}
