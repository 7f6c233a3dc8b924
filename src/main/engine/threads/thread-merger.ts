import { mergeProgress } from '../../../shared/cluster/user-progress.ts'
import type { AppError } from '../../../shared/errors.ts'
import { Histogram } from '../../../shared/results/histogram.ts'
import type {
  Sample,
  GeneratorVitals,
  ErrorSample,
  Tally,
  ErrorTally,
  UserProgress,
} from '../../../shared/results/sample.ts'
import { TallyTotal, TIMES } from '../../../shared/results/counting/totals/tally-total.ts'
import type { TimeName } from '../../../shared/results/counting/totals/tally-total.ts'
import { busyCodeOf, problemsOf } from '../measure/health.ts'
import { addFailures, errorKey } from '../../../shared/results/counting/totals/error-groups.ts'
import type { MeasuredSecond } from './thread-demand.ts'
import type { ThreadSecond } from './thread-messages.ts'
import { mergeLogs } from '../../../shared/results/run-log.ts'
import { mergeServers } from '../../../shared/environments/reached-servers.ts'
import { sum } from '../../../shared/sum.ts'

/** For this long after a thread was added, the others may still work off what they could not do before. */
const CATCHING_UP_SECONDS = 10

export interface Machine {
  /** Those that this process may use, and all that the machine has. */
  cores: number
  hostCores?: () => number
  /** CPU of other programs since the last call, % of the machine. */
  othersCpu: () => number | null
}

/** Merges the seconds of all threads into one Sample per second, in order and without gaps. */
export class ThreadMerger {
  readonly #runId: string
  /** For each thread, the reported seconds that the other threads have not all reported yet. */
  readonly #waiting: ThreadSecond[][]
  readonly #ended: boolean[]
  /** The first second of each thread that was added during the run. */
  readonly #firstSeconds: number[] = []
  readonly #processCpu: () => number
  readonly #machine: Machine
  readonly #scratch = new Histogram('growing')
  readonly #named: ReadonlySet<string>
  /** Is told what the threads have used in each second. */
  onMeasured: (second: MeasuredSecond) => void = () => {}
  #next = 0
  #mostThreads = 0
  /** The latest that a thread has reported, also one that has ended in an earlier second. */
  #iterationsEndMs = 0
  #hostCores: number | undefined
  /** Includes the virtual users of threads that have ended. */
  #progress: UserProgress[] = []

  /**
   * @param processCpu CPU of the process since the last call, % of a core.
   * @param named the requests and groups that thresholds name.
   */
  constructor(
    runId: string,
    threads: number,
    processCpu: () => number,
    machine: Machine = { cores: 1, othersCpu: () => null },
    named: ReadonlySet<string> = new Set(),
  ) {
    this.#named = named
    this.#runId = runId
    this.#waiting = Array.from({ length: threads }, () => [])
    this.#ended = Array.from({ length: threads }, () => false)
    this.#processCpu = processCpu
    this.#machine = machine
  }

  /** Sets the number of the first second. */
  begin(second: number): void {
    this.#next = second
  }

  /** A thread will report from this second on. It must be announced before that second is complete. */
  expect(thread: number, second: number): void {
    // Threads that have never got any load count as ended.
    for (let i = this.#waiting.length; i <= thread; i++) [this.#waiting[i], this.#ended[i]] = [[], true]
    this.#ended[thread] = false
    this.#firstSeconds[thread] = Math.min(second, this.#firstSeconds[thread] ?? Infinity)
  }

  /** Adds a second of one thread and returns the samples that are now complete. */
  add(thread: number, second: ThreadSecond): Sample[] {
    this.#waiting[thread]!.push(second)
    if (second.last) this.#ended[thread] = true
    const complete: Sample[] = []
    while (this.#complete()) complete.push(this.#mergeNext())
    return complete
  }

  #complete(): boolean {
    return (
      this.#waiting.some((seconds) => seconds.length > 0) &&
      this.#waiting.every((seconds, thread) => seconds.length > 0 || this.#ended[thread]! || !this.#hasBegun(thread))
    )
  }

  #hasBegun(thread: number): boolean {
    return (this.#firstSeconds[thread] ?? 0) <= this.#next
  }

  #mergeNext(): Sample {
    // All earlier threads may have ended before the first second of a new one.
    if (this.#waiting.every((seconds, thread) => seconds.length === 0 || !this.#hasBegun(thread)))
      this.#firstSeconds.length = 0
    const parts = this.#waiting.flatMap((seconds, thread) => (this.#hasBegun(thread) ? seconds.splice(0, 1) : []))
    const last = this.#ended.every((ended) => ended) && this.#waiting.every((seconds) => seconds.length === 0)
    const tally = mergeTallies(
      parts.map((part) => part.tally),
      this.#named,
    )
    const warmups = parts.flatMap(({ warmup }) => (warmup === null ? [] : [warmup]))
    const warmup = warmups.length === 0 ? null : mergeTallies(warmups, this.#named)
    const failure = parts.find((part) => part.failure !== undefined)?.failure
    const sleptMs = parts.find((part) => part.sleptMs !== undefined)?.sleptMs
    const vitals = this.#vitals(parts)
    const othersPercent = this.#machine.othersCpu()
    const idleCores = this.#idleCores(vitals, othersPercent ?? 0)
    if (!last) this.onMeasured(measured(parts, [tally, warmup ?? []].flat(), idleCores))
    return {
      runId: this.#runId,
      second: this.#next++,
      tally,
      warmup,
      inFlight: sum(parts.map(({ inFlight }) => inFlight)),
      queued: sum(parts.map(({ queued }) => queued)),
      connections: sum(parts.map(({ connections }) => connections)),
      vitals,
      problems: problemsOf({
        threads: parts.map(({ vitals }) => vitals),
        medianResponseMs: this.#medianMs(warmup === null ? [tally.response] : [tally.response, warmup.response]),
        // Virtual users only drop iterations that the end of the load cut off, which does not indicate overload.
        dropped: parts.some(({ users }) => users !== undefined) ? 0 : tally.dropped + (warmup?.dropped ?? 0),
        errors: [...tally.errors, ...(warmup?.errors ?? [])],
        othersPercent,
        cpu: { cores: this.#machine.cores, idleCores, ...this.#threadCount(parts.length) },
        pause: parts.find((part) => part.pause !== undefined)?.pause,
      }),
      ...(failure === undefined ? {} : { failure }),
      ...(sleptMs === undefined ? {} : { sleptMs }),
      ...activeUsersOf(parts),
      ...(parts.some(({ absences }) => absences) && { absences: parts.flatMap(({ absences }) => absences ?? []) }),
      ...this.#iterationsEnd(parts),
      ...(parts.some(({ usersHeld }) => usersHeld) && { usersHeld: true }),
      ...mergeLogs(parts),
      ...mergeServers(parts),
      ...this.#users(parts),
      errorSamples: distinct(parts.flatMap(({ errorSamples }) => errorSamples)),
      last,
    }
  }

  #iterationsEnd(parts: ThreadSecond[]): Pick<Sample, 'iterationsEndMs'> {
    const ends = parts.flatMap(({ iterationsEndMs }) => iterationsEndMs ?? [])
    this.#iterationsEndMs = Math.max(this.#iterationsEndMs, ...ends)
    return ends.length < parts.length ? {} : { iterationsEndMs: this.#iterationsEndMs }
  }

  #threadCount(reporting: number): { threads: number; hasGrown: boolean } {
    this.#mostThreads = Math.max(this.#mostThreads, reporting)
    const hasGrown = this.#firstSeconds.some((second) => this.#next <= second + CATCHING_UP_SECONDS)
    return { threads: this.#mostThreads, hasGrown }
  }

  /** Other programs may also use cores that a container's limit does not give to this one. */
  #idleCores({ processCpuPercent }: GeneratorVitals, othersPercent: number): number {
    const { cores } = this.#machine
    this.#hostCores ??= Math.max(cores, this.#machine.hostCores?.() ?? 0)
    return Math.min(cores, this.#hostCores * (1 - othersPercent / 100)) - processCpuPercent / 100
  }

  #users(parts: ThreadSecond[]): Pick<Sample, 'users'> {
    const users = parts.flatMap((part) => part.users ?? [])
    if (users.length === 0) return {}
    this.#progress = mergeProgress([...this.#progress, ...users.flatMap(({ progress }) => progress)])
    return { users: { progress: this.#progress, shareFromMs: Math.min(...users.map((each) => each.shareFromMs)) } }
  }

  #medianMs(encoded: Uint8Array[]): number | null {
    this.#scratch.clear()
    for (const bytes of encoded) this.#scratch.mergeEncoded(bytes)
    const median = this.#scratch.percentile(50)
    return median === null ? null : median / 1000
  }

  #vitals(parts: ThreadSecond[]): GeneratorVitals {
    const vitals = parts.map((part) => part.vitals)
    const code = busyCodeOf(vitals)
    return {
      processCpuPercent: this.#processCpu(),
      threadCpuPercent: Math.max(...vitals.map(({ cpuPercent }) => cpuPercent)),
      loopLagMs: Math.max(...vitals.map(({ loopLagMs }) => loopLagMs)),
      scheduleLagMs: Math.max(...vitals.map(({ latenessMs }) => latenessMs)),
      threads: parts.length,
      ...(code && { busyCode: code.step }),
    }
  }
}

/** Limit for the error samples of a second, so that it fits into a message of the cluster. */
const MAX_SAMPLED_CHARACTERS = 200_000

/** Threads sample the same answers at the same time, and one sample of each is enough. */
function distinct(samples: ErrorSample[]): ErrorSample[] {
  const alike = Map.groupBy(samples, (sample) => `${sample.answer} ${errorKey(sample)}`)
  let room = MAX_SAMPLED_CHARACTERS
  return Array.from(alike.values(), ([first]) => first!).filter(
    ({ url, head, body }) => (room -= url.length + head.length + body.length) >= 0,
  )
}

function measured(parts: ThreadSecond[], tallies: Tally[], idleCores: number): MeasuredSecond {
  const [planned, completed] = (['planned', 'completed'] as const).map((name) => sum(tallies.map((one) => one[name])))
  const hasUsers = parts.some(({ activeUsers, users }) => (activeUsers ?? users) !== undefined)
  return {
    threads: parts.map(({ vitals }) => vitals),
    iterations: hasUsers ? null : { planned: planned!, completed: completed! },
    idleCores,
  }
}

function activeUsersOf(parts: ThreadSecond[]): Pick<Sample, 'activeUsers'> {
  const counts = parts.flatMap(({ activeUsers }) => activeUsers ?? [])
  return counts.length === parts.length ? { activeUsers: sum(counts) } : {}
}

/** The sum of tallies of the same task. */
function mergeTallies(tallies: Tally[], named: ReadonlySet<string>): Tally {
  if (tallies.length === 1) return tallies[0]!
  const total = new TallyTotal(named)
  for (const tally of tallies) total.add(tally)
  const times = Object.fromEntries(TIMES.map((name) => [name, total.times[name].encode()])) as Record<
    TimeName,
    Uint8Array
  >
  return {
    ...total.counts,
    ...times,
    late: mergeTimes(tallies.flatMap(({ late }) => late ?? [])),
    statuses: total.statuses,
    checks: total.checks,
    ...total.optional(),
    errors: mergeErrors(tallies.flatMap(({ errors }) => errors)),
  }
}

function mergeTimes(encoded: Uint8Array[]): Uint8Array {
  const merged = new Histogram()
  for (const bytes of encoded) merged.mergeEncoded(bytes)
  return merged.encode()
}

function mergeErrors(errors: ErrorTally[]): ErrorTally[] {
  const groups = new Map<string, ErrorTally>()
  for (const error of errors) {
    const key = errorKey(error)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, { ...error })
    else addFailures(group, error)
  }
  return [...groups.values()].sort((a, b) => b.count - a.count)
}

/**
 * A queue of samples for one reader. It ends with the last sample, `end` or
 * `fail`.
 */
export class SampleStream implements AsyncIterable<Sample> {
  readonly #waiting: Sample[] = []
  #over = false
  #error: AppError | null = null
  #wake: () => void = () => {}

  push(sample: Sample): void {
    this.#waiting.push(sample)
    if (sample.last) this.#over = true
    this.#wake()
  }

  end(): void {
    this.#over = true
    this.#wake()
  }

  /** Samples pushed before can still be read; then reading throws the error. */
  fail(error: AppError): void {
    this.#error = error
    this.end()
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Sample> {
    for (;;) {
      const sample = this.#waiting.shift()
      if (sample !== undefined) yield sample
      else if (this.#error !== null) throw this.#error
      else if (this.#over) return
      else await new Promise<void>((resolve) => (this.#wake = resolve))
    }
  }
}
