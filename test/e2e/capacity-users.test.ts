import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { command } from './command.ts'
import { open, type Host } from './host.ts'
import { watch } from './watch.ts'

/** Opens a project with one file, and *Find capacity* from the menu of its task. */
async function openSearch(name: string, text: string): Promise<Host['page']> {
  const folder = temporaryFolder()
  writeFileSync(join(folder.path, name), text)
  const host = await open('console', { folder: folder.path })
  onTestFinished(() => host.close().finally(() => folder.remove()))
  await host.page.getByTestId('task-row').hover()
  await host.page.getByTestId('task-row').locator('[aria-haspopup="menu"]').last().click()
  await host.page.getByRole('menuitem', { name: /capacity/ }).click()
  return host.page
}

async function search(page: Host['page'], ceiling: string): Promise<string> {
  await page.getByTestId('capacity-ceiling').fill(ceiling)
  await page.getByTestId('capacity-hold').fill('1s')
  const estimate = await page.getByTestId('capacity-estimate').innerText()
  const states = await watch(page, () => ({
    progress: document.querySelector<HTMLElement>('[data-testid=capacity-progress]')?.innerText ?? '',
    estimates: [...document.querySelectorAll<HTMLElement>('[data-testid=capacity-estimate]')].map(
      (one) => one.innerText,
    ),
  }))
  await page.getByTestId('capacity-start').click()
  await page.getByTestId('capacity-share').waitFor(TIMEOUT)
  expect((await states()).find(({ progress }) => progress.includes('left for this level'))?.estimates).toEqual([
    estimate,
  ])
  return page.getByTestId('capacity-answer').innerText()
}

const task = (fields: object): string => JSON.stringify({ schema: 'stampede.task/1', name: 'shop', ...fields })
/** These users have no pacing: a visit that is due at a fixed time can be late, which makes the generator the limit. */
const visitors = (url: string, users: number, thinkTime: string): object => ({
  load: { users, duration: '1m' },
  steps: [
    { name: 'login', once: 'user', request: { url: `${url}login` } },
    { name: 'list', request: { url }, thinkTime },
  ],
})

test("the form proposes the task's own load, as users and as a rate", async () => {
  const page = await openSearch('shop.json', task({ ...visitors((await serve()).url, 6, '1s'), pacing: '36s' }))
  await expect.poll(() => page.getByTestId('capacity-from').inputValue()).toBe('6')
  await page.getByRole('radio', { name: 'Rate' }).click()
  await expect.poll(() => page.getByTestId('capacity-from').inputValue()).toBe('600')
  await page.getByTestId('capacity-from').fill('1200')
  await page.getByTestId('capacity-start').click()
  await page.getByTestId('capacity-holds').getByText('1,200 iter/h').waitFor()
  await page.getByTestId('capacity-stop').click()
})

test('scenarios of users who log in are searched in an environment, shared and saved', async () => {
  const [own, staging] = [await serve(), await serve()]
  const scenarios = { browse: visitors(own.url, 7, '100ms'), write: visitors(own.url, 3, '100ms') }
  const page = await openSearch('shop.json', task({ scenarios, thresholds: ['p95<60s'] }))
  await command(page, 'environment.save', { environment: { name: 'staging', target: staging.url } })
  await page.reload()
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: 'staging' }).click()
  expect(await search(page, '20')).toMatch(/at least 20 users .* 2 times the planned load/)
  expect([own.seen.length, staging.seen.some(({ path }) => path === '/login')]).toEqual([0, true])

  const [download] = await Promise.all([page.waitForEvent('download'), page.getByTestId('capacity-share').click()])
  const report = await page.context().newPage()
  await report.setContent(readFileSync(await download.path(), 'utf8'))
  await expect
    .poll(() => report.locator('.level').allTextContents())
    .toEqual(await page.locator('.level').allTextContents())
  await report.getByRole('button', { name: '中文' }).click()
  await expect.poll(() => report.locator('#verdict').innerText()).toContain('至少为 20 个用户')
  await report.close()
  expect(await savedPlan(page)).toMatch(/browse: 11 .*write: 5 /)
})

test('the history has one row for a search, and compares two', async () => {
  const page = await openSearch('shop.json', task(visitors((await serve()).url, 4, '100ms')))
  await page.getByTestId('capacity-ceiling').fill('4')
  await page.getByTestId('capacity-hold').fill('3s')
  for (let i = 0; i < 2; i++) {
    const states = await watch(page, () => [
      document.title,
      document.querySelector('nav')?.textContent,
      document.querySelector('[data-testid="capacity-start"]') === null,
    ])
    await page.getByTestId('capacity-start').click()
    await expect.poll(states).toContainEqual(['● 4 users · shop · capacity', expect.stringContaining('4 users'), true])
    await page.getByTestId('capacity-start').waitFor(TIMEOUT)
  }
  const earlier = page.locator('li > button[aria-pressed]').last()
  await earlier.click()
  await page.getByTestId('capacity-holds').getByRole('link').first().click()
  await page.getByTestId('verdict').first().waitFor(TIMEOUT)
  await page.goBack()
  await expect.poll(() => earlier.getAttribute('aria-pressed'), TIMEOUT).toBe('true')
  await page.keyboard.press('ControlOrMeta+3')
  const rows = page.getByTestId('search-row')
  await expect.poll(() => rows.count(), TIMEOUT).toBe(2)
  await rows.first().getByRole('button', { name: /level/ }).click()
  await expect.poll(() => page.getByTestId('level-row').first().innerText()).toMatch(/4 users\s+p95 [\d.]+ /)
  expect(await violations(page)).toEqual([])
  for (const row of await rows.all()) await row.getByRole('checkbox').check()
  await page.getByTestId('compare-selected').click()
  await expect
    .poll(() => page.getByTestId('comparison-verdict').innerText())
    .toContain('not known whether the limit has changed')
  expect(await violations(page)).toEqual([])
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByTestId('share-button').click()])
  expect(readFileSync(await download.path(), 'utf8')).toContain('What limited each search')
})

test('a script is searched from the load in its options, and saved', async () => {
  const page = await openSearch(
    'shop.js',
    `import http from 'k6/http'
    import { sleep } from 'k6'
    const each = (vus) => ({ executor: 'per-vu-iterations', vus, iterations: 3 })
    export const options = { scenarios: { browse: each(10), write: each(5) } }
    export default () => { http.get('${(await serve()).url}'); sleep(0.1) }`,
  )
  await expect.poll(() => page.getByTestId('capacity-from').inputValue()).toBe('15')
  expect(await search(page, '15')).toMatch(/at least 15 users/)
  expect(await savedPlan(page)).toMatch(/browse: 8 .*5m.*write: 4 /)
})

async function savedPlan(page: Host['page']): Promise<string> {
  await page.getByTestId('capacity-save').click()
  await page.getByTestId('run-button').waitFor()
  const { plan } = await command(page, 'task.prepare', { id: page.url().split('/').at(-1)! })
  return plan.map(({ text }) => text).join(' ')
}
