import { parseExtraction } from '../../../../shared/task/expressions/extraction.ts'
import { isField } from '../../../../shared/task/expressions/field-names.ts'
import { withVariables } from '../../common/check-variables.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { isValidExtraction } from '../../common/selectors.ts'
import type { PlanElement } from '../document/plan.ts'
import { rulesOf, type Rule } from './extractor-rules.ts'
import { noteFiles } from './sub-samples.ts'
import type { PlanValues } from '../variables/values.ts'

/** Post-processors, which take values from a response. */

/** A value that a request takes from its response. */
export interface Extracted {
  /** The variable of the plan. */
  name: string
  /** The extraction in the syntax of task steps; null if Stampede has no equivalent. */
  expression: string | null
  element: PlanElement
}

/** JMeter numbers several matches, and the groups of an expression: `id_1`, `id_g1`. `id all` is the list of all. */
const NUMBERED = /^(.*?)(?:_g(\d+)|_(\d+)| all)$/s

/** The variables that a plan uses, grouped by the name that the extractor sets: `id` → `id`, `id_1`, `id_g1`. */
export type UsedNames = ReadonlyMap<string, readonly string[]>

export function usedNames(names: Iterable<string>): UsedNames {
  const used = new Map<string, string[]>()
  for (const name of new Set(names))
    for (const base of new Set([name, NUMBERED.exec(name)?.[1] ?? name]))
      used.set(base, [...(used.get(base) ?? []), name])
  return used
}

/** The variables that these elements set, limited to those that the plan uses. */
export function extractedBy(scope: readonly PlanElement[], values: PlanValues, used: UsedNames): Extracted[] {
  return scope.flatMap((element) =>
    usedRules(element, values, used).flatMap((rule) =>
      expressionsOf(rule, used.get(rule.name)!, values).map(([name, expression]) => ({
        name,
        element,
        expression: expression !== null && isValidExtraction(expression) ? expression : null,
      })),
    ),
  )
}

function expressionsOf(rule: Rule, names: readonly string[], values: PlanValues): [string, string | null][] {
  const withDefault = (written: string | null, value: string | undefined): string | null =>
    written === null || value === undefined ? written : `${written} or ${JSON.stringify(value)}`
  const own = names.map((name): [string, string | null] => {
    const [, , group, number] = name === rule.name ? [] : (NUMBERED.exec(name) ?? [])
    if (name === `${rule.name} all`) return [name, allMatches(rule)]
    if (isField(values.nameOf(name))) return [name, `group ${group ?? rule.group}`]
    const written = rule.write(group === undefined ? null : Number(group), whichSuffix(Number(number ?? rule.which)))
    return [name, withDefault(written, name === rule.name ? rule.otherwise : undefined)]
  })
  if (!names.some((name) => isField(values.nameOf(name)))) return own
  return [
    [`${rule.name} match`, withDefault(rule.write('all', ' random'), JSON.stringify({ value: rule.otherwise }))],
    ...own,
  ]
}

/** Makes the groups of a random match, such as `item_g1` and `item_g2`, fields of one value, so that they fit together. */
export function joinGroups(elements: readonly PlanElement[], values: PlanValues, used: UsedNames): void {
  const rules = elements.flatMap((element) => rulesOf(element, values))
  for (const [variable, own] of Map.groupBy(rules, ({ name }) => name)) {
    const names = (used.get(variable) ?? []).filter((name) => name === variable || /_g\d+$/.test(name))
    if (names.length < 2 || own.some(({ which, group }) => which !== 0 || group === undefined)) continue
    for (const name of names)
      values.rename(name, `${values.nameOf(`${variable} match`)}.${name.slice(variable.length + 1) || 'value'}`)
  }
}

function usedRules(element: PlanElement, values: PlanValues, used: UsedNames): Rule[] {
  const rules = rulesOf(element, values)
  const needed = rules.filter(({ name }) => used.has(name))
  if (rules.length > 0 && needed.length === 0) element.properties.ignore()
  return needed
}

/**
 * Turns the variables of the plan in an extraction into those of the task. Null if one has no value here.
 * @param marked see `PlanValues.asserted`.
 */
export function withSelectorVariables(expression: string, marked: (text: string) => string | null): string | null {
  if (!expression.includes('${')) return expression
  const pieces = expression
    .split(/(\$\{[^{}]*\})/)
    .map((piece, i, all) => (i % 2 === 0 ? piece : (marked(piece) ?? (all[i - 1]!.endsWith(' or "') ? piece : null))))
  const converted = pieces.includes(null) ? null : withVariables(pieces.join(''))
  return converted !== null && isValidExtraction(converted) ? converted : null
}

/** Reports values that a task cannot extract. */
export function noteMissing(extracted: readonly Extracted[], notes: PlanNotes): void {
  for (const { element, name, expression } of extracted) {
    const place = `${element.type}.useHeaders`
    if (expression === null) {
      notes.needsCode(`${element.place}: ${name}`)
      element.properties.ignore()
    } else if (/^(?:unescaped|as_document)$/.test(element.properties.text(place))) notes.needsCode(element.place)
    noteFiles(element, notes)
  }
}

/** Without a match, JMeter skips the loop over them. */
function allMatches(rule: Rule): string | null {
  const written = rule.write(null, ' all')
  return written?.endsWith(' all') === true && parseExtraction(written).ok ? `${written} or "[]"` : null
}

function whichSuffix(which: number): string {
  return which === 0 ? ' random' : which > 1 ? ` ${which}` : ''
}
