import { holdsWithoutValue, parseCondition } from '../../../../shared/task/expressions/condition.ts'
import { textsOf } from '../../../../shared/task/expressions/expression-text.ts'
import { mapComparison } from '../../../../shared/task/expressions/map-texts.ts'
import { stepValuesIn } from '../../../../shared/task/values/expression-variables.ts'
import { valueFits } from '../../measure/comparisons.ts'
import { compileText, compileWithValues } from '../../request/expression-values.ts'
import type { ValueSources } from '../../request/variables.ts'
import type { Flight } from '../state/flight.ts'
import type { Iteration } from '../state/iteration.ts'

/** The values that the expressions of a task with steps can use. */
export interface IterationValues extends ValueSources {
  /** Makes `step` and the drawn values refer to this flight, or to the main one of this iteration. */
  enter?: ((of: Flight | Iteration) => void) | undefined
  /** Returns the flight that was entered last. */
  entered?: (() => Flight | null) | undefined
}

/**
 * If a value on either side is missing, only `!=` and `not …` hold. The text must have been parsed before.
 * @param placeOf index of an extracted value.
 */
export function compileCondition(
  text: string,
  placeOf: (name: string) => number,
  sources: IterationValues,
): (iteration: Iteration) => boolean {
  const parsed = parseCondition(text)
  if (!parsed.ok) throw new Error(parsed.problem.message)
  const { name, isVariable, comparison } = parsed.condition
  const variant = compileWithValues(comparison, mapComparison, sources, valueFits)
  const fixed = variant === null ? valueFits(comparison) : null
  const wanted = !holdsWithoutValue(parsed.condition)
  const place = placeOf(name)
  const variable = isVariable ? compileText(`{{${name}}}`, 'text', sources) : null
  // An empty cell is how a data file says that a row has no value.
  const isEmptyMissing = isVariable === true && comparison.operator.endsWith('exists')
  const needs = textsOf(comparison, mapComparison).flatMap(stepValuesIn).map(placeOf)
  return (iteration) => {
    const { values, n } = iteration
    sources.enter?.(iteration)
    const value = variable === null ? values.get(place) : variable.text(n)
    if (value == null || (isEmptyMissing && value === '') || needs.some((at) => values.get(at) === null)) return !wanted
    return (fixed ?? variant?.(n))?.(value) === wanted
  }
}
