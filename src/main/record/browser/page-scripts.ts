/** Name of the function that a page calls to report what the user types and sends. */
export const BINDING = '__stampedeTyped'

/** Maximum size of an uploaded file, in bytes. Larger files are left out. */
const MAX_OF_FILE = 4 * 2 ** 20

/** Runs in every page. Reports what a person types, but not input events from scripts. */
export const TYPED_SCRIPT: string = `(() => {
  if (globalThis.${BINDING}Watched) return
  globalThis.${BINDING}Watched = true
  const fields = new WeakMap()
  const idOf = (field) => {
    if (!fields.has(field)) fields.set(field, performance.timeOrigin + ' ' + Math.random())
    return fields.get(field)
  }
  const report = (event) => {
    let field = event.composedPath()[0]
    if (field.nodeType !== 1) field = field.parentElement
    if (!event.isTrusted || /^(?:checkbox|radio|file|submit|button)$/.test(field.type ?? '') || field.tagName === 'SELECT') return
    const value = field.isContentEditable ? field.innerText : field.value
    if (typeof value !== 'string') return
    globalThis.${BINDING}(JSON.stringify({ at: Date.now(), field: idOf(field), name: field.name || field.id || '', type: field.type === 'textarea' ? '' : field.type ?? '', value }))
  }
  const nameOf = (file) => [file.name, file.size, file.lastModified].join(' ')
  const readFiles = (event) => {
    for (const file of event.composedPath()[0].files ?? []) {
      const reader = new FileReader()
      reader.onload = () => globalThis.${BINDING}(JSON.stringify({ file: nameOf(file), data: reader.result.replace(/^[^,]*,/, '') }))
      if (file.size <= ${MAX_OF_FILE}) reader.readAsDataURL(file)
    }
  }
  const reportForm = ({ formData }) => {
    const fields = [...formData].map(([name, value]) =>
      typeof value === 'string' ? { name, value } : { name, file: nameOf(value), filename: value.name, type: value.type || 'application/octet-stream' })
    if (fields.some(({ file }) => file !== undefined)) globalThis.${BINDING}(JSON.stringify({ at: Date.now(), fields }))
  }
  addEventListener('input', report, true)
  addEventListener('change', report, true)
  addEventListener('change', readFiles, true)
  addEventListener('formdata', reportForm, true)
})()`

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
  // A button without words is named after its icon: "check" or "fa-floppy-disk".
  const iconOf = (element) => {
    const icons = [element, ...element.querySelectorAll('i, svg, span')].slice(0, 8)
    const name = icons
      .map((one) => one.dataset.icon ?? /(?:^| )(?:fa|bi|mdi|pi|lucide|anticon|glyphicon|icon)-(?!(?:solid|regular|fw|lg|sm|only|button|wrapper)(?: |$))([a-z-]{3,})/.exec(one.getAttribute('class') ?? '')?.[1])
      .find(Boolean)
    return name?.replace(/[-_]/g, ' ').replace(/^./, (letter) => letter.toUpperCase())
  }
  // Some pages keep the text of a tooltip in an attribute, others its id.
  const unlessId = (text) => (/^[\w-]+$/.test(text) && !/^(?:[A-Z]?[a-z-]+|[A-Z]+)$/.test(text) ? '' : text)
  const labelOf = (element) => {
    const attribute = (name) => element.getAttribute(name)
    const icon = element.querySelector('img[alt], svg title')
    return [
      attribute('aria-label'),
      textOf(document.getElementById(attribute('aria-labelledby')?.split(' ')[0] ?? '')),
      isField(element) ? textOf(element.labels?.[0]) : element.matches(BUTTON) ? element.value : textOf(element),
      ...['placeholder', 'title', 'alt', 'data-bs-original-title'].map(attribute),
      unlessId(attribute('data-tooltip') ?? ''),
      icon?.alt ?? icon?.textContent,
      attribute('name'),
      iconOf(element),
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
