import type { Imported, ImportInput } from '../../../shared/contract/contract.ts'
import { environmentOf, typedProperties } from '../../../shared/imports/properties.ts'
import { hasReason } from '../../../shared/imports/reasons.ts'

/** Adds an empty line for each name that the text lacks. */
export function withPropertyLines(text: string, names: readonly string[]): string {
  const known = new Map(typedProperties(text))
  const added = [...new Set(names)].flatMap((name) => (known.has(name) ? [] : `${name}=`))
  return [text.trim(), ...added].join('\n').trim()
}

/** The properties whose values an import has inserted, or has missed. */
export function propertiesOfImport({ spec, skipped }: Imported): string[] {
  const missed = skipped.flatMap(({ what, sentence }) =>
    hasReason(sentence, 'lost-property', 'open-property', 'no-number', 'taken-as-unset', 'processor-variable')
      ? String(sentence.params['name'] ?? what)
      : [],
  )
  return [...new Set([...missed, ...(spec.imported?.fixed ?? [])])]
}

/** Returns the `environments` field of an import, with the properties that have a value. These come last, so they win. */
export function withProperties(
  environments: readonly string[] = [],
  properties = '',
): Pick<ImportInput, 'environments'> {
  const given = typedProperties(properties).filter(([, value]) => value !== '')
  return given.length === 0 ? {} : { environments: [...environments, environmentOf(given)] }
}
