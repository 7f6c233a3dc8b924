import { escaped } from '../../imports/common/extractions.ts'
import type { RecordedRequest } from '../traffic/recorded-request.ts'
import type { Place } from '../traffic/request-places.ts'
import type { TypedValue } from '../traffic/typed-values.ts'

/**
 * The recorded user can own something that everybody uses, such as the project `/ada/shop`. If the site showed it before
 * it knew who was asking, the name in that path is the same for all users.
 */

const LOGIN_FORM = /<input[^<>]*type=["']?password/i

/** Returns a test of whether a place with the user's name belongs to such a path. */
export function inPublicPath(
  requests: readonly RecordedRequest[],
  user: TypedValue | null,
): (place: Place, url: URL) => boolean {
  if (user === null) return () => false
  const owned = new RegExp(`/${escaped(user.value)}/[^/?#]+`, 'g')
  const pathsIn = (text: string): string[] => text.match(owned) ?? []
  const open = new Set(
    requests
      .filter(({ at, response }) => at < user.at && response.status === 200 && !LOGIN_FORM.test(response.body))
      .flatMap(({ url }) => pathsIn(url.pathname)),
  )
  return ({ where, within }, url) =>
    pathsIn(where === 'path' ? url.pathname : (within?.value ?? '')).some((path) => open.has(path))
}
