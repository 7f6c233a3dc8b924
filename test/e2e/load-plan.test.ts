import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'
import { open } from './host.ts'

async function edit(task: object) {
  const folder = temporaryFolder()
  const file = join(folder.path, 'shop.yaml')
  writeFileSync(file, stringify(task, { aliasDuplicateObjects: false }))
  const host = await open('console', { folder: folder.path })
  onTestFinished(async () => {
    await host.close()
    folder.remove()
  })
  await host.page.getByTestId('task-row').click()
  return { page: host.page, saved: () => parse(readFileSync(file, 'utf8')) }
}

test('a recorded visit becomes 600 orders per hour from 20 people, of whom 30 % write', async () => {
  const { url } = await serve()
  const load = { rate: 1, duration: '30s' }
  const steps = [
    { name: 'login', request: { url, form: { p: '{{users.password}}' } } },
    { name: 'form', request: { url }, thinkTime: '30s' },
    { name: 'save', request: { url }, thinkTime: '15s' },
  ]
  const flow = [
    { transaction: 'Log in', do: ['login'] },
    { transaction: 'Order', do: ['form', 'save'] },
  ]
  const { page, saved } = await edit({
    data: { users: { csv: 'users.csv', content: 'password\nx\n', mode: 'user', reuse: true } },
    scenarios: { writing: { load, steps, flow }, browsing: { load, steps: [steps[1]] } },
  })
  await page.getByRole('treeitem', { name: /save.*15 s/ }).waitFor()
  await page.getByText('Pauses: 45 s per visit').waitFor()
  await page.getByRole('button', { name: 'Change all' }).click()
  await page.getByLabel('New sum').fill('30s')
  await page.keyboard.press('Enter')
  await page.getByTestId('login-once').click()
  await page.locator('[data-tab="load"]').click()
  await page.getByText('Plan for a target per hour').click()
  await page.getByLabel('Target per hour').fill('600')
  await page.getByRole('combobox', { name: 'What is counted' }).click()
  await page.getByRole('option', { name: 'Order' }).click()
  await page.getByLabel('People').fill('20')
  await page.getByLabel('Of these').fill('30')
  await page.getByTestId('proposal').getByRole('button').click()
  await page.getByText('writing: 6 users, each starts a visit every 36 s, about 600 visits per hour.').waitFor()
  await expect
    .poll(() => saved().scenarios)
    .toMatchObject({
      writing: {
        load: { users: 6 },
        pacing: '36s',
        steps: [{ once: 'user' }, { thinkTime: '20s' }, { thinkTime: '10s' }],
      },
      browsing: { load: { users: 14 } },
    })
})

test('a rate per hour is saved, shown and changed in that unit', async () => {
  const { page, saved } = await edit({ load: { rate: 1, duration: '5m' }, request: { url: (await serve()).url } })
  await page.locator('[data-tab="load"]').click()
  await page.locator('[data-path="load.rate"]').fill('600/h')
  await expect.poll(() => saved().load.rate).toBe('600/h')
  await page.getByTestId('run-button').click()
  await page.getByTestId('tile-rate').getByText('planned 600').waitFor()
  await page.getByTestId('rate-input').fill('-5')
  await page.keyboard.press('Enter')
  await page.getByText('“-5” is not a rate').waitFor()
  await page.getByTestId('rate-input').fill('700')
  await page.keyboard.press('Enter')
  await page
    .getByText(/600\/h.*700\/h/)
    .first()
    .waitFor()
  await page.getByTestId('stop-button').click()
  await page.getByTestId('rerun-button').waitFor()
})
