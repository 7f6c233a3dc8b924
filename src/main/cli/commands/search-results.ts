import { compareSearches, searchChange } from '../../../shared/overview/difference/search-change.ts'
import type { ExportFormat } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { terminalLanguage } from '../../config/language.ts'
import { exportSearch } from '../../report/exports.ts'
import { VERSION } from '../../../shared/version.ts'
import { EXIT } from '../output/exit-codes.ts'
import { searchChangeText } from '../output/search-text.ts'

/** `stampede report` and `stampede compare` for capacity searches. */

/** A search, or its comparison with `baseline`, in a format of `--out`. Throws AppError `bad-input` for those of runs. */
export async function searchDocument(
  format: ExportFormat,
  language: Language,
  view: CapacityView,
  baseline?: CapacityView,
): Promise<string> {
  if (format === 'html' || format === 'md') return exportSearch(view, VERSION, { language, format, baseline })
  if (format !== 'json') throw new AppError('bad-input', msg('capacity.formats', { format }))
  return `${JSON.stringify(baseline === undefined ? view : compareSearches(baseline, view))}\n`
}

/** Returns the exit code. As with runs, searches that cannot be compared also fail a CI gate. */
export function printSearchComparison(
  before: CapacityView,
  after: CapacityView,
  flags: { json?: boolean; failOn?: string; lang?: string; color?: boolean },
): number {
  const comparison = compareSearches(before, after)
  const language = terminalLanguage(flags.lang)
  const change = searchChange(comparison, language)
  process.stdout.write(
    flags.json === true ? `${JSON.stringify(comparison)}\n` : searchChangeText(change, language, flags.color !== false),
  )
  if (flags.failOn === undefined) return EXIT.passed
  if (comparison.verdict !== 'not-comparable' && comparison.verdict !== 'cannot-tell')
    return comparison.verdict === 'worse' ? EXIT.thresholdFailed : EXIT.passed
  process.stderr.write(`${searchChange(comparison, 'en').headline.detail}\n`)
  return EXIT.badInput
}
