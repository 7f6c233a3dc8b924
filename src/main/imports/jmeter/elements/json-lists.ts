import type { PlanElement } from '../document/plan.ts'

/** A JSON extractor has four lists, with `;` between the items. */

export type JsonItem = [name: string, path: string, match: string, otherwise: string]

const LISTS = ['referenceNames', 'jsonPathExprs', 'match_numbers', 'defaultValues'].map(
  (name) => `JSONPostProcessor.${name}`,
)

/** None if JMeter refuses the lists. @param text reads a setting. */
export function jsonItemsOf(element: PlanElement, text: (setting: string) => string): JsonItem[] {
  const [names = [], paths = [], numbers = [], defaults = []] = LISTS.map((name) => itemsIn(text(name)))
  if (hasUnevenLists(element)) return []
  return names.map((name, i) => [name, paths[i] ?? paths[0] ?? '', numbers[i] ?? '', defaults[i] ?? ''])
}

/** JMeter then throws before it sets any variable. Only match numbers may be missing. */
export function hasUnevenLists({ type, properties }: PlanElement): boolean {
  if (type !== 'JSONPostProcessor') return false
  const texts = LISTS.map((name) => properties.peek(name))
  // A variable can hold a whole list.
  const [names, paths, numbers, defaults] = texts.map((one) => (/^\$\{[^{}]*\}$/.test(one) ? undefined : itemsIn(one)))
  const [length = Infinity, other] = new Set([names, paths, defaults].flatMap((list) => list?.length ?? []))
  if (other !== undefined) return true
  if (numbers === undefined || texts[2]!.trim() === '') return false
  return numbers.length > length || numbers.some((one) => !/^\s*[-+]?\d+\s*$|\$\{/.test(one))
}

/** As in Java, empty items at the end do not count. */
function itemsIn(list: string): string[] {
  const items = list.split(';')
  while (list !== '' && items.at(-1) === '') items.pop()
  return items
}
