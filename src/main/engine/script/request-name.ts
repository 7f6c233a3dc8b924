/** Segments of a path that are values: numbers, UUIDs, and other ids with at least one digit. */
const ID = /^(\d+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|(?=.*\d)[\da-f]{8,}|(?=.*\d)[\w-]{20,})$/i
/** The script chooses names freely; longer ones would only fill the results. */
const MAX_CHARACTERS = 200

/** The name under which a request without a name of its own is counted: `GET /orders/{id}`. */
export function nameOfRequest(method: string, path: string): string {
  const [pathname = ''] = path.split('?', 1)
  const segments = pathname.split('/').map((segment) => (ID.test(segment) ? '{id}' : segment))
  return shortName(`${method} ${segments.join('/')}`)
}

export function shortName(name: string): string {
  return name.length <= MAX_CHARACTERS ? name : `${name.slice(0, MAX_CHARACTERS - 1)}…`
}
