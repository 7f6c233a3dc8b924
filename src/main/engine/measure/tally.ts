import type { LimitCounts } from '../../../shared/results/limit-counts.ts'
import { rareCounts } from '../../../shared/results/rare-counts.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { english, texts, type Text } from '../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import type { FoundNames } from '../../../shared/results/counting/totals/found-names.ts'
import { Histogram } from '../../../shared/results/histogram.ts'
import { MetricTotals } from '../../../shared/results/counting/totals/metric-totals.ts'
import { ResponseTimes } from '../../../shared/results/counting/totals/response-times.ts'
import { errorKey, MAX_LATEST_ANSWERS } from '../../../shared/results/counting/totals/error-groups.ts'
import type { ErrorTally, StepTally, Tally } from '../../../shared/results/sample.ts'
import { noDurations, type DurationSums } from '../../../shared/task/load/duration-trend.ts'
import { StreamTotal } from '../../../shared/results/counting/totals/stream-total.ts'
import { LiveTracing } from './tracing/live-tracing.ts'
import type { Scrub } from '../request/scrubber.ts'
import { carriedOverField, noneCarriedOver, type CarriedOver } from '../../../shared/results/carried-over.ts'
import { clearSteps, encodedSteps, stepAt, type StepTotal } from '../../../shared/results/counting/totals/step-total.ts'
import { mergeRedirects, type Redirect } from '../../../shared/results/redirects.ts'
import { sum } from '../../../shared/sum.ts'
import { LogMasking } from './log/log-masking.ts'
import { urlPattern } from './url-pattern.ts'

const STATUSES = 1000

/** Counters and histograms of the current second. Recording allocates nothing, once a histogram has many values. */
export class LiveTally {
  planned = 0
  started = 0
  dropped = 0
  completed = 0
  failed = 0
  unanswered = 0
  /** The part of `errors` in which only the default check of the status has failed. */
  untested = 0
  durations: DurationSums = noDurations()
  cancelled = 0
  carriedOver: CarriedOver = noneCarriedOver()
  requests = 0
  resent = 0
  challenges = 0
  refusals = 0
  retries = 0
  relogins = 0
  refreshes = 0
  refusedRefreshes = 0
  pacingMissed = 0
  failedAtEnd = 0
  emptyIterations = 0
  skippedSteps = 0
  unstartedUsers = 0
  stoppedUsers = 0
  movedUsers = 0
  unplannedUsers = 0
  pausesSkipped = 0
  extraReplies = 0
  unreadMessages = 0
  punctualUsers = 0
  lateUsers = 0
  unsentAtEnd = 0
  cutShort = 0
  missedCleanups = 0
  rateLimits: LimitCounts[] | undefined
  bytesSent = 0
  bytesReceived = 0
  readonly statuses = new Uint32Array(STATUSES)
  readonly errors = new ErrorCounts()
  readonly checksPassed: Float64Array
  readonly checksFailed: Float64Array
  readonly response = new ResponseTimes('growing')
  readonly service = new Histogram('growing')
  readonly lag = new Histogram('growing')
  readonly late = new Histogram('growing')
  readonly firstByte = new Histogram('growing')
  readonly connect = new Histogram('growing')
  readonly tls = new Histogram('growing')
  readonly dns = new Histogram('growing')
  /** For responses that are streams; null for a task without any. */
  readonly pieces: StreamTotal | null

  /** The metrics of a script, and the duration of iterations that can send several requests. */
  readonly metrics = new MetricTotals()
  /** Empty for a task without steps. */
  readonly steps: readonly LiveStepTally[]
  /** Counts for the steps and checks whose names are only known during the run; null without a script or code. */
  readonly found: FoundTally | null
  readonly tracing: LiveTracing
  readonly redirected: RedirectCounts

  /** @param steps number of checks of each step, in order. @param names the names that were found so far. */
  constructor(
    checks: number,
    {
      streams = false,
      steps = [],
      names,
      scrub,
    }: { streams?: boolean; steps?: readonly number[]; names?: FoundNames; scrub?: Scrub } = {},
  ) {
    this.found = names === undefined ? null : new FoundTally(names)
    this.tracing = new LiveTracing(scrub)
    this.redirected = new RedirectCounts(scrub)
    this.pieces = streams ? new StreamTotal() : null
    this.checksPassed = new Float64Array(checks)
    this.checksFailed = new Float64Array(checks)
    let from = 0
    this.steps = steps.map((count) => {
      const to = from + count
      const tally = new LiveStepTally(this.checksPassed.subarray(from, to), this.checksFailed.subarray(from, to))
      from = to
      return tally
    })
  }

  /** True when nothing was recorded. */
  get empty(): boolean {
    if (this.pieces?.held != null || this.pieces?.arrivedTokens != null) return false
    return (
      this.planned +
        this.started +
        this.dropped +
        this.completed +
        this.cancelled +
        this.requests +
        this.bytesReceived +
        this.response.count +
        this.errors.size +
        this.connect.count +
        (this.pieces?.chunks ?? 0) ===
      0
    )
  }

  /** Returns the counts and clears them. */
  drain(): Tally {
    const { planned, started, dropped, completed, failed, cancelled, requests, bytesSent, bytesReceived } = this
    const errors = this.errors.drain()
    const failures = sum(errors.map(({ count }) => count)) - this.untested
    const tally: Tally = {
      planned,
      started,
      dropped,
      completed,
      failed,
      cancelled,
      requests,
      bytesSent,
      bytesReceived,
      statuses: this.#statuses(),
      errors,
      checks: Array.from(this.checksPassed, (passed, i) => ({ passed, failed: this.checksFailed[i] ?? 0 })),
      ...drainResponses(this.response),
      service: drain(this.service),
      lag: drain(this.lag),
      late: drain(this.late),
      firstByte: drain(this.firstByte),
      connect: drain(this.connect),
      tls: drain(this.tls),
      dns: drain(this.dns),
      ...rareCounts(this),
      ...this.redirected.drain(),
      ...carriedOverField(this.carriedOver),
      ...(failed === 0 ? {} : { unanswered: this.unanswered }),
      ...(failures === 0 ? {} : { failures }),
      ...(this.durations.count === 0 ? {} : { durations: this.durations }),
      ...(this.pieces === null ? {} : { stream: this.pieces.drain() }),
      ...(this.steps.length === 0 ? {} : { steps: this.steps.map((step) => step.drain()) }),
      ...this.metrics.encoded(),
      ...this.tracing.drain(),
    }
    this.#clear()
    return this.found === null ? tally : { ...tally, ...this.found.drain(tally) }
  }

  #statuses(): Record<string, number> {
    const counts: Record<string, number> = {}
    // Status 0 means a response without a status.
    for (let status = 1; status < STATUSES; status++) {
      const count = this.statuses[status]!
      if (count > 0) counts[status] = count
    }
    return counts
  }

  #clear(): void {
    this.planned = this.started = this.dropped = this.completed = this.failed = this.cancelled = 0
    this.failedAtEnd = this.emptyIterations = this.skippedSteps = this.refusals = this.retries = this.movedUsers = 0
    this.unplannedUsers = this.refreshes = this.refusedRefreshes = this.challenges = 0
    this.rateLimits = undefined
    this.punctualUsers = this.lateUsers = this.unsentAtEnd = this.cutShort = 0
    this.stoppedUsers = this.unreadMessages = this.missedCleanups = 0
    this.resent = this.relogins = this.pacingMissed = this.unstartedUsers = this.pausesSkipped = this.extraReplies = 0
    this.requests = this.bytesSent = this.bytesReceived = 0
    this.statuses.fill(0)
    this.unanswered = this.untested = 0
    this.carriedOver = noneCarriedOver()
    this.durations = noDurations()
    this.checksPassed.fill(0)
    this.checksFailed.fill(0)
    this.metrics.clear()
  }
}

/** Counters of one step. */
export class LiveStepTally {
  requests = 0
  failed = 0
  retried = 0
  unsent = 0
  ofWarmup = 0
  /** The counters of this step's checks. They share their memory with the counters of the whole tally. */
  readonly checksPassed: Float64Array
  readonly checksFailed: Float64Array
  readonly response = new ResponseTimes('growing')
  readonly service = new Histogram('growing')
  /** Null until a response of the step is streamed. */
  pieces: StreamTotal | null = null

  constructor(checksPassed: Float64Array, checksFailed: Float64Array) {
    this.checksPassed = checksPassed
    this.checksFailed = checksFailed
  }

  drain(): StepTally {
    const { requests, failed, retried, unsent, ofWarmup } = this
    this.requests = this.failed = this.retried = this.unsent = this.ofWarmup = 0
    return {
      requests,
      failed,
      ...(retried > 0 && { retried }),
      ...(unsent > 0 && { unsent }),
      ...(ofWarmup > 0 && { ofWarmup }),
      ...drainResponses(this.response),
      service: drain(this.service),
      ...(this.pieces === null ? {} : { stream: this.pieces.drain() }),
    }
  }
}

function drainResponses(times: ResponseTimes): Pick<Tally, 'response' | 'statusTimes'> {
  const statusTimes = times.encodeStatuses()
  return { response: drain(times), statusTimes }
}

function drain(histogram: Histogram): Uint8Array {
  const bytes = histogram.encode()
  histogram.clear()
  return bytes
}

/** Limit of different errors per second; all others are counted under {@link OTHERS}. */
const MAX_GROUPS = 50
const OTHERS = msg('failure.others')

/**
 * Counts the failures of one second by kind, status and message. The number of groups is limited, whatever the target
 * sends.
 */
export class ErrorCounts {
  readonly #groups = new Map<string, ErrorTally>()
  /** By group: how many of the responses that were read had each answer. */
  readonly #answers = new Map<string, Map<string, number>>()

  count(kind: ErrorKind, status: number, message: Text): void {
    const key = errorKey({ kind, status, message: english(message) })
    const group = this.#groups.get(key)
    if (group !== undefined) group.count++
    else if (this.#groups.size < MAX_GROUPS || message === OTHERS)
      this.#groups.set(key, { kind, status, ...texts({ message }), count: 1 })
    else this.count(kind, 0, OTHERS)
  }

  /** Notes the answer of a failure, which {@link count} counts. @param key that of its group. */
  answered(key: string, answer: string): void {
    let read = this.#answers.get(key)
    if (read === undefined) this.#answers.set(key, (read = new Map<string, number>()))
    read.set(answer, (read.get(answer) ?? 0) + 1)
  }

  /** Number of groups. */
  get size(): number {
    return this.#groups.size
  }

  /** Returns the groups, most frequent first, and clears them. */
  drain(): ErrorTally[] {
    const groups = Array.from(this.#groups, ([key, group]) => {
      const read = this.#answers.get(key)
      return read === undefined ? group : { ...group, ...answersAmong(group.count, read) }
    })
    this.#groups.clear()
    this.#answers.clear()
    return groups.sort((a, b) => b.count - a.count)
  }
}

/** The most frequent answers of `count` failures. The responses that were read stand for all of them. */
function answersAmong(count: number, read: ReadonlyMap<string, number>): Pick<ErrorTally, 'answers' | 'isEstimated'> {
  const total = sum([...read.values()])
  const frequent = [...read].sort((a, b) => b[1] - a[1])
  // Rounding the running sum keeps the total.
  let [seen, given] = [0, 0]
  const shares = frequent.slice(0, MAX_LATEST_ANSWERS).map(([answer, times]): [string, number] => {
    const share = Math.round(((seen += times) * count) / total) - given
    given += share
    return [answer, share]
  })
  return { answers: Object.fromEntries(shares), ...(seen !== count && { isEstimated: true }) }
}

/** Counts of a script or of code in the current second, indexed like the names of steps and checks in this thread. */
class FoundTally {
  readonly #names: FoundNames
  readonly #steps: StepTotal[] = []
  readonly #checks: { passed: number; failed: number }[] = []

  constructor(names: FoundNames) {
    this.#names = names
  }

  /** The totals of a step, which in a script is a group or all requests with the same name. */
  step(place: number): StepTotal {
    return this.#steps[place] ?? stepAt(this.#steps, place)
  }

  check(place: number, passed: boolean): void {
    while (this.#checks.length <= place) this.#checks.push({ passed: 0, failed: 0 })
    const check = this.#checks[place]!
    if (passed) check.passed++
    else check.failed++
  }

  /** Returns what was counted, with its names, behind the steps and checks of the task. Then clears it. */
  drain({ steps: ownSteps, checks: ownChecks }: Tally): Pick<Tally, 'names' | 'steps' | 'checks'> {
    const steps = this.#names.steps.flatMap((found, place) => {
      const total = this.#steps[place]
      return total === undefined || total.requests + total.rejected === 0 ? [] : [{ found, total }]
    })
    const checks = this.#names.checks.flatMap((name, place) => {
      const { passed, failed } = this.#checks[place] ?? { passed: 0, failed: 0 }
      return passed + failed === 0 ? [] : [{ name, passed, failed }]
    })
    const declared = ownSteps && { declared: { steps: ownSteps.length, checks: ownChecks.length } }
    const all = [...(ownSteps ?? []), ...(encodedSteps(steps.map(({ total }) => total)).steps ?? [])]
    const tally = {
      names: { steps: steps.map(({ found }) => found), checks: checks.map(({ name }) => name), ...declared },
      ...(all.length === 0 ? {} : { steps: all }),
      checks: [...(declared ? ownChecks : []), ...checks.map(({ passed, failed }) => ({ passed, failed }))],
    }
    clearSteps(this.#steps)
    this.#checks.length = 0
    return tally
  }
}

/** Further places of a step in the same second are counted together. */
const MAX_PLACES = 100
const MAX_PLACE_CHARACTERS = 200

/** Counts where the redirected requests of one second have ended. */
class RedirectCounts {
  /** By step, and then by the pattern of the URL. */
  readonly #steps = new Map<string, Map<string, Redirect>>()
  readonly #scrub: Scrub

  constructor(scrub: Scrub = (text) => text) {
    this.#scrub = scrub
  }

  /**
   * @param from the server of the first request, such as `https://shop.example`.
   * @param url that of the last request.
   * @param secrets returns those of the iteration.
   */
  count(step: string, from: string, url: string, secrets: () => string[]): void {
    let places = this.#steps.get(step)
    if (places === undefined) this.#steps.set(step, (places = new Map<string, Redirect>()))
    const address = url.startsWith(`${from}/`) ? url.slice(from.length) : url
    const pattern = urlPattern(address)
    const place = places.size < MAX_PLACES || places.has(pattern) ? pattern : ''
    const known = places.get(place)
    if (known !== undefined) return void known.count++
    // Masked first, because the pattern could keep only a part of a secret.
    const to = place && urlPattern(new LogMasking(this.#scrub).url(address, secrets()))
    places.set(place, { step, to: to.slice(0, MAX_PLACE_CHARACTERS), count: 1 })
  }

  drain(): { redirects?: Redirect[] } {
    if (this.#steps.size === 0) return {}
    const counted = [...this.#steps.values()].flatMap((places) => [...places.values()])
    this.#steps.clear()
    return { redirects: mergeRedirects([], counted) }
  }
}
