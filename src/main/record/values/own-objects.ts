import { leafFieldName, type JsonKey } from '../traffic/json-leaves.ts'
import { isOfUser } from './json-sources.ts'
import type { Step } from '../traffic/recorded-step.ts'
import type { Place } from '../traffic/request-places.ts'
import { source, type Source } from './source.ts'
import { extracted, yieldsValue } from './sources.ts'
import { occursIn } from './text-sources.ts'

/** Finds the values of objects that belong to one user, even if the replay has not changed them. */

const ID = /^(?:_?id|uuid|guid|key)$/i

/**
 * Some pages send a whole object back when one field changes, such as the user's profile with a new time of the last
 * visit. The other fields must be extracted from the response too, or every user would get the recorded user's name.
 * @param step the step that sends the value.
 * @param from the earlier step whose response is searched.
 */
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

const NAME_FIELD = /(?:name|path|slug|key|id|file|ref|handle|title)$/i
const LAST_SEGMENT = '([^/?#]+)/?(?:[?#].*)?$'

/**
 * Finds names that the server gives to new objects, such as `Untitled.txt`. If the visit renames or deletes the object,
 * the replay gets the same name again. Users who work at the same time do not.
 * @param isFirst whether no earlier response contains the value.
 */
export function assignedName(place: Place, from: Step, isFirst: boolean): { expression: string; live: string } | null {
  if (from.live === null || from.isLeftOut) return null
  const found = nameSources(place, from, isFirst).find((one) => yieldsValue(from.request.response, one, place.value))
  if (found === undefined) return null
  const live = extracted(from.live, found.expression)
  return live === null ? null : { expression: found.expression, live }
}

function nameSources({ value, where }: Place, from: Step, isFirst: boolean): Source[] {
  const { method, response } = from.request
  if (method === 'GET' || where === 'header' || response.status >= 300 || !/\p{L}/u.test(value)) return []
  const isCreated = response.status === 201 || response.status === 202
  // Other responses also describe what existed before, and a plain word in them matches by chance.
  if (!isCreated && !(isFirst && /[\d. _-]/.test(value))) return []
  const isChosen = from.places.places.some((place) => place.where !== 'header' && occursIn(place.value, value))
  if (isChosen) return []
  const { json } = response
  return [
    ...json
      .with(value)
      .filter((leaf) => NAME_FIELD.test(leafFieldName(leaf)) && !json.isOneOfMany(leaf.path))
      .map(({ path }) => source(2, { source: 'json', path: { steps: path }, which: 1 })),
    source(2, { source: 'header', name: 'location', pattern: LAST_SEGMENT, which: 1 }),
  ]
}
