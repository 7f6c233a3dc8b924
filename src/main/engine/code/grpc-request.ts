import { findHeader } from '../../../shared/task/request/header-name.ts'
import { FORBIDDEN_IN_VALUE, TOKEN } from '../request/http-syntax.ts'
import { originText, wireOf, type CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Pair, RequestParts } from './request-parts.ts'
import { refusePromise } from './variable-scopes.ts'

/** Code sees a gRPC call as a POST request: the body is its message as JSON, and the headers are its metadata. */

const SET_BY_GRPC = /^(?:content-type|te|grpc-.*)$/i
const EMPTY = Buffer.from('{}')

/** Other requests stay as they are. */
export function withJsonBody(request: CompiledRequest): CompiledRequest {
  const { method, path, headers, json } = request
  return json === undefined ? request : { ...request, body: json, wire: wireOf(method, path, headers, json) }
}

/**
 * Encodes a call. Throws if it cannot be sent.
 * @param built from {@link withJsonBody}. @param changed what code has made of it.
 */
export function encodedCall(built: CompiledRequest, changed: RequestParts | null): CompiledRequest {
  const { grpc, method, path } = built
  if (changed === null) return { ...built, body: grpc!.encode!(built.json!) }
  if (changed.method !== method || changed.url !== originText(built) + path)
    throw new Error('code cannot change the URL or the method of a gRPC call, because each method has its own messages')
  const json = changed.body?.mode === 'file' ? changed.body.bytes : EMPTY
  return { ...built, headers: metadataOf(changed, built), json, body: grpc!.encode!(json) }
}

function metadataOf({ headers, auth }: RequestParts, built: CompiledRequest): Pair[] {
  if (/^(?:awsv4|digest|ntlm)$/.test(auth?.type ?? ''))
    throw new Error(`a gRPC call cannot have authentication of the type ${auth!.type}`)
  const own = headers.filter(([name, value]) => name !== '' && !isImplied(name, value, built))
  for (const [name, value] of own) {
    refusePromise(value, `the header ${name}`)
    if (!TOKEN.test(name)) throw new Error(`${JSON.stringify(name)} is no valid name of a header`)
    if (FORBIDDEN_IN_VALUE.test(value))
      throw new Error(`the header ${name} contains a line break or a control character`)
    if (SET_BY_GRPC.test(name)) throw new Error(`code cannot change the header ${name} of a gRPC call`)
    if (/-bin$/i.test(name) && !/^[A-Za-z0-9+/]*={0,2}$/.test(value))
      throw new Error(`the header ${name} must be bytes, written as base64`)
  }
  const hasHost = findHeader(own, 'host') !== undefined
  const implied = built.headers.filter(([name]) => SET_BY_GRPC.test(name) || (!hasHost && /^host$/i.test(name)))
  return [...implied, ...own]
}

function isImplied(name: string, value: string, built: CompiledRequest): boolean {
  return SET_BY_GRPC.test(name) && findHeader(built.headers, name.toLowerCase()) === value
}
