import type { Locator, Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { LANES_INSET } from '../../src/renderer/src/charts/overview-chart.ts'
import { plotBox } from '../../src/shared/charts/plot-box.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { open } from './host.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

const RATE = 100
const SECONDS = 8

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
  const folder = temporaryFolder()
  let requests = 0
  const target = await serve(() => [requests++ < (RATE * SECONDS) / 2 ? 200 : 503, 'x'])
  const { stdout } = await runCli(['run', target.url, '-r', String(RATE), '-d', `${SECONDS}s`, '-Q', '--json'], {
    dataDir: folder.path,
  })
  const { points } = JSON.parse(stdout) as Summary
  const sum = (count: 'completed' | 'failed', from: number, to: number): number =>
    points.filter(({ atMs }) => atMs > from * 1000 && atMs <= to * 1000).reduce((all, point) => all + point[count], 0)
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

    // Nothing failed in the first four seconds. On a busy machine the last responses add seconds to the chart.
    await drag(page, 0.02, 3.5 / points.length)
    await tiles.waitFor(TIMEOUT)
    // Creating the chart again at every change would double the CPU of a run in progress.
    expect(await drawn.evaluate((element) => element.isConnected)).toBe(true)
    await expect.poll(() => read(errors)).toBe(`Errors 00:00 – 00:04 0% 0 of ${sum('completed', 0, 4)}`)
    await expect
      .poll(() => read(page.getByTestId('tile-rate')))
      .toMatch(/00:00 – 00:04 [\d.]+ ?req\/s planned 100 req\/s/)
    for (const tile of ['tile-time', 'tile-p99']) expect(await read(page.getByTestId(tile))).toMatch(/≈ [\d.]+ ?[mµ]?s/)
    await expect
      .poll(() => read(page.getByRole('region', { name: 'Errors' })))
      .toContain('No errors in this time range')

    await page.keyboard.press('Escape')
    await expect.poll(() => tiles.count(), TIMEOUT).toBe(0)
    await expect.poll(() => read(errors)).toBe(whole)

    // Selects the last two seconds with the keyboard.
    await page.mouse.move(0, 0)
    await page.getByTestId('chart-overview').focus()
    for (const key of ['ArrowRight', 'Enter', 'ArrowLeft', 'Enter']) await page.keyboard.press(key)
    await tiles.waitFor(TIMEOUT)
    const last = points.at(-1)!.atMs / 1000
    const [failed, completed] = [sum('failed', last - 2, last), sum('completed', last - 2, last)]
    await expect
      .poll(() => read(errors))
      .toMatch(new RegExp(`^Errors [\\d:]+ – [\\d:]+ [\\d.]+% ${failed} of ${completed}$`))
    await expect
      .poll(() => read(page.getByRole('region', { name: 'Errors' })))
      .toMatch(new RegExp(`${failed} in this time range.*503 Service Unavailable ${failed} 100%`))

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
