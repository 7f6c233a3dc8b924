import { BrowserWindow, type Certificate } from 'electron'
import { z } from 'zod'
import type { FormChannel, PromptChannel } from '../../../shared/contract/recording-channels.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import type { BasicLogin } from '../../record/browser/basic-logins.ts'
import { WINDOW_ICON } from '../files.ts'
import { offerCertificates } from '../permissions.ts'
import type { Words } from '../words.ts'
import { certificatePage, loadPage, loginPage, promptPage, sandboxed } from './pages.ts'
import type { SiteWindow } from './site-window.ts'

/** The dialogs that a browser shows for a site. */

const loginSchema = z.object({ username: z.string(), password: z.string() })
const certificateSchema = z.object({ fingerprint: z.string() })
const promptSchema = z.object({
  kind: z.enum(['alert', 'confirm', 'prompt']),
  // Browsers cut long messages too. The page of the dialog is a URL, which has at most 2 MB.
  message: z.string().transform((message) => message.slice(0, 2000)),
  value: z.string().transform((value) => value.slice(0, 100_000)),
})
const answerSchema = z.object({ text: z.string().default('') })

/**
 * Asks the user when a site or proxy wants a name and password. One dialog is open at a time, and answers all requests
 * that wait for the same login.
 */
export function askForLogins(
  { window, site }: SiteWindow,
  text: Words,
  onBasicLogin: (login: BasicLogin) => void,
): void {
  const dialogs = new SerialQueue()
  const waiting = new Map<string, Promise<unknown>>()
  site.on('login', (event, { url, firstAuthAttempt }, { isProxy, scheme, host, port, realm }, answer) => {
    event.preventDefault()
    const address = isProxy ? `${host}:${port}` : new URL(url).origin
    const key = `${address} ${realm}`
    const asked = waiting.getOrInsertComputed(key, () =>
      dialogs
        .run(() => showForm(window, loginPage({ address, isProxy, isRetry: !firstAuthAttempt }, text), 310))
        .finally(() => waiting.delete(key)),
    )
    void asked.then((fields) => {
      const login = loginSchema.safeParse(fields).data
      if (login === undefined) return answer()
      if (!isProxy && scheme === 'basic') onBasicLogin({ url, ...login })
      answer(login.username, login.password)
    })
  })
}

/**
 * Asks the user which client certificate a server gets, if any. One dialog answers all requests that wait for a server,
 * and Chromium remembers the answer until the recording ends.
 */
export function askForCertificates({ window, site }: SiteWindow, text: Words): void {
  const dialogs = new SerialQueue()
  const waiting = new Map<string, Promise<unknown>>()
  offerCertificates(site, async (host, certificates): Promise<Certificate | undefined> => {
    const height = Math.min(190 + 60 * certificates.length, 520)
    const fields = await waiting.getOrInsertComputed(host, () =>
      dialogs
        .run(() => showForm(window, certificatePage(host, certificates, text), height))
        .finally(() => waiting.delete(host)),
    )
    const chosen = certificateSchema.safeParse(fields).data?.fingerprint
    return certificates.find(({ fingerprint }) => fingerprint === chosen)
  })
}

/** Asks the user when a site calls `alert()`, `confirm()` or `prompt()`. */
export function askForPrompts({ window, site }: SiteWindow, text: Words, onEntered: (entered: string) => void): void {
  const dialogs = new SerialQueue()
  site.ipc.on('stampede:prompt' satisfies PromptChannel, (event, sent: unknown) => {
    const asked = promptSchema.safeParse(sent).data
    if (asked === undefined) return void (event.returnValue = null)
    const page = promptPage(event.senderFrame?.origin ?? '', asked, text)
    void dialogs
      .run(() => showForm(window, page, 210))
      .then((fields) => {
        const entered = answerSchema.safeParse(fields).data?.text ?? null
        if (entered !== null) onEntered(entered)
        event.returnValue = entered
      })
  })
}

/** Resolves with the fields of the form, or with null if the user cancels or the parent is closed. */
async function showForm(parent: BrowserWindow, url: string, height: number): Promise<unknown> {
  if (parent.isDestroyed()) return null
  const dialog = new BrowserWindow({
    ...WINDOW_ICON,
    parent,
    modal: true,
    width: 440,
    height,
    useContentSize: true,
    resizable: false,
    minimizable: false,
    maximizable: false,
    show: false,
    webPreferences: sandboxed('form'),
  })
  if (process.platform !== 'darwin') dialog.removeMenu()
  const { promise, resolve } = Promise.withResolvers<unknown>()
  const cancel = (): void => resolve(null)
  parent.once('closed', cancel)
  dialog.once('closed', cancel)
  dialog.webContents.once('render-process-gone', cancel)
  loadPage(dialog.webContents, url, 'stampede:form' satisfies FormChannel, resolve)
    .then(() => dialog.show())
    .catch(cancel)
  const fields = await promise
  parent.off('closed', cancel)
  if (!dialog.isDestroyed()) dialog.close()
  return fields
}
