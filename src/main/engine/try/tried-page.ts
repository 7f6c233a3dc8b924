import type { TryEvent, TryStep } from '../../../shared/contract/try-event.ts'
import { maskResponseBody } from '../../../shared/task/masking.ts'
import { inertPage } from '../../content/inert-page.ts'
import { pageText } from '../../content/page-text.ts'
import { pageTree } from '../../content/page-tree.ts'
import { isPage } from './try-report.ts'

/** After this many characters of long pages, only failed steps are read beyond their shown body. */
const MAX_LONG_PAGES = 8_388_608

/**
 * Returns a function that adds the `page` to each HTML response of one attempt. Its secrets must be masked before, while
 * they are still spelled as the server has sent them.
 * @param showsTokens do not mask fields because of their names.
 */
export function pageReader(showsTokens: boolean): (event: TryEvent) => TryEvent {
  let left = MAX_LONG_PAGES
  const withPage = ({ longBody, ...step }: TryStep): TryStep => {
    if (!isPage(step.head, step.body)) return step
    const long = left > 0 || !step.ok ? longBody : undefined
    left -= long?.body.length ?? 0
    const { body, truncated } = long ?? step
    const { nodes, isWhole } = pageTree(showsTokens ? body : maskResponseBody(body))
    return { ...step, page: { ...pageText(nodes), html: inertPage(nodes), truncated: truncated || !isWhole } }
  }
  return (event) => (event.type === 'request' ? { ...event, step: withPage(event.step) } : event)
}
