import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { TIMEOUT } from '../support/until.ts'
import { command } from './command.ts'
import { desktopTest, open } from './host.ts'
import { chooseInMenu } from './menus.ts'
import { clickMenu } from './native.ts'

const step = (name: string) => ({ name, request: { url: `http://127.0.0.1:9/${name}` } })
const SHOP = { name: 'shop', load: { users: 1, duration: '1s' }, steps: ['home', 'cart', 'pay'].map(step) }

async function search(page: Page, word: string, found: string | RegExp): Promise<void> {
  await page.keyboard.press('ControlOrMeta+k')
  await page.getByTestId('palette-input').fill(word)
  await expect.poll(() => page.getByTestId('palette-entry').first().innerText(), TIMEOUT).toMatch(found)
  await page.keyboard.press('Enter')
  await page.getByTestId('palette-input').waitFor({ state: 'detached' })
}

test('the first screen gives an own URL a small load, and leads back to the demo', async () => {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const rate = page.getByTestId('first-rate')
  await expect.poll(() => rate.inputValue(), TIMEOUT).toBe('500')
  await page.getByTestId('one-url').click()
  await page.keyboard.type('http://127.0.0.1:9/')
  await expect.poll(() => rate.inputValue(), TIMEOUT).toBe('10')
  expect(await page.locator(':is(a[href], button, input, select):visible').count()).toBeLessThanOrEqual(20)
  await page.getByTestId('use-demo').click()
  await expect.poll(() => rate.inputValue(), TIMEOUT).toBe('500')

  await rate.fill('many')
  await rate.press('Enter')
  await page.getByRole('alert').getByText('many').waitFor()
  await rate.fill('3')
  await page.getByTestId('first-duration').fill('1s')
  await page.getByTestId('run-button').click()
  await page.waitForURL(/#\/runs\/./)
  const { run } = await command(page, 'run.export', { id: await ended(page) })
  expect(run.spec.load).toMatchObject({ rate: 3, duration: '1s' })
})

async function ended(page: Page): Promise<string> {
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  return page.url().split('/').at(-1)!
}

test('the menu of a task needs no scrolling, and the palette finds the commands of menus and buttons', async () => {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await command(page, 'task.create', { spec: SHOP })
  await page.getByRole('button', { name: 'More actions for shop' }).click()
  expect(await page.getByRole('menu').evaluate((menu) => menu.scrollHeight - menu.clientHeight)).toBe(0)
  await page.getByRole('menuitem', { name: 'Open', exact: true }).click()
  await page.getByTestId('try-button').waitFor()

  const [file] = await Promise.all([page.waitForEvent('download', TIMEOUT), search(page, 'export yaml', 'as YAML')])
  expect(file.suggestedFilename()).toBe('shop.yaml')
  const url = page.getByTestId('url-input')
  await url.fill('')
  await search(page, 'clone', 'Clone')
  await expect.poll(() => url.getAttribute('aria-invalid'), TIMEOUT).toBe('true')
  expect(await command(page, 'task.list', {})).toHaveLength(1)
  await url.fill('http://127.0.0.1:9/new')
  const [edited] = await Promise.all([page.waitForEvent('download', TIMEOUT), search(page, 'export yaml', 'as YAML')])
  expect(readFileSync(await edited.path(), 'utf8')).toContain('/new')
  for (const word of ['import', 'postman']) {
    await search(page, word, 'Import…')
    await page.getByTestId('open-collection').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  await search(page, 'hand', 'Hand over…')
  await page.getByTestId('hand-over-save').waitFor()
  await page.keyboard.press('Escape')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await search(page, 'threshold', /threshold/i)
  await search(page, 'account', /account/i)
  await search(page, 'worker', 'Add a worker')
  await page.getByRole('dialog', { name: 'Add a worker' }).getByTestId('join-code').waitFor()
  expect(page.url()).toMatch(/#\/tasks\/./)
  await page.getByRole('button', { name: 'Connect to Redis' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await search(page, 'compare', 'Compare runs')
  await page.waitForURL(/#\/history/)
  await search(page, 'tasks', 'Tasks')
  await chooseInMenu(page, 'New', 'New task')
  await page.waitForURL(/#\/tasks\/new/)
})

/** The labels that the palette lists for a text, once it has this one. */
async function listed(page: Page, word: string, awaited: string): Promise<string[]> {
  await page.keyboard.press('ControlOrMeta+k')
  await page.getByTestId('palette-input').fill(word)
  const labels = () => page.getByTestId('palette-entry').locator('span').allInnerTexts()
  await expect.poll(labels, TIMEOUT).toContain(awaited)
  const found = await labels()
  await page.keyboard.press('Escape')
  await page.getByTestId('palette-input').waitFor({ state: 'detached' })
  return found
}

test('the palette has the menu of the selected row once, and the buttons of Settings and Environments', async () => {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const { url } = await serve()
  await command(page, 'task.create', { spec: { name: 'shop', load: { rate: 10, requests: 2 }, request: { url } } })
  await page.getByTestId('task-row').getByRole('checkbox').click()
  expect(await listed(page, 'capacity', 'Find capacity')).toEqual(['Find capacity'])
  expect(await listed(page, 'move to', 'Move to group…')).toEqual(['Move to group…'])
  expect(await listed(page, 'delete', 'Delete')).toEqual(['Delete', 'Bin'])
  await search(page, 'open', /^Open$/)
  await page.getByTestId('try-button').waitFor()
  expect(await listed(page, 'stop', 'Stop all runs')).not.toContain('Stop')
  await page.getByTestId('run-button').click()
  await ended(page)

  await search(page, 'history', 'History')
  const row = page.getByTestId('history-row')
  await row.getByRole('checkbox').click()
  expect(await listed(page, 'baseline', 'Set as baseline')).toEqual(['Set as baseline'])
  await search(page, 'keep perm', 'Keep permanently')
  await row.getByText('⚑').waitFor()

  await search(page, 'nodes', 'Nodes')
  await page.getByTestId('node-row').waitFor()
  await listed(page, 'diagnostics', 'Copy diagnostics')

  await search(page, 'environments', 'Environments')
  await page.getByTestId('environment-new').waitFor()
  await Promise.all([page.waitForEvent('filechooser', TIMEOUT), search(page, 'from postman', 'Import from Postman')])
  await search(page, 'new env', 'New environment')
  await page.getByTestId('environment-name').fill('staging')
  await search(page, 'save', 'Environment: Save')
  await page.getByRole('status').getByText('Saved').waitFor()

  await command(page, 'settings.set', { cluster: { mode: 'redis' } })
  await search(page, 'settings', 'Settings')
  await page.reload()
  await page.getByTestId('generate-secret').waitFor()
  await search(page, 'secret generate', 'Cluster secret: Generate')
  await page.getByTestId('fresh-secret').waitFor()
})

test('an incomplete scenario opens at its URL', async () => {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const { name, ...buy } = SHOP
  await command(page, 'task.create', { spec: { name, scenarios: { buy, browse: buy } } })
  await page.getByTestId('task-row').click()
  await page.getByTestId('url-input').fill('')
  await page.getByText('incomplete draft').waitFor()
  await search(page, 'tasks', 'Tasks')
  await page.getByTestId('task-row').click()
  await page.locator('[data-testid=url-input]:focus').waitFor()
})

desktopTest('an item of the menu bar is enabled only while it can be done', async () => {
  const host = await open('desktop', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page, app } = host
  const enabled = () =>
    app.evaluate(({ Menu }) =>
      ['history', 'hand-over', 'stop', 'close-folder'].filter(
        (id) => Menu.getApplicationMenu()!.getMenuItemById(id)!.enabled,
      ),
    )
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await command(page, 'task.create', { spec: SHOP })
  await page.getByTestId('task-row').waitFor()
  await expect.poll(enabled, TIMEOUT).toEqual(['history'])
  await page.getByTestId('task-row').getByRole('checkbox').click()
  await expect.poll(enabled, TIMEOUT).toEqual(['history', 'hand-over'])
  await clickMenu(app, 'hand-over')
  await page.getByTestId('hand-over-save').waitFor()
})

desktopTest('Undo and Redo of the menu do what their keys do, and Import takes files and folders', async () => {
  const host = await open('desktop', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page, app } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await command(page, 'task.create', { spec: SHOP })
  await page.getByTestId('task-row').click()
  const steps = page.getByTestId('step-row')
  await page.getByRole('treeitem', { name: 'home' }).press('Delete')
  await expect.poll(() => steps.count(), TIMEOUT).toBe(2)
  await clickMenu(app, 'undo')
  await expect.poll(() => steps.count(), TIMEOUT).toBe(3)
  await clickMenu(app, 'redo')
  await expect.poll(() => steps.count(), TIMEOUT).toBe(2)

  const url = page.getByTestId('url-input')
  const before = await url.inputValue()
  await url.press('End')
  await page.keyboard.type('x')
  await expect.poll(() => url.inputValue(), TIMEOUT).toBe(`${before}x`)
  await clickMenu(app, 'undo')
  await expect.poll(() => url.inputValue(), TIMEOUT).toBe(before)
  expect(await steps.count()).toBe(2)

  await clickMenu(app, 'import')
  await page.getByTestId('open-collection').waitFor()
  const [dialog] = await Promise.all([page.waitForEvent('filechooser'), page.getByTestId('open-file').click()])
  await dialog.setFiles(resolve('examples/smoke.yaml'))
  await page.getByTestId('import-strip').waitFor()
})
