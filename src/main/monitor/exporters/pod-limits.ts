import type { Labels, Metrics, RawSeries } from './raw-series.ts'

/** The limits of containers in kube-state-metrics. */
export const POD_LIMITS = 'kube_pod_container_resource_limits'
/** Our name for them once they have the labels of cAdvisor. */
export const JOINED_LIMITS = `${POD_LIMITS}:joined`

/**
 * Common Helm charts drop cAdvisor's `container_spec_*`, because kube-state-metrics has the limits too. That is another
 * instance, so its limits get the labels of the containers that they belong to.
 */
export function withPodLimits(metrics: Metrics): Metrics {
  const limits = metrics.get(POD_LIMITS)
  if (limits === undefined) return metrics
  const usage = metrics.get('container_cpu_usage_seconds_total') ?? []
  const containers = new Map(usage.map(({ labels }) => [containerOf(labels), labels]))
  // Replicas of kube-state-metrics report the same limits.
  const joined = new Map<string, RawSeries>()
  for (const series of limits) {
    const { resource = '' } = series.labels
    const container = containerOf(series.labels)
    const labels = containers.get(container)
    if (labels) joined.set(`${container} ${resource}`, { ...series, labels: { ...labels, resource } })
  }
  return new Map(metrics).set(JOINED_LIMITS, [...joined.values()])
}

/** Without `honor_labels`, the plain names describe the pod of the exporter. */
function containerOf(labels: Labels): string {
  return ['namespace', 'pod', 'container'].map((name) => labels[`exported_${name}`] ?? labels[name]).join('/')
}
