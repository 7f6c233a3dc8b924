import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { inputError, problem, errorReason } from '../../../shared/errors.ts'
import type { AppError } from '../../../shared/errors.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { msg as holdMsg } from '../../../shared/messages/en/holds.ts'
import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { grpcStatusOf, isSecureUrl } from '../../../shared/task/protocol.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { hasVariables, variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import { decodeMessage } from '../../proto/decode-message.ts'
import { MessageError } from '../../proto/encode-scalar.ts'
import { PREFIX_BYTES } from '../../proto/grpc-prefix.ts'
import type { MessageType, Method } from '../../proto/schema.ts'
import { Schema, SchemaError } from '../../proto/schema.ts'
import { WireError } from '../../proto/wire.ts'
import type { CompiledRequest, GrpcCall, Pacing, RequestSource } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import { connectionOf } from './destination.ts'
import { CallEncoder, outlineOf } from './grpc-encoder.ts'
import { markVariables, RequestTemplate } from './request-template.ts'
import type { ValueSources } from './variables.ts'
import type { Workload } from '../../../shared/task/workload.ts'

const EMPTY = '{}'

type EncodingCall = GrpcCall & Required<Pick<GrpcCall, 'encode'>>

/**
 * Compiles a gRPC call. Its message is given as JSON. A constant message is encoded once; one with variables is encoded
 * in each iteration. Throws AppError `bad-input`, for example if the message does not match its type. Its variables are
 * left out of that check in a step, and if they need data files that are not open yet.
 * @param leftOut see `compileRequest`.
 */
export function compileGrpc(
  spec: Workload,
  sources: ValueSources,
  leftOut: readonly (string | null)[],
): CompiledRequest {
  const { schema, method } = methodOf(spec.request)
  const encoder = new CallEncoder(method, schema)
  const text = spec.request.message ?? EMPTY
  const marked = markVariables({ ...withoutMessage(spec.request), body: text }, spec.auth)
  const call: EncodingCall = {
    streams: method.streamsResponses,
    show: (message) => shown(message, method.output, schema),
    encode: (json) => encoded(json, encoder),
  }
  const pacing = pacingOf(spec, method)
  if (pacing !== null) call.pacing = pacing
  if (mayExceedDeadline(spec)) call.mayExceedDeadline = true
  const streamField = (['hold', 'expect'] as const).find((field) => spec.request[field] !== undefined)
  if (streamField !== undefined && !call.streams) {
    const message = holdMsg('hold.unary', { method: spec.request.url.split('/').at(-1)!, field: streamField })
    throw badInput(`request.${streamField}`, message, holdMsg('hint.remove'))
  }
  const json = Buffer.from(text, 'utf8')
  const constant = hasVariables(text) ? null : parsed(() => encoder.encode(json))
  if (marked === null) return { ...frameOf(spec, spec.request.headers), body: constant, json, grpc: call }
  for (const name of leftOut) if (name !== null) delete marked.request.headers[name]
  const frame = { ...frameOf(spec, marked.request.headers), json, grpc: call }
  const template = new RequestTemplate({ ...frame, body: Buffer.from(marked.request.body ?? '') }, marked, sources)
  const isKnown =
    sources.step === undefined &&
    variablesOf(text).every((one) => one.kind !== 'step' && (one.kind !== 'data' || sources.data.has(one.data)))
  if (constant === null) parsed(() => (isKnown ? encoder.encode(template.bodyFor(1)) : encoder.checkOutline(text)))
  const source = new GrpcSource({ ...frame, body: constant }, template)
  return { ...frame, body: constant ?? Buffer.alloc(PREFIX_BYTES), source }
}

/** Null if all messages are sent at once, and the request ends with them. Throws AppError `bad-input`. */
function pacingOf({ request, transport }: Workload, method: Method): Pacing | null {
  const { message = EMPTY, messagePause, expect = 'end', hold } = request
  const list = outlineOf(message)
  if (!method.streamsRequests) {
    // The JSON of these types can be a list.
    const isList = Array.isArray(list) && !/^\.?google\.protobuf\.(?:List)?Value$/.test(method.input.name)
    if (!isList && messagePause === undefined) return null
    const path = isList ? 'request.message' : 'request.messagePause'
    throw badInput(path, msg('grpc.oneMessage', { method: method.name }), msg('grpc.writeOne'))
  }
  const pauseMs = parseDuration(messagePause ?? '') ?? 0
  const totalMs = Array.isArray(list) ? pauseMs * (list.length - 1) : 0
  if (hold === undefined && totalMs >= parseDuration(transport.timeout)!) {
    const problem = msg('grpc.pausesTooLong', { time: formatDuration(totalMs), timeout: transport.timeout })
    throw badInput('request.messagePause', problem, msg('grpc.raiseTimeout'))
  }
  const staysOpen = hold !== undefined || expect !== 'end'
  return staysOpen || pauseMs > 0 ? { pauseMs, staysOpen } : null
}

function mayExceedDeadline({ checks }: Workload): boolean {
  const ofStatus = checks
    .map(parseCheck)
    .flatMap((one) => (one.ok && one.check.subject === 'grpc-status' ? one.check : []))
  const deadline = grpcStatusOf('DEADLINE_EXCEEDED')!
  return (
    ofStatus.length > 0 && ofStatus.every(({ operator, codes }) => codes.includes(deadline) === (operator !== '!='))
  )
}

/** The headers of a call, for reflection requests. */
export function metadataOf(spec: Workload, sources: ValueSources): CompiledRequest['headers'] {
  const marked = markVariables(withoutMessage(spec.request), spec.auth)
  if (marked === null) return frameOf(spec, spec.request.headers).headers
  const pattern = { ...frameOf(spec, marked.request.headers), body: null }
  return new RequestTemplate(pattern, marked, sources).headersFor(1)
}

function withoutMessage({ message: _message, ...request }: RequestSpec): RequestSpec {
  return request
}

/** Encodes the message of each iteration. */
class GrpcSource implements RequestSource {
  readonly #fixed: CompiledRequest & { grpc: EncodingCall }
  readonly #template: RequestTemplate

  /** @param fixed has a body only if the message is always the same. */
  constructor(fixed: CompiledRequest & { grpc: EncodingCall }, template: RequestTemplate) {
    this.#fixed = fixed
    this.#template = template
  }

  /** Throws LaneFailure `other` when the values do not form a valid message. */
  requestFor(n: number): CompiledRequest {
    const request = this.unsignedFor(n)
    request.body ??= this.#fixed.grpc.encode(request.json)
    return request
  }

  unsignedFor(n: number): CompiledRequest & { json: Buffer } {
    const json = this.#template.bodyFor(n)
    return { ...this.#fixed, headers: this.#template.headersFor(n), json }
  }

  isHead(): boolean {
    return false
  }

  payloadFor(n: number): Buffer {
    return this.requestFor(n).body!
  }

  textFor(): string {
    throw new TypeError('gRPC has no messages of HTTP/1.1')
  }
}

/** Encodes during the run. Throws LaneFailure `other`. */
function encoded(json: Buffer, encoder: CallEncoder): Buffer {
  try {
    return encoder.encode(json)
  } catch (error) {
    const reason = error instanceof MessageError ? placed(error) : errorReason(error)
    throw new LaneFailure('other', msg('grpc.messageInvalid', { reason }))
  }
}

function parsed<T>(make: () => T): T {
  try {
    return make()
  } catch (error) {
    if (!(error instanceof MessageError) && !(error instanceof SyntaxError)) throw error
    throw error instanceof MessageError
      ? badInput('request.message', placed(error), messageOfField(error, 'hint') ?? '')
      : badInput('request.message', msg('message.notJson', { reason: error.message }), msg('grpc.checkVariables'))
  }
}

/** The text of the error, prefixed with the path of the wrong value in the gRPC message. */
function placed(error: MessageError): Text {
  const problem = messageOfField(error, 'message')
  return error.path === '' ? problem : msg('text.placed', { place: error.path, problem })
}

function shown(message: Buffer, type: MessageType, schema: Schema): Buffer {
  try {
    return Buffer.from(JSON.stringify(decodeMessage(message, type, schema)), 'utf8')
  } catch (error) {
    if (error instanceof WireError || error instanceof RangeError)
      throw new LaneFailure('protocol', msg('grpc.responseInvalid', { type: type.name, reason: error.message }))
    throw error
  }
}

/** Finds the method that a task calls, and the schema of its messages. Throws AppError `bad-input`. */
function methodOf({ url, descriptor }: Pick<RequestSpec, 'url' | 'descriptor'>): { schema: Schema; method: Method } {
  if (descriptor === undefined) throw badInput('request.descriptor', msg('grpc.protoMissing'), msg('grpc.giveProto'))
  const [, service = '', name = ''] = new URL(url).pathname.split('/')
  try {
    const schema = schemaOf(descriptor)
    const method = schema.method(service, name)
    return { schema, method }
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    if (error.sought === '')
      throw badInput('request.descriptor', messageOfField(error, 'message'), msg('grpc.giveWholeProto'))
    throw badInput('request.url', messageOfField(error, 'message'), didYouMean(error.sought, [...error.known]))
  }
}

let lastSchema: { descriptor: string; schema: Schema } | undefined

/** The steps of a task mostly have the same descriptor, so they share what was read from it. */
function schemaOf(descriptor: string): Schema {
  if (lastSchema?.descriptor !== descriptor)
    lastSchema = { descriptor, schema: new Schema(Buffer.from(descriptor, 'base64')) }
  return lastSchema.schema
}

function badInput(path: string, message: Text, hint: Text): AppError {
  return inputError([problem(path, message, hint)])
}

/** Builds a gRPC request without its message. @param metadata the headers, with marks in place of variables. */
export function frameOf(spec: Workload, metadata: RequestSpec['headers']): Omit<CompiledRequest, 'body'> {
  const url = new URL(spec.request.url)
  const secure = isSecureUrl(url.href)
  const host = urlHost(url)
  const port = url.port === '' ? 443 : Number(url.port)
  return {
    secure,
    host,
    port,
    method: 'POST',
    path: url.pathname,
    headers: headersOf(spec, metadata, url),
    wire: Buffer.alloc(0),
    ...connectionOf(spec, secure, host, port),
    // For the HTTP requests that the code of the step sends.
    ...(spec.transport.followAsGet === true && { followAsGet: true }),
    ...(spec.transport.rewriteCookies && { rewriteCookies: spec.transport.rewriteCookies }),
    http2: true,
    message: null,
  }
}

/**
 * Returns the headers in the order that the protocol specifies (github.com/grpc/grpc, doc/PROTOCOL-HTTP2.md).
 * `grpc-timeout` is the task's timeout. A call that is held has no deadline.
 */
function headersOf(
  { transport, request }: Workload,
  metadata: RequestSpec['headers'],
  { host }: URL,
): CompiledRequest['headers'] {
  const own = Object.entries(metadata).flatMap(([name, value]) =>
    [value].flat().map((one): [string, string] => [name, one]),
  )
  const given = new Set(own.map(([name]) => name.toLowerCase()))
  if (request.hold !== undefined) given.add('grpc-timeout')
  const implied: [string, string][] = [
    ['host', host],
    ['te', 'trailers'],
    ['grpc-timeout', `${parseDuration(transport.timeout) ?? 10_000}m`],
    ['content-type', 'application/grpc'],
    ['grpc-accept-encoding', 'identity'],
    ['user-agent', 'stampede'],
  ]
  return [...implied.filter(([name]) => !given.has(name)), ...own]
}
