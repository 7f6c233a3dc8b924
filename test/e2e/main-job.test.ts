import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { HOSTS, open, type Host } from './host.ts'
import { paste } from './paste.ts'
import { command } from './command.ts'
import { chooseInMenu } from './menus.ts'
import { TIMEOUT } from '../support/until.ts'

let dataDir: string
let host: Host | null

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'stampede-e2e-'))
  host = null
})

afterEach(async () => {
  await host?.close()
  await rm(dataDir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 })
})

/** Returns the text of the element with this test id. */
function textOf({ page }: Host, id: string): Promise<string> {
  return page.getByTestId(id).first().innerText()
}

/** Waits until the Run button has the focus and presses Enter. */
async function startFirstRun({ page }: Host): Promise<void> {
  await expect
    .poll(() => page.evaluate(() => document.activeElement?.getAttribute('data-testid')), TIMEOUT)
    .toBe('run-button')
  await page.keyboard.press('Enter')
}

describe.each(HOSTS)('first run on the %s', (name) => {
  test('Enter starts it; the rate can be changed; after a stop it has a verdict and is in the history after a restart', async () => {
    host = await open(name, { dataDir })
    const { page } = host
    await startFirstRun(host)
    await page.getByTestId('chart-overview').waitFor()
    await expect.poll(async () => /\d/.test(await textOf(host as Host, 'tile-rate')), TIMEOUT).toBe(true)
    await expect.poll(() => textOf(host as Host, 'run-state'), TIMEOUT).toContain('Running')

    await page.keyboard.press('r')
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type('900')
    await page.keyboard.press('Enter')
    await expect.poll(() => textOf(host as Host, 'tile-rate'), TIMEOUT).toMatch(/planned 900/)

    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    const verdict = await textOf(host, 'verdict')
    expect(verdict.trim()).not.toBe('')
    const time = await textOf(host, 'tile-time')
    expect(time).toMatch(/\d\s?[mµ]?s/)

    await host.close()
    host = await open(name, { dataDir })
    await host.page.getByRole('link', { name: 'History' }).click()
    const rows = host.page.getByTestId('history-row')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(1)
    await expect.poll(() => rows.first().innerText()).toContain('demo')
    await rows.first().click()
    await expect.poll(() => textOf(host as Host, 'verdict'), TIMEOUT).toBe(verdict)
    await expect.poll(() => textOf(host, 'tile-time')).toBe(time)
  })

  test('a run whose process was killed is shown as aborted with the recorded results', async () => {
    host = await open(name, { dataDir })
    await startFirstRun(host)
    // A second is shown before it is stored.
    await expect.poll(() => textOf(host as Host, 'tile-time'), TIMEOUT).toMatch(/\d\s?[mµ]?s/)
    const { page } = host
    const id = page.url().split('/').at(-1)!
    await expect.poll(async () => (await command(page, 'run.points', { id })).points.length, TIMEOUT).toBeGreaterThan(2)
    await host.kill()

    host = await open(name, { dataDir })
    await host.page.getByRole('link', { name: 'History' }).click()
    await host.page.getByTestId('history-row').first().click()
    await expect.poll(() => textOf(host as Host, 'run-state'), TIMEOUT).toContain('Aborted')
    await expect.poll(() => textOf(host, 'tile-time')).toMatch(/\d\s?[mµ]?s/)
  })
})

test('a pasted cURL command fills in the task, and Run with an invalid URL focuses that field and sends nothing', async () => {
  host = await open('console', { dataDir })
  const { page } = host
  await chooseInMenu(page, 'More', 'New task')
  const url = page.getByTestId('url-input')
  await url.focus()
  await paste(
    page,
    `curl -X POST 'http://127.0.0.1:9/orders' -H 'content-type: application/json' --data-raw '{"a":1}' --digest`,
  )
  await page.getByTestId('import-strip').waitFor(TIMEOUT)
  await expect.poll(() => url.inputValue()).toBe('http://127.0.0.1:9/orders')
  await expect.poll(() => page.getByTestId('import-strip').innerText()).toContain('--digest')
  await url.fill('htp://nowhere')
  await page.keyboard.press('ControlOrMeta+Enter')
  await expect.poll(() => page.locator('body').innerText(), TIMEOUT).toContain('http://nowhere')
  expect(await page.evaluate(() => document.activeElement?.getAttribute('data-testid'))).toBe('url-input')
})
