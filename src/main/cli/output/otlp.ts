import { detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources'
import { MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics'
import type { RunTotals, RunView } from '../../../shared/results/run.ts'
import { labelsOf, QUANTILES, RUN_COUNTERS, RUN_GAUGES } from '../../api/http/metrics.ts'
import { VERSION } from '../../../shared/version.ts'
import { CollectorExporter } from './otlp-exporter.ts'
import type { Collector } from './otlp-settings.ts'

const SEND_EVERY_MS = 5000

/** Sends the metrics of runs to an OpenTelemetry collector, or to Prometheus. */
export interface MetricsSender {
  /** Remembers the newest state of a run. */
  show(view: RunView): void
  /** Sends the final values. Resolves with the reason if the last export failed, otherwise with null. */
  close(): Promise<string | null>
}

/**
 * The metrics have the same names and values as on `/metrics`. The last values of the gauges cover the whole run.
 * @param address URL of the collector. If it has no path, `/v1/metrics` is added.
 */
export function sendMetrics(address: string, settings: Omit<Collector, 'address'> = {}): MetricsSender {
  const { prefix = '', resource = {}, intervalMs = SEND_EVERY_MS } = settings
  const views = new Map<string, RunView>()
  const url = new URL(address)
  if (url.pathname === '/') url.pathname = '/v1/metrics'
  const exporter = new CollectorExporter(url, settings)
  const provider = new MeterProvider({
    resource: resourceFromAttributes({ 'service.name': 'stampede', 'service.version': VERSION })
      .merge(detectResources({ detectors: [envDetector] }))
      .merge(resourceFromAttributes(resource)),
    readers: [new PeriodicExportingMetricReader({ exporter, exportIntervalMillis: intervalMs })],
  })
  const meter = provider.getMeter('stampede', VERSION)
  for (const { name, help, value, isRare } of RUN_COUNTERS)
    meter
      .createObservableCounter(`${prefix}stampede.${name.replace(/_total$/, '')}`, { description: help })
      .addCallback((result) => {
        for (const view of views.values())
          if (!isRare || value(view.totals) !== null) result.observe(value(view.totals) ?? 0, labelsOf(view))
      })
  const gauge = (
    name: string,
    help: string,
    read: (totals: RunTotals) => [value: number | null, labels?: object][],
  ): void => {
    const isTime = name.endsWith('_seconds')
    meter
      .createObservableGauge(`${prefix}stampede.${name.replace(/_seconds$/, '')}`, {
        description: `${help} After the end: the whole run.`,
        ...(isTime ? { unit: 's' } : {}),
      })
      .addCallback((result) => {
        for (const view of views.values())
          for (const [value, labels] of read(view.run.endedAt === null ? view.recent : view.totals))
            if (value !== null) result.observe(value, { ...labelsOf(view), ...labels })
      })
  }
  for (const { name, help, value } of RUN_GAUGES) gauge(name, help, (totals) => [[value(totals)]])
  gauge('response_time_seconds', 'Time from the planned send to the last byte, last 5 s.', (totals) =>
    QUANTILES.map(([quantile, value]) => [value(totals), { quantile }]),
  )
  return {
    show: (view) => void views.set(view.run.id, view),
    close: async () => {
      await provider.shutdown()
      return exporter.problem
    },
  }
}
