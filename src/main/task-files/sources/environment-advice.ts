import type { Imported } from '../../../shared/contract/contract.ts'
import { isCollectionFormat } from '../../../shared/imports/collection-formats.ts'
import { asksForServer, asksForValue } from '../../../shared/imports/reasons.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'

/** Each costs an import. */
const MAX_OFFERED = 10

/**
 * Which environments could give a collection the variable that it lacks, as a part of a hint. Null once the user has
 * chosen one, because another would lead to another server.
 * @param lacking the label of a note, which begins with that variable.
 * @param env the values of `--env`.
 * @param importWith imports the collection with one of its environments.
 */
export async function environmentAdvice(
  { format, namedEnvironments: names = [], environment }: Imported,
  lacking: string,
  env: readonly string[],
  importWith: (name: string) => Promise<Imported>,
): Promise<string | null> {
  if (environment !== undefined || env.some((one) => !one.includes('='))) return null
  if (names.length === 0) return `${isCollectionFormat(format) ? 'an' : 'the exported'} environment (--env FILE)`
  const [variable] = /\{\{[^{}]*\}\}/.exec(lacking) ?? []
  const lacks = ({ what, sentence }: Imported['skipped'][number]): boolean =>
    (what === lacking || what === variable) && (asksForValue(sentence) || asksForServer(sentence))
  const flags: string[] = []
  for (const name of names.slice(0, MAX_OFFERED)) {
    const other = await importWith(name).catch(() => null)
    if (other?.skipped.some(lacks) === false) flags.push(`--env ${quoteForAnyShell(name)}`)
  }
  if (flags.length === 0) return null
  return `an environment of the collection (${flags.join(', ')}${names.length > MAX_OFFERED ? ', …' : ''})`
}
