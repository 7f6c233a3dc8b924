import { msg } from '../../../../shared/messages/en/imports.ts'
import { refusal } from '../../common/notes.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanElement } from '../document/plan.ts'
import { scriptNamesOf, type ScriptNames } from '../scripts/script-names.ts'
import type { Survey } from '../scripts/survey.ts'
import { phaseOf } from '../scripts/thread-code.ts'
import type { PlanValues } from '../variables/values.ts'
import { isScript } from '../document/element-kinds.ts'

interface Parts {
  elements: readonly PlanElement[]
  survey: Survey
  values: PlanValues
  notes: PlanNotes
}

/**
 * JMeter reads the settings of a thread group when it begins, so an earlier group can decide them. A task has its load
 * before anything runs. Throws AppError `bad-input` unless the value is known by then, or the user gives it. A script
 * that may set any property is reported.
 * @param inside the elements that a thread group executes.
 */
export function requireKnownLoads(
  { elements, survey, values, notes }: Parts,
  isSerial: boolean,
  inside: (group: PlanElement) => PlanElement[],
): void {
  const ordered = elements.filter((one) => phaseOf(one) >= 0).sort((one, other) => phaseOf(one) - phaseOf(other))
  for (const [place, group] of ordered.entries()) {
    const earlier = ordered
      .slice(0, place)
      .filter((other) => isSerial || phaseOf(other) < phaseOf(group))
      .flatMap(inside)
    for (const name of survey.names([group], 'propertyReads').named) {
      if (values.isGiven(name)) continue
      const setter = earlier.find((element) => setsProperty(element, name, survey))
      if (setter !== undefined) {
        const about = { name, group: group.name, setter: setter.place }
        throw refusal(msg('jmeter.computedLoad', about), msg('jmeter.giveLoad', { name }))
      }
      const open = earlier.find((element) => computedBy(element, survey).some((start) => name.startsWith(start)))
      if (open !== undefined) notes.skip(`${group.name}: ${name}`, 'open-property', { name, setter: open.place })
    }
  }
}

/** A script counts whether it can be translated or not. */
function setsProperty(element: PlanElement, name: string, survey: Survey): boolean {
  // `'users_' + group` is meant for `users_shop`, but `'user' + i` hardly for `users`.
  if (computedBy(element, survey).some((start) => /[_.-]$/.test(start) && name.startsWith(start))) return true
  if (!survey.isUntranslated(element)) return survey.names([element], 'propertyWrites').named.has(name)
  return namesOf(element, survey).some((one) => one.propertyWrites.includes(name))
}

function computedBy(element: PlanElement, survey: Survey): string[] {
  const ofFunctions = element.properties
    .settingTexts()
    .join('\n')
    .matchAll(/\$\{__setProperty\(([^$,()]*)\$\{/g)
  return [
    ...namesOf(element, survey).flatMap((one) => one.computedProperties),
    ...[...ofFunctions].map(([, start]) => start!),
  ]
}

function namesOf(element: PlanElement, survey: Survey): ScriptNames[] {
  return scriptNamesOf(element, isScript(element) ? survey.script(element).original : undefined)
}
