import { leafFieldName } from '../traffic/json-leaves.ts'
import { NO_ID, thingsIn } from './json-sources.ts'
import type { Step } from '../traffic/recorded-step.ts'
import type { Place } from '../traffic/request-places.ts'
import { source, type Source } from './source.ts'
import { isIdPlace } from './text-sources.ts'

/**
 * Finds ids of new objects where no field name identifies them: `{"result": [3]}` in the response to a save, and later
 * `"params": [[3]]`. Such an id differs in the replay, so even a single digit can be matched.
 */

/** Response fields that can hold the id of a saved object. */
const OF_SAVED = /^(?:_?ids?|pk|key|number|results?|data|value|response|)$/i
/** Request fields whose names do not say what kind of object an id refers to. */
const UNNAMED = /^(?:_?ids?|pks?|keys?|params|arg(?:ument)?s|data|values?|)$/i

/** @param step the step that sends the value. @param from the earlier step whose response is searched. */
export function newIdSources(place: Place, step: Step, from: Step): Source[] {
  const { live, request } = from
  if (live === null || !/^[1-9]\d*$/.test(place.value) || !canNameThing(place)) return []
  const { json } = request.response
  const same = json.with(place.value)
  if (same.length === 0) return []
  const things = thingsOf(place, step)
  const isSaved = savesText(from) && isAlike(things, subjectsOf(from))
  return same.flatMap(({ path, value }) => {
    if (json.isOneOfMany(path)) return []
    const key = leafFieldName({ path })
    // A number in a field with a plural name, such as `messages`, is a count and not an id.
    const isCount = NO_ID.test(key) || (typeof path.at(-1) === 'string' && /[^s]s$/i.test(key))
    const isNamed = !isCount && thingsIn(key).some((thing) => things.includes(thing))
    const now = live.json.valueAt(path)
    const isNew = /^\d+$/.test(String(now)) && now !== value
    return isNew && (isNamed || (isSaved && OF_SAVED.test(key)))
      ? [source(isNamed ? 4.1 : 4, { source: 'json', path: { steps: path }, which: 1 })]
      : []
  })
}

/** Whether a place can hold an id: a list element, a field such as `party_id`, or the number in `party,3`. */
function canNameThing(place: Place): boolean {
  const { value, path, within, at } = place
  if (within === undefined) return typeof path?.at(-1) === 'number' || isIdPlace(place)
  return /^[a-z][\w.]*[,:/#]$/i.test(within.value.slice(0, at)) && within.value.length === at! + value.length
}

/** The kinds of objects that an id in this place can refer to. */
function thingsOf(place: Place, step: Step): string[] {
  if (place.where === 'path') return thingsIn(place.before)
  return UNNAMED.test(place.name) ? subjectsOf(step) : thingsIn(place.name)
}

/** What a request is about: `party` for the method `model.party.read` or the model `res.party`, or words of its path. */
function subjectsOf({ request, places: { places } }: Step): string[] {
  const valueOf = (field: string): string | undefined =>
    places.find(({ where, name }) => where === 'json' && name === field)?.value
  const model = valueOf('model') ?? valueOf('method')?.replace(/\.?[^.]*$/, '')
  return model === undefined ? thingsIn(request.url.pathname) : thingsIn(model).slice(-1)
}

function savesText({ request, values }: Step): boolean {
  return request.method !== 'GET' && values.some(({ origin }) => origin === 'typed')
}

/** Whether two lists have a word in common. An empty list means "unknown" and matches any other. */
function isAlike(things: readonly string[], others: readonly string[]): boolean {
  return things.length === 0 || others.length === 0 || things.some((thing) => others.includes(thing))
}
