import { tagFinder } from '../../../content/html/tag-finder.ts'

const FIELDS = {
  input: { names: ['name'], value: 'value', find: tagFinder(['input']) },
  meta: { names: ['name', 'property'], value: 'content', find: tagFinder(['meta']) },
} as const

/** Returns the decoded values of the form fields or meta tags with this name, in order, at most `max`. */
export function htmlValues(html: string, tag: keyof typeof FIELDS, name: string, max: number): string[] {
  const { names, value, find } = FIELDS[tag]
  const found: string[] = []
  find(html, (field) => {
    const attributes = field.attributes()
    if (names.some((one) => attributes.get(one) === name)) found.push(attributes.get(value) ?? '')
    return found.length < max
  })
  return found
}
