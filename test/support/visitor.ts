import { CookieJar } from '../../src/shared/cookies.ts'

interface Sent {
  form?: object
  json?: unknown
  body?: string
  headers?: Record<string, string>
}

/** Uses a site like a browser, and records it. */
export class Visitor {
  readonly entries: object[] = []
  readonly typed: object[] = []
  readonly #jar = new CookieJar()
  #at = Date.now() - 60_000

  /** Time of the next request. */
  get now() {
    return this.#at + 1000
  }

  type(name: string, value: string, type = 'text') {
    this.typed.push({ at: (this.#at += 1000), field: String(this.typed.length), name, type, value })
    return value
  }

  /** A script of the page sets a cookie. */
  setCookie(url: string, cookie: string) {
    this.#jar.set(`${cookie}; path=/`, siteOf(url))
  }

  cookie(name: string) {
    return this.#jar.valueOf(name)!
  }

  async send(method: string, url: string, { form, json, body, headers = {} }: Sent = {}) {
    const text =
      body ??
      (form === undefined
        ? JSON.stringify(json)
        : new URLSearchParams(Array.isArray(form) ? form : { ...form }).toString())
    const type = form === undefined ? 'application/json' : 'application/x-www-form-urlencoded'
    const cookie = this.#jar.headerFor(siteOf(url))
    const sent = {
      ...(text === undefined ? {} : { 'content-type': type }),
      ...headers,
      ...(cookie === '' ? {} : { cookie }),
    }
    const response = await fetch(url, {
      method,
      redirect: 'manual',
      headers: sent,
      ...(text === undefined ? {} : { body: text }),
    })
    for (const one of response.headers.getSetCookie()) this.#jar.set(one, siteOf(url))
    const received = await response.text()
    this.entries.push({
      startedDateTime: new Date((this.#at += 1000)).toISOString(),
      time: 5,
      _resourceType: text === undefined && method === 'GET' && !url.includes('/api/') ? 'document' : 'xhr',
      request: {
        method,
        url,
        headers: pairsOf(Object.entries(sent)),
        ...(text === undefined ? {} : { postData: { mimeType: sent['content-type'], text } }),
      },
      response: {
        status: response.status,
        headers: pairsOf([...response.headers]),
        content: { mimeType: response.headers.get('content-type') ?? '', text: received },
      },
    })
    return { text: received, location: response.headers.get('location') ?? '', headers: response.headers }
  }

  get har() {
    return { log: { entries: this.entries, _typed: this.typed } }
  }
}

const pairsOf = (entries: [string, unknown][]) => entries.map(([name, value]) => ({ name, value }))

function siteOf(url: string) {
  const { hostname, pathname } = new URL(url)
  return { secure: false, host: hostname, path: pathname }
}
