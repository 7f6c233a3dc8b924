/**
 * The counts and times of a run include WebSockets and gRPC calls, but the `http_*` metrics of k6 do not. A script that can
 * use those protocols therefore measures these metrics separately. For all others they follow from the totals.
 */
export const HTTP_METRICS: readonly string[] = [
  'http_reqs',
  'http_req_failed',
  'http_req_duration',
  'http_req_waiting',
  'http_req_connecting',
  'http_req_tls_handshaking',
]

/** Whether results have separate HTTP metrics that differ from their totals. Those without values are missing. */
export function hasSeparateHttp(metrics: readonly { name: string }[] = []): boolean {
  return metrics.some(({ name }) => name === 'http_reqs') && metrics.some(({ name }) => OF_OTHERS.includes(name))
}

const OF_OTHERS = ['ws_sessions', 'grpc_req_duration', 'grpc_streams']
