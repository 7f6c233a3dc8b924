import type { ResponseCookie } from '../../script/api/http/cookies.ts'

/**
 * Converts what `setup()` returned to plain JSON values. k6 does this in Go, which keeps more than `JSON.stringify()`:
 * undefined fields, sets, maps and bytes. Throws if the value has a cycle.
 */
export function plainSetupData(returned: unknown): unknown {
  const text = returned === undefined ? undefined : JSON.stringify(returned, (_, value: unknown) => converted(value))
  return text === undefined ? undefined : JSON.parse(text)
}

function converted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value ?? null
  if (value instanceof Set || value instanceof Map) return [...value]
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
  return ['http_only', 'max_age', 'expires', 'value'].every((field) => field in value)
    ? withGoNames(value as ResponseCookie)
    : value
}

/** k6 renames the fields of a response's cookies on the way, so scripts read `data.cookies.sid[0].Value`. */
function withGoNames(cookie: ResponseCookie): object {
  const { name: Name, value: Value, domain: Domain, path: Path, secure: Secure, expires: Expires } = cookie
  return { ...cookie, Name, Value, Domain, Path, Secure, Expires, HTTPOnly: cookie.http_only, MaxAge: cookie.max_age }
}
