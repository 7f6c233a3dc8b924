import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { Page } from 'playwright-core'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** Counts the requests of each path. `/cart` responds with 500. */
async function startTarget() {
  const counts: Record<string, number> = {}
  const server = createServer((request, response) => {
    const path = request.url ?? ''
    counts[path] = (counts[path] ?? 0) + 1
    response.statusCode = path === '/cart' ? 500 : 200
    response.end('{}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, counts }
}

/** The row of a scenario on the run screen. */
function rowOf(page: Page, name: string) {
  const row = page.getByTestId('scenario-row').filter({ has: page.getByRole('button', { name, exact: true }) })
  const target = (): Promise<number> => row.getByTestId('rate-field').inputValue().then(numberIn)
  const achieved = (): Promise<number> => row.getByTestId('scenario-achieved').innerText().then(numberIn)
  return { row, slider: row.getByRole('slider'), target, achieved }
}

const numberIn = (text: string): number => Number.parseFloat(text.replaceAll(',', ''))

test('two scenarios are added, run with their own rates, and shown alone and together', async () => {
  const { url, counts } = await startTarget()
  const host = await open('console', { locale: 'en' })
  const { page } = host
  try {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+n')
    await page.getByTestId('url-input').fill(`${url}/products`)
    await page.locator('[data-tab="load"]').click()
    await page.locator('[data-path="load.rate"]').fill('20')
    await page.locator('[data-path="load.duration"]').fill('5m')
    await page.getByTestId('add-scenario').click()
    await page.getByTestId('url-input').fill(`${url}/cart`)
    await page.locator('[data-tab="load"]').click()
    await page.locator('[data-path="load.rate"]').fill('10')
    await page.locator('[data-tab="request"]').click()
    await page.getByRole('treeitem', { name: 'scenario 2' }).click()
    await page.getByLabel('Scenario name').fill('buy')
    await page.getByRole('treeitem', { name: 'scenario 1' }).click()
    await page.getByLabel('Scenario name').fill('buy')
    await page.getByTestId('run-button').click()
    await page.getByText('The name "buy" is used twice.').first().waitFor(TIMEOUT)
    await page.getByLabel('Scenario name').fill('browse')
    await page.getByTestId('run-button').click()

    const [all, browse, buy] = ['All scenarios', 'browse', 'buy'].map((name) => rowOf(page, name))
    await expect.poll(browse!.achieved, TIMEOUT).toBeCloseTo(20, -1)
    await expect.poll(buy!.target, TIMEOUT).toBe(10)
    await buy!.slider.press('End')
    await expect.poll(buy!.target, TIMEOUT).toBe(20)
    await expect.poll(buy!.achieved, TIMEOUT).toBeGreaterThan(15)
    expect(await browse!.target()).toBe(20)
    await expect.poll(all!.target, TIMEOUT).toBe(40)

    await page.getByRole('button', { name: 'buy', exact: true }).press('Enter')
    await page.getByTestId('chart-step').filter({ hasText: 'buy' }).first().waitFor(TIMEOUT)
    await expect.poll(() => page.getByTestId('tile-errors').innerText(), TIMEOUT).toContain('100')
    await page.getByRole('button', { name: 'browse', exact: true }).click()
    await expect.poll(() => page.getByTestId('tile-errors').innerText(), TIMEOUT).toMatch(/\n0\s?%/)

    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await expect.poll(() => page.getByTestId('scenario-row').count()).toBe(3)
    await page.getByTestId('share-button').click()
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByTestId('report-button').click()])
    expect(download.suggestedFilename()).toMatch(/\.html$/)
    expect(counts['/cart']).toBeGreaterThan(0)
    expect(counts['/products']).toBeGreaterThan(0)
  } finally {
    await host.close()
  }
})
