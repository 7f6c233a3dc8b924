import { withPodLimits } from './pod-limits.ts'
import { groupBy, type Labels, type Metrics } from './raw-series.ts'
import { KNOWN_NAMES } from './recognize.ts'

/** Bounds the memory if a source keeps inventing instances. */
export const MAX_INSTANCES = 10_000

/** The OpenTelemetry Collector and the Pushgateway have one of these for each service behind them. */
export const SERVICE_MARKS: readonly string[] = ['target_info', 'push_time_seconds']
const NAMES_OF_SERVICES = new Set([...KNOWN_NAMES, ...SERVICE_MARKS])

/** Tells apart the processes whose metrics come from one source, such as a Prometheus server or a collector. */
export class Instances {
  private readonly firstJobs = new Map<string, string>()
  private readonly services = new Set<string>()
  private readonly jobLabel: string

  /** Prometheus has labels of its own, and renames those that a collector passes on for the services behind it. */
  constructor(isPrometheus: boolean) {
    this.jobLabel = isPrometheus ? 'exported_job' : 'job'
  }

  /** Whether the source passes on the metrics of other services. */
  get hasServices(): boolean {
    return this.services.size > 0
  }

  /** A label `job` can also name a background job, so only those count that have known metrics. */
  findServices(samples: ReadonlyMap<string, readonly { labels: Labels }[]>): void {
    for (const [name, named] of samples) {
      if (!NAMES_OF_SERVICES.has(name)) continue
      for (const { labels } of named) {
        const job = labels[this.jobLabel]
        if (job && this.services.size < MAX_INSTANCES) this.services.add(job)
      }
    }
  }

  isOfService(labels: Labels): boolean {
    return this.services.has(labels[this.jobLabel] ?? '')
  }

  /** By the name of the instance, which is empty for an exporter that is read directly. */
  split(metrics: Metrics): Map<string, Metrics> {
    const joined = withPodLimits(metrics)
    return groupBy(joined, joined.keys(), (labels) => this.nameOf(labels))
  }

  nameOf(labels: Labels): string {
    const instance = labels.exported_instance ?? labels.instance
    const isNamed = labels.exported_instance || (this.jobLabel === 'job' && instance)
    // A service without `service.instance.id` has only a job.
    if (!isNamed && this.isOfService(labels)) return `${instance ?? ''} ${labels[this.jobLabel]}`.trim()
    if (!instance) return this.jobLabel === 'job' ? '' : (labels.job ?? '')
    const job = (labels.exported_instance && labels.exported_job) || labels.job || ''
    // Where instances are named after their host, several jobs share one name.
    if (!this.firstJobs.has(instance) && this.firstJobs.size < MAX_INSTANCES) this.firstJobs.set(instance, job)
    return this.firstJobs.get(instance) === job ? instance : `${instance} ${job}`
  }
}
