import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect } from 'vitest'
import { certificates } from '../support/certificates.ts'
import { temporaryFolder } from '../support/folder.ts'
import { until } from '../support/until.ts'
import { command } from './command.ts'
import { desktopTest as test, open, type Desktop } from './host.ts'
import { clickMenu } from './native.ts'

const home = temporaryFolder()
const { ca, good, client } = certificates()
/** The name in the client certificate of each request. */
const callers: string[] = []
const answer = ({ socket }, response) => {
  callers.push(String((socket as TLSSocket).getPeerCertificate().subject?.CN ?? 'nobody'))
  response.setHeader('content-type', 'text/html').end('<link rel="icon" href="data:,"><p>Welcome')
}
const plain = createServer(good, answer)
const asking = createServer({ ...good, ca, requestCert: true, rejectUnauthorized: false }, answer)
const urlOf = (server) => `https://127.0.0.1:${(server.address() as AddressInfo).port}/`
let host: Desktop

beforeAll(async () => {
  for (const server of [plain, asking]) await once(server.listen(0, '127.0.0.1'), 'listening')
  // On Linux, the store of certificates is in the home folder.
  host = await open('desktop', { locale: 'en', env: { HOME: home.path, XDG_DATA_HOME: home.path } })
})
beforeEach(async () => {
  await command(host.page, 'record.close', {})
  await expect.poll(() => host.app.windows().length).toBe(1)
  callers.length = 0
})
afterAll(async () => {
  await host.close()
  for (const server of [plain, asking]) server.close().closeAllConnections()
  home.remove()
})

const pageWhere = (fits: (url: string) => boolean): Promise<Page> =>
  until('a page', async () => host.app.windows().find((page) => fits(page.url())))

async function record(url: string): Promise<Page> {
  await command(host.page, 'record.start', { url, insecure: true })
  const site = await pageWhere((shown) => shown === url)
  await site.getByText('Welcome').waitFor()
  return site
}

const PERMISSIONS = ['camera', 'microphone', 'geolocation', 'notifications', 'clipboard-read', 'clipboard-write']

async function notDenied(page: Page): Promise<string[]> {
  const states = await page.evaluate(
    (names) => Promise.all(names.map(async (name) => (await navigator.permissions.query({ name })).state)),
    PERMISSIONS,
  )
  return PERMISSIONS.filter((_, i) => states[i] !== 'denied')
}

test('a recorded site and its pop-up have no permission, and get none by asking', async () => {
  const site = await record(urlOf(plain))
  await site.evaluate(() => void window.open('/popup'))
  const popup = await pageWhere((url) => url.endsWith('/popup'))
  await popup.waitForLoadState()
  for (const page of [site, popup]) {
    expect(await notDenied(page)).toEqual([])
    expect(await page.evaluate(() => Notification.requestPermission())).toBe('denied')
    const refusal = await page.evaluate(
      () => new Promise((resolve) => navigator.geolocation.getCurrentPosition(resolve, ({ code }) => resolve(code))),
    )
    expect(refusal).toBe(1)
  }
})

test('a recorded site can read a file that the user drops on it, but not write it', async () => {
  const site = await record(urlOf(plain))
  const path = join(home.path, 'upload.txt')
  writeFileSync(path, 'chosen')
  await site.evaluate(() => {
    addEventListener('dragover', (event) => event.preventDefault())
    addEventListener('drop', async (event) => {
      event.preventDefault()
      const handle = await event.dataTransfer.items[0].getAsFileSystemHandle()
      document.title = `${await (await handle.getFile()).text()} ${await handle.queryPermission({ mode: 'readwrite' })}`
    })
  })
  const browser = await site.context().newCDPSession(site)
  const data = { items: [], files: [path], dragOperationsMask: 1 }
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await browser.send('Input.dispatchDragEvent', { type, x: 20, y: 20, data })
  await expect.poll(() => site.title()).toBe('chosen denied')
})

test('the screens have only the clipboard, and the manual can only write to it', async () => {
  expect(await notDenied(host.page)).toEqual(['clipboard-read', 'clipboard-write'])
  await clickMenu(host.app, 'manual')
  const manual = await pageWhere((url) => url.includes('/manual/'))
  await manual.waitForLoadState()
  expect(await notDenied(manual)).toEqual(['clipboard-write'])
  await manual.close()
})

describe.runIf(process.platform === 'linux')('a client certificate of the user', () => {
  beforeAll(async () => {
    const [pem, certificate] = [join(home.path, 'client.pem'), join(home.path, 'client.p12')]
    writeFileSync(pem, client.key + client.cert)
    execFileSync('openssl', ['pkcs12', '-export', '-in', pem, '-out', certificate, '-passout', 'pass:test'])
    const failure = await host.app.evaluate(
      ({ app }, options) => new Promise((resolve) => app.importCertificate(options, resolve)),
      { certificate, password: 'test' },
    )
    expect(failure).toBe(0)
  })

  test.each([
    ['Send', 'client'],
    ['Send none', 'nobody'],
  ])('goes to a recorded site only if chosen, which is asked once: %s', async (button, caller) => {
    const opened = record(urlOf(asking))
    const dialog = await pageWhere((url) => url.startsWith('data:') && atob(url.split(',')[1]!).includes('id="dialog"'))
    await dialog.getByText(`${new URL(urlOf(asking)).host} asks for a certificate`).waitFor()
    await dialog.keyboard.press('Enter')
    await dialog.getByRole('radio', { name: /^client Issued by .*, valid until/ }).check()
    expect(callers).toEqual([])
    // The dialog may close before the click has ended, which Playwright reports as an error.
    await dialog
      .getByRole('button', { name: button, exact: true })
      .click()
      .catch(() => undefined)
    const site = await opened
    asking.closeAllConnections()
    await site.reload()
    expect(callers).toEqual([caller, caller])
  })

  test('is not sent by any other window', async () => {
    await host.app.evaluate(async ({ BrowserWindow, session }, url) => {
      const other = session.fromPartition('other')
      other.setCertificateVerifyProc((_request, accept) => accept(0))
      const window = new BrowserWindow({ show: false, webPreferences: { session: other } })
      await window.loadURL(url)
      window.destroy()
    }, urlOf(asking))
    expect(callers).toEqual(['nobody'])
  })
})
