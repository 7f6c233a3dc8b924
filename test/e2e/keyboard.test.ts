import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { FileChooser, Page } from 'playwright-core'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { fillCode } from './fill-code.ts'
import { desktopTest, open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

const MAX_TABS = 80

let server: Server
let url: string
let host: Host | null
/** Paths and content types of all requests that the server received. */
let paths: Set<string>
let contentTypes: Set<string | undefined>

beforeEach(async () => {
  paths = new Set()
  contentTypes = new Set()
  server = createServer(({ url: path = '', headers }, response) => {
    paths.add(path)
    contentTypes.add(headers['content-type'])
    response.setHeader('content-type', 'application/json').end('{"ok":true}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/orders`
  host = null
})
afterEach(async () => {
  await host?.close()
  server.closeAllConnections()
  server.close()
})

/**
 * Returns null if the focused element shows its focus, with an outline or the border of its box. Otherwise returns its
 * HTML.
 */
function ringIsVisible(page: Page): Promise<string | null> {
  return page.evaluate(() => {
    const focused = document.activeElement
    if (focused === null || focused === document.body) return null
    const accent = document.createElement('i')
    accent.style.color = 'var(--accent)'
    document.body.append(accent)
    const colour = getComputedStyle(accent).color
    accent.remove()
    const boxes = [focused, focused.parentElement, focused.parentElement?.parentElement].filter(
      (element) => element != null,
    )
    const shown =
      getComputedStyle(focused).outlineStyle !== 'none' ||
      boxes.some((box) => getComputedStyle(box).borderTopColor === colour)
    return shown ? null : focused.outerHTML.slice(0, 200)
  })
}

/** Presses Tab until the element has the focus. Every element on the way must show its focus. */
async function tabTo(page: Page, wanted: string, key: 'Tab' | 'Shift+Tab' = 'Tab'): Promise<void> {
  for (let tabs = 0; tabs < MAX_TABS; tabs++) {
    await page.keyboard.press(key)
    expect.soft(await ringIsVisible(page), 'the focus is not visible').toBeNull()
    if (await page.evaluate((selector) => document.activeElement?.matches(selector) === true, wanted)) return
  }
  throw new Error(`${wanted} is not reached after pressing Tab ${MAX_TABS} times.`)
}

/** Presses Enter on the focused button and chooses a file in the dialog that it opens, which is added to `dialogs`. */
async function chooseFile(page: Page, dialogs: FileChooser[], name: string, text: string): Promise<void> {
  await page.keyboard.press('Enter')
  await expect.poll(() => dialogs.length, TIMEOUT).toBe(1)
  await dialogs.pop()!.setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
}

/** A Postman collection with one request. */
function collectionOf(address: string): string {
  const schema = 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json'
  return JSON.stringify({
    info: { name: 'Shop', schema },
    item: [{ name: 'Orders', request: { method: 'GET', url: address } }],
  })
}

/** Of the menu whose button has the focus. */
async function chooseFirstItem(page: Page): Promise<void> {
  await page.keyboard.press('Enter')
  await page.locator('[role="menuitem"]:focus').waitFor(TIMEOUT)
  await page.keyboard.press('Enter')
}

const textOf = (page: Page, id: string): Promise<string> => page.getByTestId(id).first().innerText()

describe('with only the keyboard', () => {
  desktopTest('a task can be created, tried, run, changed, read as a table and stopped', async () => {
    host = await open('desktop')
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)

    await page.keyboard.press('ControlOrMeta+n')
    await expect
      .poll(() => page.evaluate(() => document.activeElement?.getAttribute('data-testid')), TIMEOUT)
      .toBe('url-input')
    await page.keyboard.type(url)
    await page.keyboard.press('Enter')
    await expect.poll(() => textOf(page, 'try-status'), TIMEOUT).toMatch(/^200/)

    await tabTo(page, '[data-tab="request"]')
    await page.keyboard.press('ArrowRight')
    await tabTo(page, '[data-path="load.rate"]')
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type('40')
    await page.keyboard.press('ControlOrMeta+Enter')
    await expect.poll(() => textOf(page, 'run-state'), TIMEOUT).toContain('Running')
    await expect.poll(() => textOf(page, 'tile-rate'), TIMEOUT).toMatch(/\d/)

    await page.keyboard.press('r')
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type('60')
    await page.keyboard.press('Enter')
    await expect.poll(() => textOf(page, 'tile-rate'), TIMEOUT).toMatch(/planned 60/)

    await tabTo(page, '[role="application"]')
    await page.keyboard.press('ArrowLeft')
    await page.locator('.tip').first().waitFor(TIMEOUT)
    await tabTo(page, 'button[aria-label="Show as table"]')
    await page.keyboard.press('Enter')
    await page.getByRole('columnheader', { name: 'p99' }).first().waitFor(TIMEOUT)

    await page.keyboard.press('ControlOrMeta+.')
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    expect((await textOf(page, 'verdict')).trim()).not.toBe('')

    await page.keyboard.press('ControlOrMeta+k')
    await page.getByTestId('palette-input').waitFor(TIMEOUT)
    await page.keyboard.type('histo')
    await page.keyboard.press('Enter')
    await page.getByTestId('history-row').first().waitFor(TIMEOUT)
  })

  test('a flow with users from a file can be run, compared, reported and searched for its capacity', async () => {
    host = await open('console')
    const { page } = host
    const { origin } = new URL(url)
    const dialogs: FileChooser[] = []
    page.on('filechooser', (dialog) => dialogs.push(dialog))
    await page.getByTestId('run-button').waitFor(TIMEOUT)

    // A recording of another tool becomes a task.
    await tabTo(page, '[data-testid="import"]')
    await page.keyboard.press('Enter')
    await page.locator('[data-testid="open-file"]:focus').waitFor(TIMEOUT)
    await chooseFile(page, dialogs, 'shop.postman_collection.json', collectionOf(url))
    await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(url)

    // The import is saved, and another new task opens.
    await page.keyboard.press('n')
    await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('')
    await expect
      .poll(() => page.evaluate(() => document.activeElement?.getAttribute('data-testid')), TIMEOUT)
      .toBe('url-input')
    await page.keyboard.type(`${origin}/login`)
    await tabTo(page, '[data-tab="request"]', 'Shift+Tab')
    await page.keyboard.press('ArrowRight')
    await tabTo(page, '[data-path="load.duration"]')
    await page.keyboard.type('1s')
    // Data is the first page in the menu.
    await tabTo(page, '[data-tabs~="data"]', 'Shift+Tab')
    await chooseFirstItem(page)
    await page.locator('[data-tab="data"]:focus').waitFor(TIMEOUT)
    await tabTo(page, '[data-testid="attach-data"]')
    await chooseFile(page, dialogs, 'users.csv', 'id,name\n1,Ada\n2,Bob\n')
    await page.getByTestId('data-entry').waitFor(TIMEOUT)
    await tabTo(page, '[data-tab="data"]', 'Shift+Tab')
    await page.keyboard.press('Home')
    await tabTo(page, '[data-testid="add-step"]')
    await page.keyboard.press('Enter')
    await page.keyboard.type('orders/{{users.id}}')
    await tabTo(page, '[data-testid="tree-add"]', 'Shift+Tab')
    await chooseFirstItem(page)
    await page.locator('[data-testid="url-input"]:focus').waitFor(TIMEOUT)
    await page.keyboard.type('logout')
    // Rename is the first item of the menu. What is typed replaces the name.
    await tabTo(page, '[data-testid="tree-more"]', 'Shift+Tab')
    await chooseFirstItem(page)
    await expect
      .poll(() => page.evaluate(() => document.activeElement?.getAttribute('data-path')), TIMEOUT)
      .toBe('steps[2].name')
    await page.keyboard.type('leave')
    await expect.poll(() => textOf(page, 'task-tree'), TIMEOUT).toMatch(/ leave$/m)
    await page.keyboard.press('ControlOrMeta+Enter')
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    expect(paths).toEqual(new Set(['/login', '/orders/1', '/orders/2', '/logout']))

    await page.keyboard.press('ControlOrMeta+b')
    await expect.poll(() => textOf(page, 'baseline-button'), TIMEOUT).toMatch(/^★/)
    await page.keyboard.press('ControlOrMeta+Enter')
    await page.getByTestId('stop-button').waitFor(TIMEOUT)
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    const saved = page.waitForEvent('download', TIMEOUT)
    await page.keyboard.press('ControlOrMeta+e')
    expect((await saved).suggestedFilename()).toMatch(/\.html$/)
    await tabTo(page, '[data-testid="compare-button"]')
    await page.keyboard.press('Enter')
    await page.getByTestId('comparison-verdict').waitFor(TIMEOUT)

    await page.keyboard.press('ControlOrMeta+4')
    await page.getByTestId('capacity-hold').waitFor(TIMEOUT)
    await tabTo(page, '[data-testid="capacity-hold"]')
    await page.keyboard.type('30s')
    await page.keyboard.press('Enter')
    await page.getByTestId('capacity-stop').waitFor(TIMEOUT)
    await tabTo(page, '[data-testid="capacity-stop"]')
    await page.keyboard.press('Enter')
    await expect.poll(() => textOf(page, 'capacity-answer'), TIMEOUT).toMatch(/^Stopped/)
  })

  desktopTest(
    'Ctrl+Enter in a body runs the task and leaves the text unchanged; JSON gets its Content-Type',
    async () => {
      host = await open('desktop')
      const { page } = host
      await page.getByTestId('run-button').waitFor(TIMEOUT)
      await page.keyboard.press('ControlOrMeta+n')
      await page.getByTestId('url-input').fill(url)
      await page.getByRole('tab', { name: /Body/ }).click()
      const body = page.locator('[data-path="request.body"] .cm-content')
      await fillCode(body, '{"a": 1}')
      await body.press('ControlOrMeta+Enter')
      await page.getByTestId('stop-button').waitFor(TIMEOUT)
      await expect.poll(() => [...contentTypes], TIMEOUT).toEqual(['application/json'])
      await page.keyboard.press('ControlOrMeta+.')
      await page.getByTestId('rerun-button').waitFor(TIMEOUT)
      await page.goBack()
      await page.getByRole('tab', { name: /Body/ }).click()
      await expect.poll(() => page.locator('[data-path="request.body"] .cm-content').innerText()).toBe('{"a": 1}')
    },
  )
})
