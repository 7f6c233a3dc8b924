import type { JsonKey } from './json-leaves.ts'
import { isOfUser } from './json-sources.ts'
import type { Step } from './recorded-step.ts'
import type { Place } from './request-places.ts'
import { source, type Source } from './source.ts'

/**
 * Some pages send a whole object back when one field changes, such as the user's profile with a new time of the last
 * visit. The other fields must be extracted from the response too, or every user would get the recorded user's name.
 */

const ID = /^(?:_?id|uuid|guid|key)$/i

/** @param step the step that sends the value. @param from the earlier step whose response is searched. */
export function ownSources(place: Place, step: Step, { request: { url, response } }: Step): Source[] {
  const { path = [], within, value } = place
  const key = path.at(-1)
  if (step.request.method === 'GET' || within !== undefined || typeof key !== 'string') return []
  const id = idBeside(path, step)
  const { json } = response
  return json.with(value).flatMap((leaf) => {
    const object = leaf.path.slice(0, -1)
    if (leaf.path.at(-1) !== key || !isOfUser(`${url.pathname}/${object.join('/')}`)) return []
    if (json.isOneOfMany(object)) return []
    const isSame = json.valuesIn(object).some(([name, other]) => ID.test(name) && String(other) === id)
    return isSame ? [{ ...source(1.5, { source: 'json', path: { steps: leaf.path }, which: 1 }), isOwn: true }] : []
  })
}

/**
 * The id of the object that contains a field. If it has no id field and is not in a list, the id in the URL is used.
 */
function idBeside(path: readonly JsonKey[], { request: { url }, places: { places } }: Step): string | undefined {
  const object = path.slice(0, -1).join('\0')
  const beside = places.find(
    (other) =>
      other.path !== undefined && ID.test(String(other.path.at(-1))) && other.path.slice(0, -1).join('\0') === object,
  )
  if (beside !== undefined || path.some((key) => typeof key === 'number')) return beside?.value
  return url.pathname.split('/').findLast((segment) => /\d/.test(segment))
}
