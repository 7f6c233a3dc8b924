import type { Page } from 'playwright-core'
import { TIMEOUT } from '../support/until.ts'

/** Opens a page of the editor, or a tab of the request, also if it waits in the menu of its bar. */
export async function openTab(page: Page, name: string): Promise<void> {
  await page.locator(`[data-tab="${name}"], [data-tabs~="${name}"]`).click(TIMEOUT)
  const [item, opened] = [
    page.getByTestId(`open-${name}-tab`),
    page.locator(`[data-tab="${name}"][aria-selected=true]`),
  ]
  await item.or(opened).waitFor(TIMEOUT)
  if ((await item.count()) > 0) await item.click(TIMEOUT)
  await opened.waitFor(TIMEOUT)
}

/** The names of all tabs on the screen and in their menus, bar by bar. */
export function tabsOf(page: Page): Promise<string[]> {
  return page
    .locator('[data-tab], [data-tabs]')
    .evaluateAll((all) => all.flatMap(({ dataset }) => (dataset['tab'] ?? dataset['tabs'] ?? '').split(' ')))
}

/** Adds a step or a scenario from the menu of the tree, and waits until its first field has the focus. */
export async function addToTree(page: Page, what: 'step' | 'scenario'): Promise<void> {
  await page.getByTestId('tree-add').click(TIMEOUT)
  await page.getByRole('menu').getByTestId(`add-${what}`).click(TIMEOUT)
  await page.locator('main input:focus').waitFor(TIMEOUT)
}
