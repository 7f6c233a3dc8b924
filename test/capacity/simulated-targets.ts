import { seededRandom } from '../../src/main/engine/request/random-values.ts'
import { parseDuration } from '../../src/shared/duration.ts'
import { simulateSearch, Visits, type Server } from './simulated-load.ts'

/** Seeded searches on simulated targets, and how good their answers are. */

const GOAL_MS = 1000
type Between = (least: number, most: number) => number

function queue(slots: number, serviceMs: (now: number, waitMs: number) => number): Server {
  const freeAt = Array.from({ length: slots }, () => 0)
  return (now) => {
    const slot = freeAt.indexOf(Math.min(...freeAt))
    const waitMs = Math.max(0, freeAt[slot]! - now)
    return (freeAt[slot] = now + waitMs + serviceMs(now, waitMs)) - now
  }
}

/** Each handles about `most` requests per second. */
const TARGETS: Record<string, (most: number, between: Between) => Server> = {
  /** Fast until it is saturated. After a long queue, it stays slower for up to 20 s. */
  cliff(most, between) {
    const [slots, afterMs] = [Math.ceil(most * between(0.02, 0.2)), between(-20_000, 20_000)]
    let slowUntil = 0
    return queue(slots, (now, waitMs) => {
      if (waitMs > 3 * GOAL_MS) slowUntil = now + afterMs
      return ((1000 * slots) / most) * between(0.9, 1.1) * (now < slowUntil ? 1.25 : 1)
    })
  },
  /** Never saturated, but slower with each request of the last seconds. */
  decline(most, between) {
    const [baseMs, power] = [between(50, 400), between(1, 3)]
    let [rate, last] = [0, 0]
    return (now) => {
      rate = rate * Math.exp((last - now) / 3000) + 1 / 3
      last = now
      return (baseMs + (0.75 * GOAL_MS - baseMs) * (rate / most) ** power) * between(0.6, 1.4)
    }
  },
  /** Random service times, a speed that changes every 10 s, and a stall about every five minutes. */
  noise(most, between) {
    const slots = Math.ceil(most * between(0.02, 0.1))
    let [slowness, changeAt, stallUntil] = [1, 0, 0]
    return queue(slots, (now, waitMs) => {
      if (now >= changeAt)
        [slowness, changeAt, stallUntil] = [between(0.9, 1.1), now + 10_000, between(0, 30) < 1 ? now + 1500 : 0]
      return Math.max(0, stallUntil - now - waitMs) - ((1000 * slots) / most) * slowness * Math.log(between(1e-9, 1))
    })
  },
  /** Always fast. A token bucket refuses what is too much. */
  errors(most, between) {
    const burst = most * between(0.3, 2)
    let [tokens, last] = [burst, 0]
    return (now) => {
      tokens = Math.min(burst, tokens + ((now - last) * most) / 1000)
      last = now
      if (tokens < 1) return null
      tokens--
      return between(20, 60)
    }
  },
}

const request = { url: 'http://a/' }
const pages = (length: number, thinkTime: string) =>
  Array.from({ length }, (_, i) => ({ name: `page ${i}`, request, thinkTime }))
const login = { name: 'login', once: 'user', request, thinkTime: '2s' }

/** `pauseS`: the mean pause after a request. `requests`: those of a visit. */
const LOADS = [
  { name: 'rate, one request', by: 'rate', requests: 1, visit: { request } },
  { name: 'rate, visits of 22 s', by: 'rate', requests: 4, visit: { steps: pages(4, '3s-8s') } },
  { name: 'users, visits of 4 s', by: 'users', pauseS: 2, visit: { steps: pages(2, '1s-3s') } },
  { name: 'users, login, 22 s', by: 'users', pauseS: 5.5, visit: { steps: [login, ...pages(4, '3s-8s')] } },
  {
    name: 'users, fixed 22 s',
    by: 'users',
    pauseS: 22 / 3,
    visit: { steps: ['4s', '12s', '6s'].map((thinkTime) => ({ name: thinkTime, request, thinkTime })) },
  },
] as const

function betweenOf(seed: number): Between {
  let n = 0
  return (least, most) => least + (most - least) * seededRandom(seed, ++n)
}

/** The highest level at which a fresh target has under 1 % of errors and at most `slowShare` of slow responses for ten minutes. */
function lastingLevel(newVisits: () => Visits, near: number, slowMs: number, slowShare: number): number {
  let [low, high] = [near / 4, near * 1.5]
  while (high / low > 1.005) {
    const [level, visits] = [Math.sqrt(low * high), newVisits()]
    visits.run(66_000, (now) => level * Math.min(1, now / 44_000))
    let [tooSlow, tooFaulty] = [0, 0]
    visits.onResponse = (_, ms) => void (tooSlow += Number(ms >= slowMs) - slowShare)
    visits.onEnd = (_, hasFailed) => void (tooFaulty += Number(hasFailed) - 0.01)
    visits.run(600_000, () => level)
    if (tooSlow < 0 && tooFaulty < 0) low = level
    else high = level
  }
  return low
}

function idleMedianMs(server: Server): number {
  return Array.from({ length: 201 }, (_, i) => server(20_000 * i)).sort((a, b) => a - b)[100]!
}

/** A target that is never saturated would have no limit without thresholds, so it gets a gate. */
function withGate(server: Server, most: number): Server {
  const gate = queue(1, () => 1000 / most)
  return (now) => gate(now) + server(now)
}

/**
 * Any 40 seeds in a row have each target with each load, with a threshold and without. The limit is 0.7 to 16 times the
 * first level.
 */
export async function seededSearch(Search, seed: number, knownLimit?: number) {
  const [target, create] = Object.entries(TARGETS)[seed % 4]!
  const { name: load, by, requests, pauseS, visit } = LOADS[seed % 5]!
  const hasGoal = seed % 40 < 20
  const between = betweenOf(seed)
  const [most, headroom] = [10 * 2 ** between(0, 3), 2 ** between(-0.5, 4)]
  const server = (): Server => {
    const plain = create(most, betweenOf(seed + 1e6))
    return target === 'decline' && !hasGoal ? withGate(plain, most) : plain
  }
  const pauses = (offset: number) => betweenOf(seed + offset).bind(null, 0, 1)
  const thresholds = hasGoal ? [`p95<${GOAL_MS}ms`] : []
  const taskAt = (level: number) => ({ ...visit, load: { [by]: level, duration: '5m' }, thresholds })
  const trueLimit = (): number => {
    const near = by === 'rate' ? most / requests : most * (pauseS + 0.5)
    const lasting = lastingLevel.bind(null, () => new Visits(taskAt(1), server(), pauses(2e6)), near)
    // A higher rate builds an endless queue, even if ten minutes do not show it.
    const highest = by === 'rate' && (target === 'cliff' || target === 'noise' || !hasGoal) ? near : Infinity
    if (hasGoal) return Math.min(highest, lasting(GOAL_MS, 0.05))
    if (by === 'rate') return target === 'errors' ? lasting(Infinity, 1) : highest
    // The manual says when a target has fallen behind users.
    const idleMs = idleMedianMs(server())
    return lasting(Math.max(2 * idleMs + 100, (idleMs + 50 * pauseS) / 0.95), 0.5)
  }
  const limit = knownLimit ?? trueLimit()
  const first = by === 'users' ? Math.ceil(limit / headroom) : Number((limit / headroom).toPrecision(2))
  // The ceiling ends a search that finds no limit.
  const search = await simulateSearch(Search, taskAt(first), by, server(), { ceiling: 4 * limit, random: pauses(3e6) })
  const estimateMs = parseDuration(search.views[0].progress.estimate.params.time)!
  const goal = hasGoal ? 'with a threshold' : 'without thresholds'
  return { seed, target, load, goal, limit, estimateMs, ...search, view: undefined, views: undefined }
}

/** `mean`, `lowest` and `highest` are answers in % of the true limit. Overload is a load of over 1.05 times the limit. */
export function figuresOfSearches(searches: Awaited<ReturnType<typeof seededSearch>>[]) {
  const mean = (of): number => searches.reduce((sum, one) => sum + Number(of(one)), 0) / searches.length
  const percent = ({ bounds, limit }): number => (100 * bounds.holds) / limit
  const figures = {
    above: searches.filter((one) => percent(one) > 100).length,
    from90: searches.filter((one) => percent(one) >= 90 && percent(one) <= 100).length,
    mean: mean(percent),
    lowest: Math.min(...searches.map(percent)),
    highest: Math.max(...searches.map(percent)),
    levels: mean(({ holds }) => holds.length),
    minutes: mean(({ tookMs }) => tookMs / 60_000),
    peak: mean(({ levels, limit }) => Math.max(...levels) / limit),
    overloadS: mean(({ levels, limit }) => levels.filter((level) => level > 1.05 * limit).length),
    estimateError: mean(({ estimateMs, tookMs }) => 100 * Math.abs(estimateMs / tookMs - 1)),
  }
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Number(value.toPrecision(3))]))
}

export function printSearches(searches: Awaited<ReturnType<typeof seededSearch>>[]): void {
  for (const { seed, target, load, goal, bounds, limit, tookMs } of searches)
    console.log(`${seed}: ${bounds.holds} of ${limit.toFixed(2)} in ${tookMs / 1000} s (${target}; ${load}; ${goal})`)
  const groups = {
    ...Object.groupBy(searches, (one) => one.target),
    ...Object.groupBy(searches, (one) => one.load),
    ...Object.groupBy(searches, (one) => one.goal),
    all: searches,
  }
  console.table(Object.fromEntries(Object.entries(groups).map(([name, group]) => [name, figuresOfSearches(group)])))
}
