import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { TIMEOUT } from '../support/until.ts'
import { command } from './command.ts'
import { dropFiles } from './drop.ts'
import { openTab } from './editor-places.ts'
import { open } from './host.ts'
import { paste } from './paste.ts'

async function openConsole() {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  await host.page.getByTestId('run-button').waitFor(TIMEOUT)
  return host.page
}

test('a pasted command fills its step, and renamed values keep their uses and their secret', async () => {
  const [{ seen, url }, page] = await Promise.all([serve(), openConsole()])
  const steps = [
    { name: 'look', request: { url: `${url}{{vars.a}}/{{vars.b}}/{{env.KEY}}` } },
    { name: 'buy', request: { url: `${url}old` } },
  ]
  const spec = { load: { users: 1, iterations: 1 }, vars: { a: '1', b: '2' }, env: { KEY: 'k-123' }, steps }
  const { id } = await command(page, 'task.create', { spec })
  const stored = async () => (await command(page, 'task.get', { id })).spec
  await page.getByTestId('task-row').click(TIMEOUT)
  await page.getByRole('treeitem', { name: 'buy' }).click(TIMEOUT)
  await page.getByTestId('url-input').focus()
  await paste(page, `curl -k '${url}new/{{vars.b}}'`)
  await page.getByText('would apply to all steps: insecure').waitFor(TIMEOUT)
  expect(await page.getByTestId('url-input').inputValue()).toBe(`${url}new/{{vars.b}}`)

  await openTab(page, 'variables')
  const name = page.getByLabel('Name 2', { exact: true }).first()
  await name.fill('a')
  await page.getByText('The name "a" is used twice.').first().waitFor(TIMEOUT)
  await name.pressSequentially('ge')
  for (const secret of ['KEYS', 'TOKEN']) {
    await page.getByLabel('Name of secret 1').fill(secret)
    const saved = `${url}{{vars.a}}/{{vars.age}}/{{env.${secret}}}`
    await expect.poll(async () => (await stored()).request.url, TIMEOUT).toBe(saved)
  }
  await page.reload()
  await page.getByTestId('try-button').click(TIMEOUT)
  await expect.poll(() => seen.map(({ path }) => path), TIMEOUT).toEqual(['/1/2/k-123', '/new/2'])

  await page.keyboard.press('ControlOrMeta+k')
  await page.getByTestId('palette-input').fill('delete', TIMEOUT)
  await page.getByTestId('palette-entry').getByText('Delete task').click(TIMEOUT)
  await expect.poll(() => command(page, 'task.list', {}), TIMEOUT).toEqual([])
})

test('Undo of an import removes the task that it has created', async () => {
  const page = await openConsole()
  const api = { openapi: '3.0.3', info: { title: 'API' }, servers: [{ url: '/v1' }], paths: { '/a': { get: {} } } }
  await dropFiles(page, { 'api.json': JSON.stringify(api) })
  await page.getByTestId('missing-server').fill('http://127.0.0.1:9', TIMEOUT)
  await page.keyboard.press('Enter')
  const urls = async () => (await command(page, 'task.list', {})).map(({ task }) => task.spec.request.url)
  await expect.poll(urls, TIMEOUT).toEqual(['http://127.0.0.1:9/v1/a'])
  await page.getByTestId('import-strip').getByRole('button', { name: 'Undo' }).click(TIMEOUT)
  await expect.poll(urls, TIMEOUT).toEqual([])
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('')
})
