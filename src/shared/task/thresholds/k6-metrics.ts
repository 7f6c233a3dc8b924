/** The built-in metrics of k6 (k6 documentation, "Built-in metrics"). */
export const K6_METRICS = [
  'checks',
  'data_received',
  'data_sent',
  'dropped_iterations',
  'group_duration',
  'grpc_req_duration',
  'grpc_streams',
  'grpc_streams_msgs_received',
  'grpc_streams_msgs_sent',
  'http_req_blocked',
  'http_req_connecting',
  'http_req_duration',
  'http_req_failed',
  'http_req_receiving',
  'http_req_sending',
  'http_req_tls_handshaking',
  'http_req_waiting',
  'http_reqs',
  'iteration_duration',
  'iterations',
  'vus',
  'vus_max',
  'ws_connecting',
  'ws_msgs_received',
  'ws_msgs_sent',
  'ws_ping',
  'ws_session_duration',
  'ws_sessions',
] as const

/** The only built-in metric that a threshold can name in the same way as a step: `iteration_duration: p95<2s`. */
export const ITERATION_DURATION = 'iteration_duration'

/** Whether a name has a meaning of its own in thresholds, so that a step with this name needs quotes. */
export function isK6Metric(name: string): boolean {
  return name !== ITERATION_DURATION && (K6_METRICS as readonly string[]).includes(name)
}

/** Whether a metric of the results is one that k6 has built in, also with tags. */
export function isOfK6(name: string): boolean {
  return (K6_METRICS as readonly string[]).includes(name.split('{')[0]!)
}

const COUNTER =
  /^(http_reqs|(dropped_)?iterations|data_sent|data_received|ws_sessions|grpc_streams|\w+_msgs_(sent|received))$/

/** The type of a built-in metric that iterations record. All trends are times. */
export function typeOfK6Metric(name: string): 'rate' | 'counter' | 'trend' {
  return name === 'checks' || name === FAILED_REQUESTS ? 'rate' : COUNTER.test(name) ? 'counter' : 'trend'
}

/** Every summary of k6 has these. Measuring them costs time, so we do it only if they are asked for. */
export const SUMMARY_METRICS: readonly string[] = [
  'http_req_blocked',
  'http_req_sending',
  'http_req_receiving',
  'http_req_duration{expected_response:true}',
  'group_duration',
]

/** The share of failed requests. It differs from `errors`, which for a script counts failed iterations. */
export const FAILED_REQUESTS = 'http_req_failed'
