import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { refusingUrl } from '../support/refusing-port.ts'
import { openTab, tabsOf } from './editor-places.ts'
import { open } from './host.ts'
import { paste } from './paste.ts'
import { TIMEOUT } from '../support/until.ts'

function valuesOf(page: Page): Promise<string[]> {
  return page.locator('main input').evaluateAll((inputs) => inputs.map((input) => (input as HTMLInputElement).value))
}

test('the editor says what prevents a run, and sends JSON with its type', async () => {
  const host = await open('console', { locale: 'en' })
  const { page } = host
  try {
    await page.goto(`${new URL(page.url()).origin}/#/tasks/new`)
    await page.getByTestId('url-input').fill(`${await refusingUrl()}orders`)
    await page.getByLabel('Task name').fill('n'.repeat(201))
    await page.getByTestId('run-button').click()
    await expect.poll(() => page.getByRole('alert').first().textContent(), TIMEOUT).toContain('200')
    expect(await page.getByTestId('run-state').count()).toBe(0)
    await page.getByLabel('Task name').fill('orders')
    await expect.poll(() => page.getByRole('alert').count(), TIMEOUT).toBe(0)

    await page.getByRole('tab', { name: 'Body' }).click()
    await page.getByRole('textbox', { name: 'Body' }).pressSequentially('{"id":1}')
    await page.getByRole('tab', { name: 'Headers' }).click()
    await expect.poll(() => valuesOf(page)).toContain('application/json')

    await page.getByLabel('Header 2', { exact: true }).pressSequentially('accept-l')
    await page.getByRole('option', { name: 'Accept-Language' }).waitFor(TIMEOUT)
    await page.keyboard.press('Tab')
    await expect.poll(() => valuesOf(page)).toContain('Accept-Language')
  } finally {
    await host.close()
  }
})

test('a text that is found in a response becomes a check and a variable of the next step', async () => {
  let number = 0
  const shop = createServer((_, response) => {
    response.setHeader('content-type', 'text/html')
    response.end(`<form><input name="csrf" value="t-${String(++number)}"><input name="cart" value="7"></form>`)
  })
  await once(shop.listen(0, '127.0.0.1'), 'listening')
  const host = await open('console', { locale: 'en' })
  const { page } = host
  try {
    await page.goto(`${new URL(page.url()).origin}/#/tasks/new`)
    await page.getByTestId('url-input').fill(`http://127.0.0.1:${String((shop.address() as AddressInfo).port)}/`)
    await page.getByTestId('url-input').press('Enter')
    await page.getByTestId('find-in-body').fill('t-1')
    await page.keyboard.press('Enter')
    await page.getByTestId('extract-value').press('Enter')
    await page.getByText('Available as {{step.value}}').waitFor(TIMEOUT)

    const steps = page.getByTestId('step-row')
    await expect.poll(() => steps.count(), TIMEOUT).toBe(2)
    await page.getByTestId('try-button').press('Enter')
    await page.locator('[data-tab="response-checks"]').click()
    await page.getByTestId('response-pane').getByText('t-2').waitFor(TIMEOUT)
  } finally {
    await host.close()
    shop.closeAllConnections()
    shop.close()
  }
})

test('an extracted value and a column of a data file are used in the next request, by keyboard alone', async () => {
  const received: string[] = []
  const shop = createServer((request, response) => {
    received.push(`${request.url} ${request.headers.authorization ?? ''}`)
    response.setHeader('content-type', 'application/json')
    response.end('{"token":"t-1"}')
  })
  await once(shop.listen(0, '127.0.0.1'), 'listening')
  const host = await open('console', { locale: 'en' })
  const { page } = host
  try {
    await page.goto(`${new URL(page.url()).origin}/#/tasks/new`)
    await page.getByTestId('url-input').focus()
    await paste(page, `curl http://127.0.0.1:${String((shop.address() as AddressInfo).port)}/login -H 'accept: */*'`)
    const strip = page.getByTestId('import-strip')
    await strip.getByRole('button', { name: 'Undo' }).waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+Shift+Enter')
    await page.getByRole('button', { name: '"t-1"' }).press('Enter', TIMEOUT)
    await page.getByTestId('extract-value').press('Enter')
    await strip.waitFor({ ...TIMEOUT, state: 'detached' })

    await page.getByTestId('use-value').press('Enter')
    await expect.poll(() => page.getByRole('treeitem', { selected: true }).innerText()).toContain('step 2')
    await page.locator('[data-tabs~="data"]').press('Enter')
    await page.getByRole('menuitem', { name: 'Data' }).press('Enter')
    await page.locator('[data-tab="data"]:focus').waitFor(TIMEOUT)
    await page
      .getByTestId('data-file')
      .setInputFiles({ name: 'users.csv', mimeType: 'text/csv', buffer: Buffer.from('name\nada\n') })
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await page.getByRole('button', { name: '{{users.name}}' }).press('Enter', TIMEOUT)
    await page.getByText('Copied', { exact: true }).waitFor(TIMEOUT)
    await page.locator('[data-tab="request"]').press('Enter')

    await page.getByTestId('url-input').press('End')
    await page.keyboard.type('{{users')
    await page.getByRole('option', { name: 'users.name' }).waitFor(TIMEOUT)
    expect(await page.getByRole('alert').count()).toBe(0)
    await page.keyboard.press('Enter')
    await page.locator('[data-tab="headers"]').press('Enter')
    await page.getByLabel('Header 1', { exact: true }).fill('authorization')
    await page.getByLabel('Value of authorization').pressSequentially('{{step')
    await page.keyboard.press('Enter')
    await page.keyboard.press('ControlOrMeta+Shift+Enter')
    await expect.poll(() => received.at(-1), TIMEOUT).toBe('/ada t-1')
  } finally {
    await host.close()
    shop.closeAllConnections()
    shop.close()
  }
})

test('the request is shown as it was sent, with masked secrets', async () => {
  const shop = createServer((_, response) => response.end('{}'))
  await once(shop.listen(0, '127.0.0.1'), 'listening')
  const host = await open('console', { locale: 'en' })
  const { page } = host
  const origin = `http://127.0.0.1:${String((shop.address() as AddressInfo).port)}`
  try {
    await page.goto(`${new URL(page.url()).origin}/#/tasks/new`)
    await page.getByTestId('url-input').focus()
    await paste(page, `curl ${origin}/orders -H 'authorization: Bearer s3cret-token' -d 'n={{int 7 7}}'`)
    await page.getByTestId('import-strip').waitFor(TIMEOUT)
    for (const place of ['one request', 'a step']) {
      await page.getByTestId('try-button').press('Enter')
      await page.locator('[data-tab="response-sent"]').click(TIMEOUT)
      const sent = page.getByRole('tabpanel', { name: 'Sent' })
      await expect.poll(() => sent.innerText(), { ...TIMEOUT, message: place }).toContain(`POST ${origin}/orders`)
      await expect.poll(() => sent.innerText()).toMatch(/content-type\s+application\/x-www-form-urlencoded[^]*n=7/i)
      expect(await sent.innerText()).not.toContain('s3cret-token')
      if (place === 'one request') {
        await page.getByTestId('add-step').click()
        await page.getByTestId('step-row').first().click()
      }
    }
  } finally {
    await host.close()
    shop.closeAllConnections()
    shop.close()
  }
})

test('nothing in the editor has to be scrolled sideways in a small window, in both languages', async () => {
  for (const locale of ['en', 'zh-CN']) {
    const host = await open('console', { locale })
    const { page } = host
    try {
      await page.setViewportSize({ width: 1180, height: 760 })
      await page.route('**/api/task.tryOnce', async (route) => {
        const response = await route.fetch()
        const result = (await response.json()) as object
        await route.fulfill({ response, json: { ...result, timings: LONG_TIMINGS } })
      })
      await page.goto(`${new URL(page.url()).origin}/#/tasks/new`)
      await page.getByTestId('url-input').fill(await refusingUrl())
      await page.getByTestId('url-input').press('Enter')
      await page.getByTestId('try-status').waitFor(TIMEOUT)
      const summary = page.getByTestId('response-pane').locator('header')
      await expect.poll(() => summary.innerText()).toContain('123 ms')
      expect(await summary.locator('span').evaluateAll(areCutOff), locale).toBe(false)
      for (const place of ['one request', 'several steps']) {
        const tabs = await tabsOf(page)
        for (const tab of tabs.reverse()) {
          await openTab(page, tab)
          expect.soft(await wideIn(page), `${place}, ${tab}, ${locale}`).toEqual([])
        }
        if (place === 'one request') await page.getByTestId('add-step').click()
      }
    } finally {
      await host.close()
    }
  }
})

/** Timings of a request with all connection phases, which take the most room on the screen. */
const LONG_TIMINGS = { dnsMs: 12.3, connectMs: 12.3, tlsMs: 12.3, firstByteMs: 123, totalMs: 1234 }

function areCutOff(elements: Element[]): boolean {
  return elements.some(
    (element) => element.scrollWidth > element.clientWidth + 1 && getComputedStyle(element).overflowX !== 'visible',
  )
}

/** Returns the elements whose content is wider than they are, so that it is cut off or must be scrolled. */
function wideIn(page: Page): Promise<string[]> {
  return page
    .locator('main, main *')
    .evaluateAll((elements) =>
      elements
        .filter(
          (element) =>
            element.checkVisibility() &&
            ['auto', 'scroll'].includes(getComputedStyle(element).overflowX) &&
            element.scrollWidth > element.clientWidth + 1,
        )
        .map((element) => `${element.tagName} ${element.className}`),
    )
}
