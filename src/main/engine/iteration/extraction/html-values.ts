import { tagReader } from './html-tags.ts'

const FIELDS = {
  input: { names: ['name'], value: 'value', read: tagReader(['input']) },
  meta: { names: ['name', 'property'], value: 'content', read: tagReader(['meta']) },
} as const

/** Returns the decoded values of the form fields or meta tags with this name, in order, at most `max`. */
export function htmlValues(html: string, tag: keyof typeof FIELDS, name: string, max: number): string[] {
  const { names, value, read } = FIELDS[tag]
  const found: string[] = []
  read(html, (_, attributes) => {
    if (names.some((one) => attributes.get(one) === name)) found.push(attributes.get(value) ?? '')
    return found.length < max
  })
  return found
}
