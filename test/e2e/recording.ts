import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium, type Page } from 'playwright-core'
import { CHROMIUM } from '../support/chromium.ts'
import { keepPopupsPaused } from '../support/paused-popups.ts'
import { until } from '../support/until.ts'
import type { Host } from './host.ts'
import { openRecorder } from './menus.ts'

/** Puts a browser that needs no display into the folder. Returns the environment variables with which a console finds it. */
export function headlessBrowserIn(folder: string): Record<string, string> {
  const script = `#!/bin/sh\nprintf '%s\\n' "$@" > ${join(folder, 'arguments')}\nexec ${CHROMIUM} --headless "$@"\n`
  writeFileSync(join(folder, 'chromium'), script, { mode: 0o755 })
  return { PATH: `${folder}${delimiter}${process.env['PATH']}`, DISPLAY: ':77' }
}

/** Starts a recording from the first screen or the task list, and returns the page that opens. */
export async function startRecording({ app, page }: Host, url: string, browserFolder: string): Promise<Page> {
  await openRecorder(page)
  await page.getByTestId('record-url').fill(url)
  await page.getByTestId('record-start').click()
  await page.getByTestId('record-stop').waitFor()
  if (app !== null) return until('the site', async () => app.windows().find((one) => one.url().startsWith('http')))
  const profile = /--user-data-dir=(.*)/.exec(readFileSync(join(browserFolder, 'arguments'), 'utf8'))![1]!
  const [port, path] = readFileSync(join(profile, 'DevToolsActivePort'), 'utf8').split('\n')
  const browser = await chromium.connectOverCDP(await keepPopupsPaused(`ws://127.0.0.1:${port}${path}`))
  return browser.contexts()[0]!.pages()[0]!
}
