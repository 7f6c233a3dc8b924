import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { LabelSets } from './label-sets.ts'
import { type MonitorClient, readBody, statusError } from './monitor-client.ts'
import { mayBeOther } from './other-series.ts'
import { SeriesReader } from './series-reader.ts'
import type { Source } from './source.ts'
import { TextParser } from './text-parser.ts'

/** Prefers the older format, which is shorter because it has no exemplars. */
const ACCEPT = 'text/plain;version=0.0.4,application/openmetrics-text;version=1.0.0;q=0.5,*/*;q=0.1'

/** Reads an address that returns Prometheus or OpenMetrics text. */
export function exporterSource(spec: MonitorSpec, client: MonitorClient): Source {
  const url = new URL(spec.url)
  const reader = new SeriesReader(spec)
  const labelSets = new LabelSets(spec.labels)
  return async (signal) => {
    const began = performance.now()
    const response = await client.send({ url, accept: ACCEPT, signal })
    if (response.statusCode !== 200) throw statusError(response)
    const at = Date.now()
    const tookMs = performance.now() - began
    // Rates need a clock that is never set back.
    const steadyAt = performance.timeOrigin + began + tookMs
    const isOpenMetrics = /^application\/openmetrics-text/i.test(response.headers['content-type'] ?? '')
    const parser = new TextParser(reader.names, labelSets, isOpenMetrics, mayBeOther)
    await readBody(response, (chunk) => parser.write(chunk))
    // A body without a length seems complete when the timeout closes its connection.
    signal.throwIfAborted()
    return { at, ...reader.read({ at: steadyAt, tookMs, ...parser.end() }), others: reader.others.take() }
  }
}
