import { MAX_STEPS } from '../../../../shared/task/steps/steps.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { isGlobal, type HttpDocument } from './document.ts'
import type { Section } from './sections.ts'

/** `@forceRef` can multiply them. */
const MAX_SECTIONS = 5000

/**
 * The sections in the order of their execution. As in httpyac, `@ref` sends a request that has not been sent, and that
 * request is sent again in its own place; `@forceRef` always sends it. In the other tools people choose the order, so a
 * request whose response another one needs is moved before it.
 */
export function sendingOrder(
  { sections, own, named }: HttpDocument,
  isSent: (section: Section) => boolean,
  sourcesOf: (section: Section) => Iterable<Section>,
  notes: ImportNotes,
): Section[] {
  const order: Section[] = []
  const moved = new Set<Section>()
  const open = new Set<Section>()
  const add = (section: Section): void => {
    if (open.has(section) || !isSent(section)) return
    if (order.length > MAX_SECTIONS || open.size > MAX_STEPS)
      return notes.skip({ what: section.file, gap: 'write' }, 'too-many', { most: MAX_STEPS })
    open.add(section)
    for (const { name, value } of section.settings.filter((one) => /^(?:ref|forceRef)$/.test(one.name))) {
      const other = named.get(value)
      if (other === undefined) notes.skip(`@${name} ${value}`, 'no-reference')
      else if (name === 'forceRef' || !order.includes(other)) add(other)
    }
    for (const source of sourcesOf(section))
      if (section.request !== null && !order.includes(source) && !open.has(source)) {
        moved.add(source)
        add(source)
      }
    open.delete(section)
    order.push(section)
  }
  const opened = new Set(own)
  for (const section of sections) if (opened.has(section) ? !moved.has(section) : isGlobal(section)) add(section)
  return order
}
