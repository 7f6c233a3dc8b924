import { msg } from '../../shared/messages/en/scrape.ts'
import type { Message } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { type Instances, MAX_INSTANCES, SERVICE_MARKS } from './exporters/instances.ts'
import { Processes } from './processes.ts'
import { Pushes, withValue } from './pushes.ts'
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
