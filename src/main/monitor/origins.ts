import { msg } from '../../shared/messages/en/monitors.ts'
import type { Message } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { type Instances, MAX_INSTANCES, SERVICE_MARKS } from './exporters/instances.ts'
import type { MetricSample, Scrape } from './samples.ts'

const START_TIME = 'process_start_time_seconds'
const CPU_TIME = 'process_cpu_seconds_total'

/** The samples that {@link Origins} needs. */
export const ORIGIN_NAMES: readonly string[] = [START_TIME, CPU_TIME, ...SERVICE_MARKS]

type Marks = Map<string, Pick<MetricSample, 'at' | 'origin'>>

/** Adds to samples when and by which process they were measured, where rates would otherwise be wrong. */
export class Origins {
  /** The first reason why rates are missing or coarse. */
  problem: Message | undefined
  readonly #spec: MonitorSpec
  readonly #instances: Instances
  readonly #pushes = new Map<string, Pushes>()
  readonly #processes = new Map<string, Processes>()

  constructor(spec: MonitorSpec, instances: Instances) {
    this.#spec = spec
    this.#instances = instances
  }

  mark(scrape: Scrape): Scrape {
    this.#instances.findServices(scrape.samples)
    const marks: Marks = this.#instances.hasServices ? this.#marksOfPushes(scrape) : new Map()
    this.#markProcesses(scrape, marks)
    if (marks.size === 0) return scrape
    const marked = (sample: MetricSample): MetricSample => {
      const mark = marks.get(this.#instances.nameOf(sample.labels))
      return mark ? { ...sample, ...mark } : sample
    }
    return { ...scrape, samples: new Map(Array.from(scrape.samples, ([name, named]) => [name, named.map(marked)])) }
  }

  #marksOfPushes(scrape: Scrape): Marks {
    const isPrometheus = this.#spec.type === 'prometheus'
    const seen = new Map<string, { fingerprint: number; at: number; isService: boolean }>()
    for (const named of scrape.samples.values()) {
      for (const { labels, value, at } of named) {
        const isService = this.#instances.isOfService(labels)
        // The times in Prometheus are those of its scrapes, while those of a collector are true.
        if (isPrometheus ? !isService || at === undefined : at !== undefined) continue
        const name = this.#instances.nameOf(labels)
        let state = seen.get(name)
        if (!state) seen.set(name, (state = { fingerprint: 0, at: 0, isService }))
        state.fingerprint = withValue(state.fingerprint, value)
        state.at = Math.max(state.at, at ?? scrape.at)
      }
    }
    const marks: Marks = new Map()
    for (const [name, { fingerprint, at, isService }] of seen) {
      const pushes = remembered(this.#pushes, name, () => new Pushes(fingerprint, at))
      marks.set(name, pushes.see(fingerprint, at))
      if (isService && pushes.areRare) this.problem ??= msg('scrape.repeated', { monitor: this.#spec.name })
    }
    return marks
  }

  #markProcesses(scrape: Scrape, marks: Marks): void {
    const cpuTimes = this.#singleSamples(scrape, CPU_TIME)
    for (const [name, start] of this.#singleSamples(scrape, START_TIME)) {
      if (start === null || !Number.isFinite(start.value)) continue
      const cpu = cpuTimes.get(name)?.value ?? NaN
      const sample = { startedAt: start.value, cpu }
      const processes = remembered(this.#processes, name, () => new Processes(sample))
      const origin = processes.see(sample)
      if (origin !== 0) marks.set(name, { origin, ...marks.get(name) })
      if (processes.areSeveral) this.problem ??= msg('scrape.severalProcesses', { monitor: this.#spec.name })
    }
  }

  /** By instance. Null if it has several: their labels then tell its processes apart. */
  #singleSamples({ samples }: Scrape, name: string): Map<string, MetricSample | null> {
    const found = new Map<string, MetricSample | null>()
    for (const sample of samples.get(name) ?? []) {
      const instance = this.#instances.nameOf(sample.labels)
      found.set(instance, found.has(instance) ? null : sample)
    }
    return found
  }
}

function remembered<T>(known: Map<string, T>, name: string, create: () => T): T {
  const one = known.get(name) ?? create()
  if (known.size < MAX_INSTANCES) known.set(name, one)
  return one
}

/** What a process says about itself, in seconds. */
interface ProcessSample {
  startedAt: number
  /** NaN if it is not reported. */
  cpu: number
}

/** A start time is computed from the time of the boot, which can move by a second. */
const TOLERANCE_SECONDS = 2

/**
 * Follows which process answers for an instance. The workers of gunicorn or of a Node.js cluster, or servers behind a
 * load balancer, each have their own counters, and the difference between those of two processes is no rate.
 */
class Processes {
  areSeveral = false
  #last: ProcessSample
  #latestStart: number
  #changes = 0

  constructor(first: ProcessSample) {
    this.#last = first
    this.#latestStart = first.startedAt
  }

  /** Returns the `origin` of the samples. A single change may also be a restart. */
  see(sample: ProcessSample): number {
    const { startedAt, cpu } = sample
    const last = this.#last
    const isNew = startedAt > this.#latestStart
    // Workers that were forked together can have the same start time.
    if (startedAt < this.#latestStart - TOLERANCE_SECONDS || (!isNew && cpu < last.cpu)) this.areSeveral = true
    if (startedAt !== last.startedAt) this.#changes++
    if (isNew) this.#latestStart = startedAt
    this.#last = sample
    return this.areSeveral ? NaN : this.#changes
  }
}

/** The interval at which OpenTelemetry's SDKs push by default. */
const DEFAULT_PERIOD_MS = 60_000
/** After this many periods without a change, a push has brought the same values. */
const OVERDUE = 1.5
/** Values that stay for this long are worth a warning. */
const RARE_MS = 4500
const REMEMBERED_PERIODS = 3

/**
 * Finds out when a service has pushed its metrics. A collector repeats them until the next push, by default without
 * their time, so a push shows only in that some value changes.
 */
class Pushes {
  /** Whether values have been repeated for so long that they show no single seconds. */
  areRare = false
  #fingerprint: number
  /** When the values last changed, or were first seen. */
  #changedAt: number
  #hasChanged = false
  #periods: number[] = []

  constructor(fingerprint: number, now: number) {
    this.#fingerprint = fingerprint
    this.#changedAt = now
  }

  /** Returns what the samples of the service lack. The first values are of unknown age, so no rate begins with them. */
  see(fingerprint: number, now: number): Pick<MetricSample, 'at' | 'origin'> {
    if (fingerprint !== this.#fingerprint) {
      if (this.#hasChanged) this.#periods = [now - this.#changedAt, ...this.#periods].slice(0, REMEMBERED_PERIODS)
      this.#fingerprint = fingerprint
      this.#changedAt = now
      this.#hasChanged = true
      return { at: now }
    }
    const period = Math.max(1, Math.min(...this.#periods))
    const age = now - this.#changedAt
    // A service that has been seen to push often is only idle.
    if (Math.min(age, period) >= RARE_MS) this.areRare = true
    const expected = Number.isFinite(period) ? period : DEFAULT_PERIOD_MS
    const equalPushes = Math.max(0, Math.floor(age / expected - OVERDUE) + 1)
    if (!this.#hasChanged && equalPushes === 0) return { origin: NaN }
    return { at: this.#changedAt + equalPushes * expected }
  }
}

const FLOAT = new Float64Array(1)
const HALVES = new Int32Array(FLOAT.buffer)

/** Adds a value to a hash that does not depend on the order of the values. */
function withValue(fingerprint: number, value: number): number {
  FLOAT[0] = value
  const mixed = Math.imul(HALVES[0]! ^ Math.imul(HALVES[1]! ^ (HALVES[1]! >>> 15), 0x85ebca6b), 0xc2b2ae35)
  return (fingerprint + (mixed ^ (mixed >>> 13)) + 1) | 0
}
