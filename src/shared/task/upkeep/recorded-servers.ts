import { mapStrings } from '../../records.ts'
import { msg } from '../../messages/en/upkeep.ts'
import { hasVariables } from '../expressions/template-text.ts'
import { filledUrl } from '../request/filled-url.ts'
import type { StepSpec } from '../task.ts'
import type { Surroundings } from './carried-values.ts'
import { noteOf, type MergeNote } from './merge-types.ts'
import { urlParts, urlOfParts } from './request-fields.ts'
import { pathLikeness, traitsOf } from './step-likeness.ts'

/** A variable for the server can also hold the first parts of the path. */
const MAX_PREFIX = 3

/**
 * Gives recorded steps the addresses that the task has for the same servers, so that one run never goes to two
 * installations, and environments apply to all steps.
 * @param least how many different paths must agree for two addresses to mean the same site.
 */
export function withServersOf(
  own: readonly StepSpec[],
  recorded: readonly StepSpec[],
  values: Surroundings,
  least: number,
): { steps: StepSpec[]; notes: MergeNote[] } {
  const byBase = (steps: readonly StepSpec[]): Map<string, StepSpec[]> =>
    Map.groupBy(steps, ({ request }) => urlParts(request.url).base)
  const [ofTask, ofRecording] = [byBase(own), byBase(recorded)]
  const bases = [...ofTask.keys()].filter((base) => !ofRecording.has(base) && !/^ws|step\./.test(base))
  const candidates = [...ofRecording].flatMap(([origin, steps]) =>
    bases.flatMap((base) => {
      if (ofTask.has(origin)) return []
      const value = filledUrl(base, values, 'whole').replace(/\/$/, '')
      if (`${value}/`.startsWith(`${origin}/`)) return [{ origin, from: value, base, count: Infinity }]
      return prefixesOf(steps, base.startsWith('{{')).map((from) => {
        const moved = steps.map((step) => withAddress(step, from, base))
        return { origin, from, base, count: commonPaths(ofTask.get(base)!, moved) }
      })
    }),
  )
  const used = new Set<string>()
  const result = { steps: [...recorded], notes: [] as MergeNote[] }
  for (const { origin, from, base, count } of candidates.toSorted((one, other) => other.count - one.count)) {
    if (count < least || used.has(origin) || used.has(base)) continue
    used.add(origin).add(base)
    result.steps = result.steps.map((step) => withAddress(step, from, base))
    if (count < Infinity) result.notes.push(noteOf(msg('merge.server', { recorded: from, server: base })))
  }
  return result
}

function prefixesOf(steps: readonly StepSpec[], withPaths: boolean): string[] {
  const prefixes = steps.flatMap(({ request }) => {
    const address = urlParts(request.url)
    const most = withPaths ? Math.min(MAX_PREFIX, address.segments.length - 1) : 0
    return Array.from({ length: Math.max(most, 0) + 1 }, (_, n) =>
      urlOfParts({ ...address, segments: address.segments.slice(0, n), query: [] }),
    )
  })
  // All requests of an application have its prefix, or nearly all.
  const counts = Map.groupBy(prefixes, (prefix) => prefix)
  return [...counts].flatMap(([prefix, { length }]) =>
    2 * length > steps.length && !hasVariables(prefix) ? prefix : [],
  )
}

/** Also changes headers and fields that name the site, such as `Origin`. */
function withAddress(step: StepSpec, from: string, to: string): StepSpec {
  const change = (text: string): string =>
    text.startsWith(from) && /^(?:[/?]|$)/.test(text.slice(from.length)) ? to + text.slice(from.length) : text
  return { ...step, request: mapStrings(step.request, change) }
}

function commonPaths(own: readonly StepSpec[], recorded: readonly StepSpec[]): number {
  const [olds, news] = [own.map(traitsOf), recorded.map(traitsOf)]
  const found = news.filter((now) =>
    olds.some((old) => old.method === now.method && pathLikeness(old.path, now.path) > 0.9),
  )
  return new Set(found.map(({ method, path }) => `${method} ${path?.join('/') ?? ''}`)).size
}
