import { expect } from 'vitest'
import { test } from '../support/cluster-test.ts'
import { openPage } from './host.ts'

test('the tasks and the editor warn until another node can take over as master', async ({ cluster, nginx }) => {
  const [desk] = await Promise.all([cluster.serve('desk'), cluster.worker('w1')])
  await desk.call('task.create', {
    spec: { name: 'soak', request: { url: nginx.url }, load: { rate: 1, duration: '1h' } },
  })
  const { page, context } = await openPage(desk.url)
  try {
    const banner = page.getByTestId('successor-banner')
    await expect.poll(() => banner.innerText()).toContain('No other node can take over as master.')
    await page.getByRole('link', { name: 'soak' }).first().click()
    await page.locator('.editor').getByTestId('successor-banner').waitFor()
    await cluster.worker('w2', { args: ['--may-lead'] })
    await banner.waitFor({ state: 'detached' })
  } finally {
    await context.close()
  }
})
