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
