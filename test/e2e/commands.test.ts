import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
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
  await page.getByRole('heading', { name: 'Add a worker' }).waitFor()
  await search(page, 'compare', 'Compare runs')
  await page.waitForURL(/#\/history/)
  await search(page, 'tasks', 'Tasks')
  await chooseInMenu(page, 'New', 'New task')
  await page.waitForURL(/#\/tasks\/new/)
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
