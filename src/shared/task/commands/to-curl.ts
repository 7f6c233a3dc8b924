import { exemptHosts } from '../request/allowed-hosts.ts'
import { isSecureUrl } from '../protocol.ts'
import { contentTypeOf, isUtf16, sentCharset } from '../request/charset.ts'
import { parseDuration } from '../../duration.ts'
import { quotePosix as quote } from '../../shell-command.ts'
import { formText, partText } from '../request/form-text.ts'
import { hashesIn } from '../stored/large-texts.ts'
import { writtenHeaderName } from '../request/header-name.ts'
import { maskVariables } from '../masking.ts'
import type { AuthSpec, RequestSpec, TaskSpec, TransportSpec } from '../task.ts'
import { withDefaultHeaders } from '../users/common-headers.ts'
import { hasScenarios } from '../parts.ts'

/**
 * Whether curl can send the same request. It cannot if the task:
 * - has several steps, or a protocol other than HTTP,
 * - needs a token to be fetched first, or an AWS signature of form parts,
 * - contains certificates or binary form parts, which curl reads only from files,
 * - or was loaded without its large parts.
 */
export function isForCurl(
  task: Pick<TaskSpec, 'request' | 'steps' | 'scenarios' | 'auth' | 'transport' | 'data'>,
): boolean {
  const { request, steps, auth, transport, data } = task
  const inFiles = [
    transport.cert,
    transport.key,
    transport.pfx,
    transport.certificates?.[0]?.host,
    transport.cacert,
    transport.sni,
  ].some((text) => text !== undefined)
  return (
    steps === undefined &&
    !hasScenarios(task) &&
    hashesIn({ data }).length === 0 &&
    auth?.type !== 'oauth2' &&
    (auth?.type !== 'aws' || request.multipart === undefined) &&
    /^https?:/.test(request.url) &&
    !inFiles &&
    request.bodyFile === undefined &&
    !needsConversion(request) &&
    (request.multipart ?? []).every((part) => partText(part) !== null)
  )
}

/** Whether a text must be converted to another charset, which curl does not do. */
function needsConversion({ headers, body, form, multipart = [] }: RequestSpec): boolean {
  const whole = { contentType: contentTypeOf(headers), value: body ?? JSON.stringify(form) }
  return [whole, ...multipart].some(({ contentType = '', value }) => {
    const charset = sentCharset(contentType, value)
    return value !== undefined && charset !== null && (isUtf16(charset) || /\P{ASCII}/u.test(value))
  })
}

/** Writes the request of a task as a curl command for a POSIX shell. Importing that command gives the same request. */
export function toCurl(spec: Pick<TaskSpec, 'request' | 'transport' | 'auth' | 'vars' | 'headers'>): string {
  const { transport, auth } = spec
  const request = withVars(withoutNul(withDefaultHeaders(spec.request, spec.headers)), spec.vars)
  const binary = request.bodyBase64 === undefined ? '' : `printf %s ${quote(request.bodyBase64)} | base64 -d | `
  // Percent-encoded as Stampede sends it; curl would send {, } and ' unencoded.
  const { text, restore } = maskVariables(withKey(request.url, auth))
  const url = restore(URL.parse(text)?.href ?? text)
  const head = `${binary}curl${methodFlag(request)} ${quote(url)}`
  return [
    head,
    ...(GLOB.test(url) ? ['-g'] : []),
    ...headerFlags(auth?.type === 'aws' ? signable(request, auth.service) : request),
    ...authFlags(auth),
    ...bodyFlags(request),
    ...transportFlags(transport, url),
  ].join(' \\\n  ')
}

/** Fills in the `vars` that need no escaping. Other variables stay as they are written. */
function withVars(request: RequestSpec, vars: TaskSpec['vars'] = {}): RequestSpec {
  // The variable of a server is never escaped.
  const url = request.url.replace(
    /(?<=^|^\w+:\/\/)\{\{ *vars\.([\w-]+) *\}\}/,
    (whole, name: string) => vars[name]?.replace(/\/+$/, '') || whole,
  )
  const filled = JSON.stringify({ ...request, url }).replace(/\{\{ *vars\.([\w-]+) *\}\}/g, (whole, name: string) =>
    /^[\w.~-]+$/.test(vars[name] ?? '') ? vars[name]! : whole,
  )
  return JSON.parse(filled) as RequestSpec
}

/** Characters that curl would interpret as a pattern for several URLs. */
const GLOB = /[{}[\]]/
const DEFAULT_TIMEOUT = '10s'

/** A shell argument cannot contain NUL, so such a body is passed as base64. */
function withoutNul(request: RequestSpec): RequestSpec {
  const { body, ...rest } = request
  return body?.includes('\0') === true ? { ...rest, bodyBase64: new TextEncoder().encode(body).toBase64() } : request
}

/**
 * Sets the method only if curl would choose another one. HEAD needs -I: with -X HEAD, curl would wait for a response
 * body.
 */
function methodFlag({ method, body, bodyBase64, upload, form, multipart }: RequestSpec): string {
  const bare = (body ?? bodyBase64 ?? upload ?? form ?? multipart) === undefined
  if (method === 'HEAD' && bare) return ' -I'
  const natural = bare ? 'GET' : 'POST'
  return method === natural ? '' : ` -X ${method}`
}

/** curl 7 signs a Content-Type that it has removed, and sends no hash of the content, which S3 requires. */
function signable(request: RequestSpec, service: string): RequestSpec {
  const { headers, body, bodyBase64, upload } = request
  const added = Object.entries({
    ...((body ?? bodyBase64 ?? upload) !== undefined && { 'Content-Type': 'application/octet-stream' }),
    ...(service === 's3' && { 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' }),
  }).filter(([name]) => writtenHeaderName(headers, name) === undefined)
  return { ...request, headers: { ...headers, ...Object.fromEntries(added) } }
}

function headerFlags({ headers, body, bodyBase64, upload }: RequestSpec): string[] {
  const lines = Object.entries(headers).flatMap(([name, value]) =>
    [value].flat().map((one) => (one === '' ? `${name};` : `${name}: ${one}`)),
  )
  const typed = writtenHeaderName(headers, 'content-type') !== undefined
  // By default curl sends a body with the content type of a form; "Name:" without a value removes the header.
  return [...lines, ...((body ?? bodyBase64 ?? upload) === undefined || typed ? [] : ['Content-Type:'])].map(
    (line) => `-H ${quote(line)}`,
  )
}

function authFlags(auth: AuthSpec | undefined): string[] {
  switch (auth?.type) {
    case 'basic':
      return [`-u ${quote(`${auth.username}:${auth.password}`)}`]
    case 'bearer':
      return [`-H ${quote(`Authorization: Bearer ${auth.token}`)}`]
    case 'api-key':
      return auth.in === 'header' ? [`-H ${quote(`${auth.name}: ${auth.value}`)}`] : []
    case 'digest':
    case 'ntlm': {
      const domain = auth.type === 'ntlm' && auth.domain && !auth.username.includes('\\') ? `${auth.domain}\\` : ''
      return [`--${auth.type}`, `-u ${quote(`${domain}${auth.username}:${auth.password}`)}`]
    }
    case 'aws':
      return [
        `--aws-sigv4 ${quote(`aws:amz:${auth.region}:${auth.service}`)}`,
        `-u ${quote(`${auth.accessKeyId}:${auth.secretAccessKey}`)}`,
        ...(auth.sessionToken ? [`-H ${quote(`X-Amz-Security-Token: ${auth.sessionToken}`)}`] : []),
      ]
    case 'oauth2':
    case undefined:
      return []
  }
}

function withKey(url: string, auth: AuthSpec | undefined): string {
  if (auth?.type !== 'api-key' || auth.in !== 'query') return url
  const [, base = '', fragment = ''] = /^([^#]*)([^]*)$/.exec(url) ?? []
  return `${base}${base.includes('?') ? '&' : '?'}${encodeURIComponent(auth.name.toWellFormed())}=${encodeURIComponent(auth.value.toWellFormed())}${fragment}`
}

function bodyFlags({ body, bodyBase64, upload, form, multipart }: RequestSpec): string[] {
  if (upload !== undefined) return [`--data-binary ${quote(`@${upload.path}`)}`]
  // Encoded here, because versions of curl encode spaces differently.
  if (form !== undefined) return [`--data-raw ${quote(formText(form))}`]
  if (multipart !== undefined)
    return multipart.map((part) =>
      part.filename === undefined && part.contentType === undefined
        ? `--form-string ${quote(`${part.name}=${part.value ?? ''}`)}`
        : `-F ${quote(partText(part) ?? '')}`,
    )
  if (body !== undefined) return [`--data-raw ${quote(body)}`]
  return bodyBase64 === undefined ? [] : ['--data-binary @-']
}

function transportFlags(transport: TransportSpec, url: string): string[] {
  const exempt = exemptHosts(transport.noProxy, isSecureUrl(url))
  const flags: (string | false)[] = [
    transport.protocol === 'http2' && (url.startsWith('http:') ? '--http2-prior-knowledge' : '--http2'),
    transport.protocol === 'http1' && '--http1.1',
    transport.insecure && '-k',
    // Enables cookies with an empty jar, so that cookies set by a redirect are sent with the next request.
    transport.follow && "-L -b ''",
    !transport.keepAlive && "-H 'Connection: close'",
    transport.timeout !== DEFAULT_TIMEOUT && `-m ${(parseDuration(transport.timeout) ?? 0) / 1000}`,
    transport.proxy !== undefined && `-x ${quote(transport.proxy)}`,
    exempt.length > 0 && `--noproxy ${quote(exempt.join(','))}`,
    ...(transport.resolve ?? []).map((rule) => `--resolve ${quote(rule)}`),
    ...(transport.connectTo ?? []).map((rule) => `--connect-to ${quote(rule)}`),
  ]
  return flags.filter((flag) => flag !== false)
}
