import { createHash, createHmac, randomInt, randomUUID, type Hash, type Hmac } from 'node:crypto'
import type { CodeUser } from '../code-user.ts'
import { headerEntries, httpyacResponse, sleepOf, textLikeHttpyac, type ScriptValues } from './httpyac.ts'
import type { Pm } from '../pm.ts'
import { LEFT } from '../script-call.ts'

/** What the scripts of the HTTP Client of JetBrains find, on top of `pm`. */

interface Helpers {
  jsonPath: (root: unknown, query: string) => unknown[]
  letters: (length: number, ranges: string) => string
}

/** For `with`. */
export function jetBrainsScope(user: CodeUser, values: ScriptValues, helpers: Helpers): object {
  const { pm } = user
  const get = (name: string): unknown => values.get(name) ?? null
  const variables = {
    get,
    set(name: string, value: unknown): void {
      if (Array.isArray(value)) throw new Error(`The list in ${name} would send the request once for each element.`)
      values.local.set(name, value)
      pm.variables.set(name, textLikeHttpyac(value))
    },
  }
  const global = {
    get: (name: string) =>
      values.own.has(name) || values.local.has(name) ? (values.own.get(name) ?? null) : get(name),
    set: (name: string, value: unknown) => values.set(name, value),
    isEmpty: () => values.own.size === 0,
    clear: (name: string) => values.unset(name),
    clearAll: () => [...values.own.keys()].forEach((name) => values.unset(name)),
  }
  const lazy: Record<string, () => unknown> = {
    client: () => ({ ...clientOf(user), global, variables: { global, request: variables, environment: { get } } }),
    request: () => ({ ...requestOf(pm), variables, environment: { get } }),
    response: () => responseOf(pm),
    crypto: () => CRYPTO,
    jsonPath: () => (root: unknown, query: string) => {
      const found = helpers.jsonPath(
        typeof root === 'string' ? JSON.parse(root) : root,
        query.replace(/(?<!\.)\.\[/g, '['),
      )
      return /\*|\.\.|[?:,]/.test(query) ? found : (found[0] ?? null)
    },
    sleep: () => sleepOf(user),
    Window: () => ({ btoa, atob }),
    $env: () => new Proxy({}, { get: (_, name) => get(String(name)) }),
    $uuid: () => randomUUID(),
    $timestamp: () => Math.floor(Date.now() / 1000),
    $isoTimestamp: () => new Date().toISOString(),
    $randomInt: () => randomInt(1000),
    $random: () => randomOf(helpers),
  }
  return new Proxy(lazy, {
    has: (_, name) => Object.hasOwn(lazy, name),
    get: (_, name): unknown => (typeof name === 'string' ? lazy[name]!() : undefined),
    set: (_, name, value: unknown) => Reflect.set(lazy, name, (): unknown => value),
  })
}

function clientOf({ pm, globals, running }: CodeUser): object {
  return {
    test: (name: unknown, check: () => unknown) => void pm.test(name, () => check()),
    assert(condition: unknown, message = 'Assert failed'): void {
      if (!condition) throw new Error(message)
    },
    log: (...parts: unknown[]) => (globals as { console: Console }).console.log(...parts),
    exit(): never {
      running.call.leave()
      throw LEFT
    },
  }
}

/** Before the request, `url` and `body` are objects. After it, they are functions. */
function requestOf(pm: Pm): object {
  const request = pm.request!
  const text = (read: () => string): object =>
    Object.assign(read, { getRaw: read, tryGetSubstituted: () => pm.variables.replaceIn(read()) })
  const all = (): { name: string }[] =>
    headerEntries(request).map(({ key: name, value }) => ({
      name,
      value: () => value,
      getRawValue: () => value,
      tryGetSubstitutedValue: () => pm.variables.replaceIn(value),
    }))
  return {
    method: request.method,
    url: text(() => request.url.toString()),
    body: text(() => String(request.body ?? '')),
    headers: { all, findByName: (name: string) => all().find((one) => isNamed(one.name, name)) ?? null },
  }
}

function responseOf({ response }: Pm): object | undefined {
  if (response === undefined) return undefined
  const parts = httpyacResponse(response)
  const valuesOf = (name: string): string[] =>
    headerEntries(response).flatMap(({ key, value }) => (isNamed(key, name) ? value : []))
  return {
    get status() {
      return parts.statusCode
    },
    get body() {
      return parts.parsedBody ?? parts.body
    },
    get contentType() {
      return parts.contentType
    },
    headers: { valuesOf, valueOf: (name: string) => valuesOf(name)[0] ?? null },
  }
}

function isNamed(header: string, name: string): boolean {
  return header.toLowerCase() === name.toLowerCase()
}

function randomOf({ letters }: Helpers): object {
  return {
    uuid: randomUUID(),
    email: `${letters(10, 'a-z')}@example.com`,
    integer: (from = 0, to = 1000) => randomInt(from, to),
    float: (from = 0, to = 1000) => Math.random() * (to - from) + from,
    alphabetic: (length: number) => letters(length, 'a-zA-Z'),
    alphanumeric: (length: number) => letters(length, 'a-zA-Z0-9'),
    hexadecimal: (length: number) => letters(length, '0-9A-F'),
  }
}

function digestBuilder(hash: Hash | Hmac): object {
  const update = (encoding: BufferEncoding) => (text: string) => (hash.update(Buffer.from(text, encoding)), builder)
  const builder = {
    updateWithText: update('utf8'),
    updateWithHex: update('hex'),
    updateWithBase64: update('base64'),
    digest() {
      const bytes = hash.digest()
      return {
        toHex: () => bytes.toString('hex'),
        toBase64: (isForUrl = false) => bytes.toString(isForUrl ? 'base64url' : 'base64'),
      }
    },
  }
  return builder
}

function forEachHash(make: (name: string) => object): object {
  return Object.fromEntries(['md5', 'sha1', 'sha256', 'sha384', 'sha512'].map((name) => [name, () => make(name)]))
}

const CRYPTO = {
  ...forEachHash((name) => digestBuilder(createHash(name))),
  hmac: forEachHash((name) => {
    const keyed = (encoding: BufferEncoding) => (key: string) =>
      digestBuilder(createHmac(name, Buffer.from(key, encoding)))
    return { withTextSecret: keyed('utf8'), withHexSecret: keyed('hex'), withBase64Secret: keyed('base64') }
  }),
}
