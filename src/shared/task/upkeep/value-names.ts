import { mapStrings } from '../../records.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { EXPRESSIONS } from '../masking.ts'
import type { StepSpec } from '../task.ts'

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
