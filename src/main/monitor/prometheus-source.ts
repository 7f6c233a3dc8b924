import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/scrape.ts'
import type { Message } from '../../shared/messages/message.ts'
import { MAX_SERIES } from '../../shared/results/monitoring.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { TooLarge } from './limits.ts'
import type { MonitorClient } from './monitor-client.ts'
import { type QueriedSeries, queriesTo } from './prometheus-api.ts'
import { reasonOf } from './reason.ts'
import type { MetricSample } from './samples.ts'
import { SeriesReader } from './series-reader.ts'
import type { Source } from './source.ts'
import { StoredSamples } from './stored-samples.ts'
import { parseValue } from './text-parser.ts'

/** Leaves most of the 20 queries that Prometheus executes at once to its other users. */
const PARALLEL_QUERIES = 4

/** Reads a Prometheus server. If a query of the user fails, only its series is missing. */
export function prometheusSource(spec: MonitorSpec, client: MonitorClient): Source {
  const query = queriesTo(spec, client)
  const reader = new SeriesReader(spec)
  const stored = new StoredSamples(query, reader.names, spec.labels)
  const queries = new Set(reader.queries)
  return async (signal) => {
    const { previous, latest } = await stored.read(signal)
    const at = Date.now()
    const samples = new Map(latest.samples)
    const waiting = queries.values()
    let problem: Message | undefined
    const evaluateWaiting = async (): Promise<void> => {
      for (const promql of waiting) {
        try {
          samples.set(promql, samplesOf(await query(promql, signal)))
        } catch (error) {
          if (error instanceof TooLarge) queries.delete(promql)
          const series = spec.series?.find((own) => own.query === promql)?.name ?? ''
          problem ??= msg('scrape.seriesFailed', { monitor: spec.name, series, reason: reasonOf(error, signal) })
        }
      }
    }
    await Promise.all(Array.from({ length: PARALLEL_QUERIES }, evaluateWaiting))
    if (previous !== undefined) reader.read(previous)
    return { at, problem, ...reader.read({ ...latest, samples }) }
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
