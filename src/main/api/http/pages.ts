import '../../../shared/locales/load-chinese.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { msg } from '../../../shared/messages/en/api.ts'
import type { Language, MessageData } from '../../../shared/messages/message.ts'

export const PAGE_POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

const STYLE = `:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
body { display: grid; place-items: center; min-height: 90vh; margin: 0; padding: 0 20px }
main { max-width: 30em }
h1 { font-size: 20px }
label, input { display: block; width: 100%; box-sizing: border-box }
input { margin: 6px 0 12px; padding: 9px; font: 14px ui-monospace, monospace }
button { padding: 9px 18px; font: inherit; font-weight: 600 }`

/** The page for a browser that is not signed in. `problem`: why the last attempt failed. */
export function signInPage(acceptLanguage: string, problem: MessageData | null): string {
  const text = textsFor(acceptLanguage)
  return page(
    acceptLanguage,
    `<h1>${text(msg('page.signIn'))}</h1>
${problem === null ? '' : `<p role="alert">${text(problem)}</p>`}
<p>${text(msg('page.paste'))}</p>
<form method="post" action="/sign-in">
<label>${text(msg('page.link'))}<input name="token" type="password" autocomplete="off" required autofocus></label>
<button>${text(msg('page.enter'))}</button>
</form>`,
  )
}

/** The page for a shared link that is unknown or no longer valid. */
export function notSharedPage(acceptLanguage: string): string {
  const text = textsFor(acceptLanguage)
  return page(acceptLanguage, `<h1>${text(msg('share.unknown'))}</h1>\n<p>${text(msg('share.askAgain'))}</p>`)
}

/** Chooses English or Chinese from an `Accept-Language` header. */
export function acceptedLanguage(acceptLanguage: string): Language {
  return /^\s*zh\b/i.test(acceptLanguage) ? 'zh-CN' : 'en'
}

function textsFor(acceptLanguage: string): (message: MessageData) => string {
  return (message) => translate(acceptedLanguage(acceptLanguage), message).replace(/`([^`]+)`/g, '<code>$1</code>')
}

function page(acceptLanguage: string, content: string): string {
  return `<!doctype html>
<html lang="${acceptedLanguage(acceptLanguage)}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Stampede</title>
<style>${STYLE}</style>
<main>
${content}
</main>
`
}
