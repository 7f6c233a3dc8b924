import type { Page } from 'playwright-core'

/** Opens the menu of a button, and chooses an item. Each name but the last is that of a submenu. */
export async function chooseInMenu(page: Page, button: string, ...names: (string | RegExp)[]): Promise<void> {
  await page.getByRole('button', { name: button, exact: true }).click()
  for (const name of names) await page.getByRole('menuitem', { name, exact: true }).click()
}

/** From the first screen or the task list, in any language. */
export async function openRecorder(page: Page): Promise<void> {
  const [choice, menu] = [page.getByTestId('record'), page.getByTestId('new-menu').getByRole('button')]
  await choice.or(menu).waitFor()
  if (await choice.isVisible()) return choice.click()
  await menu.click()
  await page.getByRole('menuitem', { name: /^(Record a site|录制网站)$/ }).click()
}
