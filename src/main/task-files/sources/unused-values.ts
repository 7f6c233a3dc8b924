import type { Imported } from '../../../shared/contract/contract.ts'
import { COLLECTION_FORMATS } from '../../../shared/imports/collection-formats.ts'
import { hasCode } from '../../../shared/task/code.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { flaggedData, type DataFlags } from './data-flags.ts'

/** Finds the values of `--env` and `--csv` that have no effect. Any mention of a name counts as a use. */

const WITH_VARIABLES: readonly Imported['format'][] = [
  'postman',
  'insomnia',
  'artillery',
  'jmeter',
  'taurus',
  ...COLLECTION_FORMATS,
]

/**
 * Whether an import may use one of these variables. Most values are written into its requests or its load.
 * @param names empty if they are not known.
 * @param texts the imported file, and the others that were read for it.
 */
export function mayUse({ format, spec }: Imported, names: readonly string[], texts: readonly string[]): boolean {
  if (!WITH_VARIABLES.includes(format)) return names.some((name) => Object.hasOwn(spec.env ?? {}, name))
  const mention = new RegExp(`(?<!\\w)(?:${names.map(escaped).join('|')})(?!\\w)`)
  return [...Object.keys(spec.env ?? {}), ...(spec.imported?.fixed ?? []), ...texts].some((text) => mention.test(text))
}

/** The names of the files of `--csv` that the task does not read. */
export function unusedData(spec: TaskSpec, flags: DataFlags): string[] {
  if (flags.csv === undefined || hasCode(spec)) return []
  const written = JSON.stringify({ ...spec, data: null, name: null })
  return Object.keys(flaggedData(flags)).filter((name) => !new RegExp(`[{( "]${escaped(name)}[.} ]`).test(written))
}
