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

/** `perRequest`: about the level that sends one request per second. */
const LOADS = [
  { name: 'rate, one request', by: 'rate', perRequest: 1, visit: { request } },
  { name: 'rate, visits of 22 s', by: 'rate', perRequest: 0.25, visit: { steps: pages(4, '3s-8s') } },
  { name: 'users, visits of 4 s', by: 'users', perRequest: 2.5, visit: { steps: pages(2, '1s-3s') } },
  { name: 'users, login, 22 s', by: 'users', perRequest: 6, visit: { steps: [login, ...pages(4, '3s-8s')] } },
  {
    name: 'users, fixed 22 s',
    by: 'users',
    perRequest: 8,
    visit: { steps: ['4s', '12s', '6s'].map((thinkTime) => ({ name: thinkTime, request, thinkTime })) },
  },
] as const

function betweenOf(seed: number): Between {
  let n = 0
  return (least, most) => least + (most - least) * seededRandom(seed, ++n)
}

/** The true limit: the highest level that meets the thresholds for ten minutes on a fresh target. */
function trueLimit(newVisits: () => Visits, near: number): number {
  let [low, high] = [near / 2, near * 1.5]
  while (high / low > 1.005) {
    const [level, visits] = [Math.sqrt(low * high), newVisits()]
    visits.run(66_000, (now) => level * Math.min(1, now / 44_000))
    let [tooSlow, tooFaulty] = [0, 0]
    visits.onResponse = (_, ms) => void (tooSlow += Number(ms >= GOAL_MS) - 0.05)
    visits.onEnd = (_, hasFailed) => void (tooFaulty += Number(hasFailed) - 0.01)
    visits.run(600_000, () => level)
    if (tooSlow < 0 && tooFaulty < 0) low = level
    else high = level
  }
  return low
}

/** Any 20 seeds in a row have each target with each load. The limit is 0.7 to 16 times the first level. */
export async function seededSearch(Search, seed: number, knownLimit?: number) {
  const [target, create] = Object.entries(TARGETS)[seed % 4]!
  const { name: load, by, perRequest, visit } = LOADS[seed % 5]!
  const between = betweenOf(seed)
  const [most, headroom] = [10 * 2 ** between(0, 3), 2 ** between(-0.5, 4)]
  const server = (): Server => create(most, betweenOf(seed + 1e6))
  const pauses = (offset: number) => betweenOf(seed + offset).bind(null, 0, 1)
  const taskAt = (level: number) => ({
    ...visit,
    load: { [by]: level, duration: '5m' },
    thresholds: [`p95<${GOAL_MS}ms`],
  })
  const limit = knownLimit ?? trueLimit(() => new Visits(taskAt(1), server(), pauses(2e6)), most * perRequest)
  const first = by === 'users' ? Math.ceil(limit / headroom) : Number((limit / headroom).toPrecision(2))
  const search = await simulateSearch(Search, taskAt(first), by, server(), { random: pauses(3e6) })
  // Older versions name a range, or nothing.
  const { time, least = time, most: longest = time } = search.views[0].progress.estimate?.params ?? { time: '0s' }
  const estimateMs = Math.sqrt(parseDuration(least)! * parseDuration(longest)!)
  return { target, load, limit, estimateMs, ...search, views: undefined }
}

/** Means, unless the name says otherwise. Errors are in %. Overload is a load of over 1.05 times the limit. */
export function figuresOfSearches(searches: Awaited<ReturnType<typeof seededSearch>>[]) {
  const mean = (of): number => searches.reduce((sum, one) => sum + Number(of(one)), 0) / searches.length
  const error = ({ bounds, limit }): number => 100 * Math.abs(bounds.holds / limit - 1)
  const peak = ({ levels, limit }): number => Math.max(...levels) / limit
  const estimateError = ({ estimateMs, tookMs }): number => 100 * Math.abs(estimateMs / tookMs - 1)
  const figures = {
    error: mean(error),
    worstError: Math.max(...searches.map(error)),
    over10: searches.filter((one) => error(one) > 10).length,
    levels: mean(({ holds }) => holds.length),
    minutes: mean(({ tookMs }) => tookMs / 60_000),
    peak: mean(peak),
    worstPeak: Math.max(...searches.map(peak)),
    overloadS: mean(({ levels, limit }) => levels.filter((level) => level > 1.05 * limit).length),
    estimateError: mean(estimateError),
    within30: searches.filter((one) => estimateError(one) <= 30).length,
  }
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Number(value.toPrecision(3))]))
}

export function printSearches(searches: Awaited<ReturnType<typeof seededSearch>>[]): void {
  const groups = {
    ...Object.groupBy(searches, (one) => one.target),
    ...Object.groupBy(searches, (one) => one.load),
    all: searches,
  }
  console.table(Object.fromEntries(Object.entries(groups).map(([name, group]) => [name, figuresOfSearches(group)])))
}
