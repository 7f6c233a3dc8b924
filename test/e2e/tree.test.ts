import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Locator } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { addToTree } from './editor-places.ts'
import { open } from './host.ts'

test('a flow is built in the tree by keyboard and mouse, and a try and a run follow it', async () => {
  const paths: string[] = []
  const server = createServer(({ url = '' }, response) => {
    paths.push(url)
    response.end('{"role":"guest"}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const steps = ['login', 'list', 'item', 'audit', 'advert', 'pay'].map((name) => ({
    name,
    request: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}` },
    ...(name === 'login' && { extract: { role: '$.role' } }),
  }))
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const row = (name: string): Locator => page.getByRole('treeitem', { name })
  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await page.locator('[role="treeitem"]:focus').press(key, TIMEOUT)
  }
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const task = { schema: 'stampede.task/1', load: { connections: 1, requests: 1 }, steps }
  await page
    .getByTestId('import-file')
    .setInputFiles({ name: 'shop.json', mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(task)) })

  await row('login').click(TIMEOUT)
  await press('ArrowDown', 'Shift+ArrowDown', 'w')
  await page.getByRole('menuitem', { name: 'Repeat', exact: true }).press('Enter')
  await page.locator('[data-path="flow[1].repeat"]:focus').fill('many')
  await row('"many"').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await page.getByLabel('Repetitions').fill('2')
  await page.keyboard.press('Escape')
  await press('End', 'ArrowUp', 'd', 'ArrowUp', 'Delete', 'ControlOrMeta+z')
  await row('audit').click()
  await press('w')
  await page.getByRole('menuitem', { name: 'If' }).press('Enter')
  await page.getByLabel('Value', { exact: true }).fill('admin')
  await page.getByRole('button', { name: 'Add an else branch' }).click()
  await row('pay').dragTo(row('Else'))
  await page.locator('[aria-level="4"]', { hasText: 'pay' }).waitFor(TIMEOUT)

  await page.getByTestId('try-button').click()
  await row('role = guest').waitFor(TIMEOUT)
  expect((await page.getByRole('treeitem').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim())).toEqual([
    'Each iteration',
    'GET login 200 role = guest',
    'Repeat 2 times ×2',
    'GET list 200 ×2',
    'GET item 200 ×2',
    'If step.role == "admin" false',
    'GET audit skipped',
    'Else ✓',
    'GET pay 200',
    'GET advert disabled',
  ])
  const tried = paths.splice(0)
  expect(tried.join(' ')).toBe('/login /list /item /list /item /pay')

  await addToTree(page, 'scenario')
  await row('scenario 2').click()
  await press('d', 'ControlOrMeta+Enter')
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  expect(paths).toEqual(tried)
  await page.goBack()
  await row('scenario 2 disabled').waitFor(TIMEOUT)
})
