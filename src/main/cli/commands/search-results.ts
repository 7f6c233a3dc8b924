import { compareSearches, searchChange } from '../../../shared/overview/difference/search-change.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { terminalLanguage } from '../../config/language.ts'
import { EXIT } from '../output/exit-codes.ts'
import { searchChangeText } from '../output/search-text.ts'

/** `stampede compare` for capacity searches. */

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
