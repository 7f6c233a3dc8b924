import { leavesOf, type Leaf } from './traffic/json-leaves.ts'
import { isOfUser } from './values/json-sources.ts'
import type { Step } from './traffic/recorded-step.ts'

/** Documents that several users read and save, so that a recorded visit cannot simply be repeated. */

/** Fields with the version of a document that several users can change, also in a form: `issue[lock_version]`. */
const VERSION = /(?:^|[[.])(?:_?rev(?:ision)?|_?version|lock_?version|e_?tag|if-match)\]?$/i

/**
 * Moves the pauses between reading a versioned document and saving it to before the read. Otherwise other users would
 * change the document meanwhile, and most saves would be refused.
 * @param recorded the pause after each round of steps, ms.
 */
export function withPausesBeforeReads(rounds: readonly (readonly Step[])[], recorded: readonly number[]): number[] {
  const pauses = [...recorded]
  for (const [save, round] of rounds.entries())
    for (const reader of round.flatMap(versionReadBy)) {
      const read = rounds.findIndex((steps) => steps.includes(reader))
      if (read < 1) continue
      pauses[read - 1]! += pauses.slice(read, save).reduce((sum, pause) => sum + pause, 0)
      pauses.fill(0, read, save)
    }
  return pauses
}

/** The step that read the version which this step sends, if it sends one. */
function versionReadBy({ request, values }: Step): Step[] {
  const version = values.find(({ place, from }) => from !== undefined && VERSION.test(place.name))
  return request.method === 'GET' || version === undefined ? [] : [version.from!.step]
}

/** A body with fewer values counts as a form, not as a whole document. */
const MIN_LEAVES = 20
const MIN_SHARE = 0.6

/**
 * Some pages read a whole document, such as all settings of a site, and send it back with a change. A task sends it as
 * it was in the recording, so that each user undoes the changes of the others.
 */
export function sendsWholeDocument(steps: readonly Step[], i: number): boolean {
  const { request, values } = steps[i]!
  const { method, url, body } = request
  if (!/^(?:PUT|POST|PATCH)$/.test(method) || body === null) return false
  // A user's own document is not shared, so overwriting it does no harm.
  if (isOfUser(url.pathname) || /\/(?:me|my|self)\b/.test(url.pathname)) return false
  if (values.some(({ place, origin }) => place.where === 'path' && origin !== 'fixed')) return false
  const read = steps
    .slice(0, i)
    .findLast(({ request: earlier }) => earlier.method === 'GET' && earlier.url.pathname === url.pathname)
  const known = new Set(read?.request.response.json.leaves.map(leafText))
  const sent = known.size < MIN_LEAVES ? [] : leavesOf(body.text).map(leafText)
  return sent.length >= MIN_LEAVES && sent.filter((leaf) => known.has(leaf)).length >= sent.length * MIN_SHARE
}

/** The path and the value, without list positions, because new elements can shift them. */
function leafText({ path, value }: Leaf): string {
  return `${path.filter((key) => typeof key === 'string').join('.')}=${value}`
}
