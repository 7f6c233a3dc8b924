import { tagFinder } from '../../../content/html/tag-finder.ts'

const FIELDS = {
  input: { names: ['name'], value: 'value', find: tagFinder(['input', 'template', '/template']) },
  meta: { names: ['name', 'property'], value: 'content', find: tagFinder(['meta', 'template', '/template']) },
} as const

/**
 * Returns the decoded values of the form fields or meta tags with this name, in order, at most `max`. Those in a template
 * count only if the page has no others: they are often placeholders, but a script may also show the only form from one.
 */
export function htmlValues(html: string, tag: keyof typeof FIELDS, name: string, max: number): string[] {
  const { names, value, find } = FIELDS[tag]
  const found: string[] = []
  const inTemplates: string[] = []
  let templates = 0
  find(html, (field) => {
    if (field.name !== tag) {
      templates = Math.max(0, templates + (field.name === 'template' ? 1 : -1))
      return true
    }
    const attributes = field.attributes()
    const values = templates === 0 ? found : inTemplates
    if (names.some((one) => attributes.get(one) === name)) values.push(attributes.get(value) ?? '')
    return found.length < max
  })
  return found.length > 0 ? found : inTemplates.slice(0, max)
}
