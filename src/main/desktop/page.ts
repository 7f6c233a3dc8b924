import { msg } from '../../shared/messages/en/api.ts'
import { join } from 'node:path'
import { app, BrowserWindow, ipcMain, session, type IpcMainInvokeEvent, type WebContents } from 'electron'
import type { Api } from '../../shared/contract/contract.ts'
import { CHANNELS, type Reply } from '../../shared/contract/desktop-channels.ts'
import { EVENT_NAMES } from '../api/event-names.ts'
import { dispatch } from '../../shared/contract/rpc.ts'
import { AppError } from '../../shared/errors.ts'
import { CONTENT_POLICY } from '../api/content-policy.ts'
import type { On } from '../api/events.ts'
import { fileUrl, OUT } from './files.ts'

const page = join(OUT, 'renderer', 'index.html')

export const PRELOAD = join(OUT, 'preload', 'index.cjs')

/** The built page, or that of the development server during `npm run dev`. */
export const PAGE_URL = process.env['ELECTRON_RENDERER_URL'] ?? fileUrl(page)

/** Whether the URL is our page, on any route. */
export function isOurPage(url: string): boolean {
  const ours = new URL(PAGE_URL)
  if (!URL.canParse(url)) return false
  const { protocol, host, pathname } = new URL(url)
  return protocol === ours.protocol && host === ours.host && (protocol !== 'file:' || pathname === ours.pathname)
}

/** Allows the page to load only our own files. */
export function restrictPage(): void {
  // The development server needs a WebSocket, which the policy forbids.
  if (process.env['ELECTRON_RENDERER_URL'] !== undefined) return
  session.defaultSession.webRequest.onHeadersReceived(({ responseHeaders }, answer) => {
    answer({ responseHeaders: { ...responseHeaders, 'Content-Security-Policy': [CONTENT_POLICY] } })
  })
}

/**
 * Otherwise each session downloads a dictionary from Google, even if the spell checker is off. Call this before the app
 * is ready.
 */
export function switchOffSpellChecker(): void {
  app.on('session-created', (created) => {
    created.setSpellCheckerEnabled(false)
    created.setSpellCheckerLanguages([])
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

/** Answers our own page on one of the other channels. */
export function handle(channel: keyof typeof CHANNELS, answer: (sent: unknown, page: WebContents) => unknown): void {
  ipcMain.handle(CHANNELS[channel], (event, sent: unknown) => (isOurs(event) ? answer(sent, event.sender) : null))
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
 * Forwards each kind of event from the moment when the page asks for it. Its messages arrive in order, so it misses no
 * change after a command that it sends later. It also gets the stored notices only when it can show them.
 */
export function forwardEvents(on: On): void {
  const stops = new Map<string, () => void>()
  handle('listen', (asked, page) => {
    const name = EVENT_NAMES.find((known) => known === asked)
    if (name === undefined) return
    // There is one page at a time, so an earlier listener belongs to a page that is gone.
    stops.get(name)?.()
    stops.set(
      name,
      on(name, (fact) => page.isDestroyed() || page.isCrashed() || page.send(CHANNELS.fact, name, fact)),
    )
  })
}
