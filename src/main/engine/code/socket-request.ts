import { jsonIfValid } from '../../../shared/if-valid.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import { originText, type CompiledMessage, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { escapedTarget, type LiveRequest } from './live-request.ts'
import { refuseBadHeader, type RequestParts } from './request-parts.ts'

/** Code sees a WebSocket step as the request of its handshake, with its message as the body. */

/** @param built with its message as the body. */
export function withHandshake(built: CompiledRequest, changed: RequestParts | null): CompiledRequest {
  if (changed === null) return { ...built, body: null }
  const url = changed.url.replace(/^ws/i, 'http').split('#', 1)[0]!
  const origin = originText(built)
  if (changed.method !== built.method || !url.startsWith(`${origin}/`))
    throw new Error('code cannot change the server or the method of a WebSocket')
  if (/^(?:awsv4|digest|ntlm)$/.test(changed.auth?.type ?? ''))
    throw new Error(`code cannot give a WebSocket authentication of the type ${changed.auth!.type}`)
  // A message has no type.
  const isOfBody = (name: string): boolean => /^content-type$/i.test(name) && !findHeader(built.headers, 'content-type')
  const headers = changed.headers.filter(([name]) => name !== '' && !isOfBody(name))
  for (const [name, value] of headers) refuseBadHeader(name, value)
  if (findHeader(headers, 'host') === undefined) headers.unshift(['Host', findHeader(built.headers, 'host')!])
  const request = { ...built, path: escapedTarget(url.slice(origin.length)), headers, body: null }
  return findHeader(headers, 'authorization') === undefined ? request : { ...request, signer: undefined }
}

/** The message that code has made: a text one of a text, and a binary one of bytes. Null if it is that of the step. */
export function messageOfCode(built: CompiledRequest, live: LiveRequest, isEvent: boolean): CompiledMessage | null {
  if (!live.asked().includes('body')) return null
  const { message, body } = built
  const content = live.body?.content('') ?? null
  const payload = content?.bytes ?? (body && Buffer.alloc(0))
  const binary = content === null ? message!.binary : content.contentType === null
  if (payload === null || (body?.equals(payload) === true && binary === message!.binary)) return null
  const event = isEvent ? jsonIfValid(payload.toString()) : null
  if (isEvent && !(Array.isArray(event) && typeof event[0] === 'string'))
    throw new Error('the body of a Socket.IO step must be a JSON list with the name of the event and its arguments')
  return { ...message!, payload, binary }
}
