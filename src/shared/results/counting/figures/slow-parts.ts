import { roundedFigure } from '../totals/time-figures.ts'
import type { ThresholdResult } from '../../summary.ts'
import { partName } from './threshold-value.ts'
import {
  EACH_TRANSACTION,
  judgeParts,
  type Threshold,
  type ThresholdFigures,
} from '../../../task/thresholds/threshold.ts'
import type { Part } from '../../../task/thresholds/judgement.ts'
import { hasScope, metricOfThreshold } from '../../../task/thresholds/metric-table.ts'
import { parseThreshold } from '../../../task/thresholds/threshold-parser.ts'
import type { NamedWorkload } from '../../../task/workload.ts'

/** The names to which thresholds give a time limit. `undefined` stands for the whole run or scenario. */
type Limited = ReadonlySet<string | undefined>

/**
 * Finds the transactions and scenarios that miss a time limit of the whole run. They can be too rare to change its
 * percentiles. Those with a time limit of their own are meant to differ, and are left out. So is a response time
 * with pauses.
 */
export class SlowParts {
  readonly #ofRun: Limited
  readonly #ofScenarios: ReadonlyMap<string, Limited>

  constructor(thresholds: readonly string[], workloads: readonly NamedWorkload[] = []) {
    this.#ofRun = limitedBy(thresholds)
    this.#ofScenarios = new Map(workloads.map(({ name, spec }) => [name, limitedBy(spec.thresholds)]))
  }

  /** @param without the same figures without the delay of the generators, for which no part is blamed. */
  of(threshold: Threshold, figures: ThresholdFigures, without: ThresholdFigures): Pick<ThresholdResult, 'missedBy'> {
    if ((threshold.step ?? threshold.everyMs) !== undefined || !isTimeLimit(threshold)) return {}
    const parts = figures.parts().filter((one) => threshold.metric !== 'response' || !one.figures.includesPauses)
    const slow = judgeParts(threshold, { ...figures, parts: () => parts }).filter(
      ({ ok, part }) => !ok && !this.#hasOwnLimit(part),
    )
    if (slow.length === 0) return {}
    const delayed = new Set(judgeParts(threshold, without).flatMap(({ ok, part }) => (ok ? [partName(part)] : [])))
    const missedBy = slow
      .filter(({ part }) => !delayed.has(partName(part)))
      .map(({ part, value }) => ({ ...part, value: roundedFigure(value, 'ms') }))
    return missedBy.length === 0 ? {} : { missedBy }
  }

  #hasOwnLimit({ scenario, transaction }: Part): boolean {
    const own = scenario === undefined ? undefined : this.#ofScenarios.get(scenario)
    if (own !== undefined && (own.has(undefined) || this.#ofRun.has(scenario))) return true
    return (
      transaction !== undefined &&
      [transaction, EACH_TRANSACTION].some((name) => this.#ofRun.has(name) || own?.has(name) === true)
    )
  }
}

export function isTimeLimit(threshold: Threshold): boolean {
  const metric = metricOfThreshold(threshold)
  return metric?.kind === 'time' && hasScope(metric, 'transaction') && threshold.operator.startsWith('<')
}

function limitedBy(expressions: readonly string[] = []): Limited {
  const limits = expressions
    .map(parseThreshold)
    .flatMap((one) => (one.ok ? [one.threshold] : []))
    .filter(isTimeLimit)
  // A script names its groups in a tag: `group_duration{group:::shop::checkout}`.
  return new Set(limits.map(({ step }) => /[{,]group:[^,]*::([^,}]+)/.exec(step ?? '')?.[1] ?? step))
}
