import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { violations } from './axe.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

test('runs can be found, annotated, set as baseline, compared, reported, deleted and restored', async () => {
  const [folder, target] = [temporaryFolder(), await startCountingTarget()]
  for (const tag of ['a=1', 'a=2', 'a=3'])
    await runCli(['run', target.url, '-r', '100', '-d', '2s', '-Q', '--allow-saturated', '--tag', tag], {
      dataDir: folder.path,
    })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^History/ })
      .click()
    const rows = page.getByTestId('history-row')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(3)

    await page.getByRole('textbox').fill('a=2')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(1)
    await rows.getByRole('button').click()
    await page.getByRole('menuitem', { name: 'Note and tags' }).click()
    await page.getByTestId('note-input').fill('pool of 200')
    await page.keyboard.press('Enter')
    await expect.poll(() => rows.innerText(), TIMEOUT).toContain('pool of 200')
    await page.getByRole('textbox').fill('POOL')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(1)
    await rows.getByRole('button').click()
    await page.getByRole('menuitem', { name: 'Set as baseline' }).click()
    await expect.poll(() => rows.innerText(), TIMEOUT).toContain('★ baseline')
    await page.getByRole('textbox').fill('a=')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(3)
    expect.soft(await violations(page), 'history').toEqual([])

    for (const row of (await rows.all()).slice(0, 2)) await row.getByRole('checkbox').press('Space')
    await page.getByTestId('compare-selected').press('Enter')
    await page.getByTestId('comparison-verdict').waitFor(TIMEOUT)
    await expect.poll(() => page.getByTestId('changes').innerText()).toMatch(/Response time\s+p\d+\s+[\d.]+ [mµ]?s → /)
    expect(await page.getByRole('table').count()).toBe(0)
    for (const name of ['All figures', 'Charts']) await page.getByRole('button', { name }).press('Enter')
    await expect
      .poll(() => page.locator('[data-metric="p99"]').innerText())
      .toMatch(/p99\s+[\d.]+ [mµ]?s\s+[\d.]+ [mµ]?s/)
    expect.soft(await violations(page), 'compare').toEqual([])
    await page.getByTestId('cdf-table').press('Enter')
    await expect
      .poll(() => page.getByTestId('cdf').locator('tbody tr').first().innerText())
      .toMatch(/1%\s+[\d.]+ [mµ]?s\s+[\d.]+ [mµ]?s/)

    await page.getByRole('link', { name: 'Back to history' }).click()
    await expect.poll(() => page.getByRole('textbox').inputValue(), TIMEOUT).toBe('a=')
    // The desktop menu sends the same shortcut.
    await rows.first().getByRole('link').click()
    await page.getByTestId('baseline-button').waitFor(TIMEOUT)
    await page.keyboard.press('Control+b')
    await page.getByRole('button', { name: '★ baseline' }).waitFor(TIMEOUT)
    const baseline = new URL(page.url()).hash

    // The next run is compared with the baseline after its end.
    await page.getByTestId('rerun-button').click()
    await expect.poll(() => new URL(page.url()).hash, TIMEOUT).not.toBe(baseline)
    const change = page.getByTestId('baseline-change')
    await change.waitFor(TIMEOUT)
    await expect
      .poll(() => change.getByRole('link').getAttribute('href'))
      .toContain(`compare/${baseline.split('/').at(-1)}`)
    await page.getByTestId('compare-button').click()
    await page.getByTestId('comparison-verdict').waitFor(TIMEOUT)
    await expect
      .poll(() => page.getByTestId('compared-runs').getByRole('link').first().getAttribute('href'))
      .toBe(baseline)

    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^History/ })
      .click()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(4)
    await rows.first().getByRole('button').click()
    await page.getByRole('menuitem', { name: 'Delete' }).click()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(3)
    await page.getByRole('button', { name: 'Undo' }).click()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(4)

    const download = page.waitForEvent('download')
    await rows.first().getByRole('button').click()
    await page.getByRole('menuitem', { name: /Download report/ }).click()
    expect(readFileSync(await (await download).path(), 'utf8')).toContain('<!doctype html>')
  } finally {
    await host.close()
    await target.stop()
    folder.remove()
  }
})
