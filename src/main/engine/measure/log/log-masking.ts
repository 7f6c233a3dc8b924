import { MASK, maskUrl } from '../../../../shared/task/masking.ts'
import { SHORTEST_SECRET, spellingsOf } from '../../../../shared/task/secrets/secret-spellings.ts'
import type { Scrub } from '../../request/scrubber.ts'

const MAX_CACHED = 1000

/** Removes secrets from the texts of the request log. Unlike error samples, this happens for every request. */
export class LogMasking {
  readonly #urls: (url: string) => string
  readonly #texts: (text: string) => string

  /** @param scrub removes the secrets of the task. */
  constructor(scrub: Scrub) {
    this.#urls = cached((url) => scrub(/[?#@]/.test(url) ? maskUrl(url) : url))
    this.#texts = cached(scrub)
  }

  /** @param secrets those of the iteration: from its rows, and extracted ones. */
  url(url: string, secrets: readonly string[]): string {
    return this.#urls(secrets.reduce(withoutSecret, url))
  }

  text(text: string, secrets: readonly string[]): string {
    return this.#texts(secrets.reduce(withoutSecret, text))
  }
}

export function cached(clean: (text: string) => string): (text: string) => string {
  const known = new Map<string, string>()
  return (text) => {
    let result = known.get(text)
    if (result === undefined) {
      if (known.size >= MAX_CACHED) known.clear()
      known.set(text, (result = clean(text)))
    }
    return result
  }
}

function withoutSecret(text: string, secret: string): string {
  if (secret.length < SHORTEST_SECRET || secret.length > text.length) return text
  const rest = text.replaceAll(secret, MASK).replaceAll(encodeURIComponent(secret.toWellFormed()), MASK)
  if (!mayBeEncodedIn(rest, secret)) return rest
  return spellingsOf([secret]).reduce((clean, spellings) => spellings.maskIn(clean, false), rest)
}

/** The search for all spellings is slow to prepare. It is needed only if the text has a piece that no escaping changes. */
function mayBeEncodedIn(text: string, secret: string): boolean {
  const bytes = Buffer.from(secret)
  const forms = [secret, ...[0, 1, 2].map((from) => bytes.toString('base64', from, from + 9).replace(/.=+$/, ''))]
  return forms.some((form) => text.includes(/[a-z\d]{3,}/i.exec(form)?.[0] ?? ''))
}
