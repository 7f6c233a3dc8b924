import { OTLPMetricExporter } from '@opentelemetry/exporter-metrics-otlp-http'
import { resourceFromAttributes } from '@opentelemetry/resources'
import { MeterProvider, PeriodicExportingMetricReader, type PushMetricExporter } from '@opentelemetry/sdk-metrics'
import type { RunView } from '../../../shared/results/run.ts'
import { labelsOf, QUANTILES, RUN_COUNTERS, RUN_GAUGES } from '../../api/http/metrics.ts'
import { VERSION } from '../../version.ts'

const SEND_EVERY_MS = 5000
/** Timeout of an export, including retries. An unreachable collector delays the end of a run by at most this long. */
const TIMEOUT_MS = 3000

/** Sends the metrics of runs to an OpenTelemetry collector, or to Prometheus. */
export interface MetricsSender {
  /** Remembers the newest state of a run. */
  show(view: RunView): void
  /** Sends the final values. Resolves with the reason if the last export failed, otherwise with null. */
  close(): Promise<string | null>
}

/**
 * The metrics have the same names and values as on `/metrics`.
 * @param address URL of the collector. If it has no path, `/v1/metrics` is added.
 */
export function sendMetrics(address: string): MetricsSender {
  const views = new Map<string, RunView>()
  const url = new URL(address)
  if (url.pathname === '/') url.pathname = '/v1/metrics'
  const { exporter, problem } = quiet(new OTLPMetricExporter({ url: url.href, timeoutMillis: TIMEOUT_MS }))
  const provider = new MeterProvider({
    resource: resourceFromAttributes({ 'service.name': 'stampede', 'service.version': VERSION }),
    readers: [new PeriodicExportingMetricReader({ exporter, exportIntervalMillis: SEND_EVERY_MS })],
  })
  const meter = provider.getMeter('stampede', VERSION)
  for (const { name, help, value } of RUN_COUNTERS)
    meter
      .createObservableCounter(`stampede.${name.replace(/_total$/, '')}`, { description: help })
      .addCallback((result) => {
        for (const view of views.values()) result.observe(value(view.totals) ?? 0, labelsOf(view))
      })
  const gauge = (
    name: string,
    help: string,
    read: (view: RunView) => [value: number | null, labels?: object][],
  ): void => {
    const isTime = name.endsWith('_seconds')
    meter
      .createObservableGauge(`stampede.${name.replace(/_seconds$/, '')}`, {
        description: help,
        ...(isTime ? { unit: 's' } : {}),
      })
      .addCallback((result) => {
        for (const view of views.values())
          for (const [value, labels] of view.run.endedAt === null ? read(view) : [])
            if (value !== null) result.observe(value, { ...labelsOf(view), ...labels })
      })
  }
  for (const { name, help, value } of RUN_GAUGES) gauge(name, help, ({ recent }) => [[value(recent)]])
  gauge('response_time_seconds', 'Time from the planned send to the last byte, last 5 s.', ({ recent }) =>
    QUANTILES.map(([quantile, value]) => [value(recent), { quantile }]),
  )
  return {
    show: (view) => void views.set(view.run.id, view),
    close: async () => {
      await provider.shutdown()
      return problem()
    },
  }
}

/** Keeps the library from logging every failed export. Remembers the reason instead, so that it is shown once. */
function quiet(exporter: PushMetricExporter): { exporter: PushMetricExporter; problem: () => string | null } {
  const send = exporter.export.bind(exporter)
  let problem: string | null = null
  exporter.export = (metrics, done) =>
    send(metrics, ({ error }) => {
      problem = error === undefined ? null : error.message
      done({ code: 0 })
    })
  return { exporter, problem: () => problem }
}
