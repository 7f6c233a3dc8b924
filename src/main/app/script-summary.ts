import type { ScriptSpec } from '../../shared/task/script.ts'
import { record, text } from '../imports/common/foreign.ts'
import { ImportNotes } from '../imports/common/notes.ts'
import { k6Thresholds } from '../imports/formats/k6-options.ts'
import { withoutScenario } from '../../shared/task/thresholds/scenario-thresholds.ts'

type Fields = Record<string, unknown>

/**
 * Builds the argument of a script's `handleSummary()`. It takes the results of the run and adds three things from the
 * script: the return value of `setup()`, the options for summaries, and the thresholds as the script wrote them.
 * @param data the results of the run, as `k6DataOf()` returns them.
 */
export function summaryForScript(data: unknown, { options = {}, setupData }: ScriptSpec): Fields {
  const { metrics, options: shown, ...others } = record(data)
  const { summaryTrendStats, summaryTimeUnit, thresholds } = options
  const named = Object.entries(record(metrics)).map(([name, metric]): [string, unknown] => [
    name,
    withWrittenThresholds(name, record(metric), record(thresholds)[name]),
  ])
  return {
    ...others,
    options: {
      ...record(shown),
      ...(Array.isArray(summaryTrendStats) ? { summaryTrendStats } : {}),
      ...(typeof summaryTimeUnit === 'string' ? { summaryTimeUnit } : {}),
    },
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
    // One threshold of k6 can become two: `count==4` becomes `count>=4` and `count<=4`.
    const ours = [name, withoutScenario(name).metric]
      .flatMap((one) => k6Thresholds({ [one]: expression }, new ImportNotes(), true).thresholds)
      .filter((one) => Object.hasOwn(results, one))
    if (ours.length === 0) continue
    const ok = ours.every((one) => record(results[one])['ok'] === true)
    for (const one of ours) delete results[one]
    results[expression] = { ok }
  }
  return { ...metric, thresholds: results }
}
