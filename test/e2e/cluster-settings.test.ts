import { expect, onTestFinished, test } from 'vitest'
import { startRedis } from '../support/redis.ts'
import { command } from './command.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

test('a cluster is joined from the settings, and later changes can be applied at once too, also a new secret', async () => {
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

  await page.getByRole('link', { name: 'Settings' }).click()
  await card.getByTestId('generate-secret').click()
  const secret = await page.getByTestId('offered-secret').innerText()
  await page.getByRole('button', { name: 'Change the secret' }).click()
  await card.getByTestId('fresh-secret').waitFor(TIMEOUT)
  await page.reload()
  await card.getByTestId('cluster-secret').fill('a secret of another cluster')
  await page.keyboard.press('Enter')
  await page.getByRole('dialog', { name: 'Replace the stored secret?' }).getByRole('button', { name: 'Cancel' }).click()
  expect(await command(page, 'cluster.get', {})).toMatchObject({ mode: 'redis', connected: true })
  for (const input of [{}, { secret: secret.trim() }])
    expect(await command(page, 'settings.testRedis', input)).toContainEqual(
      expect.objectContaining({ step: 'secret', state: 'ok' }),
    )
})
