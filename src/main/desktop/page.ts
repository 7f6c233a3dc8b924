import { msg } from '../../shared/messages/en/api.ts'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { BrowserWindow, ipcMain, session, shell, type IpcMainInvokeEvent, type WebContents } from 'electron'
import type { Api } from '../../shared/contract/contract.ts'
import type { Opened } from '../../shared/contract/deep-link.ts'
import { CHANNELS, type Reply } from '../../shared/contract/desktop-channels.ts'
import { EVENT_NAMES } from '../../shared/contract/event-names.ts'
import { dispatch } from '../../shared/contract/rpc.ts'
import { AppError } from '../../shared/errors.ts'
import { CONTENT_POLICY } from '../api/content-policy.ts'
import type { On } from '../api/events.ts'

/** The build writes out/main, out/preload and out/renderer next to each other. */
const page = join(import.meta.dirname, '../renderer/index.html')

export const PRELOAD = join(import.meta.dirname, '../preload/index.cjs')

/** The built page, or that of the development server during `npm run dev`. */
export const PAGE_URL = process.env['ELECTRON_RENDERER_URL'] ?? pathToFileURL(page).href

/** Whether the URL is our page, on any route. */
export function isOurPage(url: string): boolean {
  const ours = new URL(PAGE_URL)
  if (!URL.canParse(url)) return false
  const { protocol, host, pathname } = new URL(url)
  return protocol === ours.protocol && host === ours.host && (protocol !== 'file:' || pathname === ours.pathname)
}

/** Denies the page every system permission except the clipboard, and allows it to load only our own files. */
export function restrictPage(): void {
  const { defaultSession } = session
  defaultSession.setPermissionRequestHandler((_contents, permission, answer) =>
    answer(permission === 'clipboard-sanitized-write' || permission === 'clipboard-read'),
  )
  // The development server needs a WebSocket, which the policy forbids.
  if (process.env['ELECTRON_RENDERER_URL'] !== undefined) return
  defaultSession.webRequest.onHeadersReceived(({ responseHeaders }, answer) => {
    answer({ responseHeaders: { ...responseHeaders, 'Content-Security-Policy': [CONTENT_POLICY] } })
  })
}

/** Handles commands from our own pages, and refuses them from any other page that a window may show. */
export function handleCommands(api: Api): void {
  ipcMain.handle(CHANNELS.invoke, async (event, command: unknown, input: unknown): Promise<Reply> => {
    try {
      if (!isOurs(event))
        throw new AppError('unauthorized', 'This page is not part of Stampede, so it cannot send commands.')
      return { ok: true, value: await dispatch(api, String(command), input) }
    } catch (error) {
      if (!(error instanceof AppError)) console.error(error)
      return {
        ok: false,
        error: error instanceof AppError ? error.toJSON() : new AppError('internal', msg('api.internal')).toJSON(),
      }
    }
  })
}

/** Passes links and files opened by the system to our own page. */
export function handleOpened(take: () => Opened[]): void {
  ipcMain.handle(CHANNELS.opened, (event) => (isOurs(event) ? take() : []))
}

/** Opens the data folder. The page cannot choose another one. */
export function handleShowData(folder: string): void {
  ipcMain.handle(CHANNELS.showData, async (event) => {
    if (isOurs(event)) await shell.openPath(folder)
  })
}

/** Whether the sender is the top frame of one of our windows and shows our own page. */
function isOurs({ sender, senderFrame }: IpcMainInvokeEvent): boolean {
  return (
    senderFrame !== null &&
    senderFrame.parent === null &&
    BrowserWindow.fromWebContents(sender) !== null &&
    isOurPage(senderFrame.url)
  )
}

/**
 * Forwards every event to a window until it is closed. Subscribes only after the page has loaded, because a new
 * listener receives the stored notices at once.
 */
export function forwardEvents(contents: WebContents, on: On): void {
  contents.once('did-finish-load', () => {
    const stops = EVENT_NAMES.map((name) => on(name, (fact) => contents.send(CHANNELS.fact, name, fact)))
    contents.once('destroyed', () => stops.forEach((stop) => stop()))
  })
}
