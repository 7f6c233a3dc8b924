import type { PlaceValue, Step } from './recorded-step.ts'
import type { Place } from './request-places.ts'

/**
 * If a page only repeats a name from its own query, returns where its request got that name. Otherwise each step would
 * depend on the one before it, and none could be removed or made conditional.
 * @param live the value that the page had in the replay.
 */
export function sourceOfEcho({ name, value }: Place, page: Step, live: string): PlaceValue['from'] {
  // Numbers, and values that the replay has not changed, can be equal by chance.
  if (live === value || !/\p{L}/u.test(value)) return undefined
  return page.values.find(
    ({ place, live: sent }) => place.where === 'query' && place.name === name && place.value === value && sent === live,
  )?.from
}
