import { onBeforeUnmount, onMounted } from 'vue'

const MAC = /Mac|iPhone|iPad/.test(navigator.platform)

/** Formats a shortcut for this platform: `keys('K')` is `⌘K` on a Mac and `Ctrl+K` elsewhere. */
export function keys(key: string, shift = false): string {
  const name = key === 'Enter' ? '↩' : key
  return MAC ? `⌘${shift ? '⇧' : ''}${name}` : `Ctrl+${shift ? 'Shift+' : ''}${name}`
}

/** Formats a combination as `comboOf` writes it. */
export function comboText(combo: string): string {
  const parts = combo.split('+')
  const key = parts.at(-1)!.replace(/^[a-z]$/, (letter) => letter.toUpperCase())
  return parts.includes('mod') ? keys(key, parts.includes('shift')) : key
}

/** A text field has its own undo. */
const OF_FIELDS = ['mod+z', 'mod+shift+z', 'mod+y']

/** Actions by key combination: `mod+Enter`, `mod+shift+Enter`, `r`, `?`. Single keys work only outside text fields. */
export type Shortcuts = Record<string, () => void>

/**
 * Handles shortcuts while the component is mounted. Ctrl and ⌘ combinations are handled before the focused element gets
 * them; otherwise a drop-down list would treat Ctrl+Enter as Enter and open.
 */
export function useShortcuts(shortcuts: Shortcuts): void {
  function act(event: KeyboardEvent): boolean {
    const action = shortcuts[comboOf(event)]
    if (action === undefined || event.defaultPrevented) return false
    event.preventDefault()
    if (!isBehindDialog(comboOf(event))) action()
    return true
  }
  function onCombination(event: KeyboardEvent): void {
    if (OF_FIELDS.includes(comboOf(event)) && isTyping(event.target)) return
    if (isCombined(event) && act(event)) event.stopPropagation()
  }
  function onSingleKey(event: KeyboardEvent): void {
    if (!isCombined(event) && !isTyping(event.target)) act(event)
  }
  onMounted(() => {
    window.addEventListener('keydown', onCombination, true)
    window.addEventListener('keydown', onSingleKey)
  })
  onBeforeUnmount(() => {
    window.removeEventListener('keydown', onCombination, true)
    window.removeEventListener('keydown', onSingleKey)
  })
}

/** Shortcuts with Enter send requests. In a dialog, the user means the dialog and not the screen behind it. */
export function isBehindDialog(combo: string): boolean {
  return combo.endsWith('Enter') && document.querySelector('[role="dialog"]') !== null
}

/**
 * Hides key presses from other listeners while an input method composes text, as for Chinese. Enter and Esc then
 * confirm or discard that text, so fields must not act on them. Call this before any other listener is added.
 */
export function leaveKeysToInputMethod(): void {
  const hide = (event: KeyboardEvent): void => {
    // Safari ends the composition before it reports the last key, so only the key code 229 identifies that key.
    if (event.isComposing || event.keyCode === 229) event.stopImmediatePropagation()
  }
  window.addEventListener('keydown', hide, true)
}

function isCombined({ ctrlKey, metaKey }: KeyboardEvent): boolean {
  return ctrlKey || metaKey
}

type KeyPress = Pick<KeyboardEvent, 'key' | 'code' | 'ctrlKey' | 'metaKey' | 'shiftKey' | 'altKey'>

export function comboOf(event: KeyPress): string {
  const mod = event.ctrlKey || event.metaKey
  const typed = mod ? latinKeyOf(event) : event.key
  const key = typed.length === 1 ? typed.toLowerCase() : typed
  // On a French keyboard, typing a full stop takes Shift, so Shift is not part of the shortcut there.
  const shift = mod && event.shiftKey && !(event.key === '.' && event.code === 'Comma')
  return `${mod ? 'mod+' : ''}${shift ? 'shift+' : ''}${event.altKey ? 'alt+' : ''}${key}`
}

/** The character that shortcuts use for a key. It differs from the typed one on Russian, French or German keyboards. */
function latinKeyOf({ key, code, shiftKey }: KeyPress): string {
  // Latin letters need no mapping. Plus and minus are not mapped either, because they zoom the page.
  if (/^[a-z+-]$/i.test(key)) return key
  const isLetter = /^\p{L}$/u.test(key)
  if (/^Digit\d$/.test(code) || (isLetter && /^Key[A-Z]$/.test(code))) return code.slice(-1)
  if (code === 'Period' && (isLetter || shiftKey)) return '.'
  return code === 'Comma' && isLetter ? ',' : key
}

export function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement &&
    (target.isContentEditable ||
      /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName) ||
      target.closest('[role="menu"],[role="listbox"],[role="dialog"]') !== null)
  )
}
