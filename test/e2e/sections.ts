import type { Page } from 'playwright-core'
import type { FoldName } from '../../src/renderer/src/run/details/folds.ts'

/** Opens these folded sections of the run screen, or all that it has. They stay open for the later runs of this page. */
export async function openSections(page: Page, ...names: FoldName[]): Promise<void> {
  await page.locator('[data-fold]').first().waitFor()
  const sections =
    names.length === 0 ? await page.locator('[data-fold]').all() : names.map((name) => section(page, name))
  for (const one of sections) {
    const button = one.locator('> h2 > button')
    if ((await button.getAttribute('aria-expanded')) === 'false') await button.click()
  }
}

export function section(page: Page, name: FoldName): ReturnType<Page['locator']> {
  return page.locator(`[data-fold="${name}"]`)
}
