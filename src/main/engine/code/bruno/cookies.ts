import type { CookieJar } from '../../../../shared/cookies.ts'
import { headerIn } from './axios.ts'
import { removeCookies, requireSite, setCookieText, type CookieFields } from '../code-cookies.ts'

/** `bru.cookies`: the cookies of the user for the URL of the request, and Bruno's methods for its whole jar. */

/** @param fill replaces variables in an address. */
export function brunoCookies(jar: CookieJar | null, url: string, fill: (text: string) => string): object {
  const all = (address: string) =>
    (jar?.cookiesFor(requireSite(fill(address))) ?? []).map(({ name, ...others }) => ({ key: name, ...others }))
  const one = (address: string, name: string) => all(address).find(({ key }) => key === name)
  const set = (address: string, given: string | CookieFields, value = ''): void =>
    jar?.set(setCookieText(typeof given === 'string' ? { key: given, value } : given), requireSite(fill(address)))
  const remove = (address: string, name?: string): void => removeCookies(jar, requireSite(fill(address)), name)
  return {
    get: (name: string) => one(url, name)?.value,
    one: (name: string) => one(url, name),
    has: (name: string, value?: string) => all(url).some((it) => it.key === name && (value ?? it.value) === it.value),
    all: () => all(url),
    count: () => all(url).length,
    toObject: () => Object.fromEntries(all(url).map(({ key, value }) => [key, value])),
    toString: () => jar?.headerFor(requireSite(fill(url))) ?? '',
    ...promising({
      add: (cookie: CookieFields) => set(url, cookie),
      upsert: (cookie: CookieFields) => set(url, cookie),
      remove: (name: string) => remove(url, name),
      delete: (name: string) => remove(url, name),
      clear: () => remove(url),
    }),
    jar: () =>
      promising({
        getCookie: (address: string, name: string) => one(address, name) ?? null,
        getCookies: all,
        hasCookie: (address: string, name: string) => one(address, name) !== undefined,
        setCookie: set,
        setCookies: (address: string, cookies: CookieFields[]) => cookies.forEach((cookie) => set(address, cookie)),
        deleteCookie: remove,
        deleteCookies: (address: string) => remove(address),
        clear: () => jar?.clear(),
      }),
  }
}

/** The jar adds its cookies to the header of the request. In Bruno, they replace those of the same name. */
export function withoutCookiesOf(jar: CookieJar | null, url: string, headers: Record<string, unknown>): void {
  const name = Object.keys(headers).findLast((one) => one.toLowerCase() === 'cookie')
  const stored = name === undefined || !URL.canParse(url) ? [] : (jar?.cookiesFor(requireSite(url)) ?? [])
  if (name === undefined || stored.length === 0) return
  const pairs = (headerIn(headers, 'cookie') ?? '').split(';').map((pair) => pair.trim())
  const own = pairs.filter((pair) => pair !== '' && !stored.some((one) => one.name === pair.split('=')[0]!.trim()))
  headers[name] = own.length === 0 ? null : own.join('; ')
}

/** Each method returns a promise, and takes a callback as its last argument. */
function promising(methods: Record<string, (...values: never[]) => unknown>): object {
  const entries = Object.entries(methods).map(([name, method]) => [
    name,
    (...values: unknown[]): Promise<unknown> => {
      const callback = typeof values.at(-1) === 'function' ? (values.pop() as (...all: unknown[]) => unknown) : null
      const result = method(...(values as never[]))
      return Promise.resolve(callback === null ? result : callback(null, result))
    },
  ])
  return Object.fromEntries(entries) as object
}
