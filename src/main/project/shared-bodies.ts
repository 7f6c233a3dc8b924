import { objectFields, type Fields } from '../../shared/environments/task-urls.ts'
import { AppError } from '../../shared/errors.ts'
import { isRecord } from '../../shared/records.ts'
import { EXPRESSIONS } from '../../shared/task/masking.ts'
import { mapRequests } from '../../shared/task/parts.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { openTaskFile, pathFrom, parsedSource, type ListedSource, type Reading, type Source } from './read-file.ts'
import { without, withoutRepeats } from './task-parts.ts'
import type { TaskSecrets } from './task-secrets.ts'

/** Several tasks can send one body file. The edit of one task must not take a value away from the others. */

export interface OtherTask {
  source: ListedSource
  secrets: TaskSecrets
}

export interface BodyEdit {
  /** Of the body file. */
  path: string
  former: string
  body: string
}

/** The keys of these fields are names of values, and so are the texts of the next ones. */
const LISTS_OF_VALUES = new Set(['vars', 'env', 'draw', 'data', 'extract'])
const NAMES_OF_VALUES = new Set(['set', 'count', 'as'])

/** @param others the further tasks that use the file. */
export async function harmsOthers(
  reading: Reading,
  others: readonly OtherTask[],
  edit: BodyEdit,
  [before, after]: [TaskSpec, TaskSpec],
): Promise<boolean> {
  if (others.length === 0) return false
  // Another task may be valid with the new name too, and would then send another value, or an empty secret.
  if (namesOneOf(edit.former, namesBeyond(before, after)) && namesOneOf(edit.body, namesBeyond(after, before)))
    return true
  for (const { source: listed, secrets } of others.filter((one) => one.source.script === null)) {
    const source = await parsedSource(reading.root, listed)
    const written = mapRequests(source.written, (request) => {
      const { bodyFile } = request
      const sendsIt = typeof bodyFile === 'string' && pathFrom(reading.root, source.path, bodyFile) === edit.path
      return sendsIt ? { ...without(request, 'bodyFile'), body: edit.body } : request
    })
    if (await opens(reading, { ...source, written }, secrets)) continue
    if (await opens(reading, source, secrets)) return true
  }
  return false
}

async function opens(reading: Reading, source: Source, secrets: TaskSecrets): Promise<boolean> {
  try {
    await openTaskFile(reading, source, secrets)
    return true
  } catch (error) {
    if (error instanceof AppError) return false
    throw error
  }
}

function namesOneOf(body: string, names: ReadonlySet<string>): boolean {
  return body.matchAll(EXPRESSIONS).some(([, inner = '']) => inner.split(/[\s.'"]/).some((word) => names.has(word)))
}

/** The names that one task gives to more values than the other. */
function namesBeyond(task: TaskSpec, other: TaskSpec): Set<string> {
  const known = Map.groupBy(namesIn(withoutRepeats(other)), (name) => name)
  return new Set(namesIn(withoutRepeats(task)).filter((name) => known.get(name)?.pop() === undefined))
}

function namesIn(part: Fields | unknown[]): string[] {
  return Object.entries(part).flatMap(([key, value]) => {
    if (typeof value === 'string') return NAMES_OF_VALUES.has(key) ? value : []
    const own = LISTS_OF_VALUES.has(key) ? Object.keys(objectFields(value)).flatMap((name) => name.split('.')) : []
    return isRecord(value) || Array.isArray(value) ? [...own, ...namesIn(value)] : []
  })
}
