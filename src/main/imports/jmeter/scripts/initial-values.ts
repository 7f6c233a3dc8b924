import { quoted } from '../code/written-code.ts'
import type { PlanCode } from './plan-code.ts'

/** The user defined variables and the properties that the code of a thread begins with. */

/** JMeter defines these itself. */
export const START_VARIABLES: Readonly<Record<string, string>> = {
  'START.MS': '${__time()}',
  'START.YMD': '${__time(yyyyMMdd)}',
  'START.HMS': '${__time(HHmmss)}',
  'TESTSTART.MS': '${__time()}',
}

/** The user defined variables that code has to evaluate, because they are read or have an effect. */
export function computedDefinitions(plan: PlanCode): string[] {
  const { values, survey } = plan.parts
  return [...values.definitions].flatMap(([name, text]) =>
    values.initial(name) === null && survey.text(text).ok && (plan.isRead(name) || plan.isComputed(text, false))
      ? [name]
      : [],
  )
}

/**
 * `collection` is for `code.variables`, and `definitions` are statements.
 * @param scripts the code of the scenario.
 * @param lacking receives the variables that cannot be evaluated.
 */
export function initialValues(
  plan: PlanCode,
  scripts: string,
  sent: ReadonlySet<string>,
  lacking: Set<string>,
): { collection: Record<string, string>; definitions: string[] } {
  const { values, survey } = plan.parts
  const collection = new Map<string, string>()
  const definitions: string[] = []
  const seen = new Set<string>()
  const define = (name: string): void => {
    const text = values.definitions.get(name)
    if (text === undefined || seen.has(name)) return
    seen.add(name)
    const value = values.initial(name)
    if (value !== null) return void collection.set(name, `{{${values.constant(name, value)}}}`)
    const code = survey.text(text, name)
    if (!code.ok) return void lacking.add(name)
    for (const other of code.reads ?? values.namesIn(text)) define(other)
    definitions.push(plan.call('defineOnce', quoted(name), `() => ${plan.use(code)}`))
    for (const stored of code.writes?.map(quoted) ?? [])
      definitions.push(plan.call('defineOnce', stored, `() => ${plan.call('variable', stored)}`))
  }
  const computed = computedDefinitions(plan)
  for (const name of values.definitions.keys()) {
    const isNeeded =
      plan.reads.isOpen ||
      (plan.readByCode.has(name) && scripts.includes(name)) ||
      sent.has(name) ||
      computed.includes(name)
    if (isNeeded || plan.isInList(name)) define(name)
  }
  const { named, isOpen } = survey.names(plan.parts.elements, 'propertyReads')
  for (const name of isOpen ? values.propertyNames() : named) {
    const variable = isOpen || plan.readByCode.has(`props.${name}`) ? values.initialProperty(name) : null
    if (variable !== null) collection.set(`props.${name}`, `{{${variable}}}`)
  }
  for (const name of plan.environment) collection.set(`env.${name}`, `{{${values.ofMachine(name)}}}`)
  return { collection: Object.fromEntries(collection), definitions }
}
