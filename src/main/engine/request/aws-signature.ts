import type Crypto from 'node:crypto'
import { createRequire } from 'node:module'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { AwsSpec } from '../../../shared/task/task.ts'
import type { CompiledRequest, RequestParts } from '../transport/common/compiled-request.ts'
import { uploadIn } from '../transport/common/upload.ts'

/**
 * AWS Signature Version 4, in the header Authorization. The library aws4 does not fit: it takes missing keys from the
 * environment of the machine, throws on paths that are not UTF-8, and rewrites the path that is sent.
 */

export type AwsCredentials = Required<Omit<AwsSpec, 'type'>>
type Headers = CompiledRequest['headers']

const CONTENT_HASH = 'x-amz-content-sha256'
const TOKEN = 'x-amz-security-token'
const OF_SIGNATURE = /^(?:authorization|x-amz-(?:date|content-sha256|security-token))$/i
/** What AWS requires. Proxies may change other headers, and cookies and traces are added after the signature. */
const SIGNED = /^(?:host$|content-(?:type|md5)$|x-amz-)/
const PRESIGNED = /[?&]X-Amz-Signature=/
const S3 = /^s3(?:$|-|express$)/
const AT_AMAZON = /\.amazonaws\.com(?:\.cn)?(?::\d+)?$/i
const EMPTY_HASH = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'
const MAX_KEYS = 20_000
const MAX_UPLOADS = 256
/** Hashing a smaller body costs less than keeping its hash. */
const MIN_KEPT_BYTES = 1024

let crypto: typeof Crypto | undefined
/** By secret and scope. The scope contains the day. */
const signingKeys = new Map<string, Buffer>()
const bodyHashes = new WeakMap<Buffer, string>()
/** By the body with its placeholders. */
const uploadHashes = new Map<string, string>()
let clock = { second: NaN, text: '' }

/** See `signing.ts` for why it is not imported. */
const loadCrypto = (): typeof Crypto => (crypto ??= createRequire(import.meta.url)('node:crypto') as typeof Crypto)
const sha256 = (content: Buffer | string): string => loadCrypto().hash('sha256', content)
const hmac = (key: Buffer | string, text: string): Crypto.Hmac => loadCrypto().createHmac('sha256', key).update(text)

/**
 * The headers of a request with a new signature. A URL that has its own signature gets none, because AWS refuses two.
 * @param now ms since 1970.
 */
export function awsSignedHeaders(request: RequestParts, credentials: AwsCredentials, now: number): Headers {
  const headers = withoutAwsSignature(request.headers)
  if (PRESIGNED.test(request.path)) return headers
  const time = timeText(now)
  const written = findHeader(request.headers, CONTENT_HASH)
  // A word such as UNSIGNED-PAYLOAD stays. A hash may be that of the body before a redirect.
  const contentHash = written === undefined || /^[\da-f]{64}$/i.test(written) ? bodyHash(request.body) : written
  const token = credentials.sessionToken || findHeader(request.headers, TOKEN)
  headers.push(['X-Amz-Date', time], ['X-Amz-Content-Sha256', contentHash])
  if (token) headers.push(['X-Amz-Security-Token', token])
  headers.push(['Authorization', awsAuthorization({ ...request, headers }, contentHash, credentials, time)])
  return headers
}

export function withoutAwsSignature(headers: Headers): Headers {
  return headers.filter(([name]) => !OF_SIGNATURE.test(name))
}

/** The value of the header Authorization. @param time as in X-Amz-Date. */
export function awsAuthorization(
  { method, path: target, headers }: Omit<RequestParts, 'body'>,
  contentHash: string,
  { accessKeyId, secretAccessKey, region, service }: AwsCredentials,
  time: string,
): string {
  const at = target.indexOf('?')
  const [path, query] = at < 0 ? [target, ''] : [target.slice(0, at), target.slice(at + 1)]
  const { names, lines } = canonicalHeaders(headers)
  const resource = S3.test(service) ? objectPath(path, findHeader(headers, 'host') ?? '') : canonicalPath(path)
  const canonical = `${method}\n${resource}\n${canonicalQuery(query)}\n${lines}\n${names}\n${contentHash}`
  const scope = `${time.slice(0, 8)}/${region}/${service}/aws4_request`
  const signed = `AWS4-HMAC-SHA256\n${time}\n${scope}\n${sha256(canonical)}`
  const signature = hmac(signingKey(secretAccessKey, scope), signed).digest('hex')
  return `AWS4-HMAC-SHA256 Credential=${accessKeyId}/${scope}, SignedHeaders=${names}, Signature=${signature}`
}

function timeText(now: number): string {
  const second = Math.floor(now / 1000)
  if (second !== clock.second) clock = { second, text: new Date(now).toISOString().replace(/[:-]|\.\d+/g, '') }
  return clock.text
}

function signingKey(secret: string, scope: string): Buffer {
  const name = `${scope}\n${secret}`
  const known = signingKeys.get(name)
  if (known !== undefined) return known
  let key = Buffer.from(`AWS4${secret}`)
  for (const part of scope.split('/')) key = hmac(key, part).digest()
  if (signingKeys.size >= MAX_KEYS) signingKeys.clear()
  signingKeys.set(name, key)
  return key
}

function bodyHash(body: Buffer | null): string {
  if (body === null || body.length === 0) return EMPTY_HASH
  if (body.length < MIN_KEPT_BYTES) return uploadHash(body) ?? sha256(body)
  const known = bodyHashes.get(body)
  if (known !== undefined) return known
  const hash = uploadHash(body) ?? sha256(body)
  bodyHashes.set(body, hash)
  return hash
}

/** Null if the body holds no large file. Only a file among other parts has to be read. */
function uploadHash(body: Buffer): string | null {
  const upload = uploadIn(body)
  if (upload === null) return null
  const name = sha256(body)
  const known = upload.knownHash ?? uploadHashes.get(name)
  if (known !== undefined) return known
  const hash = loadCrypto().createHash('sha256')
  try {
    for (const block of upload.blocks()) hash.update(block)
  } catch {
    return EMPTY_HASH // the lane meets the same error when it sends the file, and fails the request with it
  }
  if (uploadHashes.size >= MAX_UPLOADS) uploadHashes.clear()
  uploadHashes.set(name, hash.digest('hex'))
  return uploadHashes.get(name)!
}

function canonicalHeaders(headers: Headers): { names: string; lines: string } {
  const values = new Map<string, string>()
  for (const [written, value] of headers) {
    const name = written.toLowerCase()
    if (!SIGNED.test(name)) continue
    const trimmed = /[ \t]/.test(value) ? value.replace(/[ \t]+/g, ' ').replace(/^ | $/g, '') : value
    values.set(name, values.has(name) ? `${values.get(name)!},${trimmed}` : trimmed)
  }
  const names = [...values.keys()].sort()
  return { names: names.join(';'), lines: names.map((name) => `${name}:${values.get(name)!}\n`).join('') }
}

/** All services but S3 remove empty and relative segments, and encode the encoded path again. */
function canonicalPath(path: string): string {
  const segments: string[] = []
  for (const segment of path.split('/'))
    if (segment === '..') segments.pop()
    else if (segment !== '' && segment !== '.') segments.push(segment.replace(/[^\w.~-]/gu, escaped))
  return `/${segments.join('/')}${segments.length > 0 && path.endsWith('/') ? '/' : ''}`
}

/** S3 signs the key of an object, encoded once. Amazon reads `+` as a space, and other servers as itself. */
function objectPath(path: string, host: string): string {
  const spaced = path.includes('+') && AT_AMAZON.test(host) ? path.replaceAll('+', ' ') : path
  return encodedOnce(spaced, /%[\dA-Fa-f]{2}|[^\w.~/-]/gu).replaceAll('%2F', '/')
}

function canonicalQuery(query: string): string {
  if (query === '') return ''
  const encode = (text: string): string =>
    /^[\w.~-]*$/.test(text) ? text : encodedOnce(text.replaceAll('+', ' '), /%[\dA-Fa-f]{2}|[^\w.~-]/gu)
  const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
  return query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair): [string, string] => {
      const at = pair.indexOf('=')
      return at < 0 ? [encode(pair), ''] : [encode(pair.slice(0, at)), encode(pair.slice(at + 1))]
    })
    .sort((a, b) => compare(a[0], b[0]) || compare(a[1], b[1]))
    .map((pair) => pair.join('='))
    .join('&')
}

/** Works on bytes, because a URL need not be UTF-8. @param special matches an escape, or a character that needs one. */
function encodedOnce(text: string, special: RegExp): string {
  return text.replace(special, (found) => {
    if (found.length < 3) return escaped(found)
    const character = String.fromCharCode(Number.parseInt(found.slice(1), 16))
    return /[\w.~-]/.test(character) ? character : found.toUpperCase()
  })
}

function escaped(character: string): string {
  return Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '%$&')
}
