import { cached } from '../../../../shared/cached.ts'
import { MASK, maskUrl } from '../../../../shared/task/masking.ts'
import { isSecretParameter } from '../../../../shared/task/secret-names.ts'
import { SHORTEST_SECRET, spellingsOf } from '../../../../shared/task/secrets/secret-spellings.ts'
import type { Scrub } from '../../request/scrubber.ts'

/** The last word before a cut. Assertions show only the beginning of a long value. */
const CUT = /(?<![^\s'"…])[^\s'"…]{4,}?(?="?(?:…|\.\.\.))/g
const IS_BASE64 = Array.from({ length: 128 }, (_, code) => /[\w+/-]/.test(String.fromCharCode(code)))

/** Removes secrets from the texts of the request log. Unlike error samples, this happens for every request. */
export class LogMasking {
  readonly #urls: (url: string) => string
  readonly #texts: (text: string) => string

  /** @param scrub removes the secrets of the task. */
  constructor(scrub: Scrub) {
    this.#urls = cached((url) => (mayNameSecret(url) ? cleanUrl(url, scrub) : scrub(url)))
    this.#texts = cached((text) => scrub(text).replace(CUT, (word) => scrub(word, true)))
  }

  /** @param secrets those of the iteration: from its rows, and extracted ones. */
  url(url: string, secrets: readonly string[]): string {
    return this.#urls(secrets.reduce(withoutSecret, url))
  }

  text(text: string, secrets: readonly string[]): string {
    const rest = secrets.reduce(withoutSecret, text)
    return this.#texts(rest.replace(CUT, (word) => secrets.reduce(withoutBeginning, word)))
  }
}

/** A secret that spans the path and a parameter is only found before that parameter is masked. */
export function cleanUrl(url: string, scrub: Scrub): string {
  const rest = scrub(url)
  const hasLostQuery = url.includes('?') && !rest.includes('?')
  return scrub(maskUrl(hasLostQuery ? rest.replace('&', '?') : rest))
}

const mayBeSecretName = cached((name) => /[%+]/.test(name) || isSecretParameter(name))

/** Most URLs have nothing that `maskUrl` would mask, and need not be parsed. */
function mayNameSecret(url: string): boolean {
  if (url.includes('@') || url.includes('#') || url.includes(';')) return true
  for (let at = url.indexOf('?'); at >= 0; at = url.indexOf('&', at + 1)) {
    const end = url.indexOf('=', at)
    if (end >= 0 && mayBeSecretName(url.slice(at + 1, end))) return true
  }
  return false
}

function withoutSecret(text: string, secret: string): string {
  if (secret.length < SHORTEST_SECRET || secret.length > text.length) return text
  let rest = text.includes(secret) ? text.replaceAll(secret, MASK) : text
  if (rest.includes('%')) rest = rest.replaceAll(encodeURIComponent(secret.toWellFormed()), MASK)
  if (!mayBeEncodedIn(rest, secret)) return rest
  return spellingsOf([secret]).reduce((clean, spellings) => spellings.maskIn(clean, false), rest)
}

function withoutBeginning(word: string, secret: string): string {
  const start = secret.length < SHORTEST_SECRET ? -1 : word.indexOf(secret.slice(0, SHORTEST_SECRET))
  return start >= 0 && secret.startsWith(word.slice(start)) ? word.slice(0, start) + MASK : word
}

/** The search for all spellings is slow to prepare. It is needed only if the text has a piece that no escaping changes. */
function mayBeEncodedIn(text: string, secret: string): boolean {
  if (!/[%+\\;\u0080-\u00ff]|&#/.test(text) && longestBase64In(text) < secret.length) return false
  const bytes = Buffer.from(secret)
  const forms = [secret, ...[0, 1, 2].map((from) => bytes.toString('base64', from, from + 9).replace(/.=+$/, ''))]
  return forms.some((form) => text.includes(/[a-z\d]{3,}/i.exec(form)?.[0] ?? ''))
}

function longestBase64In(text: string): number {
  let longest = 0
  for (let at = 0, length = 0; at < text.length; at++) {
    length = IS_BASE64[text.charCodeAt(at)] === true ? length + 1 : 0
    if (length > longest) longest = length
  }
  return longest
}
