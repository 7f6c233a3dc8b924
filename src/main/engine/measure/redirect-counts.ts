import { mergeRedirects, type Redirect } from '../../../shared/results/redirects.ts'
import type { Scrub } from '../request/scrubber.ts'
import { LogMasking } from './log/log-masking.ts'
import { urlPattern } from './url-pattern.ts'

/** Further places of a step in the same second are counted together. */
const MAX_PLACES = 100
const MAX_CHARACTERS = 200

/** Counts where the redirected requests of one second have ended. */
export class RedirectCounts {
  /** By step, and then by the pattern of the URL. */
  readonly #steps = new Map<string, Map<string, Redirect>>()
  readonly #scrub: Scrub

  constructor(scrub: Scrub = (text) => text) {
    this.#scrub = scrub
  }

  /**
   * @param from the server of the first request, such as `https://shop.example`.
   * @param url that of the last request.
   * @param secrets returns those of the iteration.
   */
  count(step: string, from: string, url: string, secrets: () => string[]): void {
    let places = this.#steps.get(step)
    if (places === undefined) this.#steps.set(step, (places = new Map<string, Redirect>()))
    const address = url.startsWith(`${from}/`) ? url.slice(from.length) : url
    const pattern = urlPattern(address)
    const place = places.size < MAX_PLACES || places.has(pattern) ? pattern : ''
    const known = places.get(place)
    if (known !== undefined) return void known.count++
    // Masked first, because the pattern could keep only a part of a secret.
    const to = place && urlPattern(new LogMasking(this.#scrub).url(address, secrets()))
    places.set(place, { step, to: to.slice(0, MAX_CHARACTERS), count: 1 })
  }

  drain(): { redirects?: Redirect[] } {
    if (this.#steps.size === 0) return {}
    const counted = [...this.#steps.values()].flatMap((places) => [...places.values()])
    this.#steps.clear()
    return { redirects: mergeRedirects([], counted) }
  }
}
