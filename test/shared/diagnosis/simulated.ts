import { quantile } from '../../../src/shared/diagnosis/evidence/statistics.ts'
import type { Responses, Second, Timeline } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { randomOf } from '../../main/node/virtual-time.ts'
import { withFound } from './replay.ts'

export interface Simulation {
  seed?: number
  seconds?: number
  /** The rate, or with `pauseMs` the number of users, at a time in seconds. */
  load: (at: number) => number
  pauseMs?: number
  /** How many requests the service handles at once. */
  slots?: number
  /** Draws the time that a request needs a slot for. */
  serviceMs?: (random: () => number) => number
  /** Requests per second of others. */
  otherRate?: number
  /** The service stands still during these times, in seconds. */
  stalls?: [from: number, to: number][]
  /** The lines of its exporter that have to do with requests. */
  metrics?: (state: { queued: number; working: number; waitedMs: number }) => string
  /** The first second in which the monitor answers. */
  firstRead?: number
  /** Further series, which drift and jump at random. */
  noise?: number
}

interface Request {
  sent: number
  began: number
  ended: number
  isOurs: boolean
}

/** A run against a service with a queue in front of its slots. */
export function simulated(simulation: Simulation): Timeline {
  const { seconds: length = 60, load, pauseMs, metrics = () => '', noise = 0 } = simulation
  const random = randomOf(simulation.seed ?? 1)
  const requests = requestsOf(simulation, random)
  const ours = requests.filter(({ isOurs }) => isOurs)
  const byEnd = Map.groupBy(ours, ({ ended }) => Math.ceil(ended / 1000))
  const bySend = Map.groupBy(ours, ({ sent }) => Math.floor(sent / 1000) + 1)
  const seconds = Array.from({ length }, (_, i): Second => {
    const atMs = 1000 * (i + 1)
    const responses = responsesOf((byEnd.get(i + 1) ?? []).map(({ sent, ended }) => ended - sent))
    const sent = bySend.get(i + 1)?.length ?? 0
    const inProgress = ours.filter((one) => one.sent <= atMs && one.ended > atMs).length
    return {
      atMs,
      load: pauseMs === undefined ? load(i + 0.5) : Math.max(1, Math.round(load(i + 0.5))),
      ...responses,
      serviceP50: responses.p50,
      dropped: 0,
      inFlight: pauseMs === undefined ? inProgress : load(i + 1),
      loopLagMs: 1,
      statuses: { 200: responses.completed },
      ...(responses.completed < sent / 4 && { unanswered: sent - responses.completed }),
      ...(pauseMs !== undefined && responses.completed > 0 && { steps: { order: responses } }),
    }
  })
  const junk = junkOf(noise, random)
  const textAt = (second: number): string => {
    const at = 1000 * second - 300
    const queued = requests.filter(({ sent, began }) => sent <= at && began > at).length
    const working = requests.filter(({ began, ended }) => began <= at && ended > at).length
    const waitedMs = requests.reduce((all, { sent, began }) => all + (began <= at ? began - sent : 0), 0)
    return `${metrics({ queued, working, waitedMs })}\n${junk(load(second))}`
  }
  const fastest = Math.min(...ours.slice(0, 5000).map(({ sent, ended }) => ended - sent))
  const timeline: Timeline = {
    unit: pauseMs === undefined ? 'req/s' : 'users',
    series: [],
    seconds,
    fastestMs: { [pauseMs === undefined ? '' : 'order']: fastest },
  }
  return withFound(timeline, (second) => (second < (simulation.firstRead ?? 0) ? [] : [['shop', textAt(second)]]))
}

function requestsOf(simulation: Simulation, random: () => number): Request[] {
  const { seconds = 60, load, pauseMs, slots = 500, otherRate = 0, stalls = [] } = simulation
  const { serviceMs = () => 140 + 120 * random() } = simulation
  const due: { at: number; isOurs: boolean }[] = []
  for (let [ms, owed] = [0, 0]; ms < 1000 * seconds; ms += 5) {
    owed = pauseMs === undefined ? owed + load(ms / 1000) / 200 : load(ms / 1000)
    const sent = (): number => due.filter(({ isOurs }) => isOurs).length
    if (pauseMs === undefined) for (; owed >= 1; owed--) due.push({ at: ms, isOurs: true })
    else if (ms % 100 === 0) while (sent() < owed) due.push({ at: ms, isOurs: true })
    if (random() < otherRate / 200) due.push({ at: ms, isOurs: false })
  }
  const afterStalls = (from: number, ms: number): number =>
    stalls.reduce(
      (end, [a, b]) => (from < 1000 * b && end > 1000 * a ? end + 1000 * b - Math.max(from, 1000 * a) : end),
      from + ms,
    )
  const free = Array<number>(slots).fill(0)
  const requests: Request[] = []
  for (let i = 0; i < due.length && due[i]!.at < 1000 * seconds; i++) {
    const { at, isOurs } = due[i]!
    const slot = free.indexOf(Math.min(...free))
    const began = Math.max(at, free[slot]!)
    const ended = (free[slot] = afterStalls(began, serviceMs(random)))
    requests.push({ sent: at, began, ended, isOurs })
    if (pauseMs === undefined || !isOurs) continue
    const next = { at: ended + pauseMs * (0.5 + random()), isOurs }
    const place = due.findIndex((other, k) => k > i && other.at > next.at)
    due.splice(place < 0 ? due.length : place, 0, next)
  }
  return requests
}

function responsesOf(times: number[]): Responses {
  const at = (share: number): number | null => (times.length === 0 ? null : quantile(times, share))
  const mean = times.reduce((all, ms) => all + ms, 0) / times.length
  return {
    completed: times.length,
    failed: 0,
    p50: at(0.5),
    p95: at(0.95),
    serviceP99: at(0.99),
    ...(mean > 0 && { mean }),
  }
}

/** Gauges that wander, that follow the load and that only grow, some with names that suggest a queue. */
function junkOf(count: number, random: () => number): (load: number) => string {
  const names = ['cache_entries', 'mail_queue_length', 'open_sessions', 'active_carts', 'jobs_pending', 'items']
  const series = Array.from({ length: count }, (_, i) => ({
    name: names[i % names.length]!,
    value: 30 * random(),
    step: 3 * random(),
    perLoad: i % 7 === 0 && i % 3 !== 1 ? 2 * random() : 0,
    drift: i % 11 === 0 && i % 3 !== 1 ? 2 * random() : 0,
  }))
  return (load) =>
    series
      .map((one, i) => {
        one.value = Math.max(0, one.value + one.drift + one.step * (random() - 0.5))
        return `# TYPE ${one.name} gauge\n${one.name}{n="${i}"} ${Math.round(one.value + one.perLoad * load)}\n`
      })
      .join('')
}
