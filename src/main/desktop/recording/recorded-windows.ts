import {
  screen,
  session,
  WebContentsView,
  type BrowserWindow,
  type Debugger,
  type DownloadItem,
  type HandlerDetails,
  type Rectangle,
  type Session,
  type WebContents,
  type WebContentsViewConstructorOptions,
} from 'electron'
import type { BasicLoginEvent } from '../../record/browser/basic-logins.ts'
import type { RecordedBrowser } from '../../record/record-site.ts'
import { mainWindow, showMainWindow } from '../window.ts'
import type { Words } from '../words.ts'
import { sandboxed, TOOLBAR_HEIGHT } from './pages.ts'
import { askForCertificates, askForLogins, askForPrompts } from './site-dialogs.ts'
import { SiteWindow } from './site-window.ts'
import { askedBounds, boundsOf } from './browser-conventions.ts'

/** In a sandbox, `nodeIntegrationInSubFrames` only runs the preload script in frames too. */
const SITE = { ...sandboxed('site'), nodeIntegrationInSubFrames: true }
let recordings = 0

/** Opens an empty window for a recording. Its cookies and storage are kept in memory, apart from those of the app. */
export async function openRecordedWindow({ insecure }: { insecure: boolean }, text: Words): Promise<RecordedBrowser> {
  const own = session.fromPartition(`recording-${++recordings}`)
  // Hide Electron in the user agent, because some sites refuse logins from unknown browsers.
  own.setUserAgent(own.getUserAgent().replace(/ (?:Electron|Stampede)\/\S+/gi, ''))
  if (insecure) own.setCertificateVerifyProc((_request, answer) => answer(0))
  const view = viewOf(own)
  // Electron does not answer DevTools commands until a page is loaded.
  await view.webContents.loadURL('about:blank')
  return new RecordedWindows(view, text)
}

function viewOf(own: Session, webContents?: WebContents): WebContentsView {
  return new WebContentsView({ ...(webContents && { webContents }), webPreferences: { ...SITE, session: own } })
}

type Listener = (params: never, session: string) => void

/** Presents all windows of a recording, including pop-ups, as one browser that speaks the DevTools protocol. */
class RecordedWindows implements RecordedBrowser {
  readonly #windows = new Set<SiteWindow>()
  readonly #listeners = new Map<string, Listener>()
  /** The debugger of each session, by id. Electron gives a page's session no id, so we assign one. */
  readonly #debuggers = new Map<string, { debugger: Debugger; isPage: boolean }>()
  readonly #closed = Promise.withResolvers<void>()
  readonly #stopped = Promise.withResolvers<void>()
  readonly #text: Words
  #steps = 0
  #isWatching = false

  constructor(view: WebContentsView, text: Words) {
    this.#text = text
    this.#add(view, {}, mainWindow())
    view.webContents.session.on('will-download', (_event, item) => this.#followDownload(item))
  }

  get closed(): Promise<void> {
    return this.#closed.promise
  }

  get stopped(): Promise<void> {
    return this.#stopped.promise
  }

  showSteps(count: number): void {
    this.#steps = count
    for (const window of this.#windows) window.showSteps(count)
  }

  readonly on = (event: string, listener: Listener): void => void this.#listeners.set(event, listener)

  /** Sends a DevTools command. A command without a session id is not forwarded; it starts watching all pages. */
  readonly send = async (method: string, params: object = {}, id?: string): Promise<Record<string, unknown>> => {
    if (id === undefined) {
      this.#isWatching = true
      for (const { site } of this.#windows) this.#watch(site)
      return {}
    }
    const target = this.#debuggers.get(id)
    if (target === undefined) throw new Error('The page was closed.')
    const sent = target.isPage
      ? target.debugger.sendCommand(method, params)
      : target.debugger.sendCommand(method, params, id)
    return (await sent) as Record<string, unknown>
  }

  async close(): Promise<void> {
    for (const window of this.#windows) window.close()
    await this.closed
  }

  #add(view: WebContentsView, asked: Partial<Rectangle>, opener: BrowserWindow | null): void {
    const beside = opener?.getBounds() ?? screen.getPrimaryDisplay().workArea
    const bounds = boundsOf(asked, beside, screen.getDisplayMatching(beside).workArea)
    const added = new SiteWindow(view, bounds, this.#text, () => {
      this.#stopped.resolve()
      void this.closed.then(showMainWindow)
    })
    added.showSteps(this.#steps)
    this.#windows.add(added)
    added.window.once('closed', () => {
      this.#windows.delete(added)
      if (this.#windows.size === 0) this.#closed.resolve()
    })
    askForLogins(added, this.#text, (login) => this.#emit('Stampede.basicLogin' satisfies BasicLoginEvent, login, ''))
    askForCertificates(added, this.#text)
    askForPrompts(added, this.#text, (userInput) =>
      this.#emit('Page.javascriptDialogClosed', { result: true, userInput }, ''),
    )
    added.site.setWindowOpenHandler((details) => ({
      action: 'allow',
      outlivesOpener: true,
      overrideBrowserWindowOptions: { webPreferences: SITE },
      createWindow: (options: WebContentsViewConstructorOptions) => this.#addPopup(added, details, options.webContents),
    }))
    if (this.#isWatching) this.#watch(added.site)
  }

  /** @param created undefined if Chromium leaves the page to us, as for a link that is opened with the middle button. */
  #addPopup(
    opener: SiteWindow,
    { url, features, referrer, postBody }: HandlerDetails,
    created?: WebContents,
  ): WebContents {
    const view = viewOf(opener.site.session, created)
    const site = view.webContents
    this.#add(view, askedBounds(features, TOOLBAR_HEIGHT), opener.window)
    if (created !== undefined) return site
    const boundary = postBody?.boundary === undefined ? '' : `; boundary=${postBody.boundary}`
    const form = postBody && {
      postData: postBody.data,
      extraHeaders: `content-type: ${postBody.contentType}${boundary}`,
    }
    site.loadURL(url, { httpReferrer: referrer, ...form }).catch(() => undefined) // the error page shows it
    return site
  }

  /** Electron would show the URL as the title of its dialog, and say nothing if the download fails. */
  #followDownload(item: DownloadItem): void {
    const name = item.getFilename()
    item.setSaveDialogOptions({ title: this.#text.saveTitle(name) })
    item.once('done', (_event, state) => {
      const message = this.#text.notSaved(item.getSavePath() || name)
      if (state === 'interrupted') void [...this.#windows].at(-1)?.dialogs.tell('error', message)
    })
  }

  #watch({ id, debugger: inspector }: WebContents): void {
    const page = `page-${id}`
    this.#debuggers.set(page, { debugger: inspector, isPage: true })
    inspector.attach('1.3')
    inspector.on('message', (_event, method, params: { sessionId?: string }, own) => {
      if (method === 'Target.attachedToTarget')
        this.#debuggers.set(params.sessionId!, { debugger: inspector, isPage: false })
      this.#emit(method, params, own === '' ? page : own)
    })
    this.#emit('Target.attachedToTarget', { sessionId: page, targetInfo: { type: 'page' } }, '')
  }

  #emit(method: string, params: object, id: string): void {
    this.#listeners.get(method)?.(params as never, id)
  }
}
