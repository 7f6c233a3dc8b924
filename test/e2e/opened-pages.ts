import type { Page } from 'playwright-core'

/** The pages of the product that are open in this process. */
export const openedPages = new Set<Page>()

export function noteOpened(page: Page): void {
  openedPages.add(page)
  page.once('close', () => openedPages.delete(page))
}
