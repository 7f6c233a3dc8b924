import { join } from 'node:path'
import { nativeTheme, type Certificate, type WebContents, type WebPreferences } from 'electron'
import type { PromptKind } from '../../../shared/contract/recording-channels.ts'
import tokens from '../../../shared/tokens.css?raw'
import { html, Markup } from '../../report/page/markup.ts'
import { OUT } from '../files.ts'
import type { Words } from '../words.ts'

/** Our own pages around a recorded site, as URLs. They have no script; a preload script operates each. */

export const TOOLBAR_HEIGHT = 44

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'"

const STYLE = `
* { box-sizing: border-box; margin: 0 }
body { background: var(--surface); color: var(--text); font: 13px/18px var(--font) }
h1 { font-size: 16px; line-height: 22px; font-weight: 600 }
h1, p { overflow-wrap: anywhere }
input, button { height: 30px; padding: 0 12px; border: 1px solid var(--control); border-radius: var(--radius-control);
  background: var(--field); color: var(--text); font: inherit }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px }

#dialog { display: flex; flex-direction: column; gap: var(--gap); min-height: 100vh; padding: 20px }
#dialog [role='alert'] { color: var(--bad) }
label { display: grid; gap: 4px; color: var(--text-2); white-space: pre-line; overflow-wrap: anywhere }
.choice { grid-template-columns: auto 1fr; gap: 2px 10px; white-space: normal }
.choice input { grid-row: span 2; height: 18px; accent-color: var(--accent) }
.choice strong { color: var(--text) }
footer { display: flex; justify-content: end; gap: 8px; margin-top: auto }
[type='submit'] { border-color: var(--accent); background: var(--accent); color: var(--on-accent) }

#toolbar { display: flex; align-items: center; gap: 2px; height: ${TOOLBAR_HEIGHT}px; padding: 0 10px 0 6px;
  border-bottom: 2px solid var(--border) }
#toolbar.loading { border-color: var(--accent) }
#toolbar button { flex: none; width: 30px; padding: 7px; border: 0; background: none }
#toolbar button:enabled:hover { background: var(--raised) }
#toolbar button:disabled { opacity: 0.35 }
#toolbar svg { display: block; fill: none; stroke: currentColor; stroke-width: 1.5; stroke-linecap: round; stroke-linejoin: round }
#toolbar input { flex: 1; min-width: 0; margin-left: 4px }
#toolbar span { margin-left: 10px; color: var(--text-2); white-space: nowrap }
#toolbar #state { color: var(--bad) }
#toolbar #stop { width: auto; margin-left: 10px; padding: 0 14px; background: var(--accent); color: var(--on-accent);
  font-weight: 600 }
@media (width < 700px) { #state { display: none } }
@media (width < 500px) { #steps { display: none } }
#failure { max-width: 560px; margin: 15vh auto 0; padding: 0 20px }
#failure p { margin: 8px 0 16px; color: var(--text-2) }`

/** A request of a site or proxy for a name and password. */
export interface Challenge {
  /** The origin of the site, or the host and port of the proxy. */
  address: string
  isProxy: boolean
  /** The previous name and password were refused. */
  isRetry: boolean
}

/** It leaves out the realm, because a site could mislead the user with it. */
export function loginPage({ address, isProxy, isRetry }: Challenge, text: Words): string {
  const fields = html`<p>${isProxy ? text.proxyAsks(address) : text.siteAsks(address)}</p>
    ${isRetry && html`<p role="alert">${text.loginRefused}</p>`}
    <label>${text.username}<input name="username"></label>
    <label>${text.password}<input name="password" type="password"></label>`
  return dialogPage(text.logIn, fields, [text.cancel, text.logIn], text)
}

/** No certificate is selected, so that a key that was meant for the site sends none. */
export function certificatePage(host: string, certificates: readonly Certificate[], text: Words): string {
  const choices = certificates.map(({ fingerprint, subjectName, issuerName, validExpiry }) => {
    const expiry = new Date(validExpiry * 1000).toLocaleDateString(text.language, { dateStyle: 'medium' })
    return html`<label class="choice"><input type="radio" name="fingerprint" value="${fingerprint}" required>
      <strong>${subjectName}</strong><span>${text.issuedBy(issuerName, expiry)}</span></label>`
  })
  const fields = html`<p>${text.asksForCertificate(host)}</p>${choices}`
  return dialogPage(text.chooseCertificate, fields, [text.sendNone, text.send], text)
}

export function promptPage(
  origin: string,
  { kind, message, value }: { kind: PromptKind; message: string; value: string },
  text: Words,
): string {
  const field = html`<label>${message}${kind === 'prompt' && html`<input name="text" value="${value}">`}</label>`
  return dialogPage(text.siteSays(origin), field, [kind !== 'alert' && text.cancel, text.ok], text)
}

function dialogPage(title: string, fields: Markup, [cancel, submit]: [string | false, string], text: Words): string {
  const form = html`<form id="dialog"><h1>${title}</h1>${fields}<footer>
    ${cancel && html`<button type="reset">${cancel}</button>`}<button type="submit">${submit}</button></footer></form>`
  return pageUrl(title, form, text)
}

/** The toolbar, and below it the error page, which the site covers unless it has failed. */
export function toolbarPage(text: Words): string {
  const button = (name: 'back' | 'forward' | 'reload', icon: string): Markup =>
    html`<button type="button" id="${name}" value="${name}" title="${text[name]}" aria-label="${text[name]}">
      <svg viewBox="0 0 16 16" aria-hidden="true"><path d="${icon}"/></svg></button>`
  const body = html`<form id="toolbar">
      ${button('back', 'M14 8H2M7 3 2 8l5 5')}
      ${button('forward', 'M2 8h12M9 3l5 5-5 5')}
      ${button('reload', 'M13.3 9.5A5.5 5.5 0 1 1 13.1 6M13.5 2v4h-4')}
      <input aria-label="${text.address}"><span id="state">● ${text.recording}</span><span id="steps"></span>
      <button type="button" id="stop" value="stop">${text.stopRecording}</button>
    </form>
    <main id="failure" role="alert" hidden>
      <h1 id="message"></h1><p id="hint"></p><button value="reload">${text.tryAgain}</button>
    </main>`
  return pageUrl(text.recording, body, text)
}

function pageUrl(title: string, body: Markup, { language }: Words): string {
  const page = html`<!doctype html>
    <html lang="${language}" data-theme="${nativeTheme.shouldUseDarkColors ? 'dark' : 'light'}">
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="${POLICY}">
    <title>${title}</title>
    <style>${new Markup(tokens + STYLE)}</style>
    ${body}`
  return `data:text/html;base64,${Buffer.from(page.text).toString('base64')}`
}

/** @param preload the name of a file in src/preload. */
export function sandboxed(preload: 'form' | 'toolbar' | 'site'): WebPreferences {
  const path = join(OUT, 'preload', `${preload}.cjs`)
  return { preload: path, sandbox: true, contextIsolation: true, nodeIntegration: false, devTools: false }
}

/** Loads one of these pages for good, and passes on what it sends on a channel. Other senders are ignored. */
export function loadPage(
  contents: WebContents,
  url: string,
  channel: string,
  receive: (sent: unknown) => void,
): Promise<void> {
  contents.setWindowOpenHandler(() => ({ action: 'deny' }))
  contents.on('will-navigate', (event) => event.preventDefault())
  contents.ipc.on(channel, ({ senderFrame }, sent: unknown) => {
    if (senderFrame?.parent === null && senderFrame.url === url) receive(sent)
  })
  return contents.loadURL(url)
}
