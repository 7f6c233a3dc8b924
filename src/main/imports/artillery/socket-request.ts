import type { RequestSpec } from '../../../shared/task/task.ts'
import { text, writtenOf } from '../common/foreign.ts'
import { callHeaders, callRequest, callUrl, type RequestSource } from './request.ts'
import { socketActionOf, type SocketAction } from './socket-flow.ts'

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
  notes.skip(`${call.place}: data`, 'check')
  return { socketio }
}
