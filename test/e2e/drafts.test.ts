import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { dropFiles } from './drop.ts'
import { openTab } from './editor-places.ts'
import { open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** What was typed or imported is never lost, shown in the wrong place, or different from what runs. */

let host: Host
let origin: string
beforeAll(async () => {
  host = await open('console', { locale: 'en' })
  origin = new URL(host.page.url()).origin
})
afterAll(() => host.close())
beforeEach(async () => {
  await host.page.goto(`${origin}/#/history`)
  await host.page.evaluate(() => localStorage.clear())
  await host.page.reload()
})

const url = (page = host.page) => page.getByTestId('url-input')
const goTo = (name: string) => host.page.getByRole('link', { name }).first().click()

test('the value of a new secret is typed into its own field, and is kept after navigating away', async () => {
  const { page } = host
  await page.goto(`${origin}/#/tasks/new`)
  await url().fill('http://127.0.0.1:1/{{users.id}}')
  await openTab(page, 'variables')
  for (const [name, key] of [
    ['ONE', 'Tab'],
    ['TWO', 'Enter'],
  ] as const) {
    await page.getByLabel('Name of a new secret').fill(name)
    await page.keyboard.press(key)
    await page.keyboard.type('hunter2')
    await expect.poll(() => page.locator(`[data-path="env.${name}"]`).inputValue()).toBe('hunter2')
  }
  await goTo('History')
  await page.goBack()
  await openTab(page, 'variables')
  await expect.poll(() => page.locator('[data-path="env.ONE"]').getAttribute('placeholder')).toMatch(/^set/)
})

test('an import survives a reload, and does not replace an unfinished draft', async () => {
  const { page } = host
  await page.goto(`${origin}/#/tasks/new`)
  await url().fill('http://127.0.0.1:1/{{users.id}}')
  await page.getByLabel('Task name').fill('by hand')
  await goTo('History')
  await dropFiles(page, { 'request.curl': 'curl http://127.0.0.1:1/imported' })
  await expect.poll(() => url().inputValue(), TIMEOUT).toContain('/imported')
  await page.reload()
  await expect.poll(() => url().inputValue(), TIMEOUT).toContain('/imported')
  expect(await page.getByLabel('Task name').inputValue()).not.toBe('by hand')
  await goTo('Tasks')
  await page.getByTestId('task-row').first().waitFor(TIMEOUT)
  await page.goto(`${origin}/#/tasks/new`)
  await expect.poll(() => page.getByLabel('Task name').inputValue(), TIMEOUT).toBe('by hand')
})

test('the editor shows what another window has changed', async () => {
  const { page } = host
  await page.goto(`${origin}/#/tasks/new`)
  await url().fill('http://127.0.0.1:1/first')
  await page.waitForURL(/tasks\/(?!new)/, TIMEOUT)
  const other = await page.context().newPage()
  await other.goto(page.url())
  await expect.poll(() => url(other).inputValue(), TIMEOUT).toContain('/first')
  await url(other).fill('http://127.0.0.1:1/second')
  await expect.poll(() => url().inputValue(), TIMEOUT).toContain('/second')
  await other.close()
})

test('an exported task asks for the secrets that the export has masked', async () => {
  const task = {
    load: { rate: 1, duration: '1s' },
    env: { KEY: '•••' },
    request: { url: 'http://127.0.0.1:1/{{env.KEY}}' },
  }
  await dropFiles(host.page, { 'task.json': JSON.stringify(task) })
  await host.page.getByText('Imported from a task file.').waitFor(TIMEOUT)
  await openTab(host.page, 'variables')
  await expect.poll(() => host.page.locator('.secret .warn').innerText()).toBe('KEY')
})
