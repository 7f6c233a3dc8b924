import { mkdir, mkdtemp, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Bridge } from '../../src/shared/contract/rpc.ts'
import { element, group, http, plan, rawBody } from '../main/imports/jmeter/plan-text.ts'
import { violations } from './axe.ts'
import { refusingUrl } from '../support/refusing-port.ts'
import { dropFiles } from './drop.ts'
import { desktopTest, HOSTS, open, type Host } from './host.ts'
import { answer, clickMenu } from './native.ts'
import { paste } from './paste.ts'
import { TIMEOUT } from '../support/until.ts'

let folder: string
let host: Host | null

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'stampede-open-'))
  host = null
})
afterEach(async () => {
  await host?.close()
  await rm(folder, { recursive: true, force: true })
})

/** Drops a file with this text on the window. */
async function drop(host: Host, name: string, text: string): Promise<void> {
  await dropFiles(host.page, { [name]: text })
}

desktopTest('links only fill in a form, and files opened by the system become a task', async () => {
  host = await open('desktop')
  const { page, app } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const second = (args: string[]): Promise<unknown> =>
    app!.evaluate(({ app: electron }, given) => electron.emit('second-instance', {}, ['stampede', ...given], '/'), args)

  await second(['stampede://task?url=http%3A%2F%2F127.0.0.1%3A9%2Forders&method=POST&rate=250&duration=1m'])
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/orders')

  const address = (await refusingUrl()).replace(/^http(.*)\/$/, 'redis$1')
  await second([`stampede://join?address=${address}&namespace=perf`])
  await page.getByTestId('join-offer').waitFor(TIMEOUT)
  const settings = (): Promise<{ mode: string; address: string }> =>
    page.evaluate(
      async () => (await (window as unknown as { stampede: Bridge }).stampede.invoke('settings.get', {})).cluster,
    )
  expect(await settings()).toMatchObject({ mode: 'local', address: '' })
  await page.getByTestId('join-fill').click()
  await expect.poll(settings, TIMEOUT).toMatchObject({ mode: 'redis', address })

  await writeFile(join(folder, 'request.curl'), "curl -X PUT http://127.0.0.1:9/item -d 'x=1'")
  await app!.evaluate(
    ({ app: electron }, path) => electron.emit('open-file', { preventDefault() {} }, path),
    join(folder, 'request.curl'),
  )
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/item')
  await writeFile(join(folder, 'relative.curl'), 'curl http://127.0.0.1:9/relative')
  await page.getByRole('link', { name: 'History' }).first().click()
  await second([join(folder, 'relative.curl').slice(1)])
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/relative')
  const runs = await page.evaluate(async () =>
    (window as unknown as { stampede: Bridge }).stampede.invoke('run.list', {}),
  )
  expect(runs).toEqual([])
})

test.each(HOSTS)(
  '%s: a repository opens with a choice of its collections and environments, and again after a change',
  async (name) => {
    const save = async (path: string, text: string): Promise<void> => {
      await mkdir(dirname(join(folder, 'postman', path)), { recursive: true })
      await writeFile(join(folder, 'postman', path), text)
    }
    const request = (path: string): string => `$kind: http-request\nurl: '{{base}}/${path}'`
    await save('collections/Admin/users.request.yaml', request('users'))
    await save('collections/Shop/orders.request.yaml', request('orders'))
    for (const [one, port] of Object.entries({ Local: 9, Staging: 10 }))
      await save(`environments/${one}.environment.yaml`, `values: [{ key: base, value: 'http://127.0.0.1:${port}' }]`)
    host = await open(name, { locale: 'en' })
    const { page, app } = host
    const openShop = async (): Promise<void> => {
      if (app === null) await page.getByTestId('import-folder').setInputFiles(folder)
      else {
        await page.getByTestId('import').click()
        await page.getByTestId('open-collection').click()
        await answer(app, folder)
      }
      await page.getByTestId('collection').first().waitFor()
      await expect
        .poll(() => page.getByTestId('collection').allInnerTexts())
        .toEqual(['postman/collections/Admin', 'postman/collections/Shop'])
      await page.getByTestId('collection').last().click()
    }
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await openShop()
    await expect
      .poll(() => page.getByTestId('import-strip').innerText(), TIMEOUT)
      .toContain('None of these environments')
    await page.getByTestId('choose-requests').click()
    await page.getByTestId('import-environment').click()
    await page.getByRole('option', { name: 'Staging' }).click()
    await page.getByTestId('import-take').click()
    await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:10/orders')

    await save('collections/Shop/orders.request.yaml', request('changed'))
    await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).click()
    await openShop()
    await page.getByTestId('import-update').click()
    await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toMatch(/\/changed$/)
  },
)

desktopTest('the menu item Open shows a file dialog and opens the chosen files with those that they name', async () => {
  host = await open('desktop', { locale: 'en' })
  const { page, app } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await writeFile(join(folder, 'chosen.curl'), 'curl http://127.0.0.1:9/chosen')
  const choose = async (paths: string[]): Promise<void> => {
    await clickMenu(app!, 'open-files')
    await answer(app!, ...paths)
  }
  await choose([])
  await choose([join(folder, 'chosen.curl')])
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/chosen')
  await writeFile(join(folder, 'broken.gz'), gzipSync('curl http://127.0.0.1:9/').subarray(0, 12))
  await choose([join(folder, 'broken.gz')])
  await page.getByText('broken.gz cannot be read completely').waitFor(TIMEOUT)
  await writeFile(join(folder, 'huge.stampede'), '')
  await truncate(join(folder, 'huge.stampede'), 201 * 2 ** 20)
  await choose([join(folder, 'huge.stampede')])
  await page.getByText('huge.stampede is larger than 200 MiB').waitFor(TIMEOUT)

  await writeFile(join(folder, 'lib.js'), 'export const vus = 7')
  const script =
    "import { vus } from './lib.js'\nexport const options = { vus, duration: '5s' }\nexport default () => {}"
  await writeFile(join(folder, 'main.js'), script)
  await choose([join(folder, 'main.js')])
  await expect.poll(() => page.getByTestId('import-strip').innerText()).toMatch(/main\.js.* 7 /)

  // The page's own picker, like a drop, hands over a file and not a path.
  await writeFile(join(folder, 'users.csv'), 'name,pin\nAda,1\n')
  const csv = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames: '' })
  await writeFile(join(folder, 'plan.jmx'), plan({}, group({}, csv, http('Login', 'POST /login', rawBody('${name}')))))
  await page.keyboard.press('ControlOrMeta+1')
  await page.getByTestId('import').waitFor()
  await page.getByTestId('import-file').setInputFiles(join(folder, 'plan.jmx'))
  await page.getByRole('tab', { name: /^Data/ }).click()
  await page.getByText('Ada', { exact: true }).waitFor()
})

test.each(HOSTS)(
  'on the window of the %s, dropped cURL commands and recordings become tasks, and other files are refused',
  async (name) => {
    host = await open(name)
    const { page } = host
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await drop(host, 'request.sh', 'curl http://127.0.0.1:9/dropped')
    await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/dropped')
    await drop(
      host,
      'shop.har',
      JSON.stringify({
        log: {
          entries: ['http://127.0.0.1:9/one', 'http://127.0.0.1:9/two', 'http://127.0.0.1:9/app.css'].map((url) => ({
            request: { method: 'GET', url, headers: [] },
            response: { status: 200 },
          })),
        },
      }),
    )
    await page.getByTestId('import-strip').getByText('Imported from HAR: 2 requests.').waitFor(TIMEOUT)
    await page.getByTestId('import-strip').getByText('GET /app.css').waitFor(TIMEOUT)
    await page.getByTestId('choose-requests').click()
    const requests = page.getByTestId('import-request')
    await expect.poll(() => requests.count(), TIMEOUT).toBe(3)
    expect(await Promise.all([0, 1, 2].map((i) => requests.nth(i).isChecked()))).toEqual([true, true, false])
    await requests.nth(0).uncheck()
    await requests.nth(2).check()
    await page.getByTestId('import-server').click()
    await page.getByRole('option', { name: 'another server' }).click()
    await page.getByTestId('import-address').fill('nowhere at all')
    await page.getByTestId('import-take').click()
    await page.getByTestId('import-choice').getByRole('alert').waitFor(TIMEOUT)
    await page.getByTestId('import-address').fill('http://127.0.0.1:8/base')
    await page.getByTestId('import-take').click()
    await page.getByTestId('import-choice').waitFor({ ...TIMEOUT, state: 'detached' })
    await expect.poll(() => page.getByTestId('task-tree').innerText(), TIMEOUT).toMatch(/\/two[\s\S]*\/app\.css/)
    await expect.poll(() => page.getByTestId('url-input').inputValue()).toBe('http://127.0.0.1:8/base/two')
    await expect.poll(() => page.getByTestId('import-strip').innerText()).toContain('GET /one')

    await page.getByLabel('Task name').fill('my shop')
    await page.getByTestId('choose-requests').click()
    await page.getByTestId('import-replaces').waitFor(TIMEOUT)
    await page.getByTestId('import-take').click()
    await expect.poll(() => page.getByLabel('Task name').inputValue(), TIMEOUT).not.toBe('my shop')
    await page.getByTestId('import-strip').getByRole('button', { name: 'Undo' }).click()
    await expect.poll(() => page.getByLabel('Task name').inputValue(), TIMEOUT).toBe('my shop')
    await expect.poll(() => page.getByTestId('task-tree').innerText()).toMatch(/\/two[\s\S]*\/app\.css/)
    await drop(host, 'notes.txt', 'Dear diary, nothing happened today.')
    await page.getByText('Stampede cannot open notes.txt.').waitFor(TIMEOUT)
  },
)

test('a file that takes long to convert shows its progress, and is not opened after a cancellation', async () => {
  host = await open('console', { locale: 'en' })
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const before = page.url()
  let goOn = Promise.withResolvers<void>()
  await page.route('**/api/import.parse', async (route) => {
    await goOn.promise
    await route.continue()
  })
  const dialog = page.getByTestId('opening')
  const har = (path: string): string =>
    JSON.stringify({ log: { entries: [{ request: { method: 'GET', url: `http://127.0.0.1:9/${path}` } }] } })

  await drop(host, 'long.har', har('cancelled'))
  await dialog.getByRole('heading', { name: 'Opening long.har' }).waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await page.keyboard.press('Escape')
  await dialog.waitFor({ ...TIMEOUT, state: 'detached' })
  const converted = page.waitForResponse('**/api/import.parse')
  goOn.resolve()
  await (await converted).finished()
  await page.evaluate(() => new Promise(requestAnimationFrame))
  expect(page.url()).toBe(before)

  goOn = Promise.withResolvers()
  await drop(host, 'long.har', har('opened'))
  await dialog.waitFor(TIMEOUT)
  goOn.resolve()
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/opened')
  await dialog.waitFor({ ...TIMEOUT, state: 'detached' })
})

test('a Postman collection uses its environment, dropped before, with or after it, or pasted, and no other collection does', async () => {
  host = await open('console')
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  const collection = (path: string): string =>
    JSON.stringify({
      info: { schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
      item: [{ name: 'a', request: `{{base}}/${path}` }],
    })
  const environment = (port: number): string =>
    JSON.stringify({
      name: 'staging',
      _postman_variable_scope: 'environment',
      values: [{ key: 'base', value: `http://127.0.0.1:${port}` }],
    })
  const isAt = (url: string): Promise<void> =>
    expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(url)
  await drop(host, 'staging.json', environment(1))
  await page.getByText('Variables imported').waitFor(TIMEOUT)
  await drop(host, 'shop.json', collection('before'))
  await isAt('http://127.0.0.1:1/before')
  await dropFiles(host.page, { 'shop.json': collection('together'), 'staging.json': environment(2) })
  await isAt('http://127.0.0.1:2/together')
  await drop(host, 'staging.json', environment(3))
  await isAt('http://127.0.0.1:3/together')
  await page.getByTestId('url-input').focus()
  await paste(page, environment(4))
  await isAt('http://127.0.0.1:4/together')
  await page.getByText('With the values of staging.').waitFor(TIMEOUT)
  const own = { ...JSON.parse(collection('own')), variable: [{ key: 'base', value: 'http://127.0.0.1:5' }] }
  await drop(host, 'other.json', JSON.stringify(own))
  await isAt('http://127.0.0.1:5/own')
})

test('a JMeter plan that is dropped with its CSV file becomes a task with both', async () => {
  host = await open('console')
  const { page } = host
  const csv = element('CSVDataSet', 'Users', { filename: 'D:\\tests\\users.csv', variableNames: '' })
  const login = http('Login', 'POST /login', rawBody('{"user":"${name}"}'))
  await dropFiles(page, {
    'plan.jmx': plan({}, group({ users: 30, ramp: 10 }, csv, login)),
    'users.csv': 'name,pin\nAda,1\nBo,2\n',
  })
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://shop.test:8080/login')
  await page.getByRole('tab', { name: /^Data/ }).click()
  await page.getByText('{{users.name}}').first().waitFor(TIMEOUT)
  await page.getByText('Ada', { exact: true }).waitFor(TIMEOUT)
})

test('an Artillery script that is dropped with its CSV file uses the environment that is chosen', async () => {
  host = await open('console')
  const { page } = host
  const script = `
config:
  target: http://shop.test
  payload: { path: data/users.csv, fields: [name] }
  environments: { staging: { target: 'http://staging.shop.test' } }
scenarios:
  - flow:
      - post: { url: /login, json: { user: '{{ name }}' } }
      - get: { url: /orders }
`
  await dropFiles(page, { 'artillery.yml': script, 'users.csv': 'Ada\nBo\n' })
  const isAt = (url: string): Promise<void> =>
    expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(url)
  await isAt('http://shop.test/login')
  await page.getByRole('tab', { name: /^Data/ }).click()
  await page.getByText('Ada', { exact: true }).waitFor(TIMEOUT)
  await page.getByTestId('choose-requests').click()
  await page.getByTestId('import-environment').click()
  await page.getByRole('option', { name: 'staging' }).click()
  await page.getByTestId('import-take').click()
  await isAt('http://staging.shop.test/login')
  await page.getByRole('tab', { name: /^Data/ }).click()
  await page.getByText('Ada', { exact: true }).waitFor(TIMEOUT)
  await page.getByTestId('choose-requests').click()
  await page.getByTestId('import-environment').click()
  await page.getByRole('option', { name: 'none' }).click()
  await page.getByTestId('import-take').click()
  await isAt('http://shop.test/login')
})
