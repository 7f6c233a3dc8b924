import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { SecretStore } from '../parts.ts'

/** One week, so that a browser is still signed in after a restart. */
const COOKIE_SECONDS = 7 * 24 * 3600

/**
 * Controls access to the server. API clients send the token in an `Authorization: Bearer` header. In a browser, the
 * user opens the printed link or enters it on the sign-in page. Opening the link works only once, so a copy in a
 * history or a log is useless. Signing in sets a cookie with a separate secret, which scripts and other sites cannot
 * read.
 */
export class SignIn {
  readonly token: string
  readonly #session: string
  readonly #cookie: string
  readonly #isSecure: (request: IncomingMessage) => boolean
  #linkUsed = false

  /**
   * @param port becomes part of the cookie's name. Browsers send a cookie to all ports of a host, so two servers on one
   * machine need different names.
   * @param isSecure returns whether the browser uses HTTPS. If so, the cookie is marked `Secure`.
   */
  constructor(
    port: number,
    isSecure: (request: IncomingMessage) => boolean,
    token = newSecret(),
    session = newSecret(),
  ) {
    this.#isSecure = isSecure
    this.token = token
    this.#session = session
    this.#cookie = `stampede_${port}`
  }

  isSignedIn(request: IncomingMessage): boolean {
    const bearer = /^Bearer (.+)$/i.exec(request.headers.authorization ?? '')?.[1]
    if (bearer !== undefined) return same(bearer, this.token)
    const cookies = (request.headers.cookie ?? '').split(/; */)
    return cookies.some(
      (cookie) => cookie.startsWith(`${this.#cookie}=`) && same(cookie.slice(this.#cookie.length + 1), this.#session),
    )
  }

  /** Handles the printed link: redirects to the console without the token. Returns false if the link is invalid. */
  enter(request: IncomingMessage, response: ServerResponse, shown: string): boolean {
    const known = this.isSignedIn(request)
    if (!known && (this.#linkUsed || !same(shown, this.token))) return false
    this.#linkUsed = true
    this.#redirect(response, known ? {} : { 'set-cookie': this.#newCookie(request) })
    return true
  }

  /** Handles the form of the sign-in page, which takes the link or its token any number of times. */
  admit(response: ServerResponse, form: string): boolean {
    const entered = new URLSearchParams(form).get('token')?.trim() ?? ''
    if (!same(/[?&]token=([^&#\s]+)/.exec(entered)?.[1] ?? entered, this.token)) return false
    this.#redirect(response, { 'set-cookie': this.#newCookie(response.req) })
    return true
  }

  #redirect(response: ServerResponse, headers: Record<string, string>): void {
    response.writeHead(303, { location: '/', 'cache-control': 'no-store', ...headers }).end()
  }

  #newCookie(request: IncomingMessage): string {
    return `${this.#cookie}=${this.#session}; Path=/; HttpOnly; SameSite=Strict; Max-Age=${COOKIE_SECONDS}${this.#isSecure(request) ? '; Secure' : ''}`
  }
}

/**
 * Returns the session secret from an earlier start, so that open pages reconnect after the console restarts. The secret
 * is renewed after a week. It is not stored if the data folder is not writable.
 */
export async function keptSession(secrets: SecretStore, now = Date.now()): Promise<string> {
  const [secret, since] = (await secrets.get('console-session'))?.split(' ') ?? []
  if (secret !== undefined && now - Number(since) < COOKIE_SECONDS * 1000) return secret
  const fresh = newSecret()
  await secrets.set('console-session', `${fresh} ${now}`).catch(() => undefined)
  return fresh
}

function newSecret(): string {
  return randomBytes(24).toString('base64url')
}

/** Compares in constant time, also if the lengths differ. */
export function same(shown: string, secret: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(shown), digest(secret))
}
