import { mimeTypeOf } from '../../../shared/task/request/file-type.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { formOf, multipartSpecs, type TextPart } from '../common/bodies.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { member, moveUrl, percentEncoded, record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import type { ImportNotes } from '../common/notes.ts'
import { inUrl, type Part } from '../common/template-parts.ts'
import { partOf, type Call } from './flow.ts'
import { socketActionOf, type SocketAction } from './socket-flow.ts'
import type { IsKnown, RequestValues } from './values.ts'

/** A request of a test script, with the defaults of the script. */

const NO_HOST = 'http://127.0.0.1:8080'
const IN_URL = new Set(['GET', 'HEAD'])

export interface RequestSource {
  call: Call
  config: Foreign
  values: RequestValues
  notes: ImportNotes
  files: FilesBeside
  /** Base URL instead of that in the script. */
  server: string | undefined
  isKnown: IsKnown
}

function callRequest(source: RequestSource): RequestSpec {
  const { call } = source
  const headers = callHeaders(source)
  const body = bodyOf(source, headers)
  if (call.request['gzip'] === false) headers.addDefault('Accept-Encoding', 'identity')
  return { method: call.method, url: `${callUrl(source)}`, headers: headers.toRecord(), ...body }
}

export function callUrl(source: Omit<RequestSource, 'files'>): string {
  const { call, values, isKnown, server } = source
  const whole = (text(call.request['url'] ?? call.request['uri']) ?? '').trim().replace(/#[^{}]*$/s, '')
  const isHttp = call.method !== 'WS'
  // `qs` replaces the query of the URL, and an empty one loses its question mark.
  const isReplaced = isHttp && Object.keys(record(call.request['qs'])).length > 0
  const written = whole.replace(isReplaced ? /\?.*/s : /(?<=^[^?]*)\?$/, '')
  const parts = withFixedStart(values.parts(written, isKnown))
  const [first = ''] = parts
  const query = queryOf(source, written.includes('?'))
  if (typeof first === 'object') {
    // A path, or a link from an earlier response, which leads to the same server.
    const isLink = /^(?!env\.)\w+\./.test(first.variable)
    const rest = isLink
      ? [`{{raw ${first.variable}}}`, inUrl(parts.slice(1))]
      : [inUrl(parts.slice(1)).replace(/^\//, '')]
    return `${isLink ? baseOf(source) : hostOf(source, written)}/${rest.join('')}${query}`
  }
  const [, base, path = ''] = /^((?:http|ws)s?:\/\/[^/?#]*)([^]*)$/i.exec(first) ?? []
  // Artillery joins the target and the path as they are, even if that gives two slashes.
  const endsWithSlash = isHttp && server === undefined && values.fixed('{{ target }}')?.endsWith('/') === true
  if (base === undefined)
    return `${baseOf(source)}${first.startsWith('/') && !endsWithSlash ? '' : '/'}${inUrl(parts)}${query}`
  return moveUrl(`${base}${inUrl([path, ...parts.slice(1)])}${query}`, server)
}

/** Inserts fixed values at the start, because a host cannot contain variables: `{{ api }}/orders`. */
function withFixedStart(parts: readonly Part[]): Part[] {
  const end = parts.findIndex((part) => typeof part === 'object' && part.value === undefined)
  const fixed = parts.slice(0, end === -1 ? parts.length : end)
  const start = fixed.map((part) => (typeof part === 'string' ? part : part.value)).join('')
  const isHost =
    typeof parts[0] === 'object' ||
    (/^(?:http|ws)s?:\/\//i.test(start) && !/^(?:http|ws)s?:\/\/[^/]*\//i.test(parts[0] ?? ''))
  return isHost && fixed.length > 0 ? [start, ...parts.slice(fixed.length)] : [...parts]
}

/** The target of the script, without a slash at its end. */
export function baseOf(source: Pick<RequestSource, 'config' | 'server' | 'values' | 'notes'>): string {
  const { config, server, values } = source
  if (server !== undefined) return server.replace(/\/+$/, '')
  const written = text(config['target']) ?? ''
  const target = values.fixed(written)?.trim() ?? ''
  const url = /^[\w.-]+(?::\d+)?(?:\/|$)/.test(target) && /[.:]|^localhost/.test(target) ? `http://${target}` : target
  return /^(?:http|ws)s?:\/\//i.test(url) && URL.canParse(url)
    ? url.replace(/[?#].*$|\/+$/gs, '')
    : hostOf(source, written)
}

/** Returns a substitute for a host that is missing or only known during the run. */
function hostOf({ server, notes }: Pick<RequestSource, 'server' | 'notes'>, written: string): string {
  if (server !== undefined) return server.replace(/\/+$/, '')
  notes.skip(written || 'target', 'no-host', { server: NO_HOST })
  return NO_HOST
}

function queryOf({ call, values, isKnown }: Omit<RequestSource, 'files'>, hasQuery: boolean): string {
  const encoded = (written: string): string =>
    values
      .parts(written, isKnown)
      .map((part) => (typeof part === 'string' ? literally(percentEncoded(part)) : `{{${part.variable}}}`))
      .join('')
  const pairs = Object.entries(record(call.request['qs'])).flatMap(([name, value]) =>
    [value].flat().map((one) => `${encoded(name)}=${encoded(text(one) ?? '')}`),
  )
  return pairs.length === 0 ? '' : `${hasQuery ? '&' : '?'}${pairs.join('&')}`
}

/** The headers of the request replace those of the script. */
function callHeaders({ call, config, values, notes, isKnown }: RequestSource): ImportHeaders {
  const headers = new ImportHeaders(notes)
  const defaults = [member(config['http'], 'defaults'), config['defaults']].map(record)
  const common = defaults.map((one) => record(one['headers'])).find((one) => Object.keys(one).length > 0) ?? {}
  const own = record(call.request['headers'])
  const replaced = new Set(Object.keys(own).map((name) => name.toLowerCase()))
  for (const [name, value] of [
    ...Object.entries(common).filter(([name, value]) => {
      if (replaced.has(name.toLowerCase())) return false
      const isLater = values.isLater(text(value) ?? '', isKnown)
      if (isLater) notes.skip(`${call.place}: ${name}`, 'later-value')
      return !isLater
    }),
    ...Object.entries(own),
  ])
    headers.addIfSound(name, values.template(text(value) ?? '', isKnown).trim())
  const cookies = { ...record(defaults.find((one) => one['cookie'] !== undefined)?.['cookie']), ...call.cookies }
  for (const [name, value] of Object.entries(cookies))
    headers.addIfSound('Cookie', `${name}=${values.template(text(value) ?? '', isKnown)}`)
  return headers
}

type Sent = Pick<RequestSpec, 'body' | 'form' | 'multipart'>

function bodyOf(source: RequestSource, headers: ImportHeaders): Sent {
  const { call, values, isKnown } = source
  const { json, form, formData, body } = call.request
  // Scripts set an empty object so that a function can fill it.
  const isEmpty = IN_URL.has(call.method) && JSON.stringify(json) === '{}'
  if (json !== undefined && json !== null && !isEmpty) {
    headers.addDefault('Content-Type', 'application/json')
    return { body: values.json(json, isKnown) }
  }
  if (formData !== undefined) return multipartOf(source, headers)
  if (form !== undefined) {
    const fields = Object.entries(record(form)).flatMap(([name, value]) =>
      [value].flat().map((one): [string, string] => [name, values.template(writtenOf(one), isKnown)]),
    )
    const read = formOf(fields)
    if (read === null) source.notes.skip({ ...partOf(call, 'form'), gap: 'write' }, 'unsupported')
    else if (/^application\/x-www-form-urlencoded\s*$/i.test(headers.get('Content-Type'))) headers.drop('Content-Type')
    return read === null ? {} : { form: read }
  }
  if (body === undefined || body === null || body === '') return {}
  return { body: typeof body === 'object' ? values.json(body, isKnown) : values.template(writtenOf(body), isKnown) }
}

function multipartOf({ call, values, isKnown, files, notes }: RequestSource, headers: ImportHeaders): Sent {
  const parts = Object.entries(record(call.request['formData'])).flatMap(([name, value]) =>
    [value].flat().map((one): TextPart & { file?: Buffer } => {
      const { fromFile, contentType, value: inner } = record(one)
      const type = text(contentType)
      if (fromFile === undefined)
        return {
          name,
          value: values.template(writtenOf(typeof one === 'object' && inner !== undefined ? inner : one), isKnown),
          ...(type === undefined ? {} : { contentType: type }),
        }
      const written = text(fromFile) ?? ''
      const path = values.fixed(written) ?? ''
      if (path === '') notes.skip(partOf(call, written), 'file-part')
      const fileType = type ?? mimeTypeOf(path)
      return {
        name,
        value: '',
        filename: path.replace(/^.*[\\/]/s, ''),
        file: (path === '' ? null : files.upload(path.replace(/^(?:\.\/)+/, ''), call.place)) ?? Buffer.alloc(0),
        ...(fileType ? { contentType: fileType } : {}),
      }
    }),
  )
  headers.drop('Content-Type')
  const multipart = multipartSpecs(parts)
  if (multipart === null) notes.skip({ ...partOf(call, 'formData'), gap: 'write' }, 'unsupported')
  return multipart === null ? {} : { multipart }
}

/** The request of a step of any engine. */
export function stepRequestOf(source: RequestSource): RequestSpec {
  const action = socketActionOf(source.call)
  return action === null ? callRequest(source) : socketRequestOf(source, action)
}

/** The request of a step of the engines `ws` and `socketio`. */
function socketRequestOf(source: RequestSource, action: SocketAction): RequestSpec {
  const { call, values, isKnown } = source
  const { kind, waits, io } = action
  const address = callUrl(source).replace(/^http/i, 'ws')
  const [, origin = '', path = '', query = ''] = /^(\w+:\/\/[^/?]*)([^?]*)(.*)$/s.exec(address) ?? []
  const ownPath = io === undefined ? path : values.template(text(io.path) ?? '/', isKnown)
  const request = {
    method: 'GET',
    url: `${origin}${ownPath}${kind === 'connect' ? query : ''}`,
    // The default headers of the script are only for HTTP.
    headers: kind === 'connect' ? callHeaders({ ...source, config: {} }).toRecord() : {},
  }
  if (kind === 'close') return { ...request, close: true }
  if (io !== undefined) return { ...request, ...eventOf(source, action, path.replace(/\/$/, '')) }
  const { json } = call.request
  if (json === undefined) return kind === 'connect' ? request : { ...request, expect: 'any' }
  const send = typeof json === 'object' ? values.json(json, isKnown) : values.template(writtenOf(json), isKnown)
  return { ...request, send, ...(waits === true ? {} : { expect: 'none' }) }
}

/** @param prefix the path of the target, which the client of Socket.IO reads as a namespace. */
function eventOf(source: RequestSource, { waits, io }: SocketAction, prefix: string): Partial<RequestSpec> {
  const { call, values, notes, isKnown } = source
  const { auth, namespace, on, data } = io!
  const { json } = call.request
  const event = text(on)
  const socketio = {
    namespace: `${prefix}${values.template(text(namespace) ?? '', isKnown)}`.replace(/^\/*/, '/'),
    ...(auth === undefined ? {} : { auth: values.json(auth, isKnown) }),
    ...(json === undefined ? {} : { emit: values.json(json, isKnown) }),
    ...(event === undefined ? {} : { on: values.fixed(event) ?? event }),
    ...(waits === true && event === undefined ? { ack: true } : {}),
  }
  if (data === undefined) return { socketio }
  if (event !== undefined && typeof data === 'string') {
    const wanted = values.template(JSON.stringify(data).slice(1, -1), isKnown)
    return { socketio, expect: `contains ${JSON.stringify(wanted)}` }
  }
  notes.skip(partOf(call, 'data'), 'check')
  return { socketio }
}
