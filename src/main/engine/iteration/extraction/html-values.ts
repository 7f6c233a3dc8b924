import { tagFinder, type FoundTag } from '../../../content/html/tag-finder.ts'

type FieldKind = 'input' | 'meta'

interface Field {
  kind: FieldKind
  /** An extraction finds it by each of these. */
  names: (string | undefined)[]
  value: string
  isInTemplate: boolean
}

const FINDERS = { input: tagFinder(['input']), meta: tagFinder(['meta']), both: tagFinder(['input', 'meta']) }

/** Returns the decoded values of the form fields or meta tags with this name, in order, at most `max`. */
export function htmlValues(html: string, kind: FieldKind, name: string, max: number): string[] {
  const named: Field[] = []
  let outside = 0
  FINDERS[kind](html, (tag) => {
    const field = fieldOf(tag)
    if (!field.names.includes(name)) return true
    named.push(field)
    return field.isInTemplate || ++outside < max
  })
  return valuesOf(named, max)
}

/** Returns the extractions that find this value. Each is among the first `max` of its name. */
export function fieldsHolding(
  html: string,
  value: string,
  max: number,
): { source: FieldKind; name: string; which: number }[] {
  const fields: Field[] = []
  FINDERS.both(html, (tag) => fields.push(fieldOf(tag)) > 0)
  return fields.flatMap(({ kind, names, value: own }) => {
    const name = names.find(Boolean)
    if (own !== value || name === undefined) return []
    const named = fields.filter((one) => one.kind === kind && one.names.includes(name))
    const which = valuesOf(named, max).indexOf(value) + 1
    return which === 0 ? [] : [{ source: kind, name, which }]
  })
}

function fieldOf(tag: FoundTag): Field {
  const attributes = tag.attributes()
  const isInput = tag.name === 'input'
  return {
    kind: isInput ? 'input' : 'meta',
    names: isInput ? [attributes.get('name')] : [attributes.get('name'), attributes.get('property')],
    value: attributes.get(isInput ? 'value' : 'content') ?? '',
    isInTemplate: tag.templates > 0,
  }
}

/**
 * Fields in a template count only if the page has no others: they are often placeholders, but a script may also show the
 * only form from one.
 */
function valuesOf(fields: readonly Field[], max: number): string[] {
  const outside = fields.filter(({ isInTemplate }) => !isInTemplate)
  return (outside.length > 0 ? outside : fields).slice(0, max).map(({ value }) => value)
}
