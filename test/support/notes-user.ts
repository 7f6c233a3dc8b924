import type { Page } from 'playwright-core'

/** Uses the notes app in a browser as ada: logs in, saves a note and changes it. */
export async function useNotes(page: Page) {
  await page.locator('input[name=user]').pressSequentially('ada')
  await page.locator('input[name=pass]').pressSequentially('lovelace-1815')
  await page.getByRole('button').click()
  await page.getByRole('link').click()
  await page.waitForLoadState('networkidle')
  await page.locator('input[name=title]').pressSequentially('Of the day')
  await page.locator('textarea').pressSequentially('It was "fine" & warm')
  await page.getByRole('button').click()
  await page.waitForLoadState('networkidle')
  await page.locator('textarea[name=change]').pressSequentially('And then it rained')
  await page.getByRole('button').click()
  await page.waitForFunction(() => document.title === 'saved')
}
