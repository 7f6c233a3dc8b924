import type { CookieSite } from '../../../../shared/cookies.ts'
import { decodedIfValid } from '../../../../shared/if-valid.ts'
import { withoutBrackets } from '../../../../shared/task/request/url-host.ts'
import { requestPath } from '../../request-path.ts'
import { INVALID_URL, OTHER_ERROR, RequestError, SendError } from './failures.ts'

/** What http.url`…` returns: a URL, and the name under which all requests from the same template are counted. */
export class NamedUrl {
  readonly url: string
  readonly name: string

  constructor(texts: readonly string[], values: readonly unknown[]) {
    this.url = texts.reduce((url, text, i) => url + String(values[i - 1]) + text)
    this.name = texts.join('${}')
  }

  toString(): string {
    return this.url
  }
}

export interface Address {
  url: string
  /** `user:password` from the URL, still percent-encoded. */
  credentials: string | null
}

/** Matches the common URLs that need no parsing: a host name or IPv4 address, no credentials, nothing to escape. */
const PLAIN = /^https?:\/\/[\w.-]+(?::\d{1,5})?(?:\/[\w.~$&+,/:;=@%-]*)?(?:[?#][!-~]*)?$/
const CREDENTIALS = /^(https?:\/\/)([^/?#]*)@/i

/** Validates the URL of a request and splits off its credentials. Throws RequestError. */
export function parseAddress(address: unknown): Address {
  const written = address instanceof NamedUrl ? address.url : address
  if (typeof written !== 'string') {
    throw new RequestError(INVALID_URL, `invalid URL: ${String(written)} is not a text`)
  }
  if (PLAIN.test(written)) return { url: written, credentials: null }
  const url = written.trim()
  if (!/^https?:\/\//i.test(url)) {
    throw new SendError(OTHER_ERROR, `unsupported protocol scheme: "${url}" must start with http:// or https://`)
  }
  const credentials = CREDENTIALS.exec(url)?.[2] ?? null
  const parsed = URL.parse(url.replace(CREDENTIALS, '$1'))
  if (parsed === null) throw new RequestError(INVALID_URL, `invalid URL: ${url}`)
  return { url: parsed.origin + requestPath(url, parsed) + parsed.hash, credentials }
}

/** By URL, because scripts repeat most of them. */
const sites = new Map<string, Readonly<CookieSite>>()
const MAX_SITES = 1000

/** The parts of a URL that decide which cookies apply. */
export function siteOf(url: string): Readonly<CookieSite> {
  const known = sites.get(url)
  if (known !== undefined) return known
  const { protocol, hostname, pathname, href } = new URL(url)
  const site = { secure: protocol === 'https:', host: withoutBrackets(hostname), path: pathname }
  if (sites.size === MAX_SITES) sites.clear()
  // The key is a copy, because a URL that was cut out of a response would keep all of it in memory.
  sites.set(href, site)
  return site
}

/** Returns `user:password` without percent encoding. */
export function decodeCredentials(credentials: string): string {
  const pair = credentials.includes(':') ? credentials : `${credentials}:`
  return decodedIfValid(pair) ?? pair
}

/** @param pair `user:password`, not encoded. */
export function accountOf(pair: string): { username: string; password: string } {
  const [, username = '', password = ''] = /^([^:]*):?(.*)$/s.exec(pair) ?? []
  return { username, password }
}
