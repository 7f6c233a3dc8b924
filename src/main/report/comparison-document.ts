import '../../shared/locales/load-chinese.ts'
import type { ComparableRun } from '../../shared/compare/compare.ts'
import { textsFor } from '../../shared/locales/translate.ts'
import type { Language } from '../../shared/messages/message.ts'
import { messagesInResults } from '../../shared/overview/difference/results.ts'
import script from './client/comparison.ts?script'
import style from './difference.css?raw'
import { htmlDocument } from './html-document.ts'
import { distributionOf, lineOf, type ComparisonData } from './page/comparison-data.ts'
import { comparisonBody, titleOf } from './page/comparison.ts'
import { reportWords } from './page/view.ts'
import { shareableComparison } from './shareable-comparison.ts'
import { packComparedSeries } from './page/comparison-series.ts'

/** Renders the comparison of two to four runs as a single HTML file, without their secrets. */
export function renderComparison(
  runs: readonly ComparableRun[],
  { language, madeAt, zone }: { language: Language; madeAt: number; zone: string },
): string {
  const comparison = shareableComparison(runs)
  const summaries = runs.map(({ summary }) => summary)
  const version = summaries.at(-1)?.version ?? ''
  const data: ComparisonData = {
    schema: 'stampede.comparison-report/1',
    version,
    comparison,
    lines: summaries.map(({ points }) => lineOf(points)),
    monitored: packComparedSeries(comparison.series ?? [], summaries),
    distribution: distributionOf(summaries),
    texts: textsFor([...comparison.warnings, ...messagesInResults(comparison.results)]),
    language,
    madeAt,
    zone,
  }
  return htmlDocument({
    language,
    title: titleOf(comparison, reportWords(language)),
    version,
    body: comparisonBody(data),
    data,
    script,
    style,
  })
}
