import { msg } from '../../../shared/messages/en/imports.ts'
import { refusal } from '../common/notes.ts'
import type { PlanElement } from './document/plan.ts'
import { scriptNamesOf } from './script-names.ts'
import type { Survey } from './survey.ts'
import { phaseOf } from './thread-code.ts'
import type { PlanValues } from './values.ts'

/**
 * JMeter reads the settings of a thread group when it begins, so an earlier group can decide them. A task has its load
 * before anything runs. Throws AppError `bad-input` unless the value is known by then, or the user gives it.
 * @param inside the elements that a thread group executes.
 */
export function requireKnownLoads(
  { elements, survey, values }: { elements: readonly PlanElement[]; survey: Survey; values: PlanValues },
  isSerial: boolean,
  inside: (group: PlanElement) => PlanElement[],
): void {
  const ordered = elements.filter((one) => phaseOf(one) >= 0).sort((one, other) => phaseOf(one) - phaseOf(other))
  for (const [place, group] of ordered.entries()) {
    const earlier = ordered.slice(0, place).filter((other) => isSerial || phaseOf(other) < phaseOf(group))
    for (const name of survey.names([group], 'propertyReads').named) {
      if (values.foreseen.properties.has(name) || values.isGiven(name)) continue
      const setter = earlier.flatMap(inside).find((element) => setsProperty(element, name, survey))
      if (setter === undefined) continue
      const about = { name, group: group.name, setter: setter.place }
      throw refusal(msg('jmeter.computedLoad', about), msg('jmeter.giveLoad', { name }))
    }
  }
}

/** A script counts whether it can be translated or not. */
function setsProperty(element: PlanElement, name: string, survey: Survey): boolean {
  if (!survey.isUntranslated(element)) return survey.names([element], 'propertyWrites').named.has(name)
  return scriptNamesOf(element, survey.script(element).original).some((one) => one.propertyWrites.includes(name))
}
