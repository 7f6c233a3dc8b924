import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { addToTree, openTab } from './editor-places.ts'
import type { Host } from './host.ts'
import { answer } from './native.ts'
import { startRecording } from './recording.ts'

/** A tester's whole job on a wiki with the links "Recent Changes" and "Sitemap". Each part uses only the screens. */
export interface Assignment {
  host: Host
  /** Start page of the server that is recorded. */
  url: string
  stagingUrl: string
  redisUrl: string
  browserFolder: string
  /** Uses the wiki while it is recorded. */
  visit: (page: Page) => Promise<void>
  /** Starts `stampede` with the arguments that the screen shows. */
  startWorker: (args: string[], secret: string) => void
  /** Called when a screen is complete. */
  onScreen?: (name: string) => Promise<void>
}

/** The password of each is `secret-` and the name. */
export const ACCOUNTS = ['ann', 'bob', 'cyd', 'dee']

const row = (page: Page, name: string | RegExp): Locator => page.getByRole('treeitem', { name }).first()
const field = (page: Page, path: string): Locator => page.locator(`[data-path="${path}"]`)
const goTo = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation').getByRole('link', { name }).first().click()

async function choose(select: Locator, name: string): Promise<void> {
  await select.click()
  await select.page().getByRole('option', { name }).click()
}

async function wrap(page: Page, name: string, block: string): Promise<void> {
  await row(page, name).click()
  await page.getByTestId('tree-more').click()
  await page.getByTestId('tree-wrap').click()
  await page.getByRole('menuitem', { name: block, exact: true }).click()
}

export async function record({ host, url, browserFolder, visit, onScreen }: Assignment): Promise<void> {
  await visit(await startRecording(host, url, browserFolder))
  await onScreen?.('recording')
  await host.page.getByTestId('record-stop').click()
  await host.page.getByRole('switch', { name: 'Keep the pauses' }).click()
  await host.page.getByTestId('record-send').click()
  await host.page.getByTestId('record-review').waitFor()
}

export async function addAccounts({ host: { page }, onScreen }: Assignment): Promise<void> {
  await page.getByTestId('record-accounts').fill(ACCOUNTS.map((name) => `${name},secret-${name}`).join('\n'))
  // All runs shall send the same requests.
  await page.getByRole('switch', { name: 'Log in once per user' }).click()
  await page.getByTestId('record-plan-ramp').fill('0')
  await page.getByTestId('record-plan-limit').fill('')
  await onScreen?.('review')
  await page.getByTestId('record-open').click()
  await page.getByTestId('task-tree').waitFor()
  await page.getByTestId('login-once').waitFor()
  await field(page, 'name').fill('wiki')
  await openTab(page, 'data')
  await onScreen?.('accounts')
}

/** As many virtual users and iterations as accounts, so that all runs send the same requests. */
export async function setLoad({ host: { page }, onScreen }: Assignment): Promise<void> {
  await openTab(page, 'load')
  await page.getByRole('radio', { name: /users/i }).click()
  await field(page, 'load.connections').fill(String(ACCOUNTS.length))
  await field(page, 'load.duration').fill('')
  // Leaving the empty field shows a problem, which must not move this away in the middle of the click.
  await page.getByText('More load settings').click()
  await field(page, 'load.requests').fill(String(ACCOUNTS.length))
  await onScreen?.('load')
}

/** Everyone looks at the recent changes three times, and only bob at the sitemap. */
export async function addLoopAndCondition({ host: { page }, onScreen }: Assignment): Promise<void> {
  await openTab(page, 'request')
  await wrap(page, 'Recent Changes', 'Repeat')
  await page.getByLabel('Repetitions').fill('3')
  await wrap(page, 'Sitemap', 'If')
  await choose(page.getByRole('combobox', { name: 'Variable' }), 'users.name')
  await page.getByLabel('Value', { exact: true }).fill('bob')
  await onScreen?.('condition')
}

/** Its address has a typing error. */
export async function addScenario({ host: { page }, url }: Assignment): Promise<void> {
  await addToTree(page, 'scenario')
  await page.getByLabel('Scenario name').fill('readers')
  await page.getByTestId('step-row').last().click()
  await page.getByTestId('url-input').fill(new URL('/fed.php', url).href)
  await page.getByRole('treeitem', { selected: true }).press('Home')
  await page.getByLabel('Scenario name').fill('authors')
}

export async function mendStep({ host: { page }, url, onScreen }: Assignment): Promise<void> {
  await page.getByTestId('try-button').click()
  await row(page, /Repeat.*×3/).waitFor()
  await onScreen?.('tried')
  await row(page, 'readers').click()
  await page.getByTestId('try-button').click()
  await page.getByTestId('try-status').getByText('404').waitFor()
  await onScreen?.('failing-step')
  await page.getByTestId('url-input').fill(new URL('/feed.php', url).href)
  await page.getByTestId('try-button').click()
  await page.getByTestId('try-status').getByText('200').waitFor()
}

export async function switchEnvironment({ host: { page }, stagingUrl, onScreen }: Assignment): Promise<void> {
  await goTo(page, 'Environments')
  await page.getByTestId('environment-new').click()
  await page.getByTestId('environment-name').fill('staging')
  await page.getByTestId('environment-target').fill(stagingUrl)
  await page.getByTestId('environment-save').click()
  await onScreen?.('environments')
  await goTo(page, 'Tasks')
  await choose(page.getByTestId('environment-select'), 'staging')
  await onScreen?.('tasks')
}

export async function addWorker({ host: { page }, redisUrl, startWorker, onScreen }: Assignment): Promise<void> {
  await page.getByRole('link', { name: 'Add a worker' }).click()
  await page.getByRole('button', { name: 'Connect to Redis' }).click()
  await page.getByRole('radio', { name: 'Cluster' }).click()
  await page.getByLabel('Redis address').fill(redisUrl)
  await page.keyboard.press('Enter')
  await page.getByTestId('generate-secret').click()
  const secret = await page.getByTestId('fresh-secret').innerText()
  const apply = page.getByRole('button', { name: 'Apply now' })
  await apply.click()
  await apply.waitFor({ state: 'hidden' })
  await page.getByRole('link', { name: 'Add a worker' }).click()
  startWorker((await page.getByTestId('join-command').innerText()).trim().split(/\s+/).slice(1), secret)
  await page.getByTestId('node-row').nth(1).waitFor()
  await onScreen?.('nodes')
}

/** The run becomes the baseline. */
export async function run({ host: { page } }: Assignment): Promise<void> {
  await goTo(page, 'Tasks')
  await page.getByTestId('task-row').click()
  await page.getByTestId('run-button').click()
  await page.getByTestId('baseline-button').click()
  await page.getByRole('button', { name: '★ baseline' }).waitFor()
}

export async function runAgain({ host: { page }, onScreen }: Assignment): Promise<void> {
  const first = page.url()
  await page.getByTestId('rerun-button').click()
  await page.waitForURL(({ href }) => href !== first)
  await page.getByTestId('baseline-button').filter({ hasNotText: '★' }).waitFor()
  await onScreen?.('run')
}

export async function compare({ host: { page }, onScreen }: Assignment): Promise<void> {
  await page.getByTestId('compare-button').click()
  await page.getByTestId('comparison-verdict').waitFor()
  await onScreen?.('comparison')
}

/** Returns the path of the report of the second run. */
export async function exportReport({ host: { page, app, dataDir }, onScreen }: Assignment): Promise<string> {
  await goTo(page, 'History')
  await page.getByTestId('history-row').nth(1).waitFor()
  await onScreen?.('history')
  await page.getByTestId('history-row').first().getByRole('button').click()
  const download = app === null ? page.waitForEvent('download') : null
  await page.getByRole('menuitem', { name: /Download report/ }).click()
  if (download !== null) return (await download).path()
  await answer(app!, join(dataDir, 'report.html'))
  await page.getByText('Saved as').waitFor()
  return join(dataDir, 'report.html')
}
