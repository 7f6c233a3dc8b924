import { placeOfPart, type MeasuredPart } from '../totals/measured-parts.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import { Histogram } from '../../histogram.ts'
import type { RequestMetrics } from '../../summary.ts'

/** @param named the requests that get metrics of their own. */
export function requestMetricsOf(
  { counts, times, steps }: Pick<TallyTotal, 'counts' | 'times' | 'steps'>,
  parts: readonly MeasuredPart[],
  named: Iterable<string>,
): RequestMetrics {
  const requests = steps.filter((_, place) => parts[place]?.transaction !== true)
  const metrics: RequestMetrics = {
    counts: {
      http_reqs: counts.requests,
      ended: requests.reduce((sum, step) => sum + step.requests, 0),
      http_req_failed: requests.reduce((sum, step) => sum + step.failed, 0),
    },
    times: {
      http_req_duration: times.response.encode().toBase64(),
      http_req_waiting: times.firstByte.encode().toBase64(),
      http_req_connecting: times.connect.encode().toBase64(),
      http_req_tls_handshaking: times.tls.encode().toBase64(),
      stampede_service_time: times.service.encode().toBase64(),
      stampede_schedule_lag: times.lag.encode().toBase64(),
    },
  }
  for (const name of named) {
    const step = steps[placeOfPart(parts, name)]
    if (step === undefined) continue
    metrics.counts[`http_reqs{name:${name}}`] = step.requests
    metrics.times[`http_req_duration{name:${name}}`] = step.response.encode().toBase64()
  }
  return metrics
}

export function addRequestMetrics(one: RequestMetrics, other: RequestMetrics): RequestMetrics {
  const [counts, times] = [{ ...one.counts }, { ...one.times }]
  for (const [name, count] of Object.entries(other.counts)) counts[name] = (counts[name] ?? 0) + count
  for (const [name, values] of Object.entries(other.times)) {
    const merged = requestTimes(one, name) ?? new Histogram()
    merged.mergeEncoded(Uint8Array.fromBase64(values))
    times[name] = merged.encode().toBase64()
  }
  return { counts, times }
}

export function requestTimes(metrics: RequestMetrics | undefined, name: string): Histogram | null {
  const values = metrics?.times[name]
  return typeof values === 'string' ? Histogram.decode(Uint8Array.fromBase64(values)) : null
}
