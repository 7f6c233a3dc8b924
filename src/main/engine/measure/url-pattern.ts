/** Segments of a path that are values: numbers, UUIDs, and other ids with at least one digit. */
const ID = /^(\d+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|(?=.*\d)[\da-f]{8,}|(?=.*\d)[\w-]{20,})$/i

/** What the paths of the same page have in common: `/orders/{id}`. Parameters such as `;jsessionid=1` are left out. */
export function pathPattern(path: string): string {
  const [pathname = ''] = path.split('?', 1)
  const bare = pathname.includes(';') ? pathname.replace(/;[^/;=]+=[^/;]*/g, '') : pathname
  return bare.split('/').map(withoutId).join('/')
}

/** Also has the names in the query, which often say what went wrong: `/login?error&next=…`. */
export function urlPattern(url: string): string {
  const [, path = '', query = ''] = /^([^?#]*)\??([^#]*)/.exec(url)!
  const names = query.split('&').map((field) => withoutId(field.replace(/=.*/, '=…')))
  return pathPattern(path) + (query && `?${names.join('&')}`)
}

function withoutId(segment: string): string {
  return ID.test(segment) ? '{id}' : segment
}
