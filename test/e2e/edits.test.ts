import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Locator } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { open } from './host.ts'

test('the editor shows warnings at their fields, focuses what is added, and loses no threshold in silence', async () => {
  const server = createServer(({ url }, response) => void response.writeHead(url === '/save' ? 500 : 200).end('ok'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const task = {
    schema: 'stampede.task/1',
    load: { users: 1, iterations: 2 },
    data: { rows: { csv: 'rows.csv', content: 'colour\nred\n', mode: 'unique' } },
    steps: [
      { name: 'look', request: { method: 'GET', url: `${origin}/{{rows.colour}}`, body: 'a' }, checks: ['size < 1kb'] },
      { name: 'store', request: { url: `${origin}/save` } },
    ],
    flow: ['look', { transaction: 'Save', do: ['store'] }],
    thresholds: ['Save: errors < 1%'],
  }
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const row = (name: string): Locator => page.getByRole('treeitem', { name })
  const [warnings, removals] = [page.getByTestId('task-warnings'), page.getByTestId('removals')]
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await page
    .getByTestId('import-file')
    .setInputFiles({ name: 'shop.json', mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(task)) })

  await row('look').getByLabel('has a warning').waitFor(TIMEOUT)
  await page.getByRole('tab', { name: /^Data.*has a warning/ }).click()
  await page.getByRole('tabpanel').getByText('has only 1 rows').waitFor(TIMEOUT)
  await warnings.getByRole('button', { name: 'Go to the field' }).click()
  await page.getByRole('tab', { name: /^Body.*has a warning/, selected: true }).waitFor(TIMEOUT)

  await page
    .getByRole('tab', { name: /^Checks/ })
    .first()
    .click()
  await page.getByRole('button', { name: 'Add check' }).first().click()
  await page.getByRole('menuitem', { name: 'Body' }).click()
  await page.locator('[data-path="steps[0].checks[1]"]:focus').fill('ok', TIMEOUT)
  await page.getByTestId('add-extract').click()
  await page.locator('[data-testid="extract-row"] input:focus').waitFor(TIMEOUT)
  await page.getByTestId('extract-row').getByRole('button', { name: 'Remove' }).click()

  await row('look').click()
  await page.keyboard.press('ControlOrMeta+a')
  await expect.poll(() => page.getByRole('treeitem', { selected: true }).count(), TIMEOUT).toBe(2)
  await row('Save').click()
  for (const key of ['ControlOrMeta+c', 'Delete']) await page.keyboard.press(key)
  await removals.getByRole('button', { name: 'Undo', exact: true }).click(TIMEOUT)
  await removals.waitFor({ ...TIMEOUT, state: 'detached' })
  await row('Save').click()
  await page.keyboard.press('Delete')
  await removals.getByText('Threshold removed').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])

  await page.reload()
  await page.getByTestId('run-button').click(TIMEOUT)
  await page.locator('[data-testid="removals"]:focus').waitFor(TIMEOUT)
  await row('look').click()
  await page.keyboard.press('w')
  await page.getByRole('menuitem', { name: 'Transaction' }).press('Enter')
  await page.locator('[data-row-form] input:focus').fill('Save', TIMEOUT)
  await removals.waitFor({ ...TIMEOUT, state: 'detached' })
  await row('look').click()
  await page.locator('[data-path="request.url"]').fill(`${origin}/save`)
  await page.getByTestId('run-button').click()
  await page.getByTestId('verdict').filter({ hasText: 'threshold was missed' }).waitFor(TIMEOUT)
})
