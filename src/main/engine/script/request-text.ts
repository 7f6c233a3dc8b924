import { msg } from '../../../shared/messages/en/engine.ts'
import type { ScriptRequest } from '../../script/host.ts'
import { BODY_EXPECTED, FORBIDDEN_IN_VALUE, TOKEN } from '../request/http-syntax.ts'
import { binary } from '../request/variable-places.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Failure } from '../transport/common/failure.ts'

/** What all requests to a target have in common. */
export interface RequestTarget {
  /** Value of the Host header. */
  authority: string
  keepAlive: boolean
}

/** Headers as they are sent over HTTP/1.1. */
export interface HeaderText {
  /**
   * Set if the headers are invalid; the other fields are then meaningless. The lanes do not validate headers
   * themselves.
   */
  flaw: Failure | null
  /** Null if the script has not set it. */
  host: string | null
  /** All other fields, except those that describe the length of the body. */
  fields: string
}

/** Most requests of a script have the same list of headers, so the last one is stored. */
let last: { headers: ScriptRequest['headers']; text: HeaderText } = {
  headers: [],
  text: { flaw: null, host: null, fields: '' },
}

/** Serialises and validates headers. The result is cached, so the list must not be changed afterwards. */
export function textOfHeaders(headers: ScriptRequest['headers']): HeaderText {
  if (headers !== last.headers) last = { headers, text: writtenHeaders(headers) }
  return last.text
}

function writtenHeaders(headers: ScriptRequest['headers']): HeaderText {
  const text: HeaderText = { flaw: null, host: null, fields: '' }
  for (const [name, value] of headers) {
    if (!TOKEN.test(name))
      text.flaw ??= { kind: 'other', message: msg('template.headerNameInvalid', { name: JSON.stringify(name) }) }
    if (FORBIDDEN_IN_VALUE.test(value))
      text.flaw ??= { kind: 'other', message: msg('template.headerControl', { name }) }
    if (isHost(name)) text.host = binary(value)
    else if (!describesLength(name)) text.fields += binary(`${name}: ${value}\r\n`)
  }
  return text
}

/** Why a method cannot be sent, or null. */
export function flawOfMethod(method: string): Failure | null {
  return TOKEN.test(method) ? null : { kind: 'other', message: msg('template.methodInvalid', { method }) }
}

/** The HTTP/1.1 message as binary text, one character per byte. */
export function textOfRequest(
  request: ScriptRequest,
  { host, fields }: HeaderText,
  path: string,
  { authority, keepAlive }: RequestTarget,
): string {
  const { method } = request
  const body = bodyText(request)
  const length = body !== '' || BODY_EXPECTED.has(method) ? `Content-Length: ${body.length}\r\n` : ''
  const close = keepAlive ? '' : 'Connection: close\r\n'
  return `${method} ${path} HTTP/1.1\r\nHost: ${host ?? authority}\r\n${fields}${length}${close}\r\n${body}`
}

/**
 * The request in parts, for lanes that encode it themselves, such as HTTP/2. They do not read `wire`, so it is not built.
 * @param to describes the target.
 */
export function compiledOf(
  request: ScriptRequest,
  path: string,
  target: RequestTarget,
  to: CompiledRequest,
): CompiledRequest {
  const { method } = request
  const body = bodyBytes(request)
  const host = request.headers.find(([name]) => isHost(name))?.[1] ?? target.authority
  const headers: CompiledRequest['headers'] = [
    ['Host', host],
    ...request.headers.filter(([name]) => !isHost(name) && !describesLength(name)),
  ]
  if (body !== null || BODY_EXPECTED.has(method)) headers.push(['Content-Length', String(body?.length ?? 0)])
  if (!target.keepAlive) headers.push(['Connection', 'close'])
  return { ...to, method, path, headers, body }
}

function bodyText({ body }: ScriptRequest): string {
  if (body === null) return ''
  return typeof body === 'string' ? binary(body) : bytesOf(body).toString('latin1')
}

function bodyBytes({ body }: ScriptRequest): Buffer | null {
  if (body === null) return null
  return typeof body === 'string' ? Buffer.from(body, 'utf8') : bytesOf(body)
}

function bytesOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

function isHost(name: string): boolean {
  return name.length === 4 && name.toLowerCase() === 'host'
}

/** These headers of a script are ignored, because the length is computed from the body. */
function describesLength(name: string): boolean {
  return (
    (name.length === 14 && name.toLowerCase() === 'content-length') ||
    (name.length === 17 && name.toLowerCase() === 'transfer-encoding')
  )
}
