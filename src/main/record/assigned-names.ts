import { leafFieldName } from './json-leaves.ts'
import type { Step } from './recorded-step.ts'
import type { Place } from './request-places.ts'
import { source, type Source } from './source.ts'
import { extracted, yieldsValue } from './sources.ts'
import { occursIn } from './text-sources.ts'

/**
 * Finds names that the server gives to new objects, such as `Untitled.txt`. If the visit renames or deletes the object,
 * the replay gets the same name again. Users who work at the same time do not.
 */

const NAME_FIELD = /(?:name|path|slug|key|id|file|ref|handle|title)$/i
const LAST_SEGMENT = '([^/?#]+)/?(?:[?#].*)?$'

/** @param isFirst whether no earlier response contains the value. */
export function assignedName(place: Place, from: Step, isFirst: boolean): { expression: string; live: string } | null {
  if (from.live === null || from.isLeftOut) return null
  const found = sourcesIn(place, from, isFirst).find((one) => yieldsValue(from.request.response, one, place.value))
  if (found === undefined) return null
  const live = extracted(from.live, found.expression)
  return live === null ? null : { expression: found.expression, live }
}

function sourcesIn({ value, where }: Place, from: Step, isFirst: boolean): Source[] {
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
