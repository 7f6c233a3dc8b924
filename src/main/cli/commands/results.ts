import { compareRuns, type Comparison } from '../../../shared/compare/compare.ts'
import { EXPORT_FORMATS, type ExportFormat } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { latency, percent, rate, unitPer } from '../../../shared/format.ts'
import { comparisonText } from '../../../shared/locales/comparison.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { withResults } from '../../../shared/overview/difference/results.ts'
import { outcomeOf } from '../../../shared/results/outcome.ts'
import type { Run } from '../../../shared/results/run.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'
import { masked } from '../../../shared/task/secrets/mask-spec.ts'
import { rateUnit } from '../../../shared/task/workload/steps.ts'
import { exportComparison, exportComparisonMarkdown, exportFormat, exportRun } from '../../report/exports.ts'
import { findRun, readRuns, shortId, withStore, type StoreFlags } from '../input/stored.ts'
import { flagWarning } from '../input/unused-flags.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { compareView } from '../output/comparison.ts'
import { EXIT } from '../output/exit-codes.ts'
import { formatOfFile } from '../output/file-format.ts'
import { ResultFile, unwritable } from '../output/result-file.ts'
import { renderSummary } from '../output/summary.ts'
import { localTime } from '../output/terminal.ts'
import { terminalLanguage } from '../../config/language.ts'
import { requireFailOn } from './baseline-gate.ts'
import { OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { withoutLog } from '../../../shared/results/run-log.ts'
import { isOwnLoad, tagsWith, variantName, variantOf } from '../../../shared/task/load/load-variant.ts'
import { headlineFailureRate } from '../../../shared/results/failed-requests.ts'

/** `stampede history`: lists the stored runs, newest first, or prints the summary of one run. */
export async function history(
  id: string | undefined,
  flags: StoreFlags & { limit: string; lang?: string },
): Promise<number> {
  return id === undefined ? listRuns(flags) : showRun(id, flags)
}

async function listRuns(flags: StoreFlags & { limit: string }): Promise<number> {
  const limit = Number(flags.limit)
  if (!Number.isInteger(limit) || limit < 1)
    throw new AppError('bad-input', `--limit: "${flags.limit}" is not a valid number of runs.`, {
      hint: 'Write a whole number above 0, e.g. --limit 50.',
    })
  const filter = { limit, ...(flags.environment === undefined ? {} : { environment: flags.environment }) }
  const runs = (await withStore(flags, (store) => store.runs(filter))).map(masked)
  if (flags.json === true) process.stdout.write(`${JSON.stringify(runs)}\n`)
  else if (runs.length === 0) process.stdout.write('No runs yet. Try: stampede demo\n')
  else for (const run of runs) process.stdout.write(`${runLine(run)}\n`)
  return 0
}

function runLine(run: Run): string {
  const mark = run.endedAt === null ? '●' : OUTCOME_MARKS[outcomeOf(run)].mark
  const figures =
    run.headline === null
      ? run.status
      : `${rate(run.headline.achievedRate, unitPer(rateUnit(run.spec), run.headline.shownPer)).padStart(14)}  p99 ${latency(run.headline.p99).padStart(8)}  err ${percent(headlineFailureRate(run.headline)).padStart(6)}`
  return `${mark} ${shortId(run.id)}  ${localTime(run.startedAt)}  ${figures}  ${run.taskName}${run.environment === undefined ? '' : ` [${run.environment}]`}${notesOf(run)}`
}

/** Formats the profile and factor, and what users can add afterwards: the baseline mark, the pin, tags and a note. */
function notesOf({ baseline, pinned, note = '', tags, spec }: Run): string {
  const marks = [
    isOwnLoad(variantOf(spec)) ? '' : `[${variantName(variantOf(spec)).text}]`,
    baseline === true ? '★' : '',
    pinned === true ? '⚑' : '',
    ...Object.entries(tagsWith(tags, {})).map(([name, value]) => `${name}=${value}`),
    note,
  ].filter((part) => part !== '')
  return marks.length === 0 ? '' : `  ${marks.join(' ').replace(/\p{Cc}/gu, ' ')}`
}

async function showRun(id: string, flags: StoreFlags & { lang?: string }): Promise<number> {
  return withStore(flags, async (store) => {
    const run = await findRun(store, id)
    const summary = await store.summary(run.id).then((stored) => stored && withoutLog(stored))
    if (summary === null) throw new AppError('not-found', `Run ${run.id} is ${run.status}; it has no summary yet.`)
    process.stdout.write(
      flags.json === true
        ? `${JSON.stringify(summary)}\n`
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
  lang?: string
}

/** `stampede report`: converts a stored run, or a results file, into one document. */
export async function report(wanted: string, flags: ReportFlags): Promise<number> {
  const outputs = (flags.out ?? ['-']).map((out) => outputOf(out, flags.format))
  if (outputs.every(({ format }) => format !== 'html' && format !== 'md')) {
    const unused = (['baseline', 'lang'] as const).filter((name) => name in flags).map((name) => `--${name}`)
    flagWarning(unused, msg('flags.format')).forEach(warningPrinter(flags))
  }
  const names = flags.baseline === undefined ? [wanted] : [wanted, flags.baseline]
  const [source, baseline = null] = await readRuns(names, flags)
  if (source === undefined) return 0
  for (const { format, path } of outputs) {
    const text = await exportRun(format, { ...source, baseline }, { language: terminalLanguage(flags.lang) })
    if (path === '-') process.stdout.write(text)
    else await writeReport(path, text)
  }
  return 0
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

async function writeReport(path: string, text: string): Promise<void> {
  const file = new ResultFile(path)
  try {
    await file.end(text)
  } catch (error) {
    throw unwritable(path, error)
  } finally {
    file.discard()
  }
  process.stderr.write(`Wrote ${path}.\n`)
}

export interface CompareFlags extends StoreFlags {
  /** An HTML, Markdown or JSON file. */
  out?: string
  details?: boolean
  failOn?: string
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
  const format = flags.out === undefined ? null : formatOfComparison(flags.out)
  const runs = await readRuns(wanted, flags)
  const comparison = withResults(compareRuns(runs), runs)
  const language = terminalLanguage(flags.lang)
  const exportAs = format === 'md' ? exportComparisonMarkdown : exportComparison
  if (flags.out !== undefined)
    await writeReport(
      flags.out,
      format === 'json' ? `${JSON.stringify(comparison)}\n` : await exportAs(runs, { language }),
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
  if (comparison.verdict !== 'not-comparable')
    return comparison.verdict === 'worse' ? EXIT.thresholdFailed : EXIT.passed
  process.stderr.write(`${wordsIn('en', comparisonText)('comparison.not-comparable')}\n`)
  return EXIT.badInput
}
