import '../../shared/locales/load-chinese.ts'
import type { Language } from '../../shared/messages/message.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import script from './client/capacity.ts?script'
import { htmlDocument } from './html-document.ts'
import { capacityPage, type Origin } from './page/capacity.ts'
import { Markup } from './page/markup.ts'

/** Renders a capacity search as a single HTML file. It holds the page in both languages, and nothing of the task. */
export function renderSearch(view: CapacityView, language: Language, origin: Origin): string {
  const data = { en: capacityPage(view, 'en', origin), 'zh-CN': capacityPage(view, 'zh-CN', origin) }
  const { title, body } = data[language]
  return htmlDocument({ language, title, version: origin.version, body: new Markup(body), data, script })
}
