import {
  FAILED_REQUESTS,
  isK6Metric,
  ITERATION_DURATION,
  SUMMARY_METRICS,
  typeOfK6Metric,
} from '../../../shared/task/thresholds/k6-metrics.ts'
import { ofEach } from '../../../shared/records.ts'
import { MASK } from '../../../shared/task/masking.ts'
import { usesOtherProtocols, scenarioName, scenarioOptions } from '../../../shared/task/script.ts'
import { parseTaggedMetric, type TaggedMetric } from '../../../shared/task/thresholds/tagged-metric.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import type { ScriptMetric, ScriptTags } from '../../script/host.ts'
import { writtenThresholds } from '../../../shared/task/thresholds/written-thresholds.ts'
import { HTTP_METRICS } from '../../../shared/task/thresholds/http-metrics.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** These are always measured, also without a threshold. */
const KNOWN = new Set([FAILED_REQUESTS, ITERATION_DURATION, 'vus', 'vus_max'])

/**
 * Metrics that are only measured because a threshold or `handleSummary()` names them: those with tags, such as
 * `checks{group:::checkout}`, and some built-in metrics of k6.
 */
export class ThresholdMetrics {
  readonly #byMetric = new Map<string, { kind: ScriptMetric; tags: TaggedMetric['tags'] }[]>()
  /** Tags that all values have. */
  readonly #common: ScriptTags

  constructor({ thresholds, tags, script }: Pick<Workload, 'thresholds' | 'tags' | 'script'>) {
    this.#common = { ...unmaskedTags(tags, script), scenario: scenarioName(script ?? {}) }
    if (usesOtherProtocols(script)) for (const name of HTTP_METRICS) this.#measure({ name, metric: name, tags: [] })
    for (const text of new Set([...thresholds, ...(script?.wholeThresholds ?? [])])) {
      const parsed = parseThreshold(text)
      const named = parsed.ok && parsed.threshold.step !== undefined ? parseTaggedMetric(parsed.threshold.step) : null
      if (named !== null) this.#add(named)
    }
    for (const [written, conditions] of writtenThresholds(script?.options?.['thresholds'])) {
      const named = conditions.length === 0 ? parseTaggedMetric(written) : null
      if (named !== null && (named.tags.length > 0 || SUMMARY_METRICS.includes(named.name))) this.#add(named)
    }
    const mentions = (word: string): boolean => Object.values(script?.modules ?? {}).some((text) => text.includes(word))
    if (mentions('handleSummary'))
      for (const name of SUMMARY_METRICS.filter(mentions)) this.#add(parseTaggedMetric(name)!)
  }

  /** Most runs need none of these metrics. */
  get isEmpty(): boolean {
    return this.#byMetric.size === 0
  }

  /** Whether the values of a metric are needed. */
  has(metric: string): boolean {
    return this.#byMetric.has(metric)
  }

  /**
   * Calls `record` for each metric whose tags match those of a value.
   * @param tags later ones take precedence.
   */
  forEach(metric: string, tags: readonly (ScriptTags | null)[], record: (kind: ScriptMetric) => void): void {
    for (const { kind, tags: wanted } of this.#byMetric.get(metric) ?? []) {
      if (wanted.every(([name, value]) => valueOf(name, [this.#common, ...tags]) === value)) record(kind)
    }
  }

  /** The metrics that a value without tags of its own belongs to. */
  of(metric: string): ScriptMetric[] {
    const kinds: ScriptMetric[] = []
    this.forEach(metric, [], (kind) => kinds.push(kind))
    return kinds
  }

  #add({ name, metric, tags }: TaggedMetric): void {
    const isOwn = !isK6Metric(metric)
    // Metrics without tags that the script records itself are measured anyway.
    if (tags.length === 0 && (isOwn || KNOWN.has(metric) || /^(ws|grpc)_/.test(metric))) return
    this.#measure({ name, metric, tags })
  }

  #measure({ name, metric, tags }: TaggedMetric): void {
    const type = typeOfK6Metric(metric)
    const wanted = this.#byMetric.get(metric) ?? []
    if (wanted.some(({ kind }) => kind.name === name)) return
    this.#byMetric.set(metric, [...wanted, { kind: { name, type, isTime: type === 'trend' }, tags }])
  }
}

/** Removes the scenario's tags from a task's tags, because k6 applies them only within iterations. */
export function withoutScenarioTags<T extends Workload>(spec: T): T {
  if (spec.script === undefined) return spec
  const ofScenario = Object.keys(Object(scenarioOptions(spec.script)['tags']) as object)
  const ofScript = Object(spec.script.options?.['tags']) as Record<string, string | undefined>
  const tags = Object.entries(spec.tags ?? {}).flatMap(([name, value]): [string, string][] => {
    const own = ofScenario.includes(name) ? ofScript[name] : value
    return own === undefined ? [] : [[name, own]]
  })
  return { ...spec, tags: Object.fromEntries(tags) }
}

/** A tag with a secret is masked in the task. Thresholds need its real value, which is in the script's options. */
function unmaskedTags(tags: Workload['tags'], script: Workload['script']): ScriptTags {
  if (script === undefined) return tags
  const written = { ...(script.options?.['tags'] as ScriptTags), ...(scenarioOptions(script)['tags'] as ScriptTags) }
  return ofEach(tags, (value, name) => (value === MASK ? written[name] : value))
}

function valueOf(name: string, sources: readonly (ScriptTags | null)[]): string | undefined {
  for (let i = sources.length - 1; i >= 0; i--) {
    const value = sources[i]?.[name]
    if (value !== undefined && value !== null) return `${value as string}`
  }
  return undefined
}
