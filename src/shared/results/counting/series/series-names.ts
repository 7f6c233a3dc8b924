/** What the name and the labels of an unknown series suggest. The figures decide; this orders the series that fit. */

/**
 * From the most telling to the least:
 * - `queue`: requests wait here.
 * - `progress`: they are in progress, here or further behind.
 * - `connection`: something that each request occupies, such as a socket or a thread.
 */
export const MEANINGS = ['queue', 'progress', 'connection', 'unknown'] as const
export type Meaning = (typeof MEANINGS)[number]

/** How high a series may be when all is well, as a share of its value while requests wait. A queue is nearly empty. */
export const MOST_USUAL: Record<Meaning, number> = { queue: 0.2, progress: 0.5, connection: 0.8, unknown: 0.2 }

/** Matches whole words. Words are separated by anything but letters. */
const words = (list: string): RegExp => new RegExp(`(?<![a-z])(?:${list})(?![a-z])`)

const QUEUE = words(
  '\\w*queue[ds]?\\w*|wait(?:s|ing|ers|ed)?|\\w+wait|pending|backlog|blocked|lock|acquire|acquisition|delayed|deferred',
)
const PROGRESS = words(
  'in_?flight|in_?progress|active|running|busy|current|concurren(?:t|cy)|outstanding|processing|executing|in_?use|requests?|rq|queries|calls',
)
const CONNECTION = words(
  '\\w*conn(?:ection)?s?|connected|cx|clients?|fds|files|\\w*sockets?|handles|resources|goroutines|threads?|tasks|jobs|procs|processes',
)
/** Idle threads and idle connections also "wait". */
const IDLE_WAIT =
  /threads_states|nginx_connections_waiting|wait_event_type="(?:client|activity)"|(?:time|close|fin)_wait/
const REFUSAL = words(
  'reject\\w*|refus\\w+|overflow\\w*|drop\\w*|abort\\w*|\\w*limit(?:ed)?|throttl\\w+|denied|shed|time_?outs?|exhaust\\w+|full|busy',
)
const FAILURE = words('err(?:or)?s?|fail\\w*|exceptions?')
const FAILURE_STATUS = /(?:code|status|class)\w*="(?:5(?:\d\d|xx)?|429)"/
const SERVED = /request|http|rpc|handler|query/
const CALLED = /client|upstream|outgoing|backend|proxy/

/** @param text the name of a series, with its labels. */
export function meaningOf(text: string): Meaning {
  const plain = plainOf(text)
  if (IDLE_WAIT.test(plain)) return 'connection'
  if (QUEUE.test(plain)) return 'queue'
  // Seconds per second are requests in progress.
  if (isRate(text)) return 'progress'
  if (CONNECTION.test(plain.replace(/\{.*/, ''))) return 'connection'
  return PROGRESS.test(plain) ? 'progress' : 'unknown'
}

/** For a counter: 0 if it says why requests were turned away, 1 if it only counts failures, else null. */
export function failureRank(text: string): number | null {
  const plain = plainOf(text)
  if (REFUSAL.test(plain)) return 0
  return FAILURE.test(plain) || FAILURE_STATUS.test(plain) ? 1 : null
}

/** Whether a time counter is that of the requests that a service handles. */
export function isOwnRequestTime(name: string): boolean {
  return isRate(name) && SERVED.test(name) && !CALLED.test(name)
}

/** The name of a series with its labels, as in PromQL: `rate(http_seconds_sum{code="200"})`. */
export function labelledSeriesName({ name, subject }: { name: string; subject: string }): string {
  const end = name.includes(')') ? name.indexOf(')') : name.length
  return subject === '' ? name : `${name.slice(0, end)}{${subject}}${name.slice(end)}`
}

export function isRate(name: string): boolean {
  return name.includes('rate(')
}

/** Lower case, with camel case as separate words. */
function plainOf(text: string): string {
  return text.replace(/([a-z])([A-Z])/g, '$1_$2').toLowerCase()
}
