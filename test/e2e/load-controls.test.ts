import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'
import { desktopTest as test, open } from './host.ts'

test('a file runs with a profile and a factor, its users are changed during the run, and Rerun repeats the start', async () => {
  const [folder, { url }] = [temporaryFolder().path, await serve()]
  writeFileSync(
    join(folder, 'shop.yaml'),
    `name: shop
thresholds: ['p95<5s']
steps: [{ name: list, request: { url: '${url}' }, thinkTime: 500ms }]
scenarios:
  browse: { load: { users: 3, duration: 1m } }
  write: { load: { users: 1, duration: 1m } }
`,
  )
  const host = await open('desktop', { dataDir: temporaryFolder().path, folder, locale: 'en' })
  const { page } = host
  const [total, fields] = [page.getByTestId('rate-input'), page.getByTestId('rate-field')]
  const enter = (field: typeof total, text: string) => field.fill(text).then(() => field.press('Enter'))
  const values = async () => Promise.all((await fields.all()).map((one) => one.inputValue()))
  async function expectUsers(...users: number[]): Promise<void> {
    await expect.poll(values).toEqual(users.map(String))
    await page.getByTestId('rate-pending').waitFor({ state: 'detached' })
  }
  try {
    await page.getByTestId('task-row').click()
    await page.getByTestId('run-as').click()
    await page.getByRole('radio', { name: 'Soak test' }).click()
    await page.getByTestId('run-scale').fill('2')
    await page.getByText('browse: 6 users for 1h').waitFor()
    await page.getByTestId('run-as-start').click()
    await expectUsers(8, 6, 2)

    await enter(total, '12')
    await expectUsers(12, 9, 3)
    await enter(fields.last(), '7')
    await expectUsers(16, 9, 7)
    await page.getByTestId('load-setting').click()
    await page.getByRole('option', { name: '× planned' }).click()
    await expect.poll(() => total.inputValue()).toBe('4')
    await enter(total, '5')
    await expectUsers(20, 15, 5)

    await page.getByTestId('stop-button').click()
    await page.getByTestId('scenario-row').getByText('20 users').waitFor()
    await page.getByTestId('rerun-button').click()
    await expectUsers(8, 6, 2)
    await expect.poll(() => page.getByTestId('run-variant').textContent()).toContain('Soak test, load × 2')
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor()
  } finally {
    await host.close()
  }
})
