import { MAX_OTHER_SERIES } from './limits.ts'
import type { PrometheusApi } from './prometheus-api.ts'
import type { Scrape } from './samples.ts'
import { selectorOf, StoredSamples } from './stored-samples.ts'

/** Asking a Prometheus server for all its series would cost it too much, so they are chosen by their names. */
const NAMES = [
  '.*(queue|wait|pending|backlog|blocked|flight|progress|active|running|busy|current|concurren|outstanding).*',
  '.*(reject|refus|overflow|abort|limited|throttl|timeout).*',
  '.*(seconds|duration|latency|time).*_sum',
]
const NOT_NAMES = ',__name__!~".*(_bucket|_created|_info|bytes.*)"'

/** Reads the series of a Prometheus server that may show where requests wait. It gives up at the first problem. */
export class StoredOthers {
  readonly #api: PrometheusApi
  readonly #selector: string
  readonly #stored: StoredSamples
  #state: 'uncounted' | 'reading' | 'given up' = 'uncounted'

  constructor(api: PrometheusApi, labels: Readonly<Record<string, string>> = {}) {
    this.#api = api
    this.#selector = selectorOf(NAMES, labels, NOT_NAMES)
    this.#stored = new StoredSamples(api, NAMES, labels, NOT_NAMES)
  }

  get hasGivenUp(): boolean {
    return this.#state === 'given up'
  }

  /** Never rejects: the other series of the monitor do not depend on these. */
  async read(signal: AbortSignal): Promise<Scrape['samples']> {
    try {
      if (this.#state === 'uncounted') {
        const [counted] = await this.#api.query(`count(${this.#selector})`, signal)
        const count = Number(counted?.value?.[1] ?? 0)
        // A service may create its series only under load.
        if (count > 0) this.#state = count <= MAX_OTHER_SERIES ? 'reading' : 'given up'
      }
      if (this.#state === 'reading') return (await this.#stored.read(signal)).latest.samples
    } catch {
      this.#state = 'given up'
    }
    return new Map()
  }
}
