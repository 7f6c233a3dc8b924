import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { Dialogs } from '../../../src/main/desktop/dialogs.ts'
import { fileUrl } from '../../../src/main/desktop/files.ts'
import { keychain } from '../../../src/main/desktop/keychain.ts'
import { registerApp } from '../../../src/main/desktop/registration.ts'
import { words } from '../../../src/main/desktop/words.ts'
import { temporaryFolder } from '../../support/folder.ts'

/** For what a real Electron on Linux cannot show: other systems, and keyrings. */
const { app, dialog, safeStorage } = vi.hoisted(() => ({
  app: {
    isPackaged: false,
    getAppPath: () => process.cwd(),
    getVersion: () => '1.2.3',
    setAboutPanelOptions: vi.fn(),
    setAppUserModelId: vi.fn(),
    setAsDefaultProtocolClient: vi.fn(),
  },
  dialog: { showOpenDialog: vi.fn() },
  safeStorage: {},
}))
vi.mock('electron', () => ({ app, dialog, safeStorage }))

/** @param tag what the encrypted bytes begin with; null if the keyring refuses. */
function useKeyring(system: string, backend: string, tag: string | null): void {
  setPlatform(system)
  Object.assign(safeStorage, {
    getSelectedStorageBackend: () => backend,
    encryptStringAsync: async (text: string) =>
      tag === null ? Promise.reject(new Error('locked')) : Buffer.from(tag + text),
    decryptStringAsync: async (bytes: Buffer) => ({ result: bytes.subarray(3).toString() }),
  })
}

const { platform } = process
const setPlatform = (value: string): unknown => Object.defineProperty(process, 'platform', { value })

afterEach(() => void setPlatform(platform))

test.each([
  ['linux', 'v11'],
  ['darwin', 'v10'],
  ['win32', 'v10'],
])('on %s, the keychain opens its own secrets and those of 0.1.0', async (system, tag) => {
  useKeyring(system, 'gnome_libsecret', tag)
  const cipher = (await keychain(true))!
  expect(await cipher.open(await cipher.seal('new 密码'))).toBe('new 密码')
  expect(await cipher.open(btoa(`${tag}old`))).toBe('old')
})

test.each([
  ['linux', 'basic_text', 'v10'],
  ['linux', 'gnome_libsecret', 'v10'],
  ['darwin', '', null],
])('on %s with a missing or locked keyring %s, secrets stay in their file', async (system, backend, tag) => {
  useKeyring(system, backend, tag)
  expect(await keychain(true)).toBeNull()
})

test('on macOS, the keychain is not used before there is a secret', async () => {
  useKeyring('darwin', '', 'v10')
  const encrypt = vi.spyOn(safeStorage, 'encryptStringAsync')
  const cipher = (await keychain(false))!
  expect(encrypt).not.toHaveBeenCalled()
  expect(await cipher.open(await cipher.seal('new'))).toBe('new')
})

test.each([
  ['d:\\tools\\index.html', true, 'file:///D:/tools/index.html'],
  ['C:\\C#\\index.html', true, 'file:///C:/C%23/index.html'],
  ['/d:/index.html', false, 'file:///d:/index.html'],
])('the URL of %s is the one that Chromium reports', (path, windows, url) => {
  expect(fileUrl(path, windows)).toBe(url)
})

test('a dialog for opening begins in the folder that was used last, also after a restart', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  Object.assign(app, { getPath: () => folder.path })
  dialog.showOpenDialog.mockResolvedValue({ filePaths: [join(folder.path, 'shop.yaml')] })
  const newDialogs = () => new Dialogs(vi.fn(), () => words('en'))
  await newDialogs().chooseFiles()
  await newDialogs().chooseFolder()
  expect(dialog.showOpenDialog.mock.calls.map(([, { defaultPath }]) => defaultPath)).toEqual([undefined, folder.path])
})

test('About shows the name, the version and the icon', () => {
  registerApp()
  const { iconPath, ...texts } = app.setAboutPanelOptions.mock.lastCall![0]
  expect(texts).toEqual({ applicationName: 'Stampede', applicationVersion: '1.2.3' })
  expect(existsSync(iconPath)).toBe(true)
})

test('on Windows, the installed app registers for stampede:// links, and a checkout does not', () => {
  setPlatform('win32')
  registerApp()
  expect(app.setAsDefaultProtocolClient).not.toHaveBeenCalled()
  app.isPackaged = true
  registerApp()
  expect(app.setAsDefaultProtocolClient).toHaveBeenCalledWith('stampede', process.execPath, ['--'])
})
