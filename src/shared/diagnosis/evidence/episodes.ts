import { MIN_BASELINE } from './load-curve.ts'
import type { Slowdown } from './slowdown.ts'
import { highest, median, quantile, shareOf, sum } from './statistics.ts'
import { errors, responsesIn, slowMedian, slowTail } from './symptoms.ts'
import { errorShareOf, stepResponsesOfSecond, usualWaitMs, type Second, type Timeline } from './timeline.ts'
import { inProgress, isComplete, meanOf, slowestStep, usualTimes, waitingIn, type UsualTimes } from './waiting.ts'

/** The usual value is this quantile of all seconds, so that the slow ones may be the majority. */
const USUAL = 0.3
const MIN_WAITING = 3
/** Fewer slow or failed responses are outliers. */
const MIN_DELAYED = 5
const MIN_DELAYED_SHARE = 0.1
const MIN_FAILURES = 8
/** What begins this early and passes is a cold start. */
const COLD_SECONDS = 3
/** The least delay of episodes that recur regularly, of other short ones, and of long ones, ms. */
const MIN_DELAY_MS = { regular: 400, short: 1000, long: 100 }
const SECONDS = { single: 3, long: 8 }
const MIN_RECURRENCES = 3

/** Times at which requests were held up or failed, whatever the load: stalls, outages and short spikes. */
export function findEpisodes(timeline: Timeline): Slowdown | null {
  return slowEpisodes(timeline) ?? failingEpisodes(timeline)
}

/** The time from the start of one episode to that of the next, ms. Null if they are not regular. */
export function periodOf(episodes: readonly Second[][]): number | null {
  const gaps = episodes.slice(1).map((episode, i) => episode[0]!.atMs - episodes[i]![0]!.atMs)
  const usual = median(gaps)
  const regular = gaps.filter((gap) => Math.abs(gap - usual) <= Math.max(1000, 0.15 * usual))
  return episodes.length >= MIN_RECURRENCES && regular.length >= 0.75 * gaps.length
    ? sum(regular) / regular.length
    : null
}

function slowEpisodes({ seconds, unit }: Timeline): Slowdown | null {
  const usual = usualTimes(seconds, (all) => quantile(all.map(meanOf), USUAL))
  const { atOnce, ended } = waitingIn(seconds, usual)
  const working = median(seconds.map((second) => inProgress(second, usual) / second.load))
  // A few users without pauses are all waiting already when twice as many are in progress.
  const leastAt = (load: number): number =>
    unit === 'users'
      ? Math.min(0.5 * load, Math.max(MIN_WAITING, working * load))
      : Math.max(MIN_WAITING, working * load)
  const isBad = seconds.map(({ load }, i) => atOnce[i]! >= leastAt(load) || ended[i]! >= leastAt(load))
  const healthy = seconds.filter((_, i) => !isBad[i] && isBad[i - 1] !== true && isBad[i + 1] !== true)
  const tails = usualTimes(healthy, (all) => median(all.map(({ p95 }) => p95)))
  const waitMs = usualWaitMs(healthy)
  const measured = runsOf(seconds, isBad).flatMap((episode) => {
    const delay = delayIn(episode, usual, tails)
    const least = unit === 'users' ? Math.min(MIN_DELAYED, 0.7 * episode[0]!.load) : MIN_DELAYED
    return delay.count >= least && !isOwnDelay(episode, delay, waitMs) && !isCommon(delay, healthy, episode)
      ? [{ episode, ...delay }]
      : []
  })
  const episodes = significant(measured, isComplete(seconds))
  if (episodes.length === 0 || healthy.length < 2 * MIN_BASELINE) return null
  const after = episodes.flat()
  const step = slowestStep(after, usual)
  const isMedian = shareOf(after, (second) => (responsesIn(second, step)?.p50 ?? Infinity) > 2 * usual.get(step ?? '')!)
  const symptom = isMedian >= 0.5 ? slowMedian(step, unit) : slowTail(step)
  return { shape: 'episodes', symptom, at: after[0]!, before: healthy, after, episodes }
}

interface Delay {
  /** How much longer than usual the slowest requests took. */
  ms: number
  /** At least how many were delayed. */
  count: number
  /** How much of `ms` passed after the actual send. */
  serviceMs: number
}

function delayIn(episode: readonly Second[], usual: UsualTimes, tails: UsualTimes): Delay {
  const slow = episode.flatMap(stepResponsesOfSecond).flatMap(([step, responses]) => {
    const [p95, tail] = [responses.p95 ?? NaN, tails.get(step) ?? NaN]
    if (!(p95 > 2 * tail)) return []
    const count = (responses.completed * (meanOf(responses) - usual.get(step)!)) / (p95 - usual.get(step)!)
    return { ms: p95 - tail, count, serviceMs: (responses.serviceP99 ?? NaN) - tail }
  })
  // The requests of a stall that lasts to the end have no time.
  const silent = episode.slice(episode.findLastIndex(({ p50 }) => p50 !== null) + 1)
  const unended = { ms: 1000 * silent.length, count: silent.at(-1)?.inFlight ?? 0, serviceMs: 1000 * silent.length }
  const all = silent.length >= SECONDS.single ? [...slow, unended] : slow
  return {
    ms: highest(all.map(({ ms }) => ms)),
    count: sum(all.map(({ count }) => count)),
    serviceMs: highest(all.map(({ serviceMs }) => serviceMs)),
  }
}

/** Some services always answer a few requests slowly, and now and then several at once. */
function isCommon({ ms, count }: Delay, healthy: readonly Second[], episode: readonly Second[]): boolean {
  const responses = sum(episode.flatMap(stepResponsesOfSecond).map(([, { completed }]) => completed))
  const isSlow = (second: Second): boolean =>
    stepResponsesOfSecond(second).some(([, { serviceP99 }]) => serviceP99! >= 0.7 * ms)
  const steps = Math.max(1, ...episode.map((second) => stepResponsesOfSecond(second).length))
  return count < (MIN_DELAYED_SHARE * responses) / steps || (count < responses / 2 && shareOf(healthy, isSlow) > 0.1)
}

/** Whether the generator stood still, or sent late. @param waitMs see {@link usualWaitMs}. */
function isOwnDelay(episode: readonly Second[], { ms, serviceMs }: Delay, waitMs: number): boolean {
  const isLasting = episode.length * 1000 > 2 * ms
  const lagMs = (isLasting ? median : highest)(episode.map(({ loopLagMs }) => loopLagMs))
  const isSaturated = shareOf(episode, ({ saturated }) => saturated === true) >= 0.5
  const atTargetMs = Math.max(serviceMs, ...episode.map(({ connectMs = 0 }) => connectMs - waitMs))
  // A busy thread also notices responses and handshakes late, so the target must explain most of the delay without that.
  if (isSaturated && (ms < MIN_DELAY_MS.short || atTargetMs - lagMs < ms / 2)) return true
  return lagMs > ms / 3 || atTargetMs < Math.min(ms / 2, MIN_DELAY_MS.short)
}

/** A busy machine has a short delay now and then. It takes a pattern, or a long delay, to be worth a finding. */
function significant(measured: readonly (Delay & { episode: Second[] })[], isComplete: boolean): Second[][] {
  const from = (leastMs: number): Second[][] => measured.filter(({ ms }) => ms >= leastMs).map(({ episode }) => episode)
  const recurring = [MIN_DELAY_MS.short, MIN_DELAY_MS.regular].map(from).find((some) => periodOf(some) !== null)
  if (isComplete && recurring !== undefined) return recurring
  const isRepeated = from(MIN_DELAY_MS.short).length >= MIN_RECURRENCES
  return measured
    .filter(({ episode: { length }, ms }) =>
      length >= SECONDS.long
        ? ms >= MIN_DELAY_MS.long
        : ms >= MIN_DELAY_MS.short && (isRepeated || length >= SECONDS.single),
    )
    .map(({ episode }) => episode)
}

function failingEpisodes({ seconds }: Timeline): Slowdown | null {
  const shares = seconds.map(({ failed, completed }) => failed / completed)
  const middle = quantile(shares, 0.6)
  const mostCalm = middle > 0.5 ? quantile(shares, USUAL) : middle
  const usual = errorShareOf(seconds.filter((_, i) => shares[i]! <= mostCalm))
  const isBad = seconds.map(({ failed }, i) => failed >= 2 && shares[i]! > 5 * usual + 0.1)
  const episodes = runsOf(seconds, isBad).filter((one) => sum(one.map(({ failed }) => failed)) >= MIN_FAILURES)
  const after = episodes.flat()
  const before = seconds.filter((_, i) => !isBad[i])
  if (after.length < SECONDS.single || before.length < 2 * MIN_BASELINE) return null
  return { shape: 'episodes', symptom: errors(undefined), at: after[0]!, before, after, episodes }
}

/** The stretches of bad seconds, without a cold start. */
function runsOf(seconds: readonly Second[], isBad: readonly boolean[]): Second[][] {
  const runs: { from: number; to: number }[] = []
  for (const [i, bad] of isBad.entries()) {
    const last = runs.at(-1)
    if (!bad) continue
    // One good second within a long stretch does not end it.
    if (last !== undefined && i - last.to <= (last.to - last.from >= SECONDS.single ? 1 : 0)) last.to = i + 1
    else runs.push({ from: i, to: i + 1 })
  }
  return runs.filter(({ from }) => from >= COLD_SECONDS).map(({ from, to }) => seconds.slice(from, to))
}
