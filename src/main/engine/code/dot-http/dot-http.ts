import { isBound } from '../../../../shared/task/status-rule.ts'
import { randomInt } from 'node:crypto'
import { cached } from '../../../../shared/cached.ts'
import { compileJsonQuery, compileSelector } from '../../../content/selectors.ts'
import type { CodeUser } from '../code-user.ts'
import { assertLikeHttpyac, httpyacResponse, httpyacScope, textLikeHttpyac, type ScriptValues } from './httpyac.ts'
import { jetBrainsScope } from './jetbrains.ts'

/** The object `dotHttp`, which the scripts of an imported .http file use. Each user has one. The import writes its calls. */
export function dotHttpAdapter(): (user: CodeUser) => object {
  return dotHttpOf
}

function dotHttpOf(user: CodeUser): object {
  const { pm } = user
  const values = scriptValues(user)
  let last: object | undefined
  const response = (): object | undefined => (pm.response === undefined ? last : httpyacResponse(pm.response))
  return {
    jetBrains: () => jetBrainsScope(user, values, { jsonPath: valuesAt, letters }),
    httpyac: (event?: string) => httpyacScope(user, values, response, event === 'request'),
    /** Keeps the response for the code of later requests. */
    keep(name?: string): void {
      last = response()
      if (name === undefined || pm.response === undefined) return
      const { parsedBody, body } = httpyacResponse(pm.response)
      values.hidden.set(name, parsedBody ?? body).set(`${name}Response`, last)
    },
    forget: (name: string) => values.unset(name),
    endRequest(): void {
      for (const name of values.local.keys()) pm.variables.unset(name)
      values.local.clear()
    },
    /** The value of `{{login.response.body.$.token}}`. */
    take(side: 'request' | 'response', part: string, query: string): string {
      const { request, response: received } = pm
      const body = (): string => (side === 'request' ? String(request!.body ?? '') : (received?.text() ?? ''))
      const found: unknown = part === 'headers' ? pm[side]?.headers.get(query) : selectedIn(body(), query)
      if (found == null) throw new Error(`The ${side} has no value for ${query}.`)
      return textLikeHttpyac(found)
    },
    assert(name: string, subject: string, path: unknown, operator: string, expected: string): void {
      const valueOf = (): unknown => {
        const received = httpyacResponse(pm.response!)
        if (typeof path === 'function') return Reflect.apply(path, undefined, [])
        const query = String(path)
        if (subject === 'header') return received.headers[query.toLowerCase()]
        if (subject === 'xpath') return selectedIn(received.body, query)
        if (subject !== 'body') return subject === 'status' ? received.statusCode : received.timings.total
        const whole = query === '' ? received.body : (received.parsedBody ?? received.body)
        return (query.match(/[\w$]+/g) ?? []).reduce<unknown>(
          (value, key) => (value as Record<string, unknown>)[key],
          whole,
        )
      }
      pm.test(name, () => {
        const value = valueOf()
        assertLikeHttpyac(value, operator, expected)
        if (operator === '==' || operator === 'matches')
          user.statusWatch?.compared('=', value, operator === '==' ? expected : new RegExp(expected, 'u'))
        else if (isBound(operator)) user.statusWatch?.compared(operator, value, Number(expected))
        // A comparison counts for the watch only if the test returns a condition.
        return true
      })
    },
    text(value: unknown): string {
      if (value === undefined) throw new Error('An expression in {{…}} has no value.')
      return textLikeHttpyac(value)
    },
    letters,
  }
}

/** Code keeps its objects and functions, and requests get their texts. */
function scriptValues({ pm }: CodeUser): ScriptValues {
  const own = new Map<string, unknown>()
  const local = new Map<string, unknown>()
  const hidden = new Map<string, unknown>()
  const replaced = new Map<string, unknown>()
  return {
    own,
    local,
    hidden,
    has: (name) => own.has(name) || hidden.has(name) || pm.variables.has(name),
    get(name) {
      const holder = [local, own, hidden].find((one) => one.has(name))
      return holder === undefined ? pm.variables.replaceIn(pm.variables.get(name)) : holder.get(name)
    },
    set(name, value) {
      if (!own.has(name)) replaced.set(name, pm.environment.get(name))
      own.set(name, value)
      if (typeof value !== 'function') pm.environment.set(name, value === undefined ? '' : textLikeHttpyac(value))
    },
    unset(name) {
      if (!own.delete(name)) return
      if (replaced.get(name) === undefined) pm.environment.unset(name)
      else pm.environment.set(name, replaced.get(name))
    },
  }
}

const compiledQuery = cached((query) => (query.startsWith('$') ? jsonValues(query) : xmlValues(query)))

/** All values of a JSONPath in an object, or of an XPath in a text. */
function valuesAt(input: unknown, query: string): unknown[] {
  return compiledQuery(query)(input)
}

function jsonValues(query: string): (input: unknown) => unknown[] {
  const locate = compileJsonQuery(query, '')
  return (root) =>
    (locate(root) ?? []).map((keys) => keys.reduce((value, key) => (value as Record<string, unknown>)[key], root))
}

function xmlValues(query: string): (input: unknown) => unknown[] {
  const select = compileSelector({ language: 'xpath', query, namespaces: {} }, '')
  return (text) => [...(select({ head: null, body: Buffer.from(String(text)) })?.values ?? [])]
}

function selectedIn(body: string, query: string): unknown {
  if (query === '*') return body
  return valuesAt(query.startsWith('$') ? JSON.parse(body.replace(/^\uFEFF/, '')) : body, query)[0]
}

/** @param ranges such as `a-z0-9`. */
function letters(length: number, ranges: string): string {
  const all = ranges.replace(/(.)-(.)/g, (_, from: string, to: string) => {
    const first = from.charCodeAt(0)
    return String.fromCharCode(...Array.from({ length: to.charCodeAt(0) - first + 1 }, (__, i) => first + i))
  })
  return Array.from({ length }, () => all[randomInt(all.length)]).join('')
}
