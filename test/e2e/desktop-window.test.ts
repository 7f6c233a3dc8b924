import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect } from 'vitest'
import { ownDisplay } from '../support/display.ts'
import { ELECTRON, ELECTRON_FLAGS } from '../support/electron.ts'
import { refusingUrl } from '../support/refusing-port.ts'
import { command } from './command.ts'
import { desktopTest as test, open, PRODUCT, type Desktop } from './host.ts'
import { answer, clickMenu, mainWindow, nativeOf, nextDialog } from './native.ts'

let folder: string
let host: Desktop
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'stampede-e2e-'))
  host = await open('desktop', { locale: 'zh-CN', dataDir: relative(PRODUCT, folder) })
})
afterAll(async () => {
  await host.close()
  rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 })
})

test('the data folder may be a relative path', () => {
  expect(existsSync(join(folder, 'stampede.db'))).toBe(true)
})

test('the page and all menu items use the language of the system', async () => {
  const labels = await host.app.evaluate(({ Menu }) =>
    Menu.getApplicationMenu()!.items.flatMap((menu) => [menu, ...menu.submenu!.items].map(({ label }) => label)),
  )
  expect(labels.filter((label) => !/^$|^Stampede$|\p{Script=Han}/u.test(label))).toEqual([])
  expect(labels).toContain('最小化')
  await expect.poll(() => host.page.getByTestId('run-button').innerText()).toContain('运行')
})

async function onDisplay(program: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd: PRODUCT, env: { ...process.env, ...(await ownDisplay()) } }))
    .stdout
}

test.runIf(process.platform === 'linux')('the window has an icon, and a title bar to drag it by', async () => {
  const id = (await mainWindow(host.app, 'getMediaSourceId')).split(':')[1]
  expect(await onDisplay('xprop', '-id', id, '-notype', '32c', '=$0x$1', '_NET_WM_ICON')).toBe('_NET_WM_ICON=128x128')
  await expect.poll(() => onDisplay('xprop', '-id', id, '_NET_FRAME_EXTENTS')).toMatch(/= \d+, \d+, [1-9]\d,/)
})

test('a right click offers to paste into a field and to copy selected text, and nothing elsewhere', async () => {
  const { page, app } = host
  await app.evaluate(({ clipboard }) => clipboard.writeText('copied'))
  // This waits until the address of the demo target is filled in. An empty field has nothing to select.
  await page.getByTestId('run-button').click({ button: 'right' })
  await page.getByTestId('url-input').click({ button: 'right' })
  await expect.poll(async () => (await nativeOf(app)).popups).toEqual([['粘贴', '全选']])
  const heading = page.getByRole('heading').first()
  await heading.selectText()
  await heading.click({ button: 'right', position: { x: 10, y: 10 } })
  await expect.poll(async () => (await nativeOf(app)).popups).toEqual([['粘贴', '全选'], ['复制']])
})

test.each([
  ['open-folder', '打开文件夹'],
  ['open-files', '打开'],
])('the dialog of %s belongs to the window, and no second one opens', async (item, title) => {
  await clickMenu(host.app, item)
  await nextDialog(host.app)
  await clickMenu(host.app, 'open-files')
  expect((await nativeOf(host.app)).dialogs).toMatchObject([{ title, hasParent: true }])
  await answer(host.app)
})

test('links open in the browser of the system', async () => {
  const link = (await refusingUrl()).replace('http:', 'https:')
  await host.page.evaluate((url) => window.open(url), link)
  await expect.poll(() => nativeOf(host.app)).toMatchObject({ opened: [link] })
  expect(host.app.windows()).toHaveLength(1)
})

test('a second start ends at once, and the first opens its file, which a file manager passes as a URL', async () => {
  const file = join(folder, 'my request.curl')
  writeFileSync(file, 'curl http://127.0.0.1:9/by-url')
  await onDisplay(ELECTRON!.binary, ...ELECTRON_FLAGS, '.', `--data-dir=${folder}`, pathToFileURL(file).href)
  await expect.poll(() => host.page.getByTestId('url-input').inputValue()).toBe('http://127.0.0.1:9/by-url')
})

test('menus follow the settings at once', async () => {
  await command(host.page, 'settings.set', { language: 'en', theme: 'dark' })
  expect(await host.app.evaluate(({ Menu }) => Menu.getApplicationMenu()!.items.map(({ label }) => label))).toContain(
    'File',
  )
  expect(await host.app.evaluate(({ nativeTheme }) => nativeTheme.themeSource)).toBe('dark')
})

test('a foreign page in the window can neither use the API nor save a file', async () => {
  await host.page.goto('data:text/html,<h1>elsewhere</h1>')
  await expect(command(host.page, 'task.list', {})).rejects.toThrow('unauthorized')
  expect(await host.page.evaluate(`stampede.save('a.txt', new ArrayBuffer(1))`)).toBeNull()
})
