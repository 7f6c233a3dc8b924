import { msg } from '../../shared/messages/en/results.ts'
import type { ComparableRun, Comparison } from '../../shared/compare/compare.ts'
import { EXPORT_FORMATS, type ExportFormat } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import type { Language } from '../../shared/messages/message.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import type { Run } from '../../shared/results/run.ts'
import type { Summary } from '../../shared/results/summary.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { jsonPieces, type Pieces, type PointPages } from './json-pieces.ts'
import type { ReportInput } from './page/data.ts'
import { msg as capacityMsg } from '../../shared/messages/en/capacity.ts'
import { VERSION } from '../../shared/version.ts'

export interface ExportSource {
  summary: Summary
  /** For the formats that are written in pieces. Default: the points of `summary`. */
  pages?: PointPages
  /** Null if only the results are known. */
  spec: TaskSpec | null
  /** The run to compare with; null for none. */
  baseline: ComparableRun | null
  /** The entry of the history. A results file has none. */
  run?: Run | null
  note?: string
  tags?: Record<string, string>
}

interface ExportOptions {
  language: Language
  now?: number
  zone?: string
}

/** Whether {@link exportPieces} takes the seconds of this format from `pages`. */
export function isWrittenInPieces(format: ExportFormat): boolean {
  return format === 'json' || format === 'stampede'
}

/** Like {@link exportPieces}, as one text. */
export async function exportRun(format: ExportFormat, source: ExportSource, options: ExportOptions): Promise<string> {
  const text = await exportPieces(format, source, options)
  return typeof text === 'string' ? text : (await Array.fromAsync(text)).join('')
}

/**
 * Exports a run as text. The code of a format is loaded when it is used. Throws AppError `bad-input` if the run lacks
 * data that the format needs.
 */
export async function exportPieces(
  format: ExportFormat,
  source: ExportSource,
  options: ExportOptions,
): Promise<string | Pieces> {
  const { summary } = source
  switch (format) {
    case 'html':
      return (await import('./document.ts')).renderReport(await inputOf(source, options))
    case 'md':
      return (await import('./markdown.ts')).markdownOf(
        summary,
        await comparisonOf(source),
        options.language,
        source.spec,
      )
    case 'junit':
      return (await import('./junit.ts')).junitOf(summary)
    case 'csv':
      return (await import('./tool-formats.ts')).csvOf(summary)
    case 'json':
      return jsonPieces(summary, source.pages)
    case 'k6':
      return (await import('./k6-data.ts')).k6SummaryOf(summary, source.spec)
    case 'hgrm':
      return (await import('./tool-formats.ts')).hgrmOf(summary)
    case 'stampede':
      return runFileOf(source)
  }
}

async function runFileOf({ run, spec, summary, pages }: ExportSource): Promise<Pieces> {
  if (run == null) throw new AppError('bad-input', msg('bundle.needsRun'), { hint: msg('bundle.nameRun') })
  const { bundleOf } = await import('../../shared/result-files/run-bundle.ts')
  return jsonPieces(summary, pages, (result) => bundleOf({ ...run, spec: spec ?? run.spec }, result))
}

/** Exports an HTML file that compares two to four runs with the first one. */
export async function exportComparison(
  runs: readonly ComparableRun[],
  { language, now = Date.now(), zone = ownZone() }: ExportOptions,
): Promise<string> {
  return (await import('./comparison-document.ts')).renderComparison(runs, { language, madeAt: now, zone })
}

/** Exports the same comparison as Markdown. */
export async function exportComparisonMarkdown(
  runs: readonly ComparableRun[],
  { language, zone = ownZone() }: ExportOptions,
): Promise<string> {
  const { shareableComparison } = await import('./shareable-comparison.ts')
  return (await import('./comparison-markdown.ts')).comparisonMarkdown(shareableComparison(runs), language, zone)
}

/** Exports a capacity search, or its comparison with the search `baseline`, as HTML or Markdown. */
export async function exportSearch(
  view: CapacityView,
  version: string,
  options: ExportOptions & { format?: 'html' | 'md'; baseline?: CapacityView | undefined },
): Promise<string> {
  const { language, now = Date.now(), zone = ownZone(), format, baseline } = options
  if (format === 'md') return (await import('./capacity-markdown.ts')).searchMarkdown(view, language, zone, baseline)
  return (await import('./capacity-document.ts')).renderSearch(view, language, { version, madeAt: now, zone }, baseline)
}

/** A search, or its comparison with `baseline`, in a format of `--out`. Throws AppError `bad-input` for those of runs. */
export async function searchDocument(
  format: ExportFormat,
  language: Language,
  view: CapacityView,
  baseline?: CapacityView,
): Promise<string> {
  if (format === 'html' || format === 'md') return exportSearch(view, VERSION, { language, format, baseline })
  if (format !== 'json') throw new AppError('bad-input', capacityMsg('capacity.formats', { format }))
  const { compareSearches } = await import('../../shared/overview/difference/search-change.ts')
  return `${JSON.stringify(baseline === undefined ? view : compareSearches(baseline, view))}\n`
}

/** A comparison of runs in a format of `--out`. Throws AppError `bad-input` for the others. */
export async function exportComparisonAs(
  format: ExportFormat,
  runs: readonly ComparableRun[],
  language: Language,
): Promise<string> {
  if (format === 'html') return exportComparison(runs, { language })
  if (format === 'md') return exportComparisonMarkdown(runs, { language })
  throw new AppError('bad-input', `A comparison can be written as HTML or Markdown, not as ${format}.`)
}

function ownZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone
}

async function inputOf(
  source: ExportSource,
  { language, now = Date.now(), zone = ownZone() }: ExportOptions,
): Promise<ReportInput> {
  const { summary, spec, note = '', tags = spec?.tags ?? {} } = source
  const { plannedLoad, taskTexts } = await import('./document.ts')
  const task = spec === null ? null : await taskTexts(spec)
  const planned = spec === null ? {} : { planned: plannedLoad(summary, spec) }
  const requests =
    spec === null ? [] : (await import('../../shared/results/views/request-bodies.ts')).failedRequests(spec, summary)
  const baseline = await comparisonOf(source)
  return { summary, ...planned, task, requests, baseline, note, tags, language, madeAt: now, zone }
}

/** Compares the run with its baseline, with secrets masked. Null if there is no baseline. */
export async function comparisonOf({ summary, spec, baseline }: ExportSource): Promise<Comparison | null> {
  return baseline === null
    ? null
    : (await import('./shareable-comparison.ts')).shareableBaseline(baseline, { summary, spec })
}

/** Throws AppError `bad-input` for an unknown format. */
export function exportFormat(name: string): ExportFormat {
  const format = EXPORT_FORMATS.find((known) => known === name)
  if (format === undefined)
    throw new AppError('bad-input', msg('report.formatUnknown', { name }), {
      hint: msg('report.formats', { formats: EXPORT_FORMATS.join(', ') }),
    })
  return format
}
