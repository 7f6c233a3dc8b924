import { isRecord } from '../../../../shared/records.ts'

/**
 * Selects a part of a JSON value by a path in the syntax of GJSON, as `response.json(selector)` of k6 does:
 *
 *     items.0.name         a field of the first element; `*` and `?` stand for any characters, `\.` for a dot
 *     items.#              the number of elements
 *     items.#.name         a field of each element
 *     items.#(id==3).name  of the first element that matches; #(…)# of all that match
 *     items.#.name|0       the first of the values that the left part selects
 *     items.@reverse       also @this, @keys, @values, @flatten
 */

export const MISSING = Symbol('missing')

/** One step of a path. It selects a part of the value, then applies the remaining steps, from index `next`. */
type Step = (value: unknown, steps: readonly Step[], next: number) => unknown

/** Cache of parsed paths, because scripts reuse the same few. Each has one list of steps per `|`-separated part. */
const parsedPaths = new Map<string, Step[][]>()

/** Returns {@link MISSING} if there is no such value. */
export function selectJson(value: unknown, path: string): unknown {
  let parts = parsedPaths.get(path)
  if (parts === undefined) {
    parts = split(path, '|').map((part) => split(part, '.').map(stepOf))
    if (parsedPaths.size < 1000) parsedPaths.set(path, parts)
  }
  return parts.reduce((found, steps) => (found === MISSING ? MISSING : follow(found, steps, 0)), value)
}

function follow(value: unknown, steps: readonly Step[], at: number): unknown {
  const step = steps[at]
  return step === undefined ? value : step(value, steps, at + 1)
}

/** Splits a path, but not within brackets and quotes, nor at escaped characters. */
function split(path: string, separator: string): string[] {
  const parts: string[] = []
  let start = 0
  let depth = 0
  let isQuoted = false
  for (let i = 0; i < path.length; i++) {
    const char = path[i]!
    if (char === '\\') i++
    else if (char === '"' && depth > 0) isQuoted = !isQuoted
    else if (isQuoted) continue
    else if (char === '(') depth++
    else if (char === ')') depth--
    else if (char === separator && depth === 0) {
      parts.push(path.slice(start, i))
      start = i + 1
    }
  }
  return [...parts, path.slice(start)]
}

function stepOf(part: string): Step {
  if (part === '#') return elementsStep
  const query = /^#\((.*)\)(#?)$/s.exec(part)
  if (query !== null) return queryStep(query[1]!, query[2] === '#')
  const modify = Object.hasOwn(MODIFIERS, part) ? MODIFIERS[part]! : null
  if (modify !== null) return (value, steps, next) => follow(modify(value), steps, next)
  if (UNSUPPORTED.test(part)) throw new Error(`json() does not support "${part}" in a selector.`)
  return fieldStep(part)
}

/** Other names with `@` are fields, such as `@id` in JSON-LD. */
const UNSUPPORTED = /^(?:[[{!]|@(?:dig|flatten|fromstr|group|join|pretty|tostr|ugly|valid)(?::|$))/

const MODIFIERS: Readonly<Record<string, (value: unknown) => unknown>> = {
  '@this': (value) => value,
  '@reverse': (value) => (Array.isArray(value) ? value.toReversed() : value),
  '@keys': (value) => (isRecord(value) ? Object.keys(value) : MISSING),
  '@values': (value) => (isRecord(value) ? Object.values(value) : MISSING),
  '@flatten': (value) => (Array.isArray(value) ? value.flat() : value),
}

function fieldStep(part: string): Step {
  const name = part.replace(/\\(.)/gs, '$1')
  const pattern = /(?<!\\)[*?]/.test(part) ? patternOf(part) : null
  return (value, steps, next) => {
    if (Array.isArray(value)) {
      return /^\d+$/.test(name) && Number(name) < value.length ? follow(value[Number(name)], steps, next) : MISSING
    }
    if (!isRecord(value)) return MISSING
    if (pattern === null) return Object.hasOwn(value, name) ? follow(value[name], steps, next) : MISSING
    for (const [key, field] of Object.entries(value)) {
      const found = pattern.test(key) ? follow(field, steps, next) : MISSING
      if (found !== MISSING) return found
    }
    return MISSING
  }
}

/** The step `#`. At the end of a path it counts the elements; otherwise it applies the remaining steps to each. */
const elementsStep: Step = (value, steps, next) => {
  if (!Array.isArray(value)) return MISSING
  if (next === steps.length) return value.length
  return value.map((element) => follow(element, steps, next)).filter((found) => found !== MISSING)
}

/** `#(price<10)` or `#(price<10)#`. */
function queryStep(query: string, isForAll: boolean): Step {
  const matches = conditionOf(query)
  return (value, steps, next) => {
    if (!Array.isArray(value)) return MISSING
    if (!isForAll) {
      const found = value.findIndex(matches)
      return found < 0 ? MISSING : follow(value[found], steps, next)
    }
    return value
      .filter(matches)
      .map((element) => follow(element, steps, next))
      .filter((found) => found !== MISSING)
  }
}

const OPERATOR = /^((?:[^!=<>%"(\\]|\\.|"(?:[^"\\]|\\.)*"|\((?:[^()]|\([^()]*\))*\))*)(==?|!=|<=?|>=?|!?%)(.*)$/s

function conditionOf(query: string): (element: unknown) => boolean {
  const [, left = query, operator = '', right = ''] = OPERATOR.exec(query) ?? []
  const path = left.trim()
  const wanted = right.trim().replace(/^"(.*)"$/s, (_, text: string) => text.replace(/\\(.)/gs, '$1'))
  const compare = comparisonWith(operator, wanted)
  return (element) => {
    if (path === '') return compare(element)
    return isRecord(element) || Array.isArray(element) ? compare(selectJson(element, path)) : false
  }
}

function comparisonWith(operator: string, wanted: string): (value: unknown) => boolean {
  if (wanted.startsWith('~')) {
    const test = Object.hasOwn(KINDS, wanted) ? KINDS[wanted]! : () => false
    return (value) => (operator === '!=' ? !test(value) : test(value))
  }
  const number = Number(wanted) || 0
  const pattern = operator.endsWith('%') ? patternOf(wanted) : null
  return (value) => {
    if (value === MISSING) return false
    if (operator === '') return true
    if (typeof value === 'string') {
      return pattern === null ? isTrue(value, operator, wanted) : pattern.test(value) === (operator === '%')
    }
    if (typeof value === 'number') return isTrue(value, operator, number)
    return typeof value === 'boolean' && isTrue(Number(value), operator, Number(wanted === 'true'))
  }
}

/** The tests of the `~` operator, as in `#(active==~true)`. */
const KINDS: Readonly<Record<string, (value: unknown) => boolean>> = {
  '~*': (value) => value !== MISSING,
  '~null': (value) => value === null || value === MISSING,
  '~true': (value) =>
    value === true || (typeof value === 'number' && value !== 0) || /^(1|t|true)$/i.test(textOf(value)),
  '~false': (value) => [MISSING, null, false, 0].includes(value as null) || /^(0|f|false)$/i.test(textOf(value)),
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}

function isTrue<T extends string | number>(value: T, operator: string, wanted: T): boolean {
  if (operator === '=' || operator === '==') return value === wanted
  if (operator === '!=') return value !== wanted
  if (operator.startsWith('<')) return value < wanted || (operator === '<=' && value === wanted)
  return operator.startsWith('>') && (value > wanted || (operator === '>=' && value === wanted))
}

/** `*` stands for any characters, `?` for one. */
function patternOf(text: string): RegExp {
  const source = text.replace(/\\(.)|[*?]|[^*?\\]+/gs, (part, escaped?: string) =>
    part === '*' ? '.*' : part === '?' ? '.' : RegExp.escape(escaped ?? part),
  )
  return new RegExp(`^${source}$`, 's')
}
