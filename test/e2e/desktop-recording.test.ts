import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { ownDisplay } from '../support/display.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { until } from '../support/until.ts'
import { command } from './command.ts'
import { desktopTest as test, open, type Desktop } from './host.ts'
import { answer, mainWindow, quit } from './native.ts'

const folder = temporaryFolder()
const netLog = join(folder.path, 'net.json')
const { url: down, release } = await holdRefusingPort()
const PAGE = `<!doctype html><title>Site</title><link rel="icon" href="data:,">
  <a href="/next">Next</a> <a href="${down}">Down</a> <a href="/tab" target="_blank">Tab</a>
  <button onclick="fetch('/rename?to=' + prompt('New <name>?', 'old'))">Rename</button>
  <button onclick="window.open('/popup', '', 'width=400,height=300')">Pop-up</button>
  <form method="post" action="/sent"><textarea name="note"></textarea><button>Send</button></form>`
const log: string[] = []
const site = createServer(({ method, url, headers }, response) => {
  response.setHeader('content-type', 'text/html')
  if (url === '/private' && headers.authorization !== `Basic ${btoa('ada:open sesame')}`)
    return void response.writeHead(401, { 'www-authenticate': 'Basic realm="staging"' }).end('refused')
  if (url === '/endless.png') return
  if (url !== '/favicon.ico') log.push(`${method} ${url}`)
  response.end(url === '/sent' ? `${PAGE}<img src="/endless.png">` : PAGE)
})
let origin: string
let host: Desktop

beforeAll(async () => {
  await once(site.listen(0, '127.0.0.1'), 'listening')
  origin = `http://127.0.0.1:${(site.address() as AddressInfo).port}`
  host = await open('desktop', { locale: 'en', args: [`--log-net-log=${netLog}`] })
})
beforeEach(async () => {
  await command(host.page, 'record.close', {})
  await expect.poll(() => host.app.windows().length).toBe(1)
  log.length = 0
})
afterAll(async () => {
  await host.close()
  site.close().closeAllConnections()
  await release()
  folder.remove()
})

async function record(path: string): Promise<void> {
  await host.page.evaluate(() => (location.hash = '#/record'))
  await host.page.getByTestId('record-url').fill(origin + path)
  await host.page.getByTestId('record-start').click()
}

const pageWhere = (what: string, fits: (url: string) => boolean): Promise<Page> =>
  until(what, async () => host.app.windows().find((page) => fits(page.url())))
const siteAt = (path: string): Promise<Page> => pageWhere(path, (url) => url === origin + path)
const own = (id: 'toolbar' | 'dialog'): Promise<Page> =>
  pageWhere(id, (url) => url.startsWith('data:') && atob(url.split(',')[1]!).includes(`id="${id}"`))
const recorded = async (): Promise<string[]> =>
  (await command(host.page, 'record.get', {}))!.requests.map(
    ({ method, url }) => `${method} ${url.replace(origin, '')}`,
  )

/** Presses keys on the display, because Playwright's go straight to a page. */
async function press(...keys: string[]): Promise<void> {
  execFileSync('xdotool', ['key', ...keys], { env: { ...process.env, ...(await ownDisplay()) } })
}

/** The dialog may close before the key is released, which Playwright reports as an error. */
async function closeWith(dialog: Page, key: string): Promise<void> {
  await dialog.waitForLoadState()
  await Promise.all([dialog.waitForEvent('close'), dialog.keyboard.press(key).catch(() => undefined)])
}

async function logIn(dialog: Page, password: string): Promise<void> {
  await dialog.getByLabel('User name').fill('ada')
  await dialog.getByLabel('Password').fill(password)
  await closeWith(dialog, 'Enter')
}

test('the window has an address, Back, Forward and Reload, and says why a page cannot be opened', async () => {
  await record('/')
  const [visited, toolbar] = [await siteAt('/'), await own('toolbar')]
  const address = toolbar.getByLabel('Address')
  const isAt = (url: string) => expect.poll(() => address.inputValue()).toBe(url)
  await isAt(`${origin}/`)
  await expect.poll(() => toolbar.getByLabel('Back').isDisabled()).toBe(true)
  await visited.getByText('Next').click()
  await isAt(`${origin}/next`)
  await toolbar.getByLabel('Back').click()
  await isAt(`${origin}/`)
  await toolbar.getByLabel('Forward').click()
  await isAt(`${origin}/next`)
  await toolbar.getByLabel('Reload').click()
  await expect.poll(() => log).toEqual(['GET /', 'GET /next', 'GET /', 'GET /next', 'GET /next'])

  await address.fill('file:///etc/hostname')
  await address.press('Enter')
  await toolbar.getByText('Enter an address that starts with http').waitFor()
  await address.fill(`${origin.slice('http://'.length)}/typed#route`)
  await address.press('Enter')
  await visited.waitForURL(`${origin}/typed#route`)
  await visited.getByText('Down').click()
  await isAt(down)
  await expect
    .poll(() => toolbar.getByRole('alert').innerText())
    .toMatch(/127.0.0.1:\d+ cannot be opened[^]*ERR_CONNECTION_REFUSED/)
  await toolbar.getByLabel('Back').click()
  await toolbar.getByRole('alert').waitFor({ state: 'hidden' })
  await expect.poll(recorded).toEqual(log)
})

test.runIf(process.platform === 'linux')(
  'the keys of a browser work, and a form is sent again only if wanted',
  async () => {
    await record('/')
    const visited = await siteAt('/')
    await visited.getByText('Next').click()
    await visited.waitForURL('**/next')
    for (const key of ['F5', 'alt+Left', 'ctrl+r']) await Promise.all([visited.waitForEvent('load'), press(key)])
    expect(log.splice(0)).toEqual(['GET /', 'GET /next', 'GET /next', 'GET /', 'GET /'])
    await visited.getByText('Send').click()
    // The answer is still loading.
    await visited.waitForURL('**/sent', { waitUntil: 'domcontentloaded' })
    await press('F5')
    await answer(host.app, 'Send again')
    await expect.poll(() => log).toEqual(['POST /sent', 'POST /sent'])
  },
)

test('prompt() asks the user, and its text is recorded as typed', async () => {
  await record('/')
  const visited = await siteAt('/')
  const clicked = visited.getByText('Rename').click()
  const dialog = await own('dialog')
  await expect.poll(() => dialog.getByRole('heading').innerText()).toBe(`${origin} says`)
  await expect.poll(() => dialog.getByLabel('New <name>?').inputValue()).toBe('old')
  await dialog.getByLabel('New <name>?').fill('Minutes')
  await closeWith(dialog, 'Enter')
  await clicked
  await Promise.all([visited.getByText('Rename').click(), own('dialog').then((second) => closeWith(second, 'Escape'))])
  await expect.poll(recorded).toEqual(['GET /', 'GET /rename?to=Minutes', 'GET /rename?to=null'])
  expect(await visited.evaluate(() => ['stampede', 'require', 'process'].filter((name) => name in window))).toEqual([])
  await command(host.page, 'record.stop', {})
  await command(host.page, 'record.correlate', {})
  await expect
    .poll(async () => (await command(host.page, 'record.get', {}))!.result?.review)
    .toContainEqual(expect.objectContaining({ value: 'Minutes', origin: 'typed' }))
})

test('confirm() works in a frame too, and an open alert() closes with the recording', async () => {
  await record('/')
  const visited = await siteAt('/')
  await visited.waitForLoadState()
  await visited.evaluate(
    () => void document.body.append(Object.assign(document.createElement('iframe'), { src: '/frame' })),
  )
  const frame = visited.frameLocator('iframe').getByText('Next')
  for (const key of ['Enter', 'Escape']) {
    const confirmed = frame.evaluate(() => confirm('Delete?'))
    await closeWith(await own('dialog'), key)
    expect(await confirmed).toBe(key === 'Enter')
  }
  await visited.evaluate(() => void fetch('/delete').then(() => alert('Deleted')))
  expect(await (await own('dialog')).getByRole('button').innerText()).toBe('OK')
  await host.page.getByTestId('record-stop').click()
  await host.page.getByTestId('record-send').waitFor()
  await expect.poll(() => host.app.windows().length).toBe(1)
})

test('a pop-up has the size that it asks for, no window covers its opener, and all are recorded', async () => {
  await record('/')
  const visited = await siteAt('/')
  await visited.getByText('Pop-up').click()
  const popup = await siteAt('/popup')
  await expect.poll(() => popup.evaluate(() => [innerWidth, innerHeight, opener !== null])).toEqual([400, 300, true])
  await popup.evaluate(() => void setTimeout(() => window.close()))
  await expect.poll(() => host.app.windows().length).toBe(3)
  await visited.getByText('Tab').click()
  await siteAt('/tab')
  const places = await host.app.evaluate(({ BrowserWindow }) =>
    BrowserWindow.getAllWindows().map((one) => one.getPosition().join()),
  )
  expect(new Set(places).size).toBe(3)
  await visited.getByText('Next').click({ button: 'middle' })
  await expect.poll(recorded).toEqual(['GET /', 'GET /popup', 'GET /tab', 'GET /next'])
})

test('a site behind HTTP Basic is recorded after a mistyped password, and the task logs in too', async () => {
  await record('/private')
  const first = await own('dialog')
  await expect.poll(() => first.locator('p').innerText()).toBe(`${origin} asks for a user name and password.`)
  await logIn(first, 'mistyped')
  const second = await own('dialog')
  await expect.poll(() => second.getByRole('alert').innerText()).toContain('not accepted')
  await logIn(second, 'open sesame')
  await (await siteAt('/private')).getByText('Next').waitFor()
  await host.page.getByTestId('record-stop').click()
  await host.page.getByTestId('record-send').click()
  await host.page.getByTestId('record-open').waitFor()
  expect(await host.page.getByTestId('record-different').count()).toBe(0)
  expect(log).toEqual(['GET /private', 'GET /private'])
})

test('the dialog runs no script, takes no answer from another page, and is cancelled with Esc', async () => {
  await record('/private')
  const dialog = await own('dialog')
  await dialog.waitForLoadState()
  const globals = await dialog.evaluate(() => {
    document.head.append(Object.assign(document.createElement('script'), { text: 'window.hasRun = true' }))
    return ['hasRun', 'stampede', 'require', 'process'].filter((name) => name in window)
  })
  expect(globals).toEqual([])
  await host.app.evaluate(({ webContents }, url) => {
    const { ipc } = webContents.getAllWebContents().find((one) => one.getURL() === url)!
    const senderFrame = { parent: null, url: 'data:text/html,other' }
    ipc.emit('stampede:form', { senderFrame }, { username: 'ada', password: 'open sesame' })
  }, dialog.url())
  await closeWith(dialog, 'Escape')
  await (await siteAt('/private')).getByText('refused').waitFor()
})

test('one dialog answers all requests that wait for a proxy, and a dialog closes with the recording', async () => {
  await record('/')
  await (await siteAt('/')).waitForLoadState()
  const challengeTwice = (): Promise<unknown[]> =>
    host.app.evaluate(({ webContents }, url) => {
      const contents = webContents.getAllWebContents().find((one) => one.getURL() === url)!
      const proxy = { isProxy: true, host: 'proxy.test', port: 3128, realm: '' }
      return Promise.all(
        [1, 2].map(
          () =>
            new Promise((resolve) =>
              contents.emit('login', new Event('login'), { url, firstAuthAttempt: true }, proxy, (...login: string[]) =>
                resolve(login.join(':')),
              ),
            ),
        ),
      )
    }, `${origin}/`)
  const answered = challengeTwice()
  const dialog = await own('dialog')
  await expect.poll(() => dialog.locator('p').innerText()).toContain('The proxy proxy.test:3128')
  await logIn(dialog, 'secret')
  expect(await answered).toEqual(['ada:secret', 'ada:secret'])

  const cancelled = challengeTwice()
  await own('dialog')
  await host.page.getByTestId('record-stop').click()
  expect(await cancelled).toEqual(['', ''])
  await expect.poll(() => host.app.windows().length).toBe(1)
})

test('closing the window or quitting asks before a recording is lost', async () => {
  await record('/')
  await expect.poll(recorded).toEqual(['GET /'])
  await mainWindow(host.app, 'close')
  const question = { message: `Discard the recording of ${new URL(origin).host}?`, hasParent: true }
  expect(await answer(host.app, 'Cancel')).toMatchObject(question)
  await host.page.getByTestId('record-stop').click()
  await host.page.getByTestId('record-send').waitFor()
  await quit(host.app)
  expect(await answer(host.app, 'Cancel')).toMatchObject(question)
  expect(await recorded()).toEqual(['GET /'])
})

// The last test, because the log is complete only after the app has quit.
test('a start, a run and a recording send no request that the user has not asked for', async () => {
  const { app, page } = host
  const spec = { request: { url: origin }, load: { connections: 1, requests: 3 } }
  const { runId } = await command(page, 'task.start', { id: (await command(page, 'task.create', { spec })).id })
  await page.evaluate((id) => (location.hash = `#/runs/${id}`), runId)
  await page.getByTestId('rerun-button').waitFor()
  await record('/')
  await (await siteAt('/')).getByRole('textbox').pressSequentially('a mispeled text ')
  await quit(app)
  await Promise.all([app.waitForEvent('close'), answer(app, 'Discard')])

  const { events } = JSON.parse(readFileSync(netLog, 'utf8')) as { events: { params?: Record<string, string> }[] }
  const targets = events.flatMap(({ params }) => params?.['url'] ?? params?.['host'] ?? [])
  expect(targets).toContain(`${origin}/`)
  expect(targets.filter((target) => !/^(?:http:\/\/)?127\.0\.0\.1\b/.test(target))).toEqual([])
})
