import type { CookieJar } from '../../../../shared/cookies.ts'
import type { ScriptRequest } from '../../host.ts'
import { accountOf, decodeCredentials, NamedUrl, parseAddress } from './address.ts'
import { cookieField, readRequestCookies, ScriptCookieJar, type RequestCookie } from './cookies.ts'
import { OTHER_ERROR, RequestError, SendError } from './failures.ts'
import { joinedTags } from '../user/tags.ts'
import { millisecondsOf } from '../user/milliseconds.ts'
import type { User } from '../user/virtual-user.ts'
import type { ResponseType, StatusTest } from '../user/http-settings.ts'
import { compressBody, encodeBody, type EncodedBody } from './request-body.ts'
import { statusTestOf } from './statuses.ts'

/** A call such as `http.get()`: its first request, and the settings for handling the response. */
export interface Call {
  request: ScriptRequest
  /** How many redirects are followed. */
  redirects: number
  responseType: ResponseType
  throws: boolean
  /** `params.jar`; null: the jar of the user. */
  jar: CookieJar | null
  cookies: RequestCookie[] | null
  /** `user:password` from the URL, still percent-encoded. */
  credentials: string | null
  /** Digest authentication: the first response is expected to have the status 401. */
  usesDigest: boolean
  isExpected: StatusTest
}

/** Returns the tag `name`, or null. Requests with the same name are counted together. */
export function nameTag(tags: unknown): string | null {
  const { name } = (tags ?? {}) as { name?: unknown }
  return name === undefined || name === null ? null : `${name as string}`
}

type Headers = ScriptRequest['headers']

/** Reads the arguments of a call. Throws RequestError for a request that cannot be sent. */
export function prepareCall(
  user: User,
  method: string,
  address: unknown,
  body: unknown,
  params: Record<string, unknown> | null | undefined,
): Call {
  const { url, credentials } = parseAddress(address)
  const encoded = encodeBody(body, user.host)
  const { http } = user
  const request: ScriptRequest = {
    method,
    url,
    headers: http.headers,
    body: encoded.data,
    name: address instanceof NamedUrl ? address.name : nameTag(user.tags),
    tags: user.tags,
    timeoutMs: http.timeoutMs,
    needsBody: http.responseType !== 'none',
    isExpected: user.isExpected,
  }
  const call: Call = {
    request,
    redirects: http.maxRedirects,
    responseType: http.responseType,
    throws: http.throws,
    jar: null,
    cookies: null,
    credentials,
    usesDigest: false,
    isExpected: user.isExpected,
  }
  const hasParams = params !== null && params !== undefined
  if (hasParams || encoded.contentType !== null) request.headers = mergedHeaders(http.headers, encoded, params?.headers)
  if (hasParams) readParams(call, params)
  if (params?.auth === 'ntlm') useNtlm(request, credentials)
  else if (credentials !== null) authorize(call, credentials, params?.auth)
  if (call.cookies !== null || call.jar !== null || user.jar !== null) {
    addCookies(request, call.cookies, call.jar ?? user.jar)
  }
  return call
}

/** The headers of a request: the common ones, and those that the script gives. Throws RequestError. */
export function mergedHeaders(common: Headers, body: EncodedBody, own: unknown): Headers {
  const headers: Headers = [...common]
  if (body.contentType !== null) headers.push(['Content-Type', body.contentType])
  if (typeof own !== 'object' || own === null) return headers
  for (const name of Object.keys(own)) {
    const value = String((own as Record<string, unknown>)[name])
    if (/[\r\n\0]/.test(value) || !/^[!#$%&'*+.^`|~\w-]+$/.test(name)) {
      throw new SendError(OTHER_ERROR, `The header ${JSON.stringify(name)} cannot be sent.`)
    }
    // Ignore the script's Content-Length, because it is always computed from the body.
    if (name.length !== 14 || name.toLowerCase() !== 'content-length') setHeader(headers, name, value)
  }
  return headers
}

/** Replaces a header, whatever the case of its name. */
export function setHeader(headers: Headers, name: string, value: string): void {
  const place = headers.findIndex(([one]) => isSameName(one, name))
  if (place < 0) headers.push([name, value])
  else headers[place] = [name, value]
}

export function isSameName(a: string, b: string): boolean {
  return a === b || (a.length === b.length && a.toLowerCase() === b.toLowerCase())
}

function readParams(call: Call, params: Record<string, unknown>): void {
  const { request } = call
  const { tags, cookies, jar, redirects, timeout, responseType, compression } = params
  request.name = nameTag(tags) ?? request.name
  request.tags = joinedTags(request.tags, tags)
  if (cookies !== undefined && cookies !== null) call.cookies = readRequestCookies(cookies)
  if (jar !== undefined) call.jar = ScriptCookieJar.jarOf(jar)
  if (redirects !== undefined && redirects !== null) call.redirects = Math.trunc(Number(redirects)) || 0
  if (timeout !== undefined && timeout !== null) request.timeoutMs = timeoutOf(timeout)
  if (params.throw !== undefined) call.throws = Boolean(params.throw)
  if (params.responseCallback !== undefined) {
    call.isExpected = request.isExpected = statusTestOf(params.responseCallback)
  }
  if (responseType !== undefined && responseType !== null) {
    if (responseType !== 'text' && responseType !== 'binary' && responseType !== 'none') {
      throw new RequestError(
        OTHER_ERROR,
        `The responseType must be text, binary or none, not ${JSON.stringify(responseType)}.`,
      )
    }
    call.responseType = responseType
    request.needsBody = responseType !== 'none'
  }
  if (typeof compression === 'string' && compression.trim() !== '') compress(request, compression)
}

function timeoutOf(timeout: unknown): number {
  const ms = millisecondsOf(timeout)
  if (ms === null) throw new RequestError(OTHER_ERROR, `The timeout ${String(timeout)} is not valid.`)
  return ms
}

function compress(request: ScriptRequest, compression: string): void {
  if (request.body === null) return
  const algorithms = compression.split(',').map((name) => name.trim())
  request.body = compressBody(request.body, algorithms)
  if (!request.headers.some(([name]) => isSameName(name, 'Content-Encoding'))) {
    request.headers = [...request.headers, ['Content-Encoding', algorithms.join(', ')]]
  }
}

/** As in k6, a header for basic authentication can name the account too, and any other header stays. */
function useNtlm(request: ScriptRequest, credentials: string | null): void {
  const header = request.headers.find(([name]) => isSameName(name, 'Authorization'))
  const basic = /^Basic (\S+)$/.exec(header?.[1] ?? '')?.[1]
  if (basic !== undefined) {
    request.login = { type: 'ntlm', ...accountOf(Buffer.from(basic, 'base64').toString()) }
    request.headers = request.headers.filter((one) => one !== header)
  } else if (header === undefined && credentials !== null)
    request.login = { type: 'ntlm', ...accountOf(decodeCredentials(credentials)) }
}

/** Sets up basic or digest authentication with the credentials from the URL. */
function authorize(call: Call, credentials: string, method: unknown): void {
  if (method === 'digest') {
    call.usesDigest = true
    call.request.isExpected = (status) => status === 401 || call.isExpected(status)
    return
  }
  const { headers } = call.request
  if (headers.some(([name]) => isSameName(name, 'Authorization'))) return
  call.request.headers = [
    ...headers,
    ['Authorization', `Basic ${Buffer.from(decodeCredentials(credentials)).toString('base64')}`],
  ]
}

/** Adds the cookies that the script gave, and those of the jar. */
export function addCookies(request: ScriptRequest, cookies: RequestCookie[] | null, jar: CookieJar | null): void {
  const field = cookieField(request.url, cookies, jar)
  if (field === '') return
  request.headers = [...request.headers]
  appendCookies(request.headers, field)
}

/** Adds cookies to the Cookie header, after any that the script has set there. */
export function appendCookies(headers: Headers, field: string): void {
  const own = headers.find(([name]) => isSameName(name, 'Cookie'))
  setHeader(headers, 'Cookie', own === undefined ? field : `${own[1]}; ${field}`)
}
