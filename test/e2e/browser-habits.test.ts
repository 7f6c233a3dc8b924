import { createServer, type ServerResponse } from 'node:http'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { closing, portOf } from '../support/closing.ts'
import { fillCode } from './fill-code.ts'
import { open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'
import { holdAnswer, type HeldAnswer } from './held-answer.ts'
import { paste } from './paste.ts'

/** The console with many tabs, input methods, reloads, slow replies, and without HTTPS. */

let host: Host
let origin: string
/** The URLs that "Try once" was asked to send to. */
const tried: string[] = []
beforeAll(async () => {
  host = await open('console', { locale: 'en' })
  origin = new URL(host.page.url()).origin
  host.page.on('request', (request) => {
    if (request.url().endsWith('task.tryOnce')) tried.push(request.postDataJSON().spec.request.url)
  })
})
afterAll(() => host.close())

const urlField = () => host.page.getByTestId('url-input')
const specOf = (name: string) => ({
  name,
  load: { rate: 1, duration: '1s' },
  request: { url: `http://127.0.0.1:1/${name}` },
})

function command(name: string, input: object) {
  return host.page.evaluate(
    async ([path, body]) => {
      const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
      return (await fetch(path, { ...options, signal: AbortSignal.timeout(20_000) })).json()
    },
    [`/api/${name}`, JSON.stringify(input)] as const,
  )
}

async function openTask(name: string, query = ''): Promise<string> {
  const { id } = await command('task.create', { spec: specOf(name) })
  tried.length = 0
  await host.page.goto(`${origin}/#/tasks/${id}${query}`)
  await expect.poll(() => urlField().inputValue(), TIMEOUT).toContain(name)
  return id
}

/** The further command gives the page time to handle the answer. */
async function deliver(answer: HeldAnswer): Promise<void> {
  await answer.release()
  await command('task.list', {})
}

/** In a headless browser, all tabs count as visible. */
function setHidden(page: Page, hidden: boolean): Promise<void> {
  return page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
  }, hidden)
}

test('commands are sent with six tabs open, and a tab catches up when it is shown again', async () => {
  await command('task.create', { spec: specOf('first') })
  const tabs: Page[] = []
  while (tabs.length < 5) {
    const tab = await host.page.context().newPage()
    tabs.push(tab)
    await tab.goto(`${origin}/#/tasks`)
    await tab.getByTestId('task-row').first().waitFor(TIMEOUT)
    await setHidden(tab, true)
  }
  await command('task.create', { spec: specOf('meanwhile') })
  const rows = (tab: Page) => tab.getByTestId('task-row').filter({ hasText: 'meanwhile' }).count()
  await expect.poll(() => rows(tabs[4]!), TIMEOUT).toBeGreaterThan(0)
  await setHidden(tabs[0]!, false)
  await expect.poll(() => rows(tabs[0]!), TIMEOUT).toBeGreaterThan(0)
  await Promise.all(tabs.map((tab) => tab.close()))
})

test('the Enter that confirms the text of an input method sends no request', async () => {
  await openTask('users')
  await urlField().dispatchEvent('keydown', { key: 'Enter', isComposing: true })
  await urlField().fill('http://127.0.0.1:1/users/bob')
  await urlField().press('Enter')
  await expect.poll(() => tried, TIMEOUT).toEqual(['http://127.0.0.1:1/users/bob'])
})

test('a request from the menu is not repeated by a reload, and its late result is not shown for another task', async () => {
  const attempt = await holdAnswer(host.page, 'task.tryOnce')
  await openTask('slow', '?try=1')
  await attempt.executed
  expect(host.page.url()).not.toContain('try')
  await openTask('other')
  await deliver(attempt)
  expect(await host.page.locator('main').innerText()).not.toMatch(/refused/i)
})

test('what is typed during a slow save survives a reload', async () => {
  await openTask('saving')
  const save = await holdAnswer(host.page, 'task.update')
  await host.page.getByLabel('Task name').fill('renamed')
  await save.executed
  await urlField().fill('http://127.0.0.1:1/{{unknown}}')
  await deliver(save)
  await host.page.reload()
  await expect.poll(() => urlField().inputValue(), TIMEOUT).toContain('{{unknown}}')
})

test('a task that is still loading has no form, and a key for it waits', async () => {
  await openTask('former')
  const { id } = await command('task.create', { spec: specOf('wanted') })
  const task = await holdAnswer(host.page, 'task.get')
  await host.page.goto(`${origin}/#/tasks/${id}`)
  await urlField().waitFor({ state: 'detached' })
  await host.page.keyboard.press('ControlOrMeta+Shift+Enter')
  await deliver(task)
  await expect.poll(() => tried, TIMEOUT).toEqual(['http://127.0.0.1:1/wanted'])
})

test('a task that arrives late does not replace the one that was opened after it', async () => {
  const { id } = await command('task.create', { spec: specOf('late') })
  const late = await holdAnswer(host.page, 'task.get')
  await host.page.goto(`${origin}/#/tasks/${id}`)
  await late.executed
  await openTask('chosen')
  await deliver(late)
  expect(await urlField().inputValue()).toContain('chosen')
})

test('a command that was pasted into one task does not fill the next', async () => {
  await openTask('left')
  const late = await holdAnswer(host.page, 'import.parse')
  await urlField().focus()
  await paste(host.page, 'curl http://127.0.0.1:1/pasted')
  await late.executed
  await openTask('next')
  await deliver(late)
  expect(await urlField().inputValue()).toContain('next')
})

test('the address of the demo does not replace one that was typed on the first screen', async () => {
  const { page } = closing(await open('console', { locale: 'en' }))
  const field = page.getByTestId('url-input')
  await expect.poll(() => field.inputValue(), TIMEOUT).not.toBe('')
  const late = await holdAnswer(page, 'demo.target')
  await page.reload()
  await late.executed
  await field.fill('http://127.0.0.1:1/typed')
  await deliver(late)
  expect(await field.inputValue()).toBe('http://127.0.0.1:1/typed')
})

test('a demo target that starts late does not take the focus from a choice on the first screen', async () => {
  const { page } = closing(await open('console', { locale: 'en' }))
  const field = page.getByTestId('url-input')
  await expect.poll(() => field.inputValue(), TIMEOUT).not.toBe('')
  const late = await holdAnswer(page, 'demo.target')
  await page.reload()
  await late.executed
  await page.getByTestId('import').focus()
  await deliver(late)
  await expect.poll(() => field.inputValue(), TIMEOUT).not.toBe('')
  expect(await page.evaluate(() => document.activeElement?.getAttribute('data-testid'))).toBe('import')
})

test('a new task does not begin with the draft of one that is still being saved', async () => {
  const { page } = host
  await page.goto(`${origin}/#/tasks/new`)
  await expect.poll(() => urlField().inputValue(), TIMEOUT).toBe('')
  const created = await holdAnswer(page, 'task.create')
  await urlField().fill('http://127.0.0.1:1/once')
  await page.goto(`${origin}/#/history`)
  await urlField().waitFor({ state: 'detached' })
  await page.goto(`${origin}/#/tasks/new`)
  await deliver(created)
  expect(await urlField().inputValue()).toBe('')
})

test('a changed option of a script is applied although its first analysis arrives last', async () => {
  const { page } = host
  const source = "export const options = { vus: 2, duration: '5s' }\nexport default function () {}"
  const { spec } = await command('import.script', { script: { file: 'a.js', modules: { 'a.js': source } } })
  const { id } = await command('task.create', { spec })
  const first = await holdAnswer(page, 'import.script')
  await page.goto(`${origin}/#/tasks/${id}`)
  await first.executed
  const second = await holdAnswer(page, 'import.script')
  await fillCode(page.locator('.cm-content'), source.replace('vus: 2', 'vus: 3'))
  await deliver(second)
  await deliver(first)
  await expect.poll(() => page.locator('[data-path="load.connections"]').inputValue(), TIMEOUT).toBe('3')
})

test('a changed option of a script is applied although the script had an error when it was opened', async () => {
  const { page } = host
  const source = "export const options = { vus: 2, duration: '5s' }\nexport default function () {}"
  const { spec } = await command('import.script', { script: { file: 'a.js', modules: { 'a.js': source } } })
  spec.script.modules['a.js'] += '('
  const { id } = await command('task.create', { spec: { ...spec, tags: { team: 'shop' } } })
  await page.goto(`${origin}/#/tasks/${id}`)
  await page.getByTestId('script-problems').waitFor()
  await fillCode(page.locator('.cm-content'), source.replace('vus: 2', 'vus: 3'))
  await expect
    .poll(async () => (await command('task.get', { id })).spec)
    .toMatchObject({ load: { connections: 3 }, tags: { team: 'shop' } })
})

test('looking at an old draft does not overwrite newer changes', async () => {
  const { page } = host
  const id = await openTask('shared')
  await page.route('**/task.update', (route) =>
    route.request().postData()!.includes('/draft') ? route.abort() : route.continue(),
  )
  await urlField().fill('http://127.0.0.1:1/draft')
  await command('task.update', { id, spec: specOf('colleague') })
  await page.reload()
  await page.unroute('**/task.update')
  await expect.poll(() => urlField().inputValue(), TIMEOUT).toContain('draft')
  await openTask('next')
  expect((await command('task.get', { id })).spec.name).toBe('colleague')
})

test('without HTTPS, pasting a task says that the clipboard cannot be read', async () => {
  const { page } = host
  await page.evaluate(() => void Object.defineProperty(navigator, 'clipboard', { value: undefined }))
  await page.keyboard.press('Control+Shift+V')
  await expect.poll(() => page.getByText('Cannot read the clipboard here.').count(), TIMEOUT).toBe(1)
})

test('the editor can stop a task during its setup', async () => {
  const { page } = host
  const setup = Promise.withResolvers<ServerResponse>()
  const server = createServer((_, response) => setup.resolve(response))
  closing(server)
  const request = { url: `http://127.0.0.1:${await portOf(server)}/` }
  const steps = [
    { name: 'setup', once: 'setup', request },
    { name: 'load', request },
  ]
  const { id } = await command('task.create', { spec: { load: { rate: 1, duration: '1s' }, steps } })
  await page.goto(`${origin}/#/tasks/${id}`)
  await expect.poll(() => urlField().inputValue(), TIMEOUT).toBe(request.url)
  await page.getByTestId('run-button').click()
  const response = await setup.promise
  await Promise.all([page.waitForResponse('**/task.stop'), page.getByTestId('stop-setup').click()])
  response.end()
  await expect.poll(() => page.getByText('was stopped during its setup').count(), TIMEOUT).toBe(1)
})
