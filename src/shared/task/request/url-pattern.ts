/**
 * Groups URLs by their pattern: the parts that differ between requests (numbers, ids, dates, query values) are replaced
 * by placeholders, so that similar URLs share one row of a breakdown.
 *
 *     https://shop.example/users/123/orders/9f86d081884c7d65?page=2
 *     → https://shop.example/users/{id}/orders/{hex}?page={}
 *
 * The URL is never decoded or resolved, and variables (`{{users.id}}`) are kept. Converting a pattern again leaves it
 * unchanged. Words are kept too, so the caller must limit the number of patterns (`/tags/blue`, …).
 */

const MAX_SEGMENTS = 12
const MAX_PARAMETERS = 12
const MAX_LENGTH = 240
const CUT = '…'

/** Kinds of whole path segments, the most specific first. The expressions are anchored and match in linear time. */
const WHOLE: [kind: string, pattern: RegExp][] = [
  ['uuid', /^\{?[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\}?$/i],
  ['date', /^\d{4}-\d{2}-\d{2}(T[\d:.%A-F]+(Z|[+-][\d:]+)?)?$/i],
  ['date', /^(19|20)\d{2}(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])$/],
  ['email', /^[^@\s]+(@|%40)[^@\s]+\.[a-z]+$/i],
  ['ulid', /^[0-7][0-9a-hjkmnp-tv-z]{25}$/i],
]
/** Versions of an API such as `v1` or `v2.1`, which are kept. */
const VERSION = /^v\d{1,3}(\.\d{1,3}){0,3}$/i
const MIN_HEX = 8
const MIN_TOKEN = 20

/** Fields that select what the server does. */
export const ROUTE_FIELD =
  /^_?(?:(?:rest_)?route|action|do|op|operation(?:Name)?|cmd|controller|module|method|task|view|call)$/i

/** Accepts a whole URL, or a path with its query. Credentials and the fragment are removed. */
export function urlPattern(url: string): string {
  const [, origin = '', rest = ''] = /^([a-z][a-z0-9+.-]*:\/\/[^/?#]*)?([^#]*)/i.exec(url) ?? []
  const at = rest.indexOf('?')
  const path = at === -1 ? rest : rest.slice(0, at)
  const query = at === -1 ? '' : queryPattern(rest.slice(at + 1))
  return shortened(`${origin.replace(/^([^/]*\/\/).*@/, '$1')}${pathPattern(path)}${query}`)
}

function pathPattern(path: string): string {
  const segments = path.split('/')
  // One more than the maximum, because the part before the first slash is empty.
  const kept = segments
    .slice(0, MAX_SEGMENTS + 1)
    .map(segmentPattern)
    .join('/')
  return segments.length > MAX_SEGMENTS + 1 ? `${kept}/${CUT}` : kept
}

/** Keeps the names of query parameters and removes their values. */
function queryPattern(query: string): string {
  const pairs = query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => {
      const at = pair.indexOf('=')
      return at === -1 ? segmentPattern(pair) : `${segmentPattern(pair.slice(0, at))}={}`
    })
  const unique = [...new Set(pairs)]
  if (unique.length === 0) return ''
  return `?${[...unique.slice(0, MAX_PARAMETERS), ...(unique.length > MAX_PARAMETERS ? [CUT] : [])].join('&')}`
}

function segmentPattern(segment: string): string {
  if (segment === '' || segment.includes('{{') || VERSION.test(segment)) return segment
  const whole = WHOLE.find(([, pattern]) => pattern.test(segment))
  if (whole !== undefined) return `{${whole[0]}}`
  if (!isHex(segment) && isToken(segment)) return '{token}'
  // Keeps separators and parts that have already been replaced: `order-{id}.pdf`.
  return segment
    .split(/(\{[a-z]*\}|[-_.~:;,=@+])/)
    .map(wordPattern)
    .join('')
}

function wordPattern(word: string): string {
  if (/^\d+$/.test(word)) return '{id}'
  if (isHex(word)) return '{hex}'
  if (isToken(word)) return '{token}'
  // Replaces long numbers at the end of a word (`user12345`) but keeps short ones (`mp3`, `sha256`).
  return word.replace(/^([a-z]+)\d{4,}$/i, '$1{id}')
}

function isHex(text: string): boolean {
  return text.length >= MIN_HEX && /^[0-9a-f]+$/i.test(text) && /\d/.test(text)
}

/** Whether a text looks like a random token: long, with frequent changes between letters, capitals and digits. */
function isToken(text: string): boolean {
  if (text.length < MIN_TOKEN || !/^[\w+=%-]+(\.[\w-]+){0,2}$/.test(text)) return false
  const changes = text.match(/[a-z][A-Z0-9]|[A-Z0-9][a-z]|[A-Z]\d|\d[A-Z]/g)?.length ?? 0
  return /\d/.test(text) && changes >= text.length / 5
}

function shortened(pattern: string): string {
  if (pattern.length <= MAX_LENGTH) return pattern
  // Cuts at the end of a segment if possible, and never inside a surrogate pair.
  const cut = pattern.slice(0, MAX_LENGTH - 1).replace(/[^/?&]*$/, '')
  return `${cut === '' ? pattern.slice(0, MAX_LENGTH - 1).replace(/[\ud800-\udbff]$/, '') : cut}${CUT}`
}
