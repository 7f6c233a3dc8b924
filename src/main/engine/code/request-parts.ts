import { createRequire } from 'node:module'
import type * as Sdk from 'postman-collection'
import { FORM_TYPE, isFormType } from '../../../shared/task/collection-headers.ts'
import { awsOfPostman } from '../../../shared/task/request/aws-auth.ts'
import { encodeFormField, inPostmanOrder } from '../../../shared/task/request/form-text.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { PartSpec } from '../../../shared/task/task.ts'
import { fieldEncoder } from '../../content/encode-text.ts'
import { BODY_EXPECTED, FORBIDDEN_IN_VALUE, TOKEN } from '../request/http-syntax.ts'
import { requestBodyOf, type RequestBody } from '../request/request-body.ts'
import { awsSigner } from '../request/signed-request.ts'
import { basicOf, wireOf, type CompiledRequest, type Login, type Signer } from '../transport/common/compiled-request.ts'
import { sentLength } from '../transport/common/upload.ts'
import { requestTarget } from '../iteration/targets/redirects.ts'
import { sdk } from './libraries.ts'
import { postmanAuth, postmanHeaders, postmanUrl } from './postman-objects.ts'
import { bytesIn } from './sent-values.ts'
import { refusePromise } from './variable-scopes.ts'
import { codeText } from './variable-texts.ts'

/** Converts between Postman's `Request`, which code reads and changes, and the requests that the lanes send. */

export type Pair = [name: string, value: string]

export type PartsBody =
  | { mode: 'raw'; raw: string; language?: string | undefined }
  | { mode: 'urlencoded'; fields: Pair[] }
  | { mode: 'graphql'; graphql: Partial<Record<'query' | 'operationName' | 'variables', string>> }
  | { mode: 'formdata'; parts: PartSpec[] }
  /** Code cannot see into it. */
  | { mode: 'file'; bytes: Buffer }

/** With the names of Postman: `bearer`, `basic`, `apikey`, `oauth2`, `awsv4`, `digest` or `ntlm`. */
export interface PartsAuth {
  type: string
  values: Record<string, string>
}

export interface RequestParts {
  method: string
  url: string
  headers: Pair[]
  body: PartsBody | null
  auth: PartsAuth | null
}

const encoder = createRequire(import.meta.url)('postman-url-encoder') as {
  toNodeUrl(url: string): { href: string; path: string | null }
}

export const RAW_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  xml: 'application/xml',
  html: 'text/html',
  javascript: 'application/javascript',
}

const listOf = (pairs: readonly Pair[]): object[] => pairs.map(([key, value]) => ({ key, value }))

/** Equal to what `new sdk.Request` returns, which builds the URL and the headers twice. */
export function postmanRequest({ method, url, headers, body, auth }: RequestParts): Sdk.Request {
  const request = Object.create(sdk.Request.prototype) as Sdk.Request
  request.url = postmanUrl(url)
  request.headers = postmanHeaders(request, headers)
  request.method = method.toUpperCase()
  if (body !== null) {
    request.body = new sdk.RequestBody(undefined)
    request.body.update(postmanBodyOf(body))
  }
  if (auth !== null) request.auth = postmanAuth(auth.type, auth.values)
  return request
}

function postmanBodyOf(body: PartsBody): object {
  switch (body.mode) {
    case 'raw':
      return { mode: 'raw', raw: body.raw, ...(body.language && { options: { raw: { language: body.language } } }) }
    case 'graphql':
      return body
    case 'urlencoded':
      return { mode: 'urlencoded', urlencoded: listOf(body.fields) }
    case 'file':
      return { mode: 'file', file: { src: '' } }
    case 'formdata':
      return {
        mode: 'formdata',
        formdata: body.parts.map(({ name: key, value, filename, contentType }) =>
          value === undefined ? { key, type: 'file', src: filename } : { key, value, type: 'text', contentType },
        ),
      }
  }
}

type Entry = { key?: unknown; value?: unknown; disabled?: boolean } & Partial<
  Record<'type' | 'contentType' | 'src' | 'fileName', string>
>

function enabledIn(list: unknown): Entry[] {
  const entries = (Array.isArray(list) ? list : ((list as { members?: unknown[] } | null)?.members ?? [])) as Entry[]
  return entries.filter(({ disabled }) => disabled !== true)
}

const pairOf = ({ key, value }: Entry): Pair => [codeText(key ?? ''), codeText(value ?? '')]

export function enabledPairs(list: unknown): Pair[] {
  return enabledIn(list).map(pairOf)
}

/**
 * Code may also have replaced a part by a text or a plain object.
 * @param before the body that the request was made with. Code cannot read files, so they can only come from there.
 */
export function partsOfRequest(request: Sdk.Request, before: PartsBody | null = null): RequestParts {
  const { method, url, headers, body, auth } = request as unknown as Record<string, unknown>
  const list = headers instanceof sdk.PropertyList ? headers : new sdk.HeaderList(request, headers as never)
  return {
    method: String(method).toUpperCase(),
    url: typeof url === 'string' ? url : (sdk.Url.isUrl(url) ? (url as Sdk.Url) : new sdk.Url(url)).toString(),
    headers: enabledPairs(list),
    body: bodyOfParts(body, before),
    auth: authOfParts(auth),
  }
}

export function bodyOfParts(given: unknown, before: PartsBody | null): PartsBody | null {
  if (given == null) return null
  if (bytesIn(given) !== undefined) return { mode: 'file', bytes: bytesIn(given)! }
  const body = (given instanceof sdk.RequestBody ? given : new sdk.RequestBody(given)) as object
  const { mode, raw, urlencoded, formdata, graphql, options, disabled } = { ...body } as Record<string, unknown>
  if (disabled === true) return null
  if (mode === 'file') return before?.mode === 'file' ? before : null
  if (mode === 'urlencoded') return { mode, fields: enabledPairs(urlencoded) }
  if (mode === 'formdata') return { mode, parts: enabledIn(formdata).map((entry) => partOfEntry(entry, before)) }
  if (mode === 'graphql') return { mode, graphql: graphqlTexts({ ...(graphql as object) }) }
  if (raw == null || raw === '') return null
  if (bytesIn(raw) !== undefined) return bodyOfParts(raw, before)
  const { language } = (options as { raw?: { language?: string } } | undefined)?.raw ?? {}
  return { mode: 'raw', raw: typeof raw === 'string' ? raw : JSON.stringify(raw), language }
}

function partOfEntry(
  { key, value = '', type, contentType, src, fileName = src }: Entry,
  before: PartsBody | null,
): PartSpec {
  const part = { name: String(key), ...(contentType && { contentType }) }
  const base64 = bytesIn(value)?.toString('base64')
  if (base64 !== undefined) return { ...part, base64, ...(fileName && { filename: fileName }) }
  if (type !== 'file') return { ...part, value: typeof value === 'string' ? value : JSON.stringify(value) }
  const files = before?.mode === 'formdata' ? before.parts.filter((one) => one.value === undefined) : []
  return files.find(({ name, filename }) => name === part.name && filename === src) ?? { ...part, file: src ?? '' }
}

function graphqlTexts({ query = '', operationName, variables }: Record<string, unknown>): Record<string, string> {
  const given = Object.entries({ query, operationName, variables }).filter(([, value]) => value != null)
  return Object.fromEntries(given.map(([key, one]) => [key, typeof one === 'string' ? one : JSON.stringify(one)]))
}

export function authOfParts(given: unknown): PartsAuth | null {
  if (given == null) return null
  const auth = given instanceof sdk.RequestAuth ? given : new sdk.RequestAuth(given)
  return { type: String(Reflect.get(auth, 'type')), values: Object.fromEntries(enabledPairs(auth.parameters())) }
}

type Change = (text: string) => string

/** Applies a change to every text. */
export function withPartTexts({ method, url, headers, body, auth }: RequestParts, change: Change): RequestParts {
  return {
    method: change(method),
    url: change(url),
    headers: withPairTexts(headers, change),
    body: withBodyTexts(body, change),
    auth: withAuthTexts(auth, change),
  }
}

function withPairTexts(pairs: readonly Pair[], change: Change): Pair[] {
  return pairs.map((pair) => [change(pair[0]), change(pair[1])])
}

export function withBodyTexts(body: PartsBody | null, change: Change): PartsBody | null {
  if (body?.mode === 'raw') return { mode: 'raw', raw: change(body.raw), language: body.language }
  if (body?.mode === 'graphql') return { ...body, graphql: withTexts(body.graphql, change) }
  if (body?.mode === 'urlencoded') return { ...body, fields: withPairTexts(body.fields, change) }
  if (body?.mode !== 'formdata') return body
  const part = (one: PartSpec): PartSpec => ({
    ...one,
    name: change(one.name),
    ...(one.value !== undefined && { value: change(one.value) }),
  })
  return { ...body, parts: body.parts.map(part) }
}

export function withAuthTexts(auth: PartsAuth | null, change: Change): PartsAuth | null {
  return auth && { type: auth.type, values: withTexts(auth.values, change) }
}

function withTexts(values: Readonly<Record<string, string>>, change: Change): Record<string, string> {
  const changed: Record<string, string> = {}
  for (const name of Object.keys(values)) changed[change(name)] = change(values[name]!)
  return changed
}

/** As in Postman, it replaces a header of the same name, and an empty token is not sent. */
export function withAuthApplied(parts: RequestParts): RequestParts {
  if (parts.auth === null || parts.auth.type === 'noauth') return parts
  const { token = '', username = '', password = '', key = '', value = '', in: place } = parts.auth.values
  const withHeader = (name: string, text: string): RequestParts => ({
    ...parts,
    headers: [...parts.headers.filter(([other]) => other.toLowerCase() !== name.toLowerCase()), [name, text]],
  })
  switch (parts.auth.type) {
    case 'bearer':
      return token === '' ? parts : withHeader('Authorization', `Bearer ${token}`)
    case 'basic':
      return withHeader('Authorization', `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`)
    case 'digest':
    case 'ntlm':
      return { ...parts, headers: parts.headers.filter(([name]) => name.toLowerCase() !== 'authorization') }
    case 'apikey': {
      if (key + value === '') return parts
      if (place !== 'query') return withHeader(key, value)
      const url = new sdk.Url(parts.url)
      url.removeQueryParams(key)
      url.addQueryParams([{ key, value }] as never)
      return { ...parts, url: url.toString() }
    }
    case 'oauth2': {
      const { accessToken = '', addTokenTo, headerPrefix = 'Bearer' } = parts.auth.values
      if (accessToken === '') return parts
      if (addTokenTo !== 'queryParams')
        return withHeader('Authorization', `${headerPrefix.trim()} ${accessToken}`.trim())
      const values = { key: 'access_token', value: accessToken, in: 'query' }
      return withAuthApplied({ ...parts, auth: { type: 'apikey', values } })
    }
    // Signed when it is sent, see `encodedRequest`.
    case 'awsv4':
      return parts
    default:
      throw new Error(`authentication of the type ${parts.auth.type} is not supported`)
  }
}

/** Postman replaces a type that does not fit a form. */
export function withFormType(parts: RequestParts): RequestParts {
  if (parts.body?.mode !== 'urlencoded' || parts.body.fields.length === 0) return parts
  const corrected = ([name, value]: Pair): Pair => [
    name,
    /^content-type$/i.test(name) && !isFormType(value) ? FORM_TYPE : value,
  ]
  return { ...parts, headers: parts.headers.map(corrected) }
}

/** Where requests of code go, and how they connect. */
export interface RequestRoute {
  /** A request of the task, for the settings of the connection. */
  like: CompiledRequest
  /** See `CodeSpec.servers`; the longest address first. */
  servers: readonly Pair[]
  keepAlive: boolean
  /** See {@link urlEncoder}. */
  encodeUrl: (text: string) => EncodedUrl
}

interface EncodedUrl {
  /** It may lack the path. */
  url: Readonly<URL> | null
  path: string | null
}

/** An origin, and a path with a query that Postman sends as they are. */
const USUAL_URL = /^(https?:\/\/[\w.-]+(?::\d+)?)(\/[\w/.~:@!$&()*+,;=%-]*(?:\?[\w/.~:@!$&()*+,;=%?-]+)?)$/

/** Remembers the last URL, or its origin, which in most steps is always the same. */
export function urlEncoder(): RequestRoute['encodeUrl'] {
  let last: (EncodedUrl & { text: string }) | undefined
  const encode = (text: string): EncodedUrl => {
    if (last?.text === text) return last
    const { href, path } = encoder.toNodeUrl(text)
    last = { text, url: URL.parse(href), path }
    return last
  }
  return (text) => {
    const usual = USUAL_URL.exec(text)
    return usual === null ? encode(text) : { url: encode(usual[1]!).url, path: usual[2]! }
  }
}

/** What the requests to one URL have in common. */
interface Server {
  like: CompiledRequest
  target: CompiledRequest
  host: string
  hasUser: boolean
}

const knownServers = new WeakMap<Readonly<URL>, Server>()

/** Null unless requests can go there. */
function serverOf(url: Readonly<URL> | null, like: CompiledRequest): Server | null {
  if (url === null) return null
  const known = knownServers.get(url)
  if (known?.like === like) return known
  if (!/^https?:$/.test(url.protocol) || url.hostname.includes('{')) return null
  const server = { like, target: requestTarget(like, url), host: url.host, hasUser: url.username + url.password !== '' }
  knownServers.set(url, server)
  return server
}

/**
 * Encodes a request as Postman does. Throws if it could not be sent, or would break the framing of HTTP.
 * @param built the headers before code has changed the request. Content-Length keeps its place among them.
 */
export function encodedRequest(parts: RequestParts, route: RequestRoute, built: readonly Pair[] = []): CompiledRequest {
  const { like, servers, keepAlive, encodeUrl } = route
  const { url, path } = encodeUrl(movedAddress(parts.url, servers))
  const server = serverOf(url, like)
  if (server === null)
    throw new Error(`"${parts.url.replace(/[?#].*|(?<=\/\/)[^/]*@/gs, '')}" is no valid HTTP address`)
  const { method } = parts
  if (!TOKEN.test(method)) throw new Error(`${JSON.stringify(method)} is no valid method`)
  const content = contentOfParts(parts.body, parts.headers)
  const body = content?.bytes ?? null
  const headers: Pair[] = []
  const names: string[] = []
  for (const header of parts.headers) {
    const name = header[0].toLowerCase()
    if (name === '' || name === 'content-length' || name === 'transfer-encoding') continue
    if (name === 'content-type' && parts.body?.mode === 'formdata') continue
    headers.push(header)
    names.push(name)
  }
  if (!names.includes('host')) headers.unshift(['Host', server.host])
  if (!names.includes('user-agent')) headers.push(['User-Agent', 'stampede'])
  const login = loginOfParts(parts.auth)
  if (server.hasUser && login === null && !names.includes('authorization'))
    headers.push(['Authorization', basicOf(url!)])
  if (content?.contentType != null && !names.includes('content-type'))
    headers.push(['Content-Type', content.contentType])
  if (body !== null || BODY_EXPECTED.has(method)) addLength(headers, sentLength(body ?? ''), built)
  if (!keepAlive && !names.includes('connection')) headers.push(['Connection', 'close'])
  for (const header of headers) refuseBadHeader(header[0], header[1])
  const request = { ...server.target }
  request.login = login === null ? undefined : () => login
  request.method = method
  request.path = path ?? '/'
  request.headers = headers
  request.body = body
  request.wire = wireOf(method, request.path, headers, body)
  if (parts.auth?.type === 'awsv4') request.signer = signerOf(parts.auth)
  return request
}

export function refuseBadHeader(name: string, value: string): void {
  refusePromise(value, `the header ${name}`)
  if (!TOKEN.test(name)) throw new Error(`${JSON.stringify(name)} is no valid name of a header`)
  if (FORBIDDEN_IN_VALUE.test(value)) throw new Error(`the header ${name} contains a line break or a control character`)
}

function addLength(headers: Pair[], length: number, built: readonly Pair[]): void {
  if (built.length === 0) return void headers.push(['Content-Length', `${length}`])
  const was = built.findIndex(([name]) => /^content-length$/i.test(name))
  const next = headers.findIndex(([name]) => name === built[was + 1]?.[0])
  headers.splice(was < 0 ? headers.length : next < 0 ? was : next, 0, [
    built[was]?.[0] ?? 'Content-Length',
    `${length}`,
  ])
}

function signerOf({ values }: PartsAuth): Signer {
  if (values['addAuthDataToQuery'] === 'true') throw new Error('an AWS signature in the query is not supported')
  const auth = awsOfPostman(values)
  return awsSigner(() => auth)
}

function loginOfParts(auth: PartsAuth | null): Login | null {
  if (auth?.type !== 'digest' && auth?.type !== 'ntlm') return null
  const { username = '', password = '', domain = '', workstation = '' } = auth.values
  return auth.type === 'ntlm'
    ? { type: 'ntlm', username, password, domain, workstation }
    : { type: 'digest', username, password }
}

export function movedAddress(written: string, servers: readonly Pair[]): string {
  if (servers.length === 0) return written
  const url = written.trimStart().replace(/^(?![a-z][a-z\d+.-]*:\/\/)/i, 'http://')
  const found = servers.find(
    ([from]) =>
      url.slice(0, from.length).toLowerCase() === from.toLowerCase() && /^(?:[/?#]|$)/.test(url.slice(from.length)),
  )
  return found === undefined ? url : found[1] + url.slice(found[0].length)
}

export function contentOfParts(body: PartsBody | null, headers: readonly Pair[]): RequestBody | null {
  return contentOfType(body, findHeader(headers, 'content-type'))
}

/** @param type the Content-Type that the request names. */
export function contentOfType(body: PartsBody | null, type = ''): RequestBody | null {
  switch (body?.mode) {
    case 'graphql': {
      const { variables = '', ...others } = body.graphql
      const head = JSON.stringify(others)
      const json = variables === '' ? head : `${head.slice(0, -1)},"variables":${variables}}`
      return { bytes: Buffer.from(json), contentType: 'application/json' }
    }
    case 'raw':
      if (body.raw === '') return null
      return {
        bytes: requestBodyOf({ headers: { 'content-type': type }, body: body.raw }, 0)!.bytes,
        contentType: RAW_TYPES[body.language ?? ''] ?? 'text/plain',
      }
    case 'urlencoded': {
      const encode = fieldEncoder(type) ?? encodeFormField
      const text = inPostmanOrder(body.fields)
        .map(([name, value]) => `${encode(name)}=${encode(value)}`)
        .join('&')
      return text === '' ? null : { bytes: Buffer.from(text, 'latin1'), contentType: FORM_TYPE }
    }
    case 'formdata':
      for (const { name, file } of body.parts)
        if (file !== undefined) throw new Error(`code cannot read the file for the field ${name}`)
      return body.parts.length === 0 ? null : requestBodyOf({ headers: {}, multipart: body.parts }, 0)
    case 'file':
      return { bytes: body.bytes, contentType: null }
    default:
      return null
  }
}
