import type { ScriptSpec } from '../../shared/task/script.ts'
import { record, text } from '../imports/common/foreign.ts'
import { ImportNotes } from '../imports/common/notes.ts'
import { k6Thresholds } from '../imports/formats/k6-options.ts'

/** Adapts the data for `handleSummary()` to the script, which looks values up under the names that it has written. */

type Fields = Record<string, unknown>

/** @param data the results in the format of k6. */
export function summaryForScript(data: unknown, { options = {}, setupData }: ScriptSpec): Fields {
  const { metrics, options: shown, ...others } = record(data)
  const { summaryTrendStats, thresholds } = options
  const named = Object.entries(record(metrics)).map(([name, metric]): [string, unknown] => [
    name,
    withWrittenThresholds(name, record(metric), record(thresholds)[name]),
  ])
  return {
    ...others,
    options: { ...record(shown), ...(Array.isArray(summaryTrendStats) ? { summaryTrendStats } : {}) },
    metrics: Object.fromEntries(named),
    ...(setupData === undefined ? {} : { setup_data: JSON.parse(setupData) as unknown }),
  }
}

/**
 * Names the thresholds of a metric as in the script: `p(95)<500` instead of `p95<500ms`. Those from flags keep their names.
 * @param written the thresholds of this metric in the options.
 */
function withWrittenThresholds(name: string, metric: Fields, written: unknown): Fields {
  if (metric['thresholds'] === undefined || written === undefined) return metric
  const results = { ...record(metric['thresholds']) }
  for (const condition of [written].flat()) {
    const expression = text(condition) ?? text(record(condition)['threshold']) ?? ''
    // One condition of k6 can be two of ours: an exact value is a lower and an upper limit.
    const ours = [name, withoutScenario(name)]
      .flatMap((one) => k6Thresholds({ [one]: expression }, new ImportNotes(), true).thresholds)
      .filter((one) => Object.hasOwn(results, one))
    if (ours.length === 0) continue
    const ok = ours.every((one) => record(results[one])['ok'] === true)
    for (const one of ours) delete results[one]
    results[expression] = { ok }
  }
  return { ...metric, thresholds: results }
}

/** The threshold of a scenario does not contain its name. */
function withoutScenario(metric: string): string {
  return metric.replace(/\{scenario:[^,}]*\}$/, '').replace(/,scenario:[^,}]*\}$/, '}')
}
