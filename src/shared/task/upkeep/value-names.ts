import { mapStrings, ofEach } from '../../records.ts'
import type { DrawSpec } from '../draw.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { hasVariables } from '../expressions/template-text.ts'
import { EXPRESSIONS } from '../masking.ts'
import type { StepSpec } from '../task.ts'
import type { Surroundings } from './carried-values.ts'

/** Finds and changes the names in variables, such as `step.token` and `users.name`, in any part of a task. */

const NAMES = /'[^']*'|"[^"]*"|(?<![^\s(])([A-Za-z_][\w-]*\.[^\s().]+)/g
const STEP = 'step.'

/** The fields of an extracted value follow it. */
export function withValueNames<T>(value: T, rename: (name: string) => string | undefined): T {
  return mapStrings(value, (text) =>
    text.replace(EXPRESSIONS, (_, inner: string) => {
      const renamed = inner.replace(NAMES, (whole, name?: string) =>
        name === undefined ? whole : (rename(name) ?? name),
      )
      return `{{${renamed}}}`
    }),
  )
}

export function valueNamesIn(value: unknown): string[] {
  const names: string[] = []
  withValueNames(value, (name) => void names.push(name))
  return names
}

/** The names in a value, with those from which its drawn values are made. */
export function namesBehind(value: unknown, draw: DrawSpec = {}): Set<string> {
  const names = new Set(valueNamesIn(value))
  for (const name of names)
    if (name.startsWith('draw.')) for (const inner of valueNamesIn(draw[name.slice('draw.'.length)])) names.add(inner)
  return names
}

/** `users` for `users.name`. */
export function groupOf(name: string): string {
  return name.split('.', 1)[0]!
}

/**
 * Hides the templates of unique values, so that a recorded one with the same name and template gets a name of its own.
 * Otherwise two objects would get the same id, or one write would prove another.
 * @param also drawn values too. Those of different scenarios are drawn separately anyway.
 */
export function withoutLikeValues(values: Required<Surroundings>, also?: 'draw'): Surroundings {
  const vars = ofEach(values.vars, (text) => (hasVariables(text) ? '' : text))
  return { ...values, vars, draw: also === undefined ? values.draw : ofEach(values.draw, () => '') }
}

/** Without `step.` in front. */
export function stepValueNames(value: unknown): string[] {
  return valueNamesIn(value).flatMap((name) => (name.startsWith(STEP) ? [name.slice(STEP.length)] : []))
}

/** The extraction of a value, with those of its fields. */
export function extractionsOf({ extract = {} }: StepSpec, name: string): Record<string, string> {
  return Object.fromEntries(Object.entries(extract).filter(([one]) => fieldOwner(one) === name))
}

export function extractedBy({ extract = {} }: StepSpec): string[] {
  return [...new Set(Object.keys(extract).map(fieldOwner))]
}

/** @param rename returns null for a value that the step shall no longer extract. */
export function withExtractions(step: StepSpec, rename: (name: string) => string | null): StepSpec {
  const { extract = {}, ...rest } = step
  const entries = Object.entries(extract).flatMap(([whole, expression]) => {
    const name = rename(fieldOwner(whole))
    return name === null ? [] : [[name + whole.slice(fieldOwner(whole).length), expression] as const]
  })
  return entries.length === 0 ? rest : { ...step, extract: Object.fromEntries(entries) }
}
