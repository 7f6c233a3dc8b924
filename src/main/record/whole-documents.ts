import { isOfUser } from './json-sources.ts'
import { leavesOf, type Leaf } from './json-leaves.ts'
import type { Step } from './recorded-step.ts'

/**
 * Some pages read a whole document, such as all settings of a site, and send it back with a change. A task sends it as
 * it was in the recording, so that each user undoes the changes of the others.
 */

/** A body with fewer values counts as a form, not as a whole document. */
const MIN_LEAVES = 20
const MIN_SHARE = 0.6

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
  const known = new Set(read?.request.response.json.leaves.map(written))
  const sent = known.size < MIN_LEAVES ? [] : leavesOf(body.text).map(written)
  return sent.length >= MIN_LEAVES && sent.filter((leaf) => known.has(leaf)).length >= sent.length * MIN_SHARE
}

/** The path and the value, without list positions, because new elements can shift them. */
function written({ path, value }: Leaf): string {
  return `${path.filter((key) => typeof key === 'string').join('.')}=${value}`
}
