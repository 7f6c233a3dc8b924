import { app, BrowserWindow, nativeTheme, screen, shell } from 'electron'
import { WINDOW_ICON } from './files.ts'
import { showManual } from './manual.ts'
import { isOurPage, PAGE_URL, PRELOAD } from './page.ts'
import { readWindowState, smallestSize, writeWindowState } from './window-state.ts'

/** Colour `bg` of both themes, shown until the page has painted, so that the window does not flash. */
const BACKGROUND = { dark: '#0D1014', light: '#F4F5F7' }

const MAX_RELOADS_A_MINUTE = 3

let current: BrowserWindow | null = null

/** Null before it is opened, and on macOS after the user has closed it. */
export function mainWindow(): BrowserWindow | null {
  return current
}

/** Opens the main window at its last position, and shows it when it is ready. */
export function openWindow(statePath: string): BrowserWindow {
  const primary = screen.getPrimaryDisplay()
  const displays = [primary, ...screen.getAllDisplays().filter(({ id }) => id !== primary.id)].map(
    (one) => one.workArea,
  )
  const [state, smallest] = [readWindowState(statePath, displays), smallestSize(displays)]
  const window = new BrowserWindow({
    ...WINDOW_ICON,
    ...(state.position ?? {}),
    width: state.width,
    height: state.height,
    minWidth: smallest.width,
    minHeight: smallest.height,
    show: false,
    title: 'Stampede',
    backgroundColor: nativeTheme.shouldUseDarkColors ? BACKGROUND.dark : BACKGROUND.light,
    webPreferences: { preload: PRELOAD, sandbox: true, contextIsolation: true, nodeIntegration: false },
  })
  current = window
  window.once('closed', () => (current = null))
  if (state.maximized) window.maximize()
  window.once('ready-to-show', () => window.show())
  window.on('close', () => remember(window, statePath))
  stayOnOurPage(window)
  reloadAfterCrash(window)
  void window.loadURL(PAGE_URL)
  return window
}

/** Reloads a page that has crashed, at most three times a minute. Runs are not affected. */
function reloadAfterCrash(window: BrowserWindow): void {
  let reloads: number[] = []
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    if (reason === 'clean-exit' || window.isDestroyed()) return
    const now = Date.now()
    reloads = [...reloads.filter((at) => now - at < 60_000), now]
    // A reload inside this event would crash the main process, and the run with it.
    if (reloads.length <= MAX_RELOADS_A_MINUTE) setImmediate(() => window.isDestroyed() || window.webContents.reload())
  })
}

function remember(window: BrowserWindow, statePath: string): void {
  const { x, y, width, height } = window.getNormalBounds()
  writeWindowState(statePath, { position: { x, y }, width, height, maximized: window.isMaximized() })
}

/** Web links open in the user's browser, the manual in its own window; this window never leaves our page. */
function stayOnOurPage({ webContents }: BrowserWindow): void {
  webContents.setWindowOpenHandler(({ url }) => {
    const screens = webContents.getURL().replace(/[^/?#]*(?:[?#].*)?$/, '')
    if (url.startsWith(`${screens}manual/`)) showManual(url.slice(screens.length))
    else if (/^https?:/.test(url)) void shell.openExternal(url)
    return { action: 'deny' }
  })
  webContents.on('will-navigate', (event, url) => {
    if (!isOurPage(url)) event.preventDefault()
  })
  webContents.on('will-attach-webview', (event) => event.preventDefault())
}

/**
 * Whether this is the only instance for this user and data folder. If not, the first instance comes to the front, and
 * this one must exit.
 * @param onSecond receives the command line and working directory of each later start.
 */
export function isFirstInstance(onSecond: (args: readonly string[], folder: string) => void): boolean {
  if (!app.requestSingleInstanceLock()) return false
  app.on('second-instance', (_event, args, folder) => {
    showMainWindow()
    onSecond(args, folder)
  })
  return true
}

/** Brings the window to the front, also if it was hidden. */
export function showMainWindow(): BrowserWindow | null {
  if (current?.isMinimized() === true) current.restore()
  current?.show()
  current?.focus()
  return current
}
