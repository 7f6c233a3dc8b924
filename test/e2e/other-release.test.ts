import { expect } from 'vitest'
import { test } from '../support/cluster-test.ts'
import { hasReleased, releasedCli } from '../support/released-cli.ts'
import { openPage } from './host.ts'

test.skipIf(!hasReleased())(
  'the screens name the machines of another release, and say what to do',
  async ({ cluster }) => {
    const released = releasedCli()
    await cluster.worker('old', { cli: released.path, args: ['--may-lead'] })
    await cluster.untilMaster('old')
    const desk = await cluster.serve('desk', { args: ['--no-local-load'] })
    const { page, context } = await openPage(desk.url)
    try {
      const banner = page.getByTestId('release-banner')
      await page.getByRole('link', { name: 'Nodes' }).first().click()
      await page.getByTestId('cluster-summary').waitFor()
      await expect.poll(() => banner.innerText()).toMatch(/This machine cannot start runs.*Install the same release/s)
      await Promise.all(['w1', 'w2'].map((name) => cluster.worker(name, { args: ['--may-lead'] })))
      await expect.poll(() => banner.innerText()).toContain('take no part: old.')
      await expect.poll(() => page.locator('[data-name="old"]').innerText()).toContain('other release')
    } finally {
      await context.close()
      released.remove()
    }
  },
)
