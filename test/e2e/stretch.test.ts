import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import type { Locator, Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { LANES_INSET } from '../../src/renderer/src/charts/overview-chart.ts'
import { plotBox } from '../../src/shared/charts/plot-box.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { open } from './host.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

const RATE = 100
const SECONDS = 8

/** Responds with 200 until this number of requests, then with 503. */
async function startFailingLater(failsFrom: number): Promise<{ url: string; close(): Promise<void> }> {
  let requests = 0
  const server = createServer((_, response) => {
    response.statusCode = requests++ < failsFrom ? 200 : 503
    response.end('x')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close: async () => {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}

const read = async (locator: Locator): Promise<string> => (await locator.innerText()).replace(/\s+/g, ' ')

/** Selects a part (0 to 1) of the time axis by dragging. */
async function drag(page: Page, from: number, to: number): Promise<void> {
  await page.getByTestId('chart-overview').scrollIntoViewIfNeeded()
  const box = (await page.getByTestId('chart-overview').boundingBox())!
  const plot = plotBox(box.width, box.height, LANES_INSET)
  const [left, width, y] = [box.x + plot.left, plot.width, box.y + box.height / 2]
  await page.mouse.move(left + from * width, y)
  await page.mouse.down()
  await page.mouse.move(left + ((from + to) / 2) * width, y, { steps: 4 })
  await page.mouse.move(left + to * width, y, { steps: 4 })
  await page.mouse.up()
}

test('tiles and errors show the selected time range, selected by mouse or keyboard', async () => {
  const [folder, target] = [temporaryFolder(), await startFailingLater((RATE * SECONDS) / 2)]
  const { stdout } = await runCli(['run', target.url, '-r', String(RATE), '-d', `${SECONDS}s`, '-Q', '--json'], {
    dataDir: folder.path,
  }).finally(target.close)
  const { points } = JSON.parse(stdout) as Summary
  const completed = (from: number, to: number): number =>
    points
      .filter(({ atMs }) => atMs > from * 1000 && atMs <= to * 1000)
      .reduce((sum, point) => sum + point.completed, 0)
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const [tiles, errors] = [page.getByTestId('stretch-tiles'), page.getByTestId('tile-errors')]
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^History/ })
      .click()
    await page.getByTestId('history-row').getByRole('link').click()
    await page.getByTestId('chart-overview').waitFor(TIMEOUT)
    const whole = await read(errors)
    expect(whole).toContain('of 800')
    expect(await tiles.count()).toBe(0)
    await openSections(page, 'times')
    const drawn = (await page.getByTestId('chart-rate').locator('.uplot').elementHandle())!

    // Nothing failed in the first three seconds. On a busy machine the last responses add a ninth second to the chart.
    await drag(page, 0.02, 0.3)
    await tiles.waitFor(TIMEOUT)
    // Creating the chart again at every change would double the CPU of a run in progress.
    expect(await drawn.evaluate((element) => element.isConnected)).toBe(true)
    expect(await read(errors)).toBe(`Errors 00:00 – 00:03 0% 0 of ${completed(0, 3)}`)
    expect(await read(page.getByTestId('tile-rate'))).toMatch(/00:00 – 00:03 [\d.]+ ?req\/s planned 100 req\/s/)
    for (const tile of ['tile-time', 'tile-p99'])
      expect(await read(page.getByTestId(tile))).toMatch(/≈ [\d.]+ ?(ms|µs)/)
    expect(await read(page.getByRole('region', { name: 'Errors' }))).toContain('No errors in this time range')

    await page.keyboard.press('Escape')
    await expect.poll(() => tiles.count(), TIMEOUT).toBe(0)
    expect(await read(errors)).toBe(whole)

    // Selects the last two seconds with the keyboard.
    await page.mouse.move(0, 0)
    await page.getByTestId('chart-overview').focus()
    for (const key of ['ArrowRight', 'Enter', 'ArrowLeft', 'Enter']) await page.keyboard.press(key)
    await tiles.waitFor(TIMEOUT)
    const last = points.at(-1)!.atMs / 1000
    const failed = completed(last - 2, last)
    expect(await read(errors)).toMatch(new RegExp(`^Errors [\\d:]+ – [\\d:]+ 100% ${failed} of ${failed}$`))
    expect(await read(page.getByRole('region', { name: 'Errors' }))).toMatch(
      new RegExp(`${failed} in this time range.*503 Service Unavailable ${failed} 100%`),
    )

    await page.keyboard.press('Escape')
    await page.keyboard.press('Escape')
    const chart = (await page.getByTestId('chart-overview').boundingBox())!
    await page.mouse.click(chart.x + chart.width / 3, chart.y + chart.height / 2)
    const second = page.getByTestId('second')
    await expect.poll(() => second.innerText(), TIMEOUT).toContain('Response time p99')
    await page.keyboard.press('Escape')
    await expect.poll(() => second.count(), TIMEOUT).toBe(0)
  } finally {
    await host.close()
    folder.remove()
  }
})
