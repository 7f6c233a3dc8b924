import { compareRuns, type ComparableRun } from '../../shared/compare/compare.ts'
import type { FullComparison } from '../../shared/compare/comparison.ts'
import { withTolerances } from '../../shared/compare/tolerate.ts'
import { showsBaseline } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/capacity.ts'
import { withResults } from '../../shared/overview/difference/results.ts'
import { compareSearches, type SearchComparison } from '../../shared/overview/difference/search-change.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import { resultTexts, runInFile, searchInFile, type RunSource } from '../app/files/result-files.ts'
import { exportComparisonAs, exportFormat, exportRun, searchDocument } from '../report/exports.ts'
import type { CompareOptions, ReportOptions, RunResult } from './run-types.ts'

/** The comparisons and reports of the library. */

type Result = RunResult | CapacityView

export async function compareResults(
  results: readonly Result[],
  { tolerances }: CompareOptions,
): Promise<FullComparison | SearchComparison> {
  requireComparable(results)
  const { runs, searches } = await read(results, tolerances)
  return runs.length > 0 ? withResults(compareRuns(runs), runs) : compareSearches(searches[0]!, searches[1]!)
}

export async function reportOf(
  result: Result | readonly Result[],
  { format: name = 'html', language = 'en', baseline, tolerances }: ReportOptions,
): Promise<string> {
  const format = exportFormat(name)
  const isComparison = Array.isArray(result)
  if (isComparison) requireComparable(result)
  const { runs, searches } = await read([baseline ?? [], result].flat(), tolerances)
  if (searches.length > 0) return searchDocument(format, language, searches.at(-1)!, searches.at(-2))
  if (baseline !== undefined && !showsBaseline(format))
    throw new AppError('bad-input', `A report in the format ${name} shows no baseline.`, {
      hint: 'Choose html or md, or call compare().',
    })
  if (isComparison) return exportComparisonAs(format, runs, language)
  return exportRun(format, { ...runs.at(-1)!, baseline: runs.at(-2) ?? null }, { language })
}

/** Throws AppError `not-found` or `bad-input`. */
export async function readRun(result: RunResult, textOf = resultTexts()): Promise<RunSource> {
  if (typeof result === 'string') return runInFile(result, textOf)
  if ((result as Partial<typeof result> | null)?.schema === 'stampede.summary/1')
    return { summary: result, spec: null, run: null }
  throw new AppError('bad-input', 'This is not the result of a run.', {
    hint: 'Pass what run() has resolved with, or the path of a result file.',
  })
}

/** One of the two lists is empty. */
async function read(
  results: readonly Result[],
  tolerances: CompareOptions['tolerances'],
): Promise<{ runs: (RunSource & ComparableRun)[]; searches: CapacityView[] }> {
  const textOf = resultTexts()
  const searchOf = async (one: Result): Promise<CapacityView | undefined> =>
    typeof one === 'string' ? searchInFile(one, textOf) : 'bounds' in Object(one) ? (one as CapacityView) : undefined
  const searches = (await Promise.all(results.map(searchOf))).filter((one) => one !== undefined)
  if (searches.length === 0) {
    const runs = await Promise.all(results.map((one) => readRun(one as RunResult, textOf)))
    return { runs: withTolerances(runs, tolerances && [tolerances].flat(), 'tolerances'), searches }
  }
  if (searches.length < results.length || searches.length > 2)
    throw new AppError('bad-input', msg('capacity.twoSearches'))
  if (tolerances !== undefined) throw new AppError('bad-input', 'Tolerances apply to runs, not to capacity searches.')
  return { runs: [], searches }
}

function requireComparable({ length }: readonly unknown[]): void {
  if (!(length >= 2 && length <= 4)) throw new AppError('bad-input', `Only 2 to 4 runs can be compared, not ${length}.`)
}
