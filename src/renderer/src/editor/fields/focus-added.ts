import { nextTick } from 'vue'

const FIELDS = 'input[type="text"], input:not([type]), textarea'
const CONTROLS = `${FIELDS}, select, button`
/** A page that the edit opens appears a few ticks later. */
const TICKS = 4

/**
 * Carries out an edit, and focuses the first field that it has added. Its text is selected, so that typing replaces it.
 * On the button, the next letter would be taken as a shortcut.
 */
export async function focusAdded(edit: () => unknown): Promise<void> {
  const all = (selector: string): HTMLElement[] => [...document.querySelectorAll<HTMLElement>(`main :is(${selector})`)]
  const known = new Set(all(CONTROLS))
  const added = (selector: string): HTMLElement | undefined => all(selector).find((one) => !known.has(one))
  await edit()
  for (let tick = 0; tick < TICKS && added(FIELDS) === undefined; tick++) await nextTick()
  const field = added(FIELDS) ?? added(CONTROLS)
  field?.focus()
  if (field instanceof HTMLInputElement) field.select()
}
