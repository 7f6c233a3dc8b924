import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** More than any machine can send. */
const TOO_MUCH = '2000000'

test('a banner reports that the generator cannot keep the rate, and a button lowers the rate', async () => {
  const folder = temporaryFolder()
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const achieved = page.getByTestId('tile-rate')
  try {
    // Runs against the built-in target.
    await page.getByTestId('run-button').click()
    await page.getByTestId('chart-overview').waitFor(TIMEOUT)
    await expect.poll(() => achieved.innerText(), TIMEOUT).toMatch(/planned 500/)
    await expect.poll(() => page.getByTestId('run-state').innerText(), TIMEOUT).toContain('Running')
    await page.keyboard.press('r')
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type(TOO_MUCH)
    await page.keyboard.press('Enter')

    const banner = page.getByTestId('remedy-banner')
    await banner.waitFor(TIMEOUT)
    await expect.poll(() => banner.innerText()).toMatch(/has not kept up since 00:\d\d\./)
    await expect.poll(() => banner.getByRole('button').first().innerText()).toBe('Add a worker')
    await expect.poll(() => page.getByTestId('stripes-legend').innerText()).toContain('A load generator was')
    await banner.getByTestId('lower-rate').click()
    await expect.poll(() => achieved.innerText(), TIMEOUT).not.toContain('2,000,000')
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await banner.waitFor({ state: 'detached', ...TIMEOUT })
  } finally {
    await host.close()
    folder.remove()
  }
})
