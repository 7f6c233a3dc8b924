import { BINDING } from './typed-script.ts'

/** Longer texts are no labels. They are not cut, because half of a secret could not be recognized later. */
const MAX_LABEL = 200

/** Runs in every page. Reports the label of what a person clicks or types in, never the content of a field. */
export const ACTION_SCRIPT: string = String.raw`(() => {
  if (globalThis.${BINDING}Actions) return
  globalThis.${BINDING}Actions = true
  const BUTTON = 'input:is([type=submit], [type=button], [type=reset], [type=image])'
  const FIELD = 'input, textarea, select'
  const CONTROL = 'a, button, summary, label, [onclick], [role=button], [role=link], [role=tab], [role^=menuitem], [role=option], ' + FIELD
  const isField = (element) => element.isContentEditable || (element.matches(FIELD) && !element.matches(BUTTON))
  const textOf = (element) =>
    element?.querySelector('textarea, select, [contenteditable]')
      ? [...element.childNodes].map((node) => (node.nodeType === 3 ? node.data : '')).join(' ')
      : element?.innerText
  const labelOf = (element) => {
    const attribute = (name) => element.getAttribute(name)
    const icon = element.querySelector('img[alt], svg title')
    return [
      attribute('aria-label'),
      textOf(document.getElementById(attribute('aria-labelledby')?.split(' ')[0] ?? '')),
      isField(element) ? textOf(element.labels?.[0]) : element.matches(BUTTON) ? element.value : textOf(element),
      ...['placeholder', 'title', 'alt'].map(attribute),
      icon?.alt ?? icon?.textContent,
      attribute('name'),
    ]
      .map((text) => (text ?? '').trim().split('\n')[0])
      .find((text) => /\p{L}/u.test(text) && text.length <= ${MAX_LABEL}) ?? ''
  }
  const watch = (type, actionOf) =>
    addEventListener(type, (event) => {
      const path = event.composedPath().filter((node) => node.nodeType === 1)
      const element = path.find((one) => one.matches(CONTROL)) ?? path[0]
      if (!event.isTrusted || element === undefined || (element.matches('html, body') && !isField(element))) return
      const action = actionOf(event, element)
      if (action) globalThis.${BINDING}(JSON.stringify({ at: Date.now(), action, label: labelOf(element) }))
    }, true)
  // Some pages send their requests before the mouse button is released.
  watch('pointerdown', (_, element) => (isField(element) ? 'input' : 'click'))
  // A click by keyboard. Enter in a form also clicks its default button.
  watch('click', ({ detail }, element) => detail === 0 && !isField(element) && 'click')
  watch('keydown', ({ key, isComposing }) => key === 'Enter' && !isComposing && 'enter')
  watch('input', (event) => (event instanceof InputEvent ? 'input' : 'click'))
})()`
