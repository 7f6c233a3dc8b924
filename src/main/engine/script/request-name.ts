import { pathPattern } from '../measure/url-pattern.ts'

/** The script chooses names freely; longer ones would only fill the results. */
const MAX_CHARACTERS = 200

/** The name under which a request without a name of its own is counted: `GET /orders/{id}`. */
export function nameOfRequest(method: string, path: string): string {
  return shortName(`${method} ${pathPattern(path)}`)
}

export function shortName(name: string): string {
  return name.length <= MAX_CHARACTERS ? name : `${name.slice(0, MAX_CHARACTERS - 1)}…`
}
