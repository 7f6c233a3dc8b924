import { compareRuns, type Comparison } from '../../../shared/compare/compare.ts'
import { showsBaseline, EXPORT_FORMATS, type ExportFormat } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { comparisonText } from '../../../shared/locales/comparison.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { withResults } from '../../../shared/overview/difference/results.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'
import { masked } from '../../../shared/task/secrets/mask-spec.ts'
import {
  exportComparisonAs,
  exportFormat,
  exportPieces,
  isWrittenInPieces,
  searchDocument,
} from '../../report/exports.ts'
import { jsonPieces, type Pieces } from '../../report/json-pieces.ts'
import { END_OF_ID, findRun, findRunId, withAccess, withRuns, withStore, type StoreFlags } from '../input/stored.ts'
import { pagesIn } from '../../app/files/stored-points.ts'
import { flagWarning } from '../input/unused-flags.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { compareView } from '../output/comparison.ts'
import { EXIT } from '../output/exit-codes.ts'
import { formatOfFile } from '../output/file-format.ts'
import { ResultFile, unwritable } from '../output/result-file.ts'
import { printPieces } from '../output/print-pieces.ts'
import { renderSummary, summaryShowsSeconds } from '../output/summary.ts'
import { terminalLanguage } from '../../config/language.ts'
import { gateResultOf } from '../../../shared/compare/gate.ts'
import { requireFailOn } from '../../app/single-run/baseline-gate.ts'
import { withoutLog } from '../../../shared/results/run-log.ts'
import { historyEntries, searchIdOf } from '../../../shared/results/views/history-entries.ts'
import { readShown, secondsOfReport, type ShowsSeconds } from '../../api/shown-seconds.ts'
import { readSearches, searchesOfMachine } from '../input/stored-searches.ts'
import { runLine, searchLine } from '../output/history-lines.ts'
import { withTolerances } from '../../../shared/compare/tolerate.ts'
import { resultTexts, type TextOf } from '../../app/files/result-files.ts'

/** `stampede history`: lists the stored runs, newest first, or prints the summary of one run or search. */
export async function history(
  id: string | undefined,
  flags: StoreFlags & { limit: string; lang?: string; delete?: boolean },
): Promise<number> {
  if (flags.delete === true) return deleteRun(id, flags)
  return id === undefined ? listRuns(flags) : showRun(id, flags).catch((error: unknown) => showSearch(id, flags, error))
}

async function deleteRun(ending: string | undefined, flags: StoreFlags): Promise<number> {
  if (ending === undefined || !END_OF_ID.test(ending))
    throw new AppError('bad-input', '--delete needs the id of a run.', { hint: 'List all runs with: stampede history' })
  return withAccess(flags, async ({ store }) => {
    const id = await findRunId(store, ending)
    await store.deleteRun(id)
    process.stdout.write(flags.json === true ? `${JSON.stringify({ id })}\n` : `Deleted run ${id}.\n`)
    return 0
  })
}

async function listRuns(flags: StoreFlags & { limit: string }): Promise<number> {
  const limit = Number(flags.limit)
  if (!Number.isInteger(limit) || limit < 1)
    throw new AppError('bad-input', `--limit: "${flags.limit}" is not a valid number of runs.`, {
      hint: 'Write a whole number above 0, e.g. --limit 50.',
    })
  const filter = flags.environment === undefined ? {} : { environment: flags.environment }
  if (flags.json === true) {
    const runs = await withStore(flags, (store) => store.runs({ ...filter, limit }))
    process.stdout.write(`${JSON.stringify(runs.map(masked))}\n`)
    return 0
  }
  const entries = await withStore(flags, async (store) => {
    // A search is one line for several runs.
    for (let wanted = limit + 1; ; wanted *= 2) {
      const runs = await store.runs({ ...filter, limit: wanted })
      const found = historyEntries(runs.map(masked))
      if (found.length > limit || runs.length < wanted) return found.slice(0, limit)
    }
  })
  const searches = entries.some((entry) => 'levels' in entry) ? await searchesOfMachine(flags) : []
  if (entries.length === 0) process.stdout.write('No runs yet. Try: stampede demo\n')
  for (const entry of entries) {
    const view = searches.find(({ id }) => id === entry.id)
    process.stdout.write(`${'run' in entry ? runLine(entry.run) : searchLine(entry, view)}\n`)
  }
  return 0
}

/** Prints the answer of a search if it is still kept, and the runs of its levels. Throws `error` if there is neither. */
async function showSearch(id: string, flags: StoreFlags & { lang?: string }, error: unknown): Promise<number> {
  if (!(error instanceof AppError && error.code === 'not-found' && END_OF_ID.test(id))) throw error
  const [view] = (await readSearches([id], flags)) ?? []
  const runs = await withStore(flags, (store) => store.runs({ text: id }))
  const levels = runs
    .filter((run) => searchIdOf(run)?.endsWith(id.toUpperCase()))
    .map(masked)
    .reverse()
  if (view === undefined && levels.length === 0) throw error
  if (flags.json === true) process.stdout.write(`${JSON.stringify(view ?? levels)}\n`)
  else {
    const { capacityText } = await import('../output/search-text.ts')
    if (view !== undefined) process.stdout.write(capacityText(view, terminalLanguage(flags.lang), true))
    for (const run of levels) process.stdout.write(`${runLine(run)}\n`)
  }
  return 0
}

async function showRun(id: string, flags: StoreFlags & { lang?: string }): Promise<number> {
  return withStore(flags, async (store) => {
    const run = await findRun(store, id)
    const shows: ShowsSeconds = (result) =>
      flags.json !== true && summaryShowsSeconds(result, run.spec) ? 'outline' : 'none'
    const summary = await readShown(store, run.id, shows).then((stored) => stored && withoutLog(stored))
    if (summary === null) throw new AppError('not-found', `Run ${run.id} is ${run.status}; it has no summary yet.`)
    await printPieces(
      flags.json === true
        ? jsonPieces(summary, pagesIn(store, summary))
        : renderSummary(summary, terminalLanguage(flags.lang), true, null, run.spec),
    )
    return 0
  })
}

export interface ReportFlags extends StoreFlags {
  /** Files, each with or without `FORMAT=`, or - for stdout. */
  out?: string[]
  format?: string
  baseline?: string
  tolerance?: string[]
  lang?: string
}

/** `stampede report`: converts a stored run, or a results file, into one document. */
export async function report(wanted: string, flags: ReportFlags): Promise<number> {
  const outputs = (flags.out ?? ['-']).map((out) => outputOf(out, flags.format))
  const mayCompare = outputs.some(({ format }) => showsBaseline(format))
  if (!mayCompare) {
    const unused = (['baseline', 'tolerance', 'lang'] as const)
      .filter((name) => name in flags)
      .map((name) => `--${name}`)
    flagWarning(unused, msg('flags.format')).forEach(warningPrinter(flags))
  }
  const names = flags.baseline === undefined ? [wanted] : [wanted, flags.baseline]
  const textOf = resultTexts()
  const [search, earlier] = (await readSearches(names, flags, textOf)) ?? []
  if (search !== undefined) return writeSearch(outputs, flags, search, earlier).then(() => 0)
  const shows: ShowsSeconds = (summary) => {
    if (mayCompare && flags.baseline !== undefined) return 'all'
    const needed = outputs.map(({ format }) => (isWrittenInPieces(format) ? 'none' : secondsOfReport(format, summary)))
    return (['all', 'outline'] as const).find((most) => needed.includes(most)) ?? 'none'
  }
  await withRuns(names, flags, { textOf, shows }, async (runs) => {
    const [source, baseline = null] = withTolerances(runs, flags.tolerance, '--tolerance')
    for (const { format, path } of outputs) {
      const text = await exportPieces(format, { ...source!, baseline }, { language: terminalLanguage(flags.lang) })
      await (path === '-' ? printPieces(text) : writeReport(path, text))
    }
  })
  return 0
}

async function writeSearch(
  outputs: readonly { format: ExportFormat; path: string }[],
  flags: { lang?: string; tolerance?: string[] },
  view: CapacityView,
  baseline: CapacityView | undefined,
): Promise<void> {
  if (flags.tolerance !== undefined)
    throw new AppError('bad-input', '--tolerance applies to runs, not to capacity searches.', { hint: 'Remove it.' })
  for (const { format, path } of outputs) {
    const text = await searchDocument(format, terminalLanguage(flags.lang), view, baseline)
    if (path === '-') process.stdout.write(text)
    else await writeReport(path, text)
  }
}

/** Null if the arguments are not searches. */
async function compareIfSearches(
  wanted: readonly string[],
  flags: CompareFlags,
  textOf: TextOf,
): Promise<number | null> {
  const [before, after] = (await readSearches(wanted, flags, textOf)) ?? []
  if (before === undefined || after === undefined) return null
  const outputs = (flags.out ?? []).map((out) => outputOf(out, undefined))
  await writeSearch(outputs, flags, after, before)
  return (await import('./search-results.ts')).printSearchComparison(before, after, flags)
}

function outputOf(out: string, chosen: string | undefined): { format: ExportFormat; path: string } {
  const named = EXPORT_FORMATS.find((format) => out.startsWith(`${format}=`))
  if (named !== undefined) return { format: named, path: out.slice(named.length + 1) }
  return { format: chosen === undefined ? formatOfPath(out) : exportFormat(chosen), path: out }
}

function formatOfPath(path: string): ExportFormat {
  const format = extensionOf(path) === '' ? 'html' : formatOfFile(path)
  if (format !== undefined) return format
  throw new AppError('bad-input', `The name ${path} does not show which format to write.`, {
    hint: 'Add --format with html, md, junit, csv, json, k6, hgrm or stampede.',
  })
}

async function writeReport(path: string, text: string | Pieces): Promise<void> {
  const file = new ResultFile(path)
  try {
    await file.end(text)
  } catch (error) {
    throw error instanceof AppError ? error : unwritable(path, error)
  } finally {
    file.discard()
  }
  process.stderr.write(`Wrote ${path}.\n`)
}

export interface CompareFlags extends StoreFlags {
  /** HTML, Markdown or JSON files. */
  out?: string[]
  details?: boolean
  failOn?: string
  tolerance?: string[]
  lang?: string
  color?: boolean
}

/** `stampede compare A B [C D]`: compares each run with the first. */
export async function compare(wanted: readonly string[], flags: CompareFlags): Promise<number> {
  if (wanted.length < 2 || wanted.length > 4)
    throw new AppError('bad-input', `Only 2 to 4 runs can be compared, not ${wanted.length}.`, {
      hint: 'For each run, write its id, the name of its task (for its newest run), or a results file.',
    })
  requireFailOn(flags.failOn)
  const textOf = resultTexts()
  const ofSearches = await compareIfSearches(wanted, flags, textOf)
  if (ofSearches !== null) return ofSearches
  const outputs = (flags.out ?? []).map((path) => ({ path, format: formatOfComparison(path) }))
  const runs = await withRuns(wanted, flags, { textOf, shows: () => 'all' }, async (read) =>
    withTolerances(read, flags.tolerance, '--tolerance'),
  )
  const comparison = withResults(compareRuns(runs), runs)
  const language = terminalLanguage(flags.lang)
  for (const { path, format } of outputs)
    await writeReport(
      path,
      format === 'json' ? `${JSON.stringify(comparison)}\n` : await exportComparisonAs(format, runs, language),
    )
  process.stdout.write(
    flags.json === true
      ? `${JSON.stringify(comparison)}\n`
      : compareView(comparison, language, { color: flags.color !== false, details: flags.details === true }),
  )
  return flags.failOn === undefined ? EXIT.passed : exitCodeOfComparison(comparison)
}

function formatOfComparison(path: string): 'html' | 'md' | 'json' {
  const format = formatOfFile(path)
  if (format === 'html' || format === 'md' || format === 'json') return format
  throw new AppError('bad-input', `A comparison can be written as HTML, Markdown or JSON, not as ${path}.`, {
    hint: 'Write a file name that ends with .html, .md or .json.',
  })
}

/** Runs that cannot be compared also fail a CI gate, because there is no verdict. */
function exitCodeOfComparison(comparison: Comparison): number {
  const result = gateResultOf(comparison)
  if (result === 'worse' || result === 'not-worse') return result === 'worse' ? EXIT.thresholdFailed : EXIT.passed
  const key = result === 'cannot-tell' ? 'comparison.too-few' : 'comparison.not-comparable'
  process.stderr.write(`${wordsIn('en', comparisonText)(key)}\n`)
  return EXIT.badInput
}
