import type { Link } from './match-steps.ts'
import { urlParts, fieldsOf, hasFileAsBody, lackingFields, type Field } from './request-fields.ts'
import { valueNamesIn } from './value-names.ts'

export interface FieldPairs {
  /** Fields that mean the same, also under another name or in another kind of body. */
  pairs: [old: Field, now: Field][]
  added: Field[]
  removed: Field[]
}

/** They depend on the browser, or follow from the body. */
const OF_BROWSER = /^(?:user-agent|accept(?:-\w+)?|content-type|cookie)$/i

/** Compares the fields of the two versions of a request. */
export function fieldPairs({ old, now, isMoved }: Link): FieldPairs {
  const requests = [old.step.request, now.step.request] as const
  const [first, second] = [urlParts(requests[0].url), urlParts(requests[1].url)]
  const hasLink = first.isLink || second.isLink
  const hasOwnBody = hasFileAsBody(requests[0]) || /^\s*\{\{[^{}]*\}\}\s*$/.test(requests[0].body ?? '')
  const counts = ({ kind, name }: Field): boolean => {
    if (kind === 'path')
      return !isMoved && first.isLink === second.isLink && first.segments.length === second.segments.length
    return kind === 'query' ? !hasLink : kind === 'header' ? !OF_BROWSER.test(name) : !hasOwnBody
  }
  const [before, after] = [fieldsOf(requests[0]).filter(counts), fieldsOf(requests[1]).filter(counts)]
  const byKey = new Map(before.map((field) => [field.key, field]))
  const pairs = after.flatMap((field): FieldPairs['pairs'] =>
    byKey.has(field.key) ? [[byKey.get(field.key)!, field]] : [],
  )
  const [added, removed] = [lackingFields(after, before), lackingFields(before, after)]
  const [fromUser, forUser] = [removed.filter(isEntered), added.filter(isEntered)]
  for (const field of added) {
    const isRenamed = fromUser.length === 1 && forUser.length === 1 && forUser[0] === field
    const former =
      removed.find(({ name }) => name === field.name) ??
      (isRenamed && placeOf(fromUser[0]!, before) === placeOf(field, after) ? fromUser[0] : undefined)
    if (former !== undefined) pairs.push([former, field])
  }
  return { pairs, added, removed }
}

function isEntered({ kind, value }: Field): boolean {
  return kind !== 'header' && valueNamesIn(value).some((name) => !name.startsWith('step.'))
}

function placeOf(field: Field, all: readonly Field[]): number {
  return all.filter(isEntered).indexOf(field)
}
