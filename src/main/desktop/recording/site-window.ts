import { BrowserWindow, type Rectangle, type WebContents, type WebContentsView } from 'electron'
import { z } from 'zod'
import type { ToolbarChannel, ToolbarState } from '../../../shared/contract/recording-channels.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import { Dialogs } from '../dialogs.ts'
import { WINDOW_ICON } from '../files.ts'
import type { Words } from '../words.ts'
import { commandOfKey, type KeyCommand } from './browser-conventions.ts'
import { loadPage, sandboxed, TOOLBAR_HEIGHT, toolbarPage } from './pages.ts'

const CHANNEL: ToolbarChannel = 'stampede:toolbar'
const commandSchema = z.union([z.enum(['back', 'forward', 'reload', 'stop']), z.object({ address: z.string() })])
/** Not a failure: the page has navigated to another one, or started a download. */
const ERR_ABORTED = -3

/** A browser window: our toolbar, and below it a site or the reason why it cannot be shown. */
export class SiteWindow {
  readonly window: BrowserWindow
  readonly site: WebContents
  readonly dialogs = new Dialogs(
    () => this.window,
    () => this.#text,
  )
  readonly #view: WebContentsView
  readonly #text: Words
  readonly #closing = new AbortController()
  readonly #stop: () => void
  #steps = 0
  #address = ''
  #failure: ToolbarState['failure'] = null

  /**
   * @param bounds of the window's content, with the toolbar.
   * @param stop ends the whole recording.
   */
  constructor(view: WebContentsView, bounds: Rectangle, text: Words, stop: () => void) {
    this.#stop = stop
    this.#view = view
    this.site = view.webContents
    this.#text = text
    this.window = new BrowserWindow({ ...WINDOW_ICON, ...bounds, webPreferences: sandboxed('toolbar') })
    if (process.platform !== 'darwin') this.window.removeMenu()
    this.window.setContentSize(bounds.width, bounds.height)
    this.#embedSite()
    this.#followSite()
    this.#takeCommands()
  }

  showSteps(count: number): void {
    this.#steps = count
    this.#update()
  }

  /** Closes its dialogs first. A modal window that outlives its parent crashes the main process. */
  close(): void {
    if (this.window.isDestroyed()) return
    this.#closing.abort()
    for (const dialog of this.window.getChildWindows()) dialog.destroy()
    this.window.destroy()
  }

  #embedSite(): void {
    const { window, site } = this
    const fit = (): void => {
      const { width, height } = window.contentView.getBounds()
      this.#view.setBounds({ x: 0, y: TOOLBAR_HEIGHT, width, height: Math.max(0, height - TOOLBAR_HEIGHT) })
    }
    window.contentView.addChildView(this.#view)
    window.contentView.on('bounds-changed', fit)
    fit()
    window.on('focus', () => this.#focus())
    window.on('page-title-updated', (event) => event.preventDefault())
    window.once('closed', () => site.isDestroyed() || site.close())
    site.once('destroyed', () => this.close())
    window.on('close', (event) => {
      event.preventDefault()
      setImmediate(() => this.close())
    })
    // The user can always leave a page, whatever it wants.
    site.on('will-prevent-unload', (event) => event.preventDefault())
  }

  #followSite(): void {
    const { site } = this
    const text = this.#text
    site.on('did-navigate', (_event, url) => this.#show(url, null))
    site.on('did-navigate-in-page', (_event, url, isMainFrame) => isMainFrame && this.#show(url, this.#failure))
    site.on('did-fail-load', (_event, code, reason, url, isMainFrame) => {
      if (isMainFrame && code !== ERR_ABORTED)
        this.#show(url, { message: text.cannotOpen(URL.parse(url)?.host || url), hint: hintOf(reason, text) })
    })
    site.on('render-process-gone', () => this.#show(this.#address, { message: text.pageCrashed, hint: '' }))
    site.on('did-start-loading', () => this.#update())
    site.on('did-stop-loading', () => this.#update())
    site.on('page-title-updated', () => this.#update())
  }

  #takeCommands(): void {
    const toolbar = this.window.webContents
    for (const contents of [toolbar, this.site])
      contents.on('before-input-event', (event, input) => {
        const command = commandOfKey(input, process.platform === 'darwin')
        if (command === undefined) return
        event.preventDefault()
        this.#execute(command)
      })
    loadPage(toolbar, toolbarPage(this.#text), CHANNEL, (sent) => {
      const command = commandSchema.safeParse(sent).data
      if (command === 'stop') return this.#stop()
      if (typeof command === 'string') this.#execute(command)
      else if (command !== undefined) this.#open(command.address.trim())
      this.#focus()
    })
      .then(() => {
        this.#update()
        this.#focus()
      })
      .catch(() => undefined) // the window was closed meanwhile
  }

  #execute(command: KeyCommand): void {
    switch (command) {
      case 'back':
        return this.#canGoBack() ? this.site.navigationHistory.goBack() : undefined
      case 'forward':
        return this.site.navigationHistory.goForward()
      case 'reload':
        return void this.#reload()
      case 'close':
        return this.window.close()
      case 'address':
        this.window.webContents.focus()
        return this.window.webContents.send(CHANNEL, 'focus')
    }
  }

  /** Electron silently refuses to reload the response to a form. Like a browser, this asks whether to send it again. */
  async #reload(): Promise<void> {
    const { site } = this
    const text = this.#text
    // The refusal shows only in that nothing loads, so an earlier load must have ended.
    if (site.isLoading()) await new Promise<void>((resolve) => site.once('did-stop-loading', () => resolve()).stop())
    if (this.#isClosed()) return
    site.reload()
    if (site.isLoading()) return
    const question = { message: text.answerToForm, detail: '', buttons: { again: text.sendAgain } }
    if ((await this.dialogs.ask(question, this.#closing.signal)) === null) return
    await site.debugger.sendCommand('Page.reload').catch(() => undefined) // the page has changed meanwhile
  }

  /** Opens only http and https, so that no file of this machine gets into a recording. */
  #open(address: string): void {
    if (address === '') return this.#update()
    const read = readTargetUrl(address)
    if (!read.ok) return this.#show(address, { message: this.#text.cannotOpen(address), hint: this.#text.notAnAddress })
    // A target has no fragment, but many sites keep their route in it.
    const url = read.url.replace(/#.*/s, '') + (/#.*/s.exec(address)?.[0] ?? '')
    this.#show(url, null)
    this.site.loadURL(url).catch(() => undefined) // the error page shows it
  }

  /** A window begins with an empty page, which is no place to go back to. */
  #canGoBack(): boolean {
    const history = this.site.navigationHistory
    return history.canGoBack() && history.getEntryAtIndex(history.getActiveIndex() - 1).url !== 'about:blank'
  }

  #show(address: string, failure: ToolbarState['failure']): void {
    const isSwitched = (failure === null) !== (this.#failure === null)
    this.#address = address === 'about:blank' ? '' : address
    this.#failure = failure
    this.#update()
    if (isSwitched) this.#focus()
  }

  #focus(): void {
    if (!this.#isClosed() && this.window.isFocused())
      (this.#failure === null ? this.site : this.window.webContents).focus()
  }

  #update(): void {
    if (this.#isClosed()) return
    const { window, site } = this
    this.#view.setVisible(this.#failure === null)
    window.setTitle(`${this.#text.recording} – ${this.#failure?.message ?? site.getTitle()}`)
    window.webContents.send(CHANNEL, {
      address: this.#address,
      canGoBack: this.#canGoBack(),
      canGoForward: site.navigationHistory.canGoForward(),
      isLoading: site.isLoading(),
      steps: this.#text.recordedSteps(this.#steps),
      failure: this.#failure,
    } satisfies ToolbarState)
  }

  #isClosed(): boolean {
    return this.window.isDestroyed() || this.window.webContents.isDestroyed() || this.site.isDestroyed()
  }
}

/** @param reason Chromium's name of the error, such as `ERR_CONNECTION_REFUSED`. */
function hintOf(reason: string, text: Words): string {
  if (reason === 'ERR_CACHE_MISS') return text.answerToForm
  return `${reason.startsWith('ERR_CERT') ? text.untrustedCertificate : text.checkAddress} (${reason})`
}
