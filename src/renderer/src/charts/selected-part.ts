import { unitPer, type ShownUnit } from '../../../shared/format.ts'
import type { ThresholdResult } from '../../../shared/results/summary.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { coversLogin, EACH_TRANSACTION, formatThreshold } from '../../../shared/task/thresholds/threshold.ts'
import { loginSteps } from '../../../shared/task/thresholds/login-steps.ts'
import { rateUnit } from '../../../shared/task/steps/steps.ts'
import type { RunCharts } from './run-charts.ts'
import { scenarioNamed } from '../../../shared/task/parts.ts'

/** What the charts need to know of the selected step or scenario, or else of the whole run. */

type Selection = Pick<RunCharts, 'view' | 'scenario' | 'part' | 'period'>
type Goal = Pick<ThresholdResult, 'expression' | 'ok'>

/** A step is measured in requests. A transaction, and whatever has steps or a script, is measured in iterations. */
export function unitOfSelection({ view, part, period }: Selection): { base: 'req/s' | 'iter/s'; shown: ShownUnit } {
  const { spec } = view.value.run
  const { scenario, step, transaction } = part.value
  const own = scenarioNamed(spec, scenario)
  const ofPart = step === undefined ? (own?.steps ?? spec.script) !== undefined : transaction === true
  const base = scenario === undefined && step === undefined ? rateUnit(spec) : ofPart ? 'iter/s' : 'req/s'
  return { base, shown: unitPer(base, period.value) }
}

/** The thresholds that apply to the selection, written without its name. */
export function goalsOfSelection({ view, scenario, part }: Selection): Goal[] {
  const { step, transaction } = part.value
  const { spec } = view.value.run
  const ofLogin = loginSteps(scenarioNamed(spec, part.value.scenario) ?? spec).get(step ?? '')
  const named = (results: readonly Goal[], name: string | undefined): Goal[] =>
    results.flatMap(({ expression, ok }) => {
      const parsed = parseThreshold(expression)
      if (!parsed.ok) return []
      const { step: of, ...threshold } = parsed.threshold
      const applies =
        of === name ||
        (transaction === true ? of === EACH_TRANSACTION : ofLogin && coversLogin(parsed.threshold, ofLogin))
      return applies ? [{ expression: formatThreshold(threshold), ok }] : []
    })
  return [
    ...named(view.value.thresholds, step ?? part.value.scenario),
    ...named(scenario.value?.thresholds ?? [], step),
  ]
}
