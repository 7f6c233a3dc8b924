/** When a jar has this many cookies, a new cookie replaces the oldest. */
const MAX_COOKIES = 100

/** The cookies of one iteration or of one user of a script. */
export class CookieJar {
  #cookies: Cookie[] = []

  get isEmpty(): boolean {
    return this.#cookies.length === 0
  }

  /** Each name once, the oldest first. */
  get names(): string[] {
    return [...new Set(this.#cookies.map(({ name }) => name))]
  }

  get values(): string[] {
    return this.#cookies.map(({ value }) => value)
  }

  /** @param host only the cookies for this host, with any path. */
  clear(host?: string): void {
    if (this.#cookies.length === 0) return
    this.#cookies =
      host === undefined ? [] : this.#cookies.filter((one) => !isFor(one, { secure: true, host, path: one.path }))
  }

  /** @param field value of a Set-Cookie field. */
  set(field: string, site: CookieSite, nowMs = Date.now()): void {
    const cookie = parseSetCookie(field, site, nowMs)
    if (cookie === null) return
    const place = this.#cookies.findIndex(
      ({ name, domain, path }) => name === cookie.name && domain === cookie.domain && path === cookie.path,
    )
    if (cookie.expiresAt <= nowMs) {
      if (place >= 0) this.#cookies.splice(place, 1)
    } else if (place >= 0) {
      this.#cookies[place] = cookie
    } else {
      if (this.#cookies.length >= MAX_COOKIES) this.#cookies.shift()
      this.#cookies.push(cookie)
    }
  }

  /**
   * The value of the Cookie header for a request: longer paths first, then older cookies (RFC 6265 §5.4). If it is
   * empty, no Cookie header should be sent.
   */
  headerFor(site: CookieSite, nowMs = Date.now()): string {
    return this.cookiesFor(site, nowMs)
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ')
  }

  /** The cookies for a request, in the order of the Cookie field. */
  cookiesFor(site: CookieSite, nowMs = Date.now()): Cookie[] {
    const meant = this.#cookies.filter((cookie) => cookie.expiresAt > nowMs && isFor(cookie, site))
    return meant.length > 1 ? meant.sort((a, b) => b.path.length - a.path.length) : meant
  }

  /** Value of the cookie with this name that was set last; null if there is none. */
  valueOf(name: string): string | null {
    return this.#cookies.findLast((cookie) => cookie.name === name)?.value ?? null
  }
}

/** A cookie as set by a server (RFC 6265 §5.2, §5.3). In its strings, each character stands for one byte. */
export interface Cookie {
  name: string
  value: string
  /** In lower case; the host itself if the server gave no domain. */
  domain: string
  hostOnly: boolean
  path: string
  secure: boolean
  /** ms since the epoch; Infinity: until the iteration ends. */
  expiresAt: number
}

/** The request that sets a cookie or may send one. */
export interface CookieSite {
  secure: boolean
  /** Name or address without brackets. */
  host: string
  /** Path and query. */
  path: string
}

/** Size limit for name and value together. It is the minimum that RFC 6265 §6.1 requires, and the limit of browsers. */
const MAX_PAIR = 4096
const CONTROL = /[\0-\x08\x0a-\x1f\x7f]/
const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|::1)$|\.localhost$/

/** `trim` would also remove the byte A0, with which many characters of UTF-8 end. */
function withoutSpaces(bytes: string): string {
  return bytes.includes('\xa0') ? bytes.replace(/^[ \t]+|(?<![ \t])[ \t]+$/g, '') : bytes.trim()
}

/** Parses a Set-Cookie field; null for a cookie that must be ignored. */
function parseSetCookie(field: string, site: CookieSite, nowMs: number): Cookie | null {
  const [pair = '', ...attributes] = field.split(';')
  const at = pair.indexOf('=')
  const name = withoutSpaces(pair.slice(0, Math.max(0, at)))
  const value = withoutSpaces(pair.slice(at + 1))
  if (at < 0 || name === '' || name.length + value.length > MAX_PAIR || CONTROL.test(field)) return null
  const host = site.host.toLowerCase()
  const cookie: Cookie = {
    name,
    value,
    domain: host,
    hostOnly: true,
    path: folderOf(site.path),
    secure: false,
    expiresAt: Infinity,
  }
  let maxAge = NaN
  for (const attribute of attributes) {
    const equals = attribute.indexOf('=')
    const word = (equals < 0 ? attribute : attribute.slice(0, equals)).trim().toLowerCase()
    const text = equals < 0 ? '' : attribute.slice(equals + 1).trim()
    if (word === 'secure') cookie.secure = true
    else if (word === 'path') cookie.path = text.startsWith('/') ? text : folderOf(site.path)
    else if (word === 'max-age' && /^-?\d+$/.test(text)) maxAge = Number(text)
    else if (word === 'expires') cookie.expiresAt = parseCookieDate(text) ?? cookie.expiresAt // An invalid date is ignored.
    else if (word === 'domain' && text !== '' && !claim(cookie, text.replace(/^\./, '').toLowerCase(), host))
      return null
  }
  if (!Number.isNaN(maxAge)) cookie.expiresAt = maxAge <= 0 ? -Infinity : nowMs + maxAge * 1000
  return cookie.secure && !isTrusted(site) ? null : cookie
}

/** Whether a cookie is sent with a request. */
function isFor({ domain, hostOnly, path, secure }: Cookie, site: CookieSite): boolean {
  const host = site.host.toLowerCase()
  if (host !== domain && (hostOnly || !host.endsWith(`.${domain}`))) return false
  if (secure && !isTrusted(site)) return false
  const wanted = withoutQuery(site.path)
  return wanted === path || (wanted.startsWith(path) && (path.endsWith('/') || wanted[path.length] === '/'))
}

/**
 * Sets the domain of a cookie, or returns false if the server may not use that domain. A server may use its own domain
 * and parent domains, but not a whole top-level domain or part of an IP address.
 */
function claim(cookie: Cookie, domain: string, host: string): boolean {
  if (domain === host) cookie.hostOnly = /^[\d.]+$|:/.test(host)
  else if (!host.endsWith(`.${domain}`) || !domain.includes('.') || /^[\d.]+$/.test(host)) return false
  else cookie.hostOnly = false
  cookie.domain = domain
  return true
}

/** True for TLS and for loopback addresses, like in browsers. */
function isTrusted({ secure, host }: CookieSite): boolean {
  return secure || LOOPBACK.test(host.toLowerCase())
}

/** The path up to its last slash (RFC 6265 §5.1.4). */
function folderOf(path: string): string {
  const plain = withoutQuery(path)
  const slash = plain.lastIndexOf('/')
  return plain.startsWith('/') && slash > 0 ? plain.slice(0, slash) : '/'
}

function withoutQuery(path: string): string {
  const query = path.indexOf('?')
  return query < 0 ? path : path.slice(0, query)
}

/** Characters between the parts of a date (RFC 6265 §5.1.1). */
const DELIMITERS = /[\t\x20-\x2f\x3b-\x40\x5b-\x60\x7b-\x7e]+/
const TIME = /^(\d{1,2}):(\d{1,2}):(\d{1,2})(?!\d)/
const DAY = /^(\d{1,2})(?!\d)/
const MONTH = /^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i
const YEAR = /^(\d{2,4})(?!\d)/
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']

/**
 * Parses the date of a cookie like browsers do (RFC 6265 §5.1.1): parts in any order, always UTC, ignoring any time
 * zone. Returns ms since the epoch; null for an invalid date.
 */
export function parseCookieDate(text: string): number | null {
  let time: RegExpExecArray | null = null
  let day: number | null = null
  let month: number | null = null
  let year: number | null = null
  for (const token of text.split(DELIMITERS)) {
    // Each token becomes the first missing part that it matches.
    const found: RegExpExecArray | null = time === null ? TIME.exec(token) : null
    if (found !== null) time = found
    else if (day === null && DAY.test(token)) day = Number(DAY.exec(token)![1])
    else if (month === null && MONTH.test(token)) month = MONTHS.indexOf(token.slice(0, 3).toLowerCase())
    else if (year === null && YEAR.test(token)) year = fullYear(Number(YEAR.exec(token)![1]))
  }
  if (time === null || day === null || month === null || year === null || year < 1601) return null
  const [hour, minute, second] = time.slice(1).map(Number) as [number, number, number]
  if (hour > 23 || minute > 59 || second > 59) return null
  const at = Date.UTC(year, month, day, hour, minute, second)
  return day >= 1 && new Date(at).getUTCDate() === day ? at : null
}

function fullYear(year: number): number {
  if (year >= 100) return year
  return year + (year >= 70 ? 1900 : 2000)
}
