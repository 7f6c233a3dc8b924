import type { Page } from 'playwright-core'
import type { FoldName } from '../../src/renderer/src/run/details/folds.ts'

/** Opens these folded sections of the run screen, or all that it has. They stay open for the later runs of this page. */
export async function openSections(page: Page, ...names: FoldName[]): Promise<void> {
  await page.locator('[data-fold]').first().waitFor()
  const sections =
    names.length === 0 ? await page.locator('[data-fold]').all() : names.map((name) => section(page, name))
  for (const one of sections) {
    // Looks and clicks in one turn of the page. A live run may open the section in between, and the click would close it.
    await one.locator('> h2 > button').evaluate((button: HTMLElement) => {
      if (button.ariaExpanded !== 'false') return
      button.scrollIntoView({ block: 'nearest' })
      button.click()
    })
  }
}

export function section(page: Page, name: FoldName): ReturnType<Page['locator']> {
  return page.locator(`[data-fold="${name}"]`)
}
