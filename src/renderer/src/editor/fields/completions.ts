/** Common request headers, in their usual spelling. */
const HEADERS = [
  'Accept',
  'Accept-Charset',
  'Accept-Encoding',
  'Accept-Language',
  'Access-Control-Request-Headers',
  'Access-Control-Request-Method',
  'Authorization',
  'Cache-Control',
  'Content-Disposition',
  'Content-Encoding',
  'Content-Language',
  'Content-Type',
  'Cookie',
  'Date',
  'DNT',
  'ETag',
  'Forwarded',
  'From',
  'Idempotency-Key',
  'If-Match',
  'If-Modified-Since',
  'If-None-Match',
  'If-Range',
  'If-Unmodified-Since',
  'Link',
  'Origin',
  'Pragma',
  'Prefer',
  'Range',
  'Referer',
  'Sec-WebSocket-Protocol',
  'SOAPAction',
  'traceparent',
  'tracestate',
  'User-Agent',
  'Via',
  'X-Api-Key',
  'X-Correlation-ID',
  'X-CSRF-Token',
  'X-Forwarded-For',
  'X-Forwarded-Host',
  'X-Forwarded-Proto',
  'X-HTTP-Method-Override',
  'X-Request-ID',
  'X-Requested-With',
]

const MEDIA_TYPES = [
  'application/json',
  'application/x-www-form-urlencoded',
  'multipart/form-data',
  'application/xml',
  'application/graphql-response+json',
  'application/ld+json',
  'application/merge-patch+json',
  'application/problem+json',
  'application/octet-stream',
  'application/pdf',
  'application/x-ndjson',
  'text/plain',
  'text/html',
  'text/css',
  'text/csv',
  'text/event-stream',
  'text/xml',
  'image/png',
  'image/jpeg',
  'image/svg+xml',
  'image/webp',
]

/** Common values for each header, keyed by its lower-case name. */
const VALUES: Record<string, readonly string[]> = {
  'content-type': MEDIA_TYPES,
  accept: ['*/*', ...MEDIA_TYPES],
  'accept-encoding': ['gzip', 'gzip, deflate, br', 'identity'],
  'cache-control': ['no-cache', 'no-store', 'max-age=0'],
  'x-requested-with': ['XMLHttpRequest'],
}

/**
 * Returns the common header names or values that contain the typed text, those that start with it first. Returns none
 * if the text already equals one of them.
 * @param of `names`, or the name of the header whose values are wanted.
 */
export function headerCompletions(of: 'names' | { valuesOf: string }, typed: string): string[] {
  const all = of === 'names' ? HEADERS : (VALUES[of.valuesOf.trim().toLowerCase()] ?? [])
  const wanted = typed.trim().toLowerCase()
  if (wanted === '' || all.some((text) => text.toLowerCase() === wanted)) return []
  const starts = (text: string): boolean => text.toLowerCase().startsWith(wanted)
  return [...all.filter(starts), ...all.filter((text) => !starts(text) && text.toLowerCase().includes(wanted))]
}
