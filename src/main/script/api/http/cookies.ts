import { CookieJar, parseCookieDate } from '../../../../shared/cookies.ts'
import type { ScriptReply } from '../../host.ts'
import { siteOf } from './address.ts'
import type { User } from '../user/virtual-user.ts'

/** The jar that scripts get from `http.cookieJar()` and `new http.CookieJar()`. */
export class ScriptCookieJar {
  readonly #jar: CookieJar

  constructor(jar: CookieJar) {
    this.#jar = jar
  }

  static jarOf(value: unknown): CookieJar | null {
    return value instanceof ScriptCookieJar ? value.#jar : null
  }

  /** The values of the cookies that would be sent to this URL, by name. */
  cookiesForURL(url: string): Record<string, string[]> {
    const cookies = this.#jar.cookiesFor(siteOf(url))
    return groupByName(cookies.map(({ name, value }) => [name, value]))
  }

  set(url: string, name: string, value: unknown, options?: Record<string, unknown> | null): boolean {
    const given = Object.entries(options ?? {}).map(([key, option]) => attributeOf(key.toLowerCase(), option))
    this.#jar.set(`${name}=${plainValue(String(value))}${given.join('')}`, siteOf(url))
    return true
  }

  clear(url: string): void {
    for (const { name } of this.#jar.cookiesFor(siteOf(url))) this.delete(url, name)
  }

  /** As in k6, deletes only the cookie with the default path of this URL: for `/shop/x`, that is `/shop`. */
  delete(url: string, name: string): void {
    this.#jar.set(`${name}=; Max-Age=0`, siteOf(url))
  }

  /** A jar that `setup()` returns is serialized as an empty object. */
  toJSON(): object {
    return {}
  }
}

/** Converts an option of `jar.set()` to an attribute of a Set-Cookie header. */
function attributeOf(name: string, value: unknown): string {
  if (name === 'secure' || name === 'http_only') return value === true && name === 'secure' ? '; Secure' : ''
  const text = String(value).replaceAll(';', '')
  if (name === 'expires') {
    if (text === '') return ''
    if (parseCookieDate(text) === null) throw new Error(`The date "${text}" of a cookie is not valid.`)
    return `; Expires=${text}`
  }
  if (name === 'max_age') return Number(value) === 0 ? '' : `; Max-Age=${Math.trunc(Number(value))}`
  return name === 'path' || name === 'domain' ? `; ${name}=${text}` : ''
}

/** A cookie of `params.cookies`. */
export interface RequestCookie {
  name: string
  value: string
  /** Sent instead of the jar's cookie with this name, not beside it. */
  replace: boolean
}

export function readRequestCookies(cookies: unknown): RequestCookie[] {
  return Object.entries((cookies ?? {}) as Record<string, unknown>).flatMap(([name, cookie]): RequestCookie[] => {
    if (cookie === null || cookie === undefined) return []
    // An array is a value too: `cookiesForURL()` returns one for each name.
    const given = typeof cookie === 'object' && !Array.isArray(cookie) ? cookie : { value: cookie }
    const { Value = '', value = Value, Replace, replace = Replace } = given as Record<string, unknown>
    return [{ name, value: String(value), replace: Boolean(replace) }]
  })
}

/** Returns a request's Cookie header: the script's cookies, then those from the jar. Empty if there are none. */
export function cookieField(url: string, given: readonly RequestCookie[] | null, jar: CookieJar | null): string {
  const stored = jar === null || jar.isEmpty ? [] : jar.cookiesFor(siteOf(url))
  const kept = stored.filter(({ name }) => given?.some((one) => one.replace && one.name === name) !== true)
  return [...(given ?? []), ...kept].map(({ name, value }) => `${name}=${sentValue(value)}`).join('; ')
}

/** Stores the cookies that a response sets. */
export function storeCookies(
  user: User,
  ownJar: CookieJar | null,
  url: string,
  reply: Pick<ScriptReply, 'headers'>,
): void {
  for (const [name, value] of reply.headers) {
    if (!isSetCookie(name)) continue
    const jar = ownJar ?? (user.jar ??= new CookieJar())
    jar.set(value, siteOf(url))
  }
}

export function isSetCookie(name: string): boolean {
  return name.length === 10 && name.toLowerCase() === 'set-cookie'
}

/** A cookie of a response, with its attributes as the server sent them. */
export interface ResponseCookie {
  name: string
  value: string
  domain: string
  path: string
  http_only: boolean
  secure: boolean
  max_age: number
  /** ms since the epoch. */
  expires: number
}

/** The `expires` that k6 reports for a cookie without a date: the year 1, after an integer overflow. */
const NO_DATE = -6795364578871

export function responseCookies(reply: ScriptReply): Record<string, ResponseCookie[]> {
  const cookies = reply.headers.filter(([name]) => isSetCookie(name)).map(([, field]) => parseCookie(field))
  return groupByName(cookies.flatMap((cookie) => (cookie === null ? [] : [[cookie.name, cookie]])))
}

function parseCookie(field: string): ResponseCookie | null {
  const [pair = '', ...attributes] = field.split(';').map((part) => part.trim())
  const at = pair.indexOf('=')
  if (at < 1) return null
  const values = new Map<string, string>()
  for (const attribute of attributes) {
    const [name = '', ...value] = attribute.split('=')
    values.set(name.toLowerCase(), value.join('='))
  }
  const maxAge = Number(values.get('max-age') ?? 0)
  return {
    name: pair.slice(0, at),
    value: withoutQuotes(pair.slice(at + 1)),
    domain: values.get('domain') ?? '',
    path: values.get('path') ?? '',
    http_only: values.has('httponly'),
    secure: values.has('secure'),
    // k6 gives -1 for a cookie that the server removes.
    max_age: values.has('max-age') && maxAge <= 0 ? -1 : maxAge || 0,
    expires: parseCookieDate(values.get('expires') ?? '') ?? NO_DATE,
  }
}

function groupByName<T>(pairs: [name: string, value: T][]): Record<string, T[]> {
  const groups = Map.groupBy(pairs, ([name]) => name)
  return Object.fromEntries([...groups].map(([name, group]) => [name, group.map(([, value]) => value)]))
}

/** Removes characters that a cookie cannot contain. */
function plainValue(value: string): string {
  return value.replace(/[^ !#-:<-[\]-~]/g, '')
}

/** A value with spaces or commas is sent in quotes, and one that had quotes keeps them. */
function sentValue(value: string): string {
  const inner = withoutQuotes(value)
  const plain = plainValue(inner)
  return inner !== value || /[ ,]/.test(plain) ? `"${plain}"` : plain
}

function withoutQuotes(value: string): string {
  return value.length > 1 && value.startsWith('"') && value.endsWith('"') ? value.slice(1, -1) : value
}
