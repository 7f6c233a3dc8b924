import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { chromium, type Page } from 'playwright-core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CHROMIUM } from '../support/chromium.ts'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { useNotes } from '../support/notes-user.ts'
import { keepPopupsPaused } from '../support/paused-popups.ts'
import { HOSTS, open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** Lets the console find a browser that needs no display, and returns its first page once it is open. */
function prepareBrowser() {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-browser-path-'))
  const seen = join(folder, 'arguments')
  const script = `#!/bin/sh\nprintf '%s\\n' "$@" > ${seen}\nexec ${CHROMIUM} --headless "$@"\n`
  writeFileSync(join(folder, 'chromium'), script, { mode: 0o755 })
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`)
  vi.stubEnv('DISPLAY', ':77')
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  return async () => {
    const profile = await vi.waitUntil(() => /--user-data-dir=(.*)/.exec(readFileSync(seen, 'utf8'))?.[1], TIMEOUT)
    const [port, path] = readFileSync(join(profile, 'DevToolsActivePort'), 'utf8').split('\n')
    const browser = await chromium.connectOverCDP(await keepPopupsPaused(`ws://127.0.0.1:${port}${path}`))
    return browser.contexts()[0]!.pages()[0]!
  }
}

/** Returns the page that opens when a recording is started. */
async function record({ app, page }: Host, url: string, opened: () => Promise<Page>): Promise<Page> {
  const window = app?.waitForEvent('window')
  await page.evaluate(() => (location.hash = '#/record'))
  await page.getByTestId('record-url').fill(url)
  await page.getByTestId('record-start').click()
  await page.getByTestId('record-stop').waitFor()
  return window ?? opened()
}

test.each(HOSTS)('%s: a visit in a browser window becomes a task', async (name) => {
  const site = closing(await startNotesApp())
  const opened = prepareBrowser()
  const host = await open(name)
  onTestFinished(() => host.close())
  const { page } = host
  const visited = await record(host, site.url, opened)
  await useNotes(visited)
  await visited.evaluate(() => void window.open('/notes?from=popup'))
  await page.getByTestId('record-request').nth(9).waitFor()
  await page.getByTestId('record-stop').click()

  await page.getByTestId('record-send').click()
  await page.getByTestId('record-review').waitFor()
  expect(await page.getByTestId('record-different').count()).toBe(0)
  const transactions = await page.getByTestId('record-transaction').allInnerTexts()
  expect(transactions.slice(1, 5)).toEqual(['Log in', 'New', 'Save', 'Save 2'])
  await page.getByTestId('record-check').first().uncheck()
  await page.getByTestId('record-accounts').fill('eve,apple-1\nmax,apple-2')
  await page.getByTestId('record-use-accounts').click()
  await page.getByTestId('record-users').getByText('eve and max').waitFor()
  await page.reload()
  expect(await page.getByTestId('record-check').first().isChecked()).toBe(false)
  await page.getByTestId('record-open').click()
  await page.waitForURL(/#\/tasks\/./)
  await page.getByTestId('record-open').waitFor({ state: 'detached' })
  expect(site.notes().map(({ user }) => user)).toEqual(['ada', 'ada'])
})
