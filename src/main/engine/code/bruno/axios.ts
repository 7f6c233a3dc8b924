import type * as Sdk from 'postman-collection'
import type { SendingHabits } from '../../iteration/step-code.ts'
import type { CodeResponse } from '../code-response.ts'
import { sdk } from '../libraries.ts'
import type { ScriptContext } from '../pm.ts'
import { bytesIn } from '../sent-values.ts'
import { refusePromise } from '../variable-scopes.ts'
import { codeText } from '../variable-texts.ts'

/** Bruno sends with axios, and gives it to its scripts. This is what axios makes of a request and a response. */

type Fields = Record<string, unknown>

export interface AxiosRequest {
  method: string
  url: string
  headers: Fields
  data: unknown
}

export interface AxiosConfig extends Partial<AxiosRequest> {
  baseURL?: string
  params?: unknown
  auth?: { username?: string; password?: string }
  maxRedirects?: number
  responseType?: string
  validateStatus?: ((status: number) => boolean) | null
}

export interface AxiosResponse {
  status: number
  statusText: string
  headers: Record<string, string | string[]>
  data: unknown
}

const FORM = 'application/x-www-form-urlencoded'

/** Of several spellings of a name, the last counts. @param name in lower case. */
export function headerIn(headers: Fields, name: string): string | undefined {
  const value = Object.entries(headers).findLast(([key]) => key.toLowerCase() === name)?.[1]
  return value == null || value === false ? undefined : codeText(value)
}

export function basicValue(username: string, password: string): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
}

export function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/** @param omitted headers that axios must not add. */
export function writeLikeAxios(model: Sdk.Request, request: AxiosRequest, omitted: readonly string[] = []): void {
  const headers = new Map<string, [string, unknown]>([['accept', ['Accept', 'application/json, text/plain, */*']]])
  for (const name of omitted.map((one) => one.toLowerCase()))
    if (name === 'accept-encoding') headers.set(name, ['Accept-Encoding', 'identity'])
    else headers.delete(name)
  for (const pair of Object.entries(request.headers)) headers.set(pair[0].toLowerCase(), pair)
  const method = request.method.toUpperCase()
  const { body, type } = encodedData(request.data, headerIn(request.headers, 'content-type') ?? '')
  if (headers.get('content-type')?.[1] === undefined)
    headers.set('content-type', ['Content-Type', type ?? (/^(?:POST|PUT|PATCH)$/.test(method) ? FORM : null)])
  const sent = [...headers.values()].flatMap(([key, value]) =>
    value == null || value === false ? [] : [value].flat().map((one) => ({ key, value: codeText(one).trim() })),
  )
  const url = URL.parse(request.url)
  // An empty query loses its question mark.
  if (url?.search === '') url.search = ''
  Object.assign(model, { method, url: url?.href ?? request.url, headers: sent, body })
}

/** A text becomes bytes, so that Postman's rules for texts do not apply to it. */
function encodedData(data: unknown, given: string): { body?: object; type?: string } {
  const raw = (content: string | Buffer): object => ({ mode: 'raw', raw: Buffer.from(content) })
  refusePromise(data, 'the body')
  if (data == null || data === '') return {}
  if (bytesIn(data) !== undefined) return { body: raw(bytesIn(data)!) }
  if (data instanceof URLSearchParams) return { body: raw(data.toString()), type: `${FORM};charset=utf-8` }
  if (typeof data !== 'object') {
    const text = codeText(data)
    if (!given.includes('application/json')) return { body: raw(text) }
    // What is no JSON is sent as a JSON text.
    return { body: raw(jsonOrText(text) === text ? JSON.stringify(text) : text.trim()) }
  }
  if (/^\s*multipart\//i.test(given)) return { body: { mode: 'formdata', formdata: formParts(data) } }
  if (!given.toLowerCase().includes(FORM)) return { body: raw(JSON.stringify(data)), type: 'application/json' }
  if (!Array.isArray(data)) return { body: raw(queryOf(data, '', encodeURIComponent)) }
  const pairs = (data as Fields[]).map(({ name, value }): [string, string] => [codeText(name), codeText(value ?? '')])
  return { body: raw(new URLSearchParams(pairs).toString()) }
}

function formParts(data: object): object[] {
  const fields: Fields[] = Array.isArray(data)
    ? (data as Fields[])
    : Object.entries(data).map(([name, value]: [string, unknown]) => ({ name, value }))
  return fields.flatMap(({ name: key, value, type, contentType }) =>
    [value].flat().map((one) => (type === 'file' ? { key, type, src: one } : { key, value: one, contentType })),
  )
}

/** @param ofList follows the name of each element of a list. */
function queryOf(fields: object, ofList: string, encode: (text: string) => string): string {
  const pairs = (name: string, value: unknown): string[] => {
    if (value == null) return []
    if (Array.isArray(value)) return value.flatMap((one) => pairs(name + ofList, one))
    if (value instanceof Date) return pairs(name, value.toISOString())
    if (typeof value !== 'object') return [`${encode(name)}=${encode(codeText(value))}`]
    return Object.entries(value).flatMap(([key, one]) => pairs(`${name}[${key}]`, one))
  }
  return Object.entries(fields)
    .flatMap(([name, value]) => pairs(name, value))
    .join('&')
}

const encodeParameter = (text: string): string =>
  encodeURIComponent(text).replace(/%3A|%24|%2C|%20/g, (sign) => (sign === '%20' ? '+' : decodeURIComponent(sign)))

export function axiosHeaders(response: CodeResponse): AxiosResponse['headers'] {
  const groups = [
    ...Map.groupBy(response.headers.all() as { key: string; value: string }[], ({ key }) => key.toLowerCase()),
  ]
  const values = groups.map(([name, all]) => [name, all.map(({ value }) => value)] as const)
  return Object.fromEntries(values.map(([name, all]) => [name, name === 'set-cookie' ? all : all.join(', ')]))
}

export function sentByCode(context: ScriptContext, model: Sdk.Request, habits: SendingHabits): Promise<CodeResponse> {
  return new Promise((resolve, reject) =>
    context.send(model, (error, response) => (error === null ? resolve(response!) : reject(error)), habits),
  )
}

/** Without the cookies of the user. Rejects for a status that is no success, with `response` in the error. */
export async function sendLikeAxios(context: ScriptContext, config: AxiosConfig): Promise<AxiosResponse> {
  const { method = 'GET', baseURL, params, auth, data, responseType } = config
  const { validateStatus = (status) => status >= 200 && status < 300 } = config
  let { url = '' } = config
  if (baseURL !== undefined && !URL.canParse(url)) url = `${baseURL.replace(/\/+$/, '')}/${url.replace(/^\/+/, '')}`
  const query =
    params instanceof URLSearchParams ? String(params) : queryOf(Object(params) as object, '[]', encodeParameter)
  if (query !== '') url += (url.includes('?') ? '&' : '?') + query
  const headers = {
    ...config.headers,
    ...(auth && { Authorization: basicValue(auth.username ?? '', auth.password ?? '') }),
  }
  const model = new sdk.Request({ url: '' } as never)
  writeLikeAxios(model, { method, url, headers, data })
  const received = await sentByCode(context, model, { hasCookies: false, follows: config.maxRedirects !== 0 })
  const text = (): string => received.text().replace(/^\uFEFF/, '')
  const response = {
    status: received.code,
    statusText: received.status,
    headers: axiosHeaders(received),
    data: responseType === 'arraybuffer' ? received.stream : responseType === 'text' ? text() : jsonOrText(text()),
  }
  const { status } = response
  if (validateStatus === null || validateStatus(status)) return response
  throw Object.assign(new Error(`Request failed with status code ${status}`), { response, status, isAxiosError: true })
}

type Send = (config: AxiosConfig) => Promise<AxiosResponse>

/** `require('axios')`. */
export function axiosOf(send: Send): object {
  const axios = (first: string | AxiosConfig, config?: AxiosConfig): ReturnType<Send> =>
    send(typeof first === 'string' ? { ...config, url: first } : first)
  const withoutBody = (method: string) => (url: string, config?: AxiosConfig) => send({ ...config, method, url })
  const withBody = (method: string) => (url: string, data?: unknown, config?: AxiosConfig) =>
    send({ ...config, method, url, data })
  return Object.assign(axios, {
    ...Object.fromEntries(['get', 'delete', 'head', 'options'].map((method) => [method, withoutBody(method)])),
    ...Object.fromEntries(['post', 'put', 'patch'].map((method) => [method, withBody(method)])),
    request: axios,
    default: axios,
    isAxiosError: (error: unknown) => (Object(error) as Fields)['isAxiosError'] === true,
  })
}
