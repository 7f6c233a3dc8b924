import { existsSync } from 'node:fs'
import type { ComparableRun } from '../../../shared/compare/compare.ts'
import { AppError } from '../../../shared/errors.ts'
import { isStoredRunName } from '../../../shared/imports/openable-files.ts'
import { parseSummary } from '../../../shared/result-files/summary-schema.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import type { Run } from '../../../shared/results/run.ts'
import { decodeText } from '../../../shared/text-encoding.ts'
import type { PointPages } from '../../report/json-pieces.ts'
import { readBytes } from '../../task-files/sources/named-files.ts'

/** A run with its results, from the store or from a file. */
export interface RunSource extends ComparableRun {
  /** Null for a results file. */
  run: Run | null
  /** Reads the points of a stored run, while its store is open. */
  pages?: PointPages
}

export type TextOf = (path: string) => Promise<string>

/** Reads each file of results once, because it may be a pipe. */
export function resultTexts(): TextOf {
  const texts = new Map<string, Promise<string>>()
  return (path) => {
    // Windows PowerShell writes `--json > result.json` as UTF-16.
    if (!texts.has(path))
      texts.set(
        path,
        readBytes(path, 'result file').then((bytes) => decodeText(bytes, path)),
      )
    return texts.get(path)!
  }
}

/** Throws AppError `not-found`, or `bad-input` for a file that holds no results. */
export async function runInFile(path: string, textOf: TextOf): Promise<RunSource> {
  if (!existsSync(path)) throw new AppError('not-found', `There is no file ${path}.`, { hint: 'Check the path.' })
  const text = await textOf(path)
  if (!isStoredRunName(path)) return { run: null, spec: null, summary: parseSummary(text, path) }
  const { run, summary } = (await import('../../../shared/result-files/run-bundle.ts')).parseRunBundle(text)
  return { run, summary, spec: run.spec, tags: run.tags }
}

/** Undefined if there is no such file, or it holds something else. */
export async function searchInFile(path: string, textOf: TextOf): Promise<CapacityView | undefined> {
  if (!existsSync(path)) return undefined
  const text = await textOf(path)
  if (!text.includes('"bounds"') || /"schema":\s*"stampede\./.test(text)) return undefined
  return (await import('../../../shared/capacity/search-file.ts')).parseSearch(text, path)
}
