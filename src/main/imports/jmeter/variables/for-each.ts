import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from './values.ts'

/** The variables that ForEach controllers go through: `id_1`, `id_2`, … */

export function firstOfLoop(element: PlanElement, values: PlanValues): string {
  return `${inputOf(element)}_${values.number(element.properties.text('ForeachController.startIndex'), 0) + 1}`
}

/**
 * A name for the list of all values, `id all`. Null if the controller takes only a part of them, or if its requests are
 * not part of the flow.
 */
export function listOfLoop(element: PlanElement, values: PlanValues): string | null {
  for (let at = element.parent; at !== null; at = at.parent)
    if (/^(?:SetupThreadGroup|PostThreadGroup)$/.test(at.type)) return null
  const input = inputOf(element)
  const end = element.properties.text('ForeachController.endIndex').trim()
  const isWhole = firstOfLoop(element, values) === `${input}_1` && (end === '' || end === `\${${input}_matchNr}`)
  return isWhole ? `${input} all` : null
}

/** The variable that has to be extracted for a ForEach controller; none for other elements. */
export function usedByLoop(element: PlanElement, values: PlanValues): string[] {
  return element.type === 'ForeachController' ? [listOfLoop(element, values) ?? firstOfLoop(element, values)] : []
}

function inputOf({ properties }: PlanElement): string {
  return properties.text('ForeachController.inputVal').trim()
}
