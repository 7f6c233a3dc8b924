import { expect, onTestFinished, test } from 'vitest'
import { startRedis } from '../support/redis.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

test('a cluster is joined from the settings, and later changes can be applied at once too', async () => {
  const redis = await startRedis()
  const host = await open('console')
  onTestFinished(async () => {
    await host.close()
    await redis.stop()
  })
  const { page } = host
  await page.getByRole('link', { name: 'Add a worker' }).click(TIMEOUT)
  await page.getByRole('button', { name: 'Connect to Redis' }).click(TIMEOUT)
  const card = page.getByTestId('cluster-settings')
  const applyNow = card.getByRole('button', { name: 'Apply now' })
  const setAndApply = async (label: string, value: string): Promise<void> => {
    await card.getByLabel(label).fill(value)
    await card.getByLabel(label).press('Enter')
    await applyNow.waitFor(TIMEOUT)
    await page.reload()
    await applyNow.click(TIMEOUT)
    await applyNow.waitFor({ state: 'hidden', ...TIMEOUT })
  }
  await card.getByRole('radio', { name: 'Cluster' }).click()
  await setAndApply('Redis address', redis.url)
  await setAndApply('Node name', 'renamed')
  await page.getByRole('link', { name: 'Add a worker' }).click()
  await page.getByTestId('join-command').waitFor(TIMEOUT)
  await expect.poll(() => page.getByRole('main').innerText(), TIMEOUT).toContain('renamed')
})
