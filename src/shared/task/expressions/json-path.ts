import { isLongNumber } from '../../long-numbers.ts'
import { msg } from '../../messages/en/expressions.ts'
import type { Text } from '../../messages/message.ts'
import { show } from '../../suggest.ts'

/**
 * A subset of JSONPath (RFC 9535): members, elements (a negative index counts from the end), wildcards, recursive
 * descent and filters:
 *
 *     $.user.name · $['odd key'] · $.items[0].sku · $.items[-1] · $.items[*].sku · $.*
 *     $..sku · $.links[?(@.rel == "self")].href
 *
 * Filters compare only with fixed values, so the evaluation time is bounded by the size of the document.
 */
export interface JsonPath {
  steps: Step[]
  /** The text of a path outside of this subset, which has no `steps` (see full-json-path.ts). */
  query?: string
}

/** One step of a path: a member name, an index, the wildcard `*`, a filter, or `..` (recursive descent). */
type Step = string | number | typeof ALL | Filter | typeof DEEP

/** Selects the elements that fulfil all conditions. */
interface Filter {
  where: Condition[]
}

/** Compares a value inside of the element. */
interface Condition {
  path: JsonPath
  /** Null: the condition only tests that the value exists. */
  operator: '==' | '!=' | '<=' | '>=' | '<' | '>' | null
  value: unknown
}

export const ALL = null
const DEEP = true

export type ParsedJsonPath = { ok: true; path: JsonPath; rest: string } | { ok: false; message: Text; hint: Text }

const STEP =
  /\.([\p{L}_][\p{L}\p{N}_-]*)|\.(\*)|\[\s*(?:(-?\d{1,9})|(\*)|("(?:[^"\\]|\\.)*")|'((?:[^'\\]|\\.)*)')\s*\]/uy
const FILTER_START = /\[\s*\?\s*(\()?\s*/y
const COMPARISON =
  /\s*(?:(==|!=|<=|>=|<|>)\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|-?\d+(?:\.\d+)?|true|false|null))?\s*(&&\s*)?/uy
const FILTER_END = /\s*(\))?\s*\]/y
const MAX_STEPS = 64

/** Parses a path at the start of a text; `rest` is the text after it. */
export function parseJsonPath(text: string): ParsedJsonPath {
  const steps: Step[] = []
  let at = 1
  while (text[at] === '.' || text[at] === '[') {
    const isDeep = text.startsWith('..', at)
    // In `..name`, the second dot is read as the start of `.name`.
    const from = isDeep ? at + (text[at + 2] === '[' ? 2 : 1) : at
    const found = stepAt(text, from)
    if (found === null || steps.length >= MAX_STEPS) return { ok: false, ...refusal(text, at) }
    if (isDeep) steps.push(DEEP)
    steps.push(found.step)
    at = found.end
  }
  return { ok: true, path: { steps }, rest: text.slice(at) }
}

function stepAt(text: string, at: number): { step: Step; end: number } | null {
  STEP.lastIndex = at
  const match = STEP.exec(text)
  const step = match === null ? undefined : stepOf(match)
  return step === undefined ? filterAt(text, at) : { step, end: STEP.lastIndex }
}

/** `[?(@.rel == "self" && @.count > 1)]` */
function filterAt(text: string, start: number): { step: Filter; end: number } | null {
  FILTER_START.lastIndex = start
  const [, bracket] = FILTER_START.exec(text) ?? [null, null]
  const where: Condition[] = []
  let at = bracket === null ? -1 : FILTER_START.lastIndex
  while (text[at] === '@' && where.length < MAX_STEPS) {
    const path = parseJsonPath(text.slice(at))
    // `..` and filters are refused inside a condition, because they would take quadratic time.
    if (!path.ok || path.path.steps.some((step) => step === DEEP || (typeof step === 'object' && step !== ALL)))
      return null
    COMPARISON.lastIndex = text.length - path.rest.length
    const [, operator = null, value = 'null', more] = COMPARISON.exec(text) ?? []
    const literal = literalOf(value)
    // A long integer would be rounded here, and then equal its neighbours.
    if (literal === undefined || (/^-?\d+$/.test(value) && !Number.isSafeInteger(literal))) return null
    where.push({ path: path.path, operator: operator as Condition['operator'], value: literal })
    at = COMPARISON.lastIndex
    if (more !== undefined) continue
    FILTER_END.lastIndex = at
    const end = FILTER_END.exec(text)
    return end === null || (end[1] === undefined) !== (bracket === undefined)
      ? null
      : { step: { where }, end: FILTER_END.lastIndex }
  }
  return null
}

/** Parses a JSON value or a string in single quotes. Returns undefined for an invalid escape sequence. */
function literalOf(written: string): unknown {
  if (written.startsWith("'"))
    return written
      .slice(1, -1)
      .replace(
        /\\(?:u[\da-fA-F]{4}|[bfnrt]|(.))/g,
        (escape, itself?: string) => itself ?? (JSON.parse(`"${escape}"`) as string),
      )
  try {
    return JSON.parse(written) as unknown
  } catch {
    return undefined
  }
}

/** Writes a path in its canonical form. */
export function formatJsonPath({ steps, query }: JsonPath, root = '$'): string {
  if (query !== undefined) return query
  const texts = steps.map((step, i) => (steps[i - 1] === DEEP ? formatStep(step).replace(/^\./, '') : formatStep(step)))
  return root + texts.join('')
}

function formatStep(step: Step): string {
  if (step === DEEP) return '..'
  if (step === ALL) return '[*]'
  if (typeof step === 'number') return `[${step}]`
  if (typeof step === 'string')
    return /^[\p{L}_][\p{L}\p{N}_-]*$/u.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`
  const conditions = step.where.map(({ path, operator, value }) =>
    [formatJsonPath(path, '@'), ...(operator === null ? [] : [operator, JSON.stringify(value)])].join(' '),
  )
  return `[?(${conditions.join(' && ')})]`
}

/** All values at the path, in document order. */
export function valuesAtPath(root: unknown, { steps }: JsonPath): unknown[] {
  let values = [root]
  for (const step of steps)
    values =
      step === DEEP
        ? withContents(values)
        : values.flatMap((value) => childrenAt(value, step).map((child) => [child])).map(([child]) => child)
  return values
}

/** The values and everything inside of them, each once. */
function withContents(values: readonly unknown[]): unknown[] {
  const found = new Set<unknown>()
  const open = values.toReversed()
  while (open.length > 0) {
    const value = open.pop()
    if (typeof value !== 'object' || value === null || found.has(value)) continue
    found.add(value)
    for (const child of Object.values(value).toReversed()) open.push(child)
  }
  return [...found]
}

function fulfils(value: unknown, { path, operator, value: other }: Condition): boolean {
  const found = valuesAtPath(value, path).map((one) => (isLongNumber(one) ? Number(JSON.stringify(one)) : one))
  if (operator === null) return found.length > 0
  if (operator === '==' || operator === '!=') return found.includes(other) === (operator === '==')
  const isOrdered = (one: unknown): boolean => {
    if (one === other) return operator.endsWith('=')
    if (typeof one !== typeof other || (typeof one !== 'number' && typeof one !== 'string')) return false
    return one < (other as typeof one) === operator.startsWith('<')
  }
  return found.some(isOrdered)
}

function childrenAt(value: unknown, step: Exclude<Step, typeof DEEP>): unknown[] {
  if (typeof value !== 'object' || value === null || isLongNumber(value)) return []
  if (step === ALL) return Object.values(value)
  if (typeof step === 'object')
    return Object.values(value).filter((child) => step.where.every((condition) => fulfils(child, condition)))
  if (typeof step === 'number') return Array.isArray(value) && value.at(step) !== undefined ? [value.at(step)] : []
  return !Array.isArray(value) && Object.hasOwn(value, step) ? [(value as Record<string, unknown>)[step]] : []
}

function stepOf([, name, all, index, every, quoted, single]: RegExpExecArray): Step | undefined {
  if (all !== undefined || every !== undefined) return ALL
  if (name !== undefined) return name
  if (index !== undefined) return Number(index)
  return literalOf(single === undefined ? quoted! : `'${single}'`) as string | undefined
}

function refusal(text: string, at: number): { message: Text; hint: Text } {
  const path = /^\S*/.exec(text)?.[0] ?? text
  const inside = /^\[\s*-?\w+/.exec(text.slice(at))
  if (text[at] === '[' && !text.slice(at).includes(']'))
    return {
      message: msg('jsonPath.bracketOpen', { position: at + 1 }),
      hint:
        inside === null
          ? msg('jsonPath.example')
          : msg('jsonPath.closeBracket', {
              before: text.slice(0, at),
              inside: /^\[\s*-?\d+/.exec(text.slice(at))?.[0] ?? inside[0],
              after: text.slice(at).replace(/^\[\s*-?\d*/, ''),
            }),
    }
  if (/^\.*\[\s*\?/.test(text.slice(at)))
    return { message: msg('jsonPath.filter', { path: show(path) }), hint: msg('jsonPath.filterExample') }
  return { message: msg('jsonPath.invalid', { path: show(path), position: at + 1 }), hint: msg('jsonPath.example') }
}
