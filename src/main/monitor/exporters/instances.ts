import { groupBy, type Labels, type Metrics } from './raw-series.ts'

/** Bounds the memory if a source keeps inventing instances. */
const MAX_REMEMBERED = 10_000

/** Tells apart the processes whose metrics come from one source, such as a Prometheus server. */
export class Instances {
  private readonly firstJobs = new Map<string, string>()

  /** By the name of the instance, which is empty for an exporter that is read directly. */
  split(metrics: Metrics): Map<string, Metrics> {
    return groupBy(metrics, metrics.keys(), (labels) => this.nameOf(labels))
  }

  private nameOf(labels: Labels): string {
    // Prometheus renames the labels that a collector passes on for the services behind it.
    const instance = labels.exported_instance ?? labels.instance
    if (!instance) return ''
    const job = (labels.exported_instance && labels.exported_job) || labels.job || ''
    // Where instances are named after their host, several jobs share one name.
    if (!this.firstJobs.has(instance) && this.firstJobs.size < MAX_REMEMBERED) this.firstJobs.set(instance, job)
    return this.firstJobs.get(instance) === job ? instance : `${instance} ${job}`
  }
}
