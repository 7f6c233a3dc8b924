import { msg } from '../../shared/messages/en/scrape.ts'
import { MAX_SAMPLES, TooLarge } from './limits.ts'
import { inParallel, type PrometheusApi, type QueriedSeries } from './prometheus-api.ts'

/** The part of a read in which it asks for names that had no series so far. */
const SEARCH_MS = 1000
/** Some metrics appear only with the first request. */
const SEARCH_AGAIN_MS = 30_000

/**
 * Selects series with one query for each name, for servers that refuse a pattern of names, such as Google's managed
 * Prometheus. Most names have no series, so they are tried only now and then.
 */
export class ExactNames {
  readonly #api: PrometheusApi
  readonly #names: readonly string[]
  readonly #matchers: string
  readonly #found = new Set<string>()
  #untried: string[] = []
  #searchedAt = -Infinity

  /** @param matchers for labels, each after a comma. */
  constructor(api: PrometheusApi, names: readonly string[], matchers: string) {
    this.#api = api
    this.#names = names
    this.#matchers = matchers
  }

  async current(signal: AbortSignal): Promise<QueriedSeries[]> {
    if (this.#untried.length === 0 && performance.now() - this.#searchedAt > SEARCH_AGAIN_MS) {
      const listed = await this.#api.names(signal)
      this.#untried = this.#names.filter((name) => !this.#found.has(name) && (listed?.has(name) ?? true))
      this.#searchedAt = performance.now()
    }
    return this.#select(this.#namesToTry(), '', signal)
  }

  /** @param range such as `[60s]`. */
  stored(range: string, signal: AbortSignal): Promise<QueriedSeries[]> {
    return this.#select([...this.#found], range, signal)
  }

  *#namesToTry(): Generator<string> {
    yield* Array.from(this.#found)
    const end = performance.now() + SEARCH_MS
    while (this.#untried.length > 0 && performance.now() < end) yield this.#untried.shift()!
  }

  async #select(names: Iterable<string>, range: string, signal: AbortSignal): Promise<QueriedSeries[]> {
    const all: QueriedSeries[] = []
    await inParallel(names, async (name) => {
      const result = await this.#api.query(`{__name__="${name}"${this.#matchers}}${range}`, signal)
      const series = result.filter(({ metric }) => metric.__name__ === name)
      if (series.length > 0) this.#found.add(name)
      if (all.push(...series) > MAX_SAMPLES) throw new TooLarge(msg('scrape.tooManySamples', { most: MAX_SAMPLES }))
    })
    return all
  }
}
