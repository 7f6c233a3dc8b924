import { useText } from '../locales/use-text.ts'
import type { TextKey } from '../locales/index.ts'
import { useNotices } from '../stores/notices.ts'

/**
 * Returns a function that offers a file: as a download in the browser, with a save dialog on the desktop. It resolves
 * with false if the user has not saved the file.
 */
export function useSave(): (content: string | Blob, mediaType: string, fileName: string) => Promise<boolean> {
  const notices = useNotices()
  const { t } = useText()
  return async (content, mediaType, fileName) => {
    const file = new Blob([content], { type: mediaType })
    if (window.stampede === undefined) {
      download(file, fileName)
      return true
    }
    const path = await window.stampede.save(fileName, await file.arrayBuffer())
    if (path !== null) notices.show({ level: 'info', text: t('shell.saved', { path }) }, 6000)
    return path !== null
  }
}

function download(file: Blob, fileName: string): void {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(file), download: fileName })
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000)
}

/** Copies a text to the clipboard. Returns false if the browser does not allow it. */
export async function copyText(text: string): Promise<boolean> {
  // `navigator.clipboard` is missing on pages that are not secure, although its type says otherwise.
  if ((navigator.clipboard as Clipboard | undefined) === undefined) return copySelected(text)
  return navigator.clipboard.writeText(text).then(
    () => true,
    () => false,
  )
}

/** Copies with the legacy `execCommand`, which needs the text selected in a field. */
function copySelected(text: string): boolean {
  const field = Object.assign(document.createElement('textarea'), { value: text })
  const focused = document.activeElement
  // The field goes next to the focused element, because an open dialog keeps the focus inside itself.
  ;(focused?.parentElement ?? document.body).append(field)
  field.select()
  const copied = document.execCommand('copy')
  field.remove()
  if (focused instanceof HTMLElement) focused.focus()
  return copied
}

/** Returns a function that copies a text and shows a notification. `done` is the message shown on success. */
export function useCopy(done: TextKey = 'shell.copied'): (text: string) => Promise<void> {
  const notices = useNotices()
  const { t } = useText()
  return async (text) => {
    const copied = await copyText(text)
    notices.show({ level: copied ? 'info' : 'warn', text: t(copied ? done : 'shell.copyFailed') }, 4000)
  }
}

/** The text in the clipboard. Null if the browser does not allow reading it, as on a page without HTTPS. */
export async function readClipboard(): Promise<string | null> {
  try {
    return await navigator.clipboard.readText()
  } catch {
    return null
  }
}
