import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { visitNotes } from '../support/notes-visit.ts'
import { refusingUrl } from '../support/refusing-port.ts'
import { STANDARD, violations } from './axe.ts'
import { dropFiles } from './drop.ts'
import { openTab } from './editor-places.ts'
import { open, type Host } from './host.ts'
import { paste } from './paste.ts'
import { touchingWords } from './touching-words.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

/** The themes differ only in their colours, so the light one is checked only against the colour rules. */
const THEMES = { dark: STANDARD, light: { type: 'rule', values: ['color-contrast', 'link-in-text-block'] } } as const

let host: Host | null

beforeEach(() => {
  host = null
})
afterEach(async () => {
  await host?.close()
})

/** Checks the page in both themes, without animations. */
async function expectAccessible(page: Page, screen: string): Promise<void> {
  for (const [theme, rules] of Object.entries(THEMES)) {
    await page.emulateMedia({ colorScheme: theme as keyof typeof THEMES, reducedMotion: 'reduce' })
    await expect.poll(() => page.evaluate(() => document.documentElement.dataset['theme']), TIMEOUT).toBe(theme)
    expect.soft(await violations(page, rules), `${screen}, ${theme}`).toEqual([])
  }
  expect.soft(await touchingWords(page), `${screen}, missing spaces`).toEqual([])
}

async function expectTabAccessible(page: Page, tab: string): Promise<void> {
  await openTab(page, tab)
  await expectAccessible(page, `the tab ${tab} of the editor`)
}

async function goTo(page: Page, place: RegExp): Promise<void> {
  await page.getByRole('navigation').getByRole('link', { name: place }).click()
}

describe('accessibility', () => {
  test('every screen meets WCAG 2.2 AA in both themes', async () => {
    host = await open('console')
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await expectAccessible(page, 'first run')
    await page.getByTestId('run-button').click()
    await page.getByTestId('chart-overview').waitFor(TIMEOUT)
    await expect.poll(() => page.getByTestId('tile-rate').innerText(), TIMEOUT).toMatch(/\d/)
    await expectAccessible(page, 'a live run')
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await expectAccessible(page, 'an ended run')
    await openSections(page)
    await expectAccessible(page, 'the details of an ended run')
    for (const place of [/^Tasks/, /^History/, /^Nodes/, /^Find capacity/, /^Settings/]) {
      await goTo(page, place)
      await expectAccessible(page, String(place))
    }
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').waitFor(TIMEOUT)
    await expectAccessible(page, 'the editor')
    const shop = JSON.stringify({
      openapi: '3.0.0',
      info: {},
      servers: [{ url: 'https://a.test' }],
      paths: { '/orders': { get: {}, post: {} } },
    })
    await page.getByTestId('url-input').focus()
    await paste(page, shop)
    await page.getByTestId('choose-requests').click(TIMEOUT)
    await page.getByTestId('import-request').first().waitFor(TIMEOUT)
    await expectAccessible(page, 'the choice of requests')
    await page.keyboard.press('Escape')
  })
})

test('every tab of the editor meets WCAG 2.2 AA for all protocols in both themes', async () => {
  host = await open('console')
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+n')
  await page.getByTestId('protocol-select').waitFor(TIMEOUT)
  await page.getByTestId('url-input').fill('http://127.0.0.1:9/')
  await openTab(page, 'data')
  await page
    .getByTestId('data-file')
    .setInputFiles({ name: 'users.csv', mimeType: 'text/csv', buffer: Buffer.from('id,name\n1,Ada\n') })
  await page.getByTestId('data-entry').waitFor(TIMEOUT)
  await page.locator('[data-tab="request"]').click()
  await page.getByTestId('add-step').click()
  await page.locator('[data-tab="checks"]').click()
  await page.getByTestId('add-extract').click()
  for (const tab of ['query', 'headers', 'body', 'checks', 'step', 'load', 'auth', 'transport', 'data', 'variables'])
    await expectTabAccessible(page, tab)
  for (const protocol of ['WebSocket', 'TCP', 'gRPC']) {
    await page.keyboard.press('ControlOrMeta+1')
    await page.getByTestId('import').waitFor()
    await page.evaluate(() => localStorage.clear())
    await page.reload()
    await page.getByTestId('import').waitFor()
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('protocol-select').click()
    await page.getByRole('option', { name: protocol, exact: true }).click()
    await expectAccessible(page, `the editor for ${protocol}`)
  }
})

test('the response to a test request meets WCAG 2.2 AA in both themes', async () => {
  const shop = createServer((_, response) =>
    response
      .writeHead(200, { 'content-type': 'application/json', 'set-cookie': 'session=a1; Path=/' })
      .end('{"id":"ord_1","paid":true,"items":[{"qty":2}]}'),
  )
  await once(shop.listen(0, '127.0.0.1'), 'listening')
  host = await open('console')
  const { page } = host
  try {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').fill(`http://127.0.0.1:${(shop.address() as AddressInfo).port}/`)
    await page.getByTestId('url-input').press('Enter')
    await page.getByRole('button', { name: '"ord_1"' }).click(TIMEOUT)
    for (const tab of ['body', 'headers', 'cookies', 'checks']) await expectTabAccessible(page, `response-${tab}`)
  } finally {
    shop.closeAllConnections()
    shop.close()
  }
})

test('the screens of a recording meet WCAG 2.2 AA in both themes', async () => {
  const site = closing(await startNotesApp())
  const har = JSON.stringify(await visitNotes(site.url))
  host = await open('console')
  const { page } = host
  await page.getByTestId('record').click(TIMEOUT)
  await page.getByTestId('record-choose').waitFor(TIMEOUT)
  await expectAccessible(page, 'the start of a recording')
  await dropFiles(page, { 'notes.har': har })
  await page.getByTestId('record-as-other').click(TIMEOUT)
  await page.getByTestId('record-send').click()
  await page.getByRole('alert').waitFor(TIMEOUT)
  await expectAccessible(page, 'a recorded visit')
  await page.getByTestId('record-as-other').click()
  await page.getByTestId('record-send').click()
  await page.getByTestId('record-review').waitFor(TIMEOUT)
  await expectAccessible(page, 'the values of a recording')
})

test('a task with scenarios meets WCAG 2.2 AA in the editor and during its run', async () => {
  host = await open('console')
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+n')
  const url = await refusingUrl()
  await page.getByTestId('url-input').fill(url)
  await page.locator('[data-tab="load"]').click()
  await page.getByTestId('add-scenario').click()
  await page.getByTestId('url-input').fill(`${url}cart`)
  await expectAccessible(page, 'the editor with scenarios')
  await page.getByTestId('run-button').click()
  await page.getByTestId('scenario-row').first().waitFor(TIMEOUT)
  await expect.poll(() => page.getByTestId('scenario-achieved').first().innerText(), TIMEOUT).toMatch(/\d/)
  await expectAccessible(page, 'a live run with scenarios')
  await page.getByRole('button', { name: 'scenario 2', exact: true }).click()
  await expectAccessible(page, 'one scenario of a live run')
})
