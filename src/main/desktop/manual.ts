import { join } from 'node:path'
import { BrowserWindow, shell } from 'electron'
import { manualUrl } from '../../shared/results/manual-links.ts'
import { fileUrl, OUT, WINDOW_ICON } from './files.ts'

const SCREENS = fileUrl(join(OUT, 'renderer', '/'))
/** The address with which all pages of the manual begin. */
export const MANUAL_URL: string = new URL('manual/', SCREENS).href

let current: BrowserWindow | null = null

/** Shows a page of the manual in a window of its own, which cannot send commands. @param page from `manualUrl`. */
export function showManual(page: string = manualUrl()): void {
  current ??= openWindow()
  // Rejects if the user opens another page meanwhile.
  current.loadURL(new URL(page, SCREENS).href).catch(() => undefined)
  if (current.isMinimized()) current.restore()
  current.show()
}

function openWindow(): BrowserWindow {
  const window = new BrowserWindow({
    ...WINDOW_ICON,
    width: 1280,
    height: 860,
    webPreferences: { sandbox: true, contextIsolation: true, nodeIntegration: false },
  })
  const { webContents } = window
  window.removeMenu()
  window.once('closed', () => (current = null))
  webContents.setWindowOpenHandler(({ url }) => {
    if (/^https?:/.test(url)) void shell.openExternal(url)
    return { action: 'deny' }
  })
  webContents.on('will-navigate', (event, url) => {
    if (!url.startsWith(MANUAL_URL)) event.preventDefault()
  })
  webContents.on('before-input-event', (_event, { type, key, alt, meta }) => {
    if (type !== 'keyDown') return
    const [isHeld, back, forward] = process.platform === 'darwin' ? [meta, '[', ']'] : [alt, 'ArrowLeft', 'ArrowRight']
    if (isHeld && key === back) webContents.navigationHistory.goBack()
    if (isHeld && key === forward) webContents.navigationHistory.goForward()
  })
  return window
}
