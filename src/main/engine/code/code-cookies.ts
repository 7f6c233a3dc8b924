import type * as Sdk from 'postman-collection'
import type { CookieJar, CookieSite } from '../../../shared/cookies.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import { sdk } from './libraries.ts'
import type { ScriptCall } from './script-call.ts'

/** `pm.cookies`: the cookies of the user for the URL of the step, and Postman's methods for its whole jar. */
export function codeCookies(jar: CookieJar | null, url: string, call: () => ScriptCall): Sdk.CookieList {
  const listFor = (address: unknown): Sdk.CookieList => {
    const site = siteOf(address)
    const cookies = (site === null ? undefined : jar?.cookiesFor(site))?.map(({ expiresAt, ...cookie }) => ({
      ...cookie,
      ...(Number.isFinite(expiresAt) && { expires: new Date(expiresAt) }),
    }))
    return new sdk.CookieList(undefined, cookies ?? [])
  }
  const remove = (address: unknown, name?: unknown): void => {
    const site = requireSite(address)
    for (const cookie of jar?.cookiesFor(site) ?? [])
      if (name === undefined || cookie.name === name)
        jar!.set(
          `${cookie.name}=; Max-Age=0; Path=${cookie.path}${cookie.hostOnly ? '' : `; Domain=${cookie.domain}`}`,
          site,
        )
  }
  const set = (address: unknown, name: unknown, value: unknown): Sdk.Cookie => {
    const cookie = new sdk.Cookie(
      (typeof name === 'string' && typeof value === 'string' ? { name, value } : name) as never,
    )
    const attributes = Object.entries({ Path: cookie.path, Domain: cookie.domain, 'Max-Age': cookie.maxAge })
    const written = attributes.flatMap(([key, text]) => (text == null ? [] : [`; ${key}=${text}`]))
    jar?.set(`${cookie.name}=${cookie.value ?? ''}${written.join('')}`, requireSite(address))
    return cookie
  }
  /** The last argument is a callback, which Postman calls later. */
  const withCallback =
    (method: (...values: unknown[]) => unknown) =>
    (...values: unknown[]): void => {
      const callback = typeof values.at(-1) === 'function' ? values.pop() : undefined
      call().setTimer(callback, 0, [null, method(...values)], false)
    }
  const methods = {
    get: withCallback((address, name) => listFor(address).get(String(name))),
    getAll: withCallback(listFor),
    set: withCallback(set),
    unset: withCallback(remove),
    clear: withCallback((address) => remove(address)),
  }
  return Object.assign(listFor(url), { jar: () => methods })
}

function siteOf(address: unknown): CookieSite | null {
  const url = URL.parse(String(address).replace(/^(?!\w+:\/\/)/, 'http://'))
  return url && { secure: url.protocol === 'https:', host: urlHost(url), path: url.pathname }
}

export function requireSite(address: unknown): CookieSite {
  const site = siteOf(address)
  if (site === null) throw new TypeError(`Invalid URL: ${String(address)}`)
  return site
}
