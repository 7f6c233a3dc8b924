import '../../shared/locales/load-chinese.ts'
import { compareSearches } from '../../shared/overview/difference/search-change.ts'
import type { Language } from '../../shared/messages/message.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import script from './client/capacity.ts?script'
import style from './difference.css?raw'
import { htmlDocument } from './html-document.ts'
import { capacityPage, searchComparisonPage, type Origin } from './page/capacity.ts'
import { Markup } from './page/markup.ts'

/**
 * Renders a capacity search, or its comparison with an earlier one, as a single HTML file. It holds the page in both
 * languages, and nothing of the task.
 */
export function renderSearch(view: CapacityView, language: Language, origin: Origin, baseline?: CapacityView): string {
  const page = (shown: Language): ReturnType<typeof capacityPage> =>
    baseline === undefined
      ? capacityPage(view, shown, origin)
      : searchComparisonPage(compareSearches(baseline, view), shown, origin)
  const data = { en: page('en'), 'zh-CN': page('zh-CN') }
  const { title, body } = data[language]
  return htmlDocument({
    language,
    title,
    version: origin.version,
    body: new Markup(body),
    data,
    script,
    ...(baseline && { style }),
  })
}
