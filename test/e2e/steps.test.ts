import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'
import { open } from './host.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

const [RATE, SECONDS] = [20, 4]

test('all charts of a run can show a single step', async () => {
  const [folder, nginx] = [temporaryFolder(), await startNginx()]
  const step = (of: string, path: string): object => ({
    name: of,
    request: { url: `${nginx.url}${path}` },
    onFailure: 'continue',
  })
  const file = join(folder.path, 'shop.json')
  writeFileSync(
    file,
    JSON.stringify({
      name: 'shop',
      load: { rate: RATE, duration: `${SECONDS}s` },
      steps: [step('browse', ''), step('order', 'busy')],
    }),
  )
  await runCli(['run', file, '--allow-saturated', '-Q'], { dataDir: folder.path })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const shown = page.getByTestId('chart-step')
  const column = async (heading: string): Promise<number[]> => {
    const headings = await page.locator('table.table').first().locator('th').allInnerTexts()
    const cells = await page
      .locator('table.table')
      .first()
      .locator(`tbody td:nth-child(${headings.indexOf(heading) + 1})`)
      .allInnerTexts()
    return cells.map((text) => Number(text))
  }
  const sum = (counts: number[]): number => counts.reduce((all, count) => all + count, 0)
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^History/ })
      .click()
    await page.getByTestId('history-row').first().click()
    await page.getByTestId('chart-overview').waitFor(TIMEOUT)
    await openSections(page, 'steps', 'times')
    await page.getByTestId('step-table').getByRole('button', { name: 'Failed' }).click()
    await expect
      .poll(() => page.getByTestId('step-result').getByRole('button').allInnerTexts())
      .toEqual(['order', 'browse'])
    const height = async (): Promise<number> => (await page.getByTestId('chart-overview').boundingBox())?.height ?? 0
    await page.getByRole('button', { name: 'Enlarge' }).first().click()
    await expect.poll(height, TIMEOUT).toBeGreaterThan(700)
    await page.keyboard.press('Escape')
    await expect.poll(height, TIMEOUT).toBeLessThan(650)
    await page.getByTestId('step-table').getByRole('button', { name: 'order', exact: true }).press('Enter')
    await expect.poll(() => shown.allInnerTexts(), TIMEOUT).toEqual(['order', 'order', 'order', 'order'])
    await page.getByRole('button', { name: 'Show as table' }).first().click()
    await expect.poll(async () => sum(await column('Failed')), TIMEOUT).toBe(RATE * SECONDS)
    expect(sum(await column('Achieved'))).toBe(RATE * SECONDS)

    await page.getByTestId('slowest-parts').getByRole('button', { name: 'browse', exact: true }).press('Enter')
    await expect.poll(async () => sum(await column('Failed')), TIMEOUT).toBe(0)
    expect(sum(await column('Achieved'))).toBe(RATE * SECONDS)
    await page.getByTestId('all-steps').click()
    await shown.first().waitFor({ state: 'detached', ...TIMEOUT })
    await expect.poll(async () => (await column('Target')).includes(RATE), TIMEOUT).toBe(true)
  } finally {
    await host.close()
    await nginx.stop()
    folder.remove()
  }
})
