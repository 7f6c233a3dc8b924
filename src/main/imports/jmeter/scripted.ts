import type { PlanElement } from './plan.ts'
import { plainScript } from './scripts.ts'
import type { PlanValues } from './values.ts'

/**
 * If scripts set a variable to different values, defines a separate variable for the value that this request sees, and
 * returns its name. The nearest script runs last, so its value wins. Returns null if no script in scope sets the
 * variable, or if all scripts set the same value.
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
