import { objectFields } from '../../../shared/environments/task-urls.ts'
import { undefinedVariables } from '../../../shared/environments/variables.ts'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { isRecord } from '../../../shared/records.ts'
import { flaggedData } from '../sources/data-flags.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { assignDefined, type RawTask } from '../sources/task-source.ts'
import { environmentValue } from '../sources/windows.ts'
import { emptyNames } from './imported-task.ts'

/** Puts the values that a task takes from this machine into it, so that all nodes have the same. */

/** An environment variable is read only if the task uses it. @param given the values of the environment. */
export function readVariables(
  raw: RawTask,
  { variables, given, flags }: { variables: NodeJS.ProcessEnv; given: Record<string, string>; flags: RunFlags },
  warnings: Problem[],
): void {
  const empty = Object.entries(objectFields(raw['env'])).filter(
    ([name, value]) => value === '' && emptyNames(raw).includes(name),
  )
  const written = Object.fromEntries(
    Object.entries(objectFields(raw['env'])).filter(([name]) => !empty.some(([one]) => one === name)),
  )
  const found: Record<string, string> = {}
  for (const [kind, name] of undefinedVariables({ ...raw, env: {} })) {
    const value = kind === 'env' ? environmentValue(name, variables) : undefined
    if (typeof value === 'string') found[name] = value
  }
  if (Object.keys(found).length > 0) raw['env'] = { ...Object.fromEntries(empty), ...found, ...written }
  const isFlagged = (name: string): boolean => flags.env?.some((pair) => pair.startsWith(`${name}=`)) === true
  for (const [name, value] of Object.entries(found))
    if (Object.hasOwn(written, name) && String(written[name]) !== value && !(name in given) && !isFlagged(name))
      warnings.push(problem(`env.${name}`, msg('start.taskValueWins'), msg('start.removeValue', { name })))
}

/** Paths in a task file are relative to that file; paths in flags are relative to the current folder. */
export async function readDataFiles(
  raw: RawTask,
  folder: string,
  flags: RunFlags,
  problems: Problem[],
  notes: Problem[],
): Promise<void> {
  const written = isRecord(raw['data']) ? raw['data'] : {}
  if (Object.keys(written).length === 0 && flags.csv === undefined) return
  const { readData } = await import('../../data/read-data.ts')
  const flagged = flaggedData(flags)
  const others = Object.fromEntries(Object.entries(written).filter(([name]) => !Object.hasOwn(flagged, name)))
  for (const [name, entry] of Object.entries(flagged)) {
    // When --csv replaces a file of the task, its settings still apply, except what was detected in that file.
    const { secret, mode, reuse, cast, trim, hash } = isRecord(written[name]) ? written[name] : {}
    assignDefined(entry, {
      secret,
      reuse,
      cast,
      trim: hash === undefined ? trim : undefined,
      mode: flags.csvMode ?? mode,
    })
  }
  if (flags.csv === undefined)
    for (const entry of Object.values(others).filter(isRecord)) assignDefined(entry, { mode: flags.csvMode })
  raw['data'] = {
    ...(await readData(others, folder, problems, notes)),
    ...(await readData(flagged, process.cwd(), problems, notes)),
  }
}
