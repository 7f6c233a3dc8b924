import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { closing, portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { addToTree, openTab } from './editor-places.ts'
import { open } from './host.ts'

async function openTask(): Promise<Page> {
  const server = closing(createServer((_, response) => response.end('ok')))
  const request = { url: `http://127.0.0.1:${await portOf(server)}/` }
  const after = Array.from({ length: 30 }, (_, i) => `const v${i} = ${i}`).join('\n')
  const one = { load: { users: 1, duration: '1s' }, steps: [{ name: 'a', request, after }] }
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  writeFileSync(join(folder.path, 'a.yaml'), JSON.stringify({ scenarios: { one, two: { ...one, vars: { a: '1' } } } }))
  const { page } = closing(await open('console', { folder: folder.path, locale: 'en' }))
  page.setDefaultTimeout(TIMEOUT.timeout)
  await page.setViewportSize({ width: 1366, height: 768 })
  await page.getByTestId('task-row').click()
  await page.getByTestId('url-input').waitFor()
  return page
}

const shownTabs = (page: Page): Promise<string> =>
  page.getByRole('tab').evaluateAll((tabs) => tabs.map(({ dataset }) => dataset['tab']).join(' '))

async function command(page: Page, words: string): Promise<void> {
  await page.keyboard.press('ControlOrMeta+k')
  await page.getByTestId('palette-input').fill(words)
  await page.getByRole('option', { name: words }).first().click()
}

test('the editor shows the tabs in use, and 15 lines of code above the response', async () => {
  const page = await openTask()
  await openTab(page, 'code')
  await page.getByTestId('try-button').click()
  await page.getByTestId('try-status').waitFor()
  await expect
    .poll(() => shownTabs(page))
    .toBe(
      'request load variables headers body checks code step response-body response-headers response-checks response-sent',
    )
  const code = page.getByTestId('script-after').locator('.cm-scroller')
  const visibleLines = (box: Element): number =>
    [...box.querySelectorAll('.cm-line')].filter(
      (line) => line.getBoundingClientRect().bottom <= box.getBoundingClientRect().bottom,
    ).length
  await expect.poll(() => code.evaluate(visibleLines), TIMEOUT).toBeGreaterThanOrEqual(15)
  expect(await violations(page)).toEqual([])

  await openTab(page, 'monitors')
  await page.locator('[data-tab="monitors"]:focus').waitFor()
  await openTab(page, 'request')
  await expect.poll(() => shownTabs(page)).toContain('request load variables monitors headers')
  await addToTree(page, 'step')
  await page.keyboard.type('?q=1')
  await page.locator('[data-tab="query"]').waitFor()
})

test('the palette finds the commands of the editor, also for what is hidden', async () => {
  const page = await openTask()
  const focused = (path: string): Promise<void> => page.locator(`[data-path="${path}"]:focus`).waitFor()
  await command(page, 'Account')
  await focused('data')
  await command(page, 'Add a step')
  await focused('request.url')
  await command(page, 'Transport')
  await page.locator('[data-tab="transport"][aria-selected=true]').waitFor()
  await command(page, 'Threshold')
  await focused('task.thresholds')
  await command(page, 'Add a scenario')
  await focused('scenario.name')
  await page.getByTestId('undo-edit').click()
  await page.getByRole('button', { name: 'Actions for this task' }).click()
  await page.getByRole('menuitem', { name: 'Hand over…' }).click()
  await page.getByTestId('hand-over-save').waitFor()
})
