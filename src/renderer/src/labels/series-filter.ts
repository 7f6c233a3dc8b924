import type { Language } from '../../../shared/messages/message.ts'
import type { SeriesInfo } from '../../../shared/results/monitoring.ts'
import { seriesName, seriesSource } from '../../../shared/results/views/series-text.ts'

/** Whether every word of the filter is in a name of the series, in its source or in the title of its chart. */
export function matchesSeries(filter: string, series: SeriesInfo, language: Language, title = ''): boolean {
  const text = [title, series.name, seriesName(series, language), seriesSource(series)].join(' ').toLowerCase()
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word))
}
