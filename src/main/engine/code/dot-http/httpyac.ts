import { createHash } from 'node:crypto'
import { expect } from 'chai'
import { jsonIfValid } from '../../../../shared/if-valid.ts'
import type { CodeResponse } from '../code-response.ts'
import type { CodeUser } from '../code-user.ts'
import { LEFT } from '../script-call.ts'
import { refusePromise } from '../variable-scopes.ts'
import { codeText } from '../variable-texts.ts'

/** What the scripts and assertions of httpyac find, on top of `pm`. */

/** The variables of an .http file, as its scripts see them. */
export interface ScriptValues {
  /** Those that scripts have set. */
  own: ReadonlyMap<string, unknown>
  /** Those that end with the request. They come first. */
  local: Map<string, unknown>
  /** Named responses, which requests do not use directly. */
  hidden: Map<string, unknown>
  has(name: string): boolean
  get(name: string): unknown
  set(name: string, value: unknown): void
  unset(name: string): void
}

export interface HttpyacResponse {
  statusCode: number
  statusMessage: string
  /** With names in lower case. */
  headers: Record<string, string | string[]>
  body: string
  rawBody: Buffer
  parsedBody: unknown
  contentType: { mimeType: string; charset: string | undefined; contentType: string }
  timings: { total: number }
}

const responses = new WeakMap<CodeResponse, HttpyacResponse>()

/** Its parts are made when they are read, which also tells whether a script has read the status. */
export function httpyacResponse(response: CodeResponse): HttpyacResponse {
  let parsed: { value: unknown } | undefined
  const made: HttpyacResponse = responses.get(response) ?? {
    get statusCode() {
      return response.code
    },
    get statusMessage() {
      return response.status
    },
    get headers() {
      const groups = Map.groupBy(headerEntries(response), ({ key }) => key.toLowerCase())
      const values = [...groups].map(([name, all]) => [name, all.map(({ value }) => value)] as const)
      return Object.fromEntries(values.map(([name, all]) => [name, name === 'set-cookie' ? all : all.join(', ')]))
    },
    get body() {
      return response.text()
    },
    get rawBody() {
      return response.stream
    },
    get parsedBody() {
      return (parsed ??= { value: /json/i.test(made.contentType.mimeType) ? jsonIn(response.text()) : undefined }).value
    },
    get contentType() {
      const contentType = String(response.headers.get('content-type') ?? '')
      const charset = /charset="?([^";\s]+)/i.exec(contentType)?.[1]
      return { mimeType: contentType.split(';')[0]!.trim(), charset, contentType }
    },
    timings: { total: response.responseTime },
  }
  responses.set(response, made)
  return made
}

export function headerEntries({ headers }: Pick<CodeResponse, 'headers'>): { key: string; value: string }[] {
  return headers.all() as never
}

function jsonIn(text: string): unknown {
  return jsonIfValid(text.replace(/^\uFEFF/, ''))
}

export function textLikeHttpyac(value: unknown): string {
  refusePromise(value, 'a variable')
  if (value instanceof Date) return value.toISOString()
  const isData = Array.isArray(value) || (value as object | null)?.toString === Object.prototype.toString
  return isData ? JSON.stringify(value) : codeText(value)
}

/**
 * For `with`: variables are global names, and `exports` sets them.
 * @param isFilled the script sees the request with its values.
 */
export function httpyacScope(user: CodeUser, values: ScriptValues, response: () => unknown, isFilled: boolean): object {
  const { pm } = user
  const set = (name: string, value: unknown): void => {
    if (name === '$cancel') return value ? cancel(user) : undefined
    if (!(value instanceof Promise)) return values.set(name, value)
    const { call } = user.running
    call.waitFor(value.then((result) => set(name, result)).catch((error: unknown) => call.fail(error)))
  }
  const exported = new Proxy(
    {},
    {
      get: (_, name) => (typeof name === 'string' ? values.get(name) : undefined),
      set: (_, name, value) => (set(String(name), value), true),
      deleteProperty: (_, name) => (values.unset(String(name)), true),
    },
  )
  const names: Record<string, () => unknown> = {
    exports: () => exported,
    $global: () => exported,
    module: () => ({
      get exports() {
        return exported
      },
      set exports(all: object) {
        Object.assign(exported, all)
      },
    }),
    request: () => requestOf(user, isFilled),
    response,
    test: () => testOf(user),
    sleep: () => sleepOf(user),
    process: () => ({ env: exported }),
  }
  // The names that the lines of the import use must not be hidden.
  const isVariable = (name: string): boolean => name !== 'pm' && name !== 'dotHttp' && values.has(name)
  return new Proxy(
    {},
    {
      has: (_, name) => typeof name === 'string' && (Object.hasOwn(names, name) || isVariable(name)),
      get(_, name) {
        if (typeof name !== 'string') return undefined
        // A function of another script may start promises.
        if (typeof values.own.get(name) === 'function') user.running.call.usesPromises = true
        return Object.hasOwn(names, name) ? names[name]!() : values.get(name)
      },
      // `var id = …` must not change the variable `id`, so it is only shown to this script.
      set(_, name, value) {
        names[String(name)] = () => value
        return true
      },
    },
  )
  function cancel({ running }: CodeUser): never {
    if (pm.response === undefined) pm.execution.skipRequest()
    running.call.leave()
    throw LEFT
  }
}

export function sleepOf(user: CodeUser): (ms: unknown) => Promise<void> {
  return (ms) => new Promise((resolve) => user.running.call.setTimer(resolve, ms, [], false))
}

function requestOf({ pm }: CodeUser, isFilled: boolean): object {
  const request = pm.request!
  // Once the text is filled in here, a random value is the same in a signature and in the request.
  const read = (text: string, write: (filled: string) => void): string => {
    const filled = isFilled ? pm.variables.replaceIn(text) : text
    if (filled !== text) write(filled)
    return filled
  }
  const setHeader = (key: string, value: unknown): void => {
    request.headers.remove(key, undefined)
    for (const one of value === undefined ? [] : [value].flat())
      request.headers.add({ key, value: textLikeHttpyac(one) })
  }
  const header = (name: string): string | undefined => {
    const text = request.headers.get(name) as string | undefined
    return text && read(text, (filled) => setHeader(name, filled))
  }
  const headers = new Proxy(
    {},
    {
      get: (_, name) => (typeof name === 'string' ? header(name) : undefined),
      has: (_, name) => request.headers.has(String(name)),
      set: (_, name, value) => (setHeader(String(name), value), true),
      deleteProperty: (_, name) => (setHeader(String(name), undefined), true),
      ownKeys: () => [...new Set(headerEntries(request).map(({ key }) => key))],
      getOwnPropertyDescriptor: (_, name) => ({ value: header(String(name)), enumerable: true, configurable: true }),
    },
  )
  const shown = {
    get method() {
      return request.method
    },
    set method(method: string) {
      request.method = method
    },
    get url(): string {
      return read(request.url.toString(), (filled) => (shown.url = filled))
    },
    set url(url: string) {
      request.url.update(url)
    },
    get headers() {
      return headers
    },
    set headers(all: object) {
      const entries = Object.entries(all)
      request.headers.clear()
      for (const [name, value] of entries) setHeader(name, value)
    },
    get body(): unknown {
      return request.body && read(String(request.body), (filled) => (shown.body = filled))
    },
    set body(body: unknown) {
      request.update({ body: { mode: 'raw', raw: textLikeHttpyac(body ?? '') } } as never)
    },
  }
  return shown
}

function testOf({ pm }: CodeUser): unknown {
  const test = (name: unknown, check: () => unknown): void => void pm.test(name, () => check())
  const response = (): HttpyacResponse => httpyacResponse(pm.response!)
  const header = (name: string): unknown => response().headers[name.toLowerCase()]
  return Object.assign(test, {
    status: (status: number) => test(`status is ${status}`, () => expect(response().statusCode).to.equal(status)),
    totalTime: (ms: number) => test(`time is below ${ms} ms`, () => expect(response().timings.total).to.be.below(ms)),
    header: (name: string, value: unknown) => test(`header ${name}`, () => expect(header(name)).to.eql(value)),
    headerContains: (name: string, part: string) => test(`header ${name}`, () => expect(header(name)).to.include(part)),
    responseBody: (body: unknown) => test('body', () => expect(response().body).to.equal(body)),
    hasResponseBody: () => test('has a body', () => expect(response().body).not.to.equal('')),
    hasNoResponseBody: () => test('has no body', () => expect(response().body).to.equal('')),
  })
}

/** Throws unless `?? value operator expected` holds. */
export function assertLikeHttpyac(value: unknown, operator: string, expected: string): void {
  if (!holds(value, operator, expected))
    throw new Error(`expected ${JSON.stringify(value)} ${[operator, expected].join(' ').trim()}`)
}

function holds(value: unknown, operator: string, expected: string): boolean {
  const text = value == null ? '' : textLikeHttpyac(value)
  const [number, limit] = [text === '' ? NaN : Number(value), Number(expected)]
  const hasTexts = text !== '' && expected !== ''
  const results: Record<string, () => boolean> = {
    '==': () => isEqual(value, expected),
    '!=': () => !isEqual(value, expected),
    '<': () => number < limit,
    '<=': () => number <= limit,
    '>': () => number > limit,
    '>=': () => number >= limit,
    startsWith: () => hasTexts && text.startsWith(expected),
    endsWith: () => hasTexts && text.endsWith(expected),
    contains: () => hasTexts && text.includes(expected),
    matches: () => hasTexts && new RegExp(expected, 'u').test(text),
    exists: () => Boolean(value),
    isFalse: () => !value,
    isArray: () => Array.isArray(value),
    isBoolean: () => typeof value === 'boolean',
    isNumber: () => typeof value === 'number',
    isString: () => typeof value === 'string',
  }
  return results[operator]?.() ?? createHash(operator).update(text).digest('base64') === expected
}

/** The expected text takes the type of the value. */
function isEqual(value: unknown, expected: string): boolean {
  if (typeof value === 'number') return expected !== '' && value === Number(expected)
  if (typeof value === 'object') return JSON.stringify(value) === JSON.stringify(jsonIn(expected))
  return codeText(value) === expected
}
