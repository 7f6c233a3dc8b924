import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { CapacityView } from '../../src/shared/results/capacity.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import { open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** On a busy machine, a search can take many levels, or end because the generator was too slow. It is then repeated. */
const REPEATED = { timeout: 400_000 }
vi.setConfig({ testTimeout: 500_000 })
let nginx: Nginx
let host: Host

beforeAll(async () => {
  nginx = await startNginx()
  host = await open('console')
})
afterAll(async () => {
  vi.resetConfig()
  await host.close()
  await nginx.stop()
})

test('a capacity search lists each rate with its run, shows the result, and saves a lower rate as a task', async () => {
  const { page } = host
  await page.getByRole('navigation').first().waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+n')
  await page.getByTestId('url-input').fill(nginx.url)
  await page.getByTestId('url-input').press('Enter')
  await page.keyboard.press('ControlOrMeta+4')
  await expect.poll(() => page.getByTestId('capacity-from').inputValue(), TIMEOUT).not.toBe('')
  await page.getByTestId('capacity-from').fill('40')
  await page.getByTestId('capacity-ceiling').fill('20')
  await page.getByTestId('capacity-start').click()
  await page.getByText('cannot start at 40/s, because it ends at 20/s').waitFor(TIMEOUT)
  await page.getByTestId('capacity-ceiling').fill('60')
  await page.getByTestId('capacity-hold').fill('2h')
  await page.getByTestId('capacity-start').click()
  await page.getByText('Write 1s to 1h').waitFor(TIMEOUT)
  await page.getByTestId('capacity-hold').fill('3s')
  await page.getByTestId('capacity-start').click()
  await page.getByTestId('capacity-stop').waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+1')
  await page.getByTestId('capacity-ceiling').waitFor({ ...TIMEOUT, state: 'detached' })
  await page.keyboard.press('ControlOrMeta+4')
  const fields = ['capacity-from', 'capacity-ceiling', 'capacity-hold'].map((name) => page.getByTestId(name))
  expect(await Promise.all(fields.map((field) => field.inputValue()))).toEqual(['40', '60', '3s'])
  await vi.waitUntil(async () => {
    await page.getByTestId('capacity-start').waitFor(REPEATED)
    if (!/generator/.test(await page.getByTestId('capacity-answer').innerText())) return true
    await page.getByTestId('capacity-start').click()
    await page.getByTestId('capacity-stop').waitFor(TIMEOUT)
    return false
  }, REPEATED)
  await expect.poll(() => page.getByTestId('capacity-answer').innerText()).toMatch(/60 req\/s/)
  const rows = page.getByTestId('capacity-holds').locator('tbody tr').filter({ hasNotText: 'Limit of the test' })
  await rows
    .filter({ hasText: /Passed\s*\d+ req\/s/ })
    .first()
    .getByRole('link', { name: 'Open' })
    .click()
  await expect
    .poll(() => page.getByTestId('verdict').first().innerText(), TIMEOUT)
    .toMatch(/thresholds? (was|were) met/)
  expect(await page.getByRole('button', { name: 'Restore task' }).count()).toBe(0)
  await page.keyboard.press('ControlOrMeta+4')
  const before = (await command<unknown[]>('task.list', {})).length
  await page.getByTestId('capacity-save').evaluate((button: HTMLElement) => [button.click(), button.click()])
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(nginx.url)
  expect(await command('task.list', {})).toHaveLength(before + 1)
})

test('a task saved from a capacity search keeps the secrets of the original task', async () => {
  const { page } = host
  const authorizations = new Set<string>()
  const shop = createServer((request, response) => {
    authorizations.add(request.headers.authorization ?? 'none')
    response.end('ok')
  }).listen(0, '127.0.0.1')
  await once(shop, 'listening')
  const url = `http://127.0.0.1:${String((shop.address() as AddressInfo).port)}/`
  const { id } = await command<{ id: string }>('task.create', {
    spec: {
      name: 'guarded',
      load: { rate: 20, duration: '1s' },
      request: { url },
      auth: { type: 'bearer', token: '{{env.KEY}}' },
      env: { KEY: 'open sesame' },
    },
  })
  const searches = (): Promise<CapacityView[]> => command('capacity.list', {})
  await vi.waitUntil(async () => {
    const before = (await searches()).length
    await command('capacity.start', { id, fromRate: 20, ceiling: 20, holdMs: 1000 })
    await expect.poll(async () => (await searches())[0], REPEATED).toMatchObject({ taskId: id, status: 'finished' })
    expect(await searches()).toHaveLength(before + 1)
    return (await searches())[0]!.bounds.limitedBy !== 'generator'
  }, REPEATED)
  await page.keyboard.press('ControlOrMeta+1')
  await page.keyboard.press('ControlOrMeta+4')
  await page.getByTestId('capacity-save').click(TIMEOUT)
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(url)
  authorizations.clear()
  await page.getByTestId('try-button').click()
  await expect.poll(() => page.getByTestId('try-status').innerText(), TIMEOUT).toMatch(/200/)
  expect([...authorizations]).toEqual(['Bearer open sesame'])
  shop.closeAllConnections()
  shop.close()
})

test('a sweep gets its loads from the form, and shows a column for each', async () => {
  const { page } = host
  const spec = { name: 'swept', load: { rate: 1, duration: '1s' }, request: { url: nginx.url } }
  await command('task.create', { spec })
  await page.keyboard.press('ControlOrMeta+4')
  await page.getByTestId('capacity-task').click(TIMEOUT)
  await page.getByRole('option', { name: 'swept' }).click(TIMEOUT)
  await page.getByTestId('capacity-kind').getByText('Sweep').click()
  await page.getByTestId('capacity-levels').fill('40, 20')
  await page.getByTestId('capacity-hold').fill('1s')
  await page.getByTestId('capacity-start').click()
  await page.getByText('from the lowest to the highest').waitFor(TIMEOUT)
  await page.getByTestId('capacity-levels').fill('20, 40')
  await page.getByTestId('capacity-start').click()
  const table = page.getByTestId('capacity-figures')
  await page.getByText('In all, also while loads settled').waitFor(REPEATED)
  expect(await table.getByRole('link').allInnerTexts()).toEqual(['20 req/s', '40 req/s'])
  await page.getByRole('img', { name: 'Response time p95 against throughput' }).waitFor(TIMEOUT)
})

/** Calls the HTTP API from the page. */
function command<T>(name: string, input: object): Promise<T> {
  return host.page.evaluate(
    async ([path, body]) =>
      (
        await fetch(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
      ).json() as Promise<T>,
    [`api/${name}`, JSON.stringify(input)] as const,
  )
}
