const PARTS = /^https?:\/\/[^/?#\\]+(\/[^?#]*)?(\?[^#]*)?(?:#|$)/i
const VALID_PATH = /^[\w.~$&+,/:;=@!'()*[\]%-]*$/

/**
 * Returns the path and query of a URL as k6 sends them. Unlike browsers, it keeps `..` in the path and quotes in the
 * query. The result is always printable ASCII without spaces.
 */
export function requestPath(written: string, parsed: URL): string {
  const parts = PARTS.exec(written)
  if (parts === null) return parsed.pathname + parsed.search
  const [, path = '/', query = ''] = parts
  const escapedQuery = query.replace(/[^!-~]+/g, (text) => encodeURIComponent(text.toWellFormed()))
  return (VALID_PATH.test(path) ? path : escapePath(path)) + escapedQuery
}

/** If one character needs escaping, k6 decodes the whole path and encodes it again, by stricter rules. */
function escapePath(path: string): string {
  return Buffer.from(path)
    .toString('latin1')
    .replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
    .replace(/[^\w.~$&+,/:;=@-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
}
