import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/monitors.ts'
import type { Message } from '../../shared/messages/message.ts'
import { MAX_SERIES } from '../../shared/results/monitoring.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { MAX_OTHER_SERIES, TooLarge } from './limits.ts'
import type { MonitorClient } from './monitor-client.ts'
import { apiOf, inParallel, QueryRefused, type PrometheusApi, type QueriedSeries } from './prometheus-api.ts'
import { failedReadReason } from './reason.ts'
import type { MetricSample, Scrape } from './samples.ts'
import { SeriesReader } from './series-reader.ts'
import type { Source } from './source.ts'
import { selectorOf, StoredSamples } from './stored-samples.ts'
import { parseValue } from './text-parser.ts'

/** Reads a Prometheus server. If it refuses a query, only the series of that query are missing. */
export function prometheusSource(spec: MonitorSpec, client: MonitorClient): Source {
  let warning: Message | undefined
  const api = apiOf(spec, client, (message) => (warning ??= message))
  const reader = new SeriesReader(spec)
  const stored = new StoredSamples(api, reader.names, spec.labels)
  const others = new StoredOthers(api, spec.labels)
  const queries = new Set(reader.queries)
  return async (signal) => {
    warning = undefined
    let refusal: QueryRefused | undefined
    const found = await stored.read(signal).catch((error: unknown) => {
      if (!(error instanceof QueryRefused)) throw error
      refusal = error
    })
    const at = Date.now()
    const samples = new Map(found?.latest.samples)
    let problem: Message | undefined
    await inParallel(queries, async (promql) => {
      try {
        samples.set(promql, samplesOf(await api.query(promql, signal)))
      } catch (error) {
        if (error instanceof TooLarge) queries.delete(promql)
        const series = spec.series?.find((own) => own.query === promql)?.name ?? ''
        problem ??= msg('scrape.seriesFailed', { monitor: spec.name, series, reason: failedReadReason(error, signal) })
      }
    })
    if (refusal && samples.size === 0) throw refusal
    if (refusal)
      problem ??= msg('scrape.onlyQueries', { monitor: spec.name, reason: failedReadReason(refusal, signal) })
    if (found) for (const [name, named] of await others.read(signal)) if (!samples.has(name)) samples.set(name, named)
    if (found?.previous) reader.read(found.previous)
    const reading = reader.read({
      at,
      types: new Map(),
      ...found?.latest,
      samples,
      isPartial: !found || others.hasGivenUp,
    })
    return { at, ...reading, others: reader.others.take(), problem: problem ?? warning ?? reading.problem }
  }
}

function samplesOf(result: readonly QueriedSeries[]): MetricSample[] {
  if (result.length > MAX_SERIES) throw new TooLarge(msg('scrape.manyResults', { most: MAX_SERIES }))
  return result.map(({ metric, value: point }) => {
    const value = point === undefined ? null : parseValue(point[1])
    if (value === null) throw new TranslatableError(msg('scrape.notNumbers'))
    return { labels: metric, value }
  })
}

/** Asking a Prometheus server for all its series would cost it too much, so they are chosen by their names. */
const OTHER_NAMES = [
  '.*(queue|wait|pending|backlog|blocked|flight|progress|active|running|busy|current|concurren|outstanding).*',
  '.*(reject|refus|overflow|abort|limited|throttl|timeout).*',
  '.*(seconds|duration|latency|time).*_sum',
]
const NOT_OTHER_NAMES = ',__name__!~".*(_bucket|_created|_info|bytes.*)"'

/** Reads the series of a Prometheus server that may show where requests wait. It gives up at the first problem. */
class StoredOthers {
  readonly #api: PrometheusApi
  readonly #selector: string
  readonly #stored: StoredSamples
  #state: 'uncounted' | 'reading' | 'given up' = 'uncounted'

  constructor(api: PrometheusApi, labels: Readonly<Record<string, string>> = {}) {
    this.#api = api
    this.#selector = selectorOf(OTHER_NAMES, labels, NOT_OTHER_NAMES)
    this.#stored = new StoredSamples(api, OTHER_NAMES, labels, NOT_OTHER_NAMES)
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
