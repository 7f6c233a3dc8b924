import { msg } from '../../shared/messages/en/monitors.ts'
import { MAX_SAMPLES, TooLarge } from './limits.ts'
import { inParallel, QueryRefused, type PrometheusApi, type QueriedSeries } from './prometheus-api.ts'
import type { MetricSample, Scrape } from './samples.ts'
import { parseValue } from './text-parser.ts'

/** Contains two samples at the default scrape interval of Prometheus, one minute. */
const FIRST_RANGE_SECONDS = 130
const MAX_RANGE_SECONDS = 600
/** Prometheus does not mark pushed series, or those with their own timestamps, as stale. They are after this time. */
const STALE_AFTER = { intervals: 3, seconds: 5 }

/**
 * Reads the samples that a Prometheus server has scraped. This takes two queries: an instant vector leaves out stale
 * series but has the time of the query, while a range vector has the times of the scrapes but includes stale series.
 */
export class StoredSamples {
  readonly #api: PrometheusApi
  readonly #names: string[]
  readonly #matchers: string
  readonly #selector: string
  /** Set once the server has refused the pattern of names, and has accepted single ones. */
  #exact: ExactNames | undefined
  /** From this time on, in seconds of the server's clock, each series has two samples. */
  #since: number | null = null

  /** @param more further matchers, each after a comma. */
  constructor(api: PrometheusApi, names: Iterable<string>, labels: Readonly<Record<string, string>> = {}, more = '') {
    this.#api = api
    this.#names = [...names]
    this.#matchers = matchersOf(labels)
    this.#selector = selectorOf(this.#names, labels, more)
  }

  /** Returns the latest samples. The first time also those before, so that counters have a rate at once. */
  async read(signal: AbortSignal): Promise<{ previous?: Scrape; latest: Scrape }> {
    const current = await this.#current(signal)
    const now = current.find(({ value }) => value !== undefined)?.value?.[0]
    if (now === undefined) return { latest: scrapeOf([], -1, Date.now() / 1000) }
    const since = this.#since
    const seconds = since === null ? FIRST_RANGE_SECONDS : Math.max(0, Math.ceil(now - since)) + 1
    const range = `[${Math.min(seconds, MAX_RANGE_SECONDS)}s]`
    const stored = await (this.#exact?.stored(range, signal) ?? this.#api.query(this.#selector + range, signal))
    const currentKeys = new Set(current.map(keyOf))
    const found = stored.filter((series) => currentKeys.has(keyOf(series)))
    this.#since = found.reduce((first, { values = [] }) => Math.min(first, values.slice(-2)[0]?.[0] ?? now), now)
    const fresh = found.filter((series) => !isOverdue(series, now))
    return { ...(since === null ? { previous: scrapeOf(fresh, -2, now) } : {}), latest: scrapeOf(fresh, -1, now) }
  }

  async #current(signal: AbortSignal): Promise<QueriedSeries[]> {
    if (this.#exact) return this.#exact.current(signal)
    try {
      return await this.#api.query(this.#selector, signal)
    } catch (error) {
      if (!(error instanceof QueryRefused)) throw error
      const exact = new ExactNames(this.#api, this.#names, this.#matchers)
      const current = await exact.current(signal)
      this.#exact = exact
      return current
    }
  }
}

export function selectorOf(names: readonly string[], labels: Readonly<Record<string, string>>, more: string): string {
  return `{__name__=~"${names.join('|')}"${more}${matchersOf(labels)}}`
}

function matchersOf(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([name, value]) => `,${/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name)}=${JSON.stringify(value)}`)
    .join('')
}

function keyOf({ metric }: QueriedSeries): string {
  return JSON.stringify(metric, Object.keys(metric).sort())
}

function isOverdue({ values = [] }: QueriedSeries, now: number): boolean {
  const [before, last] = values.slice(-2)
  if (before === undefined || last === undefined) return false
  return now - last[0] > (last[0] - before[0]) * STALE_AFTER.intervals + STALE_AFTER.seconds
}

/** @param index of the sample to take from each series. */
function scrapeOf(series: readonly QueriedSeries[], index: number, now: number): Scrape {
  const samples = new Map<string, MetricSample[]>()
  for (const { metric, values } of series) {
    const { __name__: name = '', ...labels } = metric
    const point = values?.at(index)
    if (point === undefined) continue
    const named = samples.get(name) ?? []
    named.push({ labels, value: parseValue(point[1]) ?? NaN, at: Math.round(point[0] * 1000) })
    samples.set(name, named)
  }
  return { at: now * 1000, samples, types: new Map() }
}

/** The part of a read in which it asks for names that had no series so far. */
const SEARCH_MS = 1000
/** Some metrics appear only with the first request. */
const SEARCH_AGAIN_MS = 30_000

/**
 * Selects series with one query for each name, for servers that refuse a pattern of names, such as Google's managed
 * Prometheus. Most names have no series, so they are tried only now and then.
 */
class ExactNames {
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
