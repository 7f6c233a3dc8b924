import { parse, stringify, type ParsedUrlQueryInput } from 'node:querystring'
import type * as Sdk from 'postman-collection'
import { withTemplatesFilled, type Fields, type TemplateValues } from './templates.ts'
import { partsOfRequest, postmanRequest, type Pair, type RequestParts } from '../request-parts.ts'
import { bytesIn } from '../sent-values.ts'

/** Converts between `pm.request` and the `requestParams` and responses that Artillery gives to hooks. */

/** What a step cannot say about the request in the script. */
export interface RequestForm {
  /** The body is `json`. */
  json?: boolean
  /** The query is `qs`. */
  qs?: boolean
  /** The fields of `qs` and `form` that are numbers or booleans. */
  typed?: string[]
  /** Further settings, such as `name`. */
  params?: Fields
}

export interface RequestParams extends Fields {
  url: string
  method: string
  headers?: Fields
}

const JSON_TYPE = 'application/json'

/** Returns the request as the script has written it, with its templates. */
export function writtenParams(request: Sdk.Request, { json, qs, typed = [], params }: RequestForm): RequestParams {
  const { mode, formdata } = (request.body ?? {}) as { mode?: string; formdata?: { all(): Fields[] } }
  const { method, url, headers, body, auth } = partsOfRequest(request)
  const [address = '', query = ''] = qs === true ? url.split(/\?(.*)/s) : [url]
  const withTypes = (fields: Fields): Fields =>
    Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [name, typed.includes(name) ? parsedField(value) : value]),
    )
  const own = headers.filter(([name, value]) => json !== true || !/^content-type$/i.test(name) || value !== JSON_TYPE)
  const written: RequestParams = { ...params, method, url: address }
  if (own.length > 0) written.headers = fieldsOf(own)
  if (qs === true) written['qs'] = withTypes(parse(query))
  if (body?.mode === 'raw') written[json === true ? 'json' : 'body'] = json === true ? JSON.parse(body.raw) : body.raw
  if (body?.mode === 'urlencoded') written['form'] = withTypes(fieldsOf(body.fields))
  if (mode === 'formdata')
    written['formData'] = fieldsOf(formdata!.all().map((part) => [String(part['key']), formPartOf(part)]))
  if (auth?.type === 'basic') written['auth'] = { user: auth.values['username'], pass: auth.values['password'] }
  return written
}

function parsedField(value: unknown): unknown {
  return /^(?:true|false|-?\d+(?:\.\d+)?)$/.test(String(value)) ? JSON.parse(String(value)) : value
}

function formPartOf({ type, src, value, contentType }: Fields): unknown {
  if (type === 'file') return { fromFile: src }
  return contentType === undefined ? value : { value, contentType }
}

/** A repeated name gets a list. */
function fieldsOf(pairs: readonly (readonly [string, unknown])[]): Fields {
  const grouped = [...Map.groupBy(pairs, ([name]) => name)]
  return Object.fromEntries(
    grouped.map(([name, all]) => [name, all.length === 1 ? all[0]![1] : all.map(([, one]) => one)]),
  )
}

/**
 * Fills in the templates of `params`, as hooks have left them, so that later hooks see what was sent. As in Artillery, a
 * hook can replace but not remove the headers of `written`, and can only change its `qs` in place.
 */
export function fillParams(
  params: RequestParams,
  written: RequestParams,
  context: TemplateValues,
  target: string,
): void {
  const filled = (value: unknown): unknown => withTemplatesFilled(value, context)
  if (params['json']) {
    params['json'] = filled(params['json'])
    delete params['body']
  } else if (params['body']) params['body'] = filled(params['body'])
  if (context.vars['$loopElement']) context.vars['$loopElement'] = filled(context.vars['$loopElement'])
  const url = String(filled(filled(params['uri'] || params.url)))
  params.url = url.startsWith('/') ? target + url : url
  if (written['qs']) params['searchParams'] = stringify(filled(written['qs']) as ParsedUrlQueryInput)
  for (const name of ['form', 'formData']) if (written[name]) params[name] = filled(params[name] ?? {})
  for (const name of ['name', 'auth', 'cookie']) if (params[name]) params[name] = filled(params[name])
  const headers = [written.headers, params.headers].flatMap((one) => Object.entries(one ?? {}))
  params.headers = Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), filled(value)]))
}

/** Replaces the parts of `pm.request`. @param cookies those that hooks have set for the user. */
export function writeParams(request: Sdk.Request, params: RequestParams, hasParts: boolean, cookies: Fields): void {
  const url = URL.parse(params.url)
  if (url === null) throw new Error(`Invalid URL - ${params.url.replace(/[?#].*|(?<=\/\/)[^/]*@/gs, '')}`)
  if (params['searchParams']) url.search = new URLSearchParams(params['searchParams'] as string).toString()
  // An empty query loses its question mark.
  if (url.search === '') url.search = ''
  const headers = { ...params.headers }
  const cookie = [(headers['cookie'] ?? []) as string[], Object.entries(cookies).map((pair) => pair.join('='))].flat()
  if (cookie.length > 0) headers['cookie'] = cookie.join('; ')
  const { user = params['username'], pass = params['password'] } = (params['auth'] ?? {}) as Fields
  if (user || pass) headers['authorization'] = `Basic ${Buffer.from([user, pass].join(':')).toString('base64')}`
  const content = hasParts ? null : contentOf(params)
  if (content?.type !== undefined) headers['content-type'] ??= content.type
  const pairs = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined ? [] : [value].flat().map((one): Pair => [name, String(one as string)]),
  )
  const parts: RequestParts = { method: params.method, url: url.href, headers: pairs, body: null, auth: null }
  const { method, url: address, headers: list } = postmanRequest(parts)
  const body = hasParts ? { mode: 'formdata', formdata: formParts(params['formData'] as Fields) } : null
  // Authentication of the task, which the script does not know, stays.
  Object.assign(request, { method, url: address, headers: list, body }, 'auth' in params && { auth: null })
  // As bytes, the body gets no content type, and no variable of Postman is replaced in it.
  if (content !== null) request.update({ body: { mode: 'raw', raw: content.bytes } } as never)
}

function contentOf({ json, form, body }: RequestParams): { bytes: Buffer; type?: string } | null {
  if (body !== undefined) {
    const bytes = typeof body === 'string' ? Buffer.from(body) : bytesIn(body)
    if (bytes !== undefined) return { bytes }
    throw new TypeError('The body of a request must be a text or a Buffer. Use json for an object.')
  }
  if (form !== undefined)
    return {
      bytes: Buffer.from(new URLSearchParams(form as string).toString()),
      type: 'application/x-www-form-urlencoded',
    }
  return json === undefined ? null : { bytes: Buffer.from(JSON.stringify(json)), type: JSON_TYPE }
}

function formParts(fields: Fields): object[] {
  return Object.entries(fields).flatMap(([key, values]) =>
    [values].flat().map((one) => {
      const { fromFile, contentType, value = one } = (one?.constructor === Object ? one : {}) as Fields
      if (typeof value === 'object' && fromFile === undefined)
        throw new TypeError(`A hook can only add a text to formData, not the value of ${key}.`)
      return fromFile === undefined ? { key, value: String(value), contentType } : { key, type: 'file', src: fromFile }
    }),
  )
}

/** Node keeps only the first of these. */
const SINGLE_HEADER = /^(?:age|content-length|content-type|etag|expires|last-modified|location|retry-after|server)$/

/** The response as Node gives it. Its parts are only built if a hook reads them. */
export function hookResponse(response: Sdk.Response, url: string): Fields {
  const headers = (): Fields => {
    const all = Map.groupBy(response.headers.all() as { key: string; value: string }[], ({ key }) => key.toLowerCase())
    return Object.fromEntries(
      [...all].map(([name, list]) => {
        const values = list.map(({ value }) => value)
        return [name, name === 'set-cookie' ? values : SINGLE_HEADER.test(name) ? values[0] : values.join(', ')]
      }),
    )
  }
  const lazy: Record<string, () => unknown> = {
    statusCode: () => response.code,
    statusMessage: () => response.status,
    headers,
    body: () => response.text(),
  }
  const given: Fields = { url, timings: { phases: { total: response.responseTime } } }
  for (const [name, make] of Object.entries(lazy)) {
    const set = (value: unknown): unknown =>
      Object.defineProperty(given, name, { value, writable: true, enumerable: true })[name]
    Object.defineProperty(given, name, { get: () => set(make()), set, enumerable: true, configurable: true })
  }
  return given
}
