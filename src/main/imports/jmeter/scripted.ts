import type { PlanElement } from './plan.ts'
import { plainScript } from './scripts.ts'
import type { PlanValues } from './values.ts'

/**
 * Defines the value that a script gives a variable before this request, and returns the name of that definition. Null
 * if no script sets it here, or if all scripts set the same value. The nearest script is executed last.
 *
 * @param scope the elements that apply to the request, the nearest first.
 */
export function scriptedName(name: string, scope: readonly PlanElement[], values: PlanValues): string | null {
  if (!values.hasSeveral(name)) return null
  const setting = scope.filter(
    (element) => /PreProcessor$/.test(element.type) && plainScript(element)?.sets.some((one) => one.name === name),
  )
  const last = setting.findLast(({ parent }) => parent === setting[0]!.parent)
  if (last === undefined) return null
  const ours = `${name} ${last.parent?.name ?? ''}`
  values.define(ours, plainScript(last)!.sets.findLast((one) => one.name === name)!.text)
  return ours
}
