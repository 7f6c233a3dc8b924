import { msg } from '../../../shared/messages/en/engine.ts'
import { checksOf } from '../../../shared/task/expressions/check.ts'
import { failingRpcErrors } from '../../../shared/task/expressions/json-rpc.ts'
import { AppError, problem, inputError, type Problem } from '../../../shared/errors.ts'
import { mapExpectationTexts, parseExpectation } from '../../../shared/task/expressions/expect.ts'
import { protocolOf, isSecureUrl } from '../../../shared/task/protocol.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { isChallengeAuth } from '../../../shared/task/request/auth-texts.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import { expectationOf } from '../../../shared/task/steps/socket-steps.ts'
import {
  basicOf,
  wireOf,
  type CompiledMessage,
  type CompiledRequest,
  type StreamPlan,
} from '../transport/common/compiled-request.ts'
import { compilePattern } from '../transport/common/pattern.ts'
import { soughtOf, type Expected } from '../transport/common/sought.ts'
import { compileLogin } from './challenge-login.ts'
import { compileHeartbeat } from './compile-heartbeat.ts'
import { connectionOf } from './destination.ts'
import { withDrawn } from './drawn-values.ts'
import { compileGrpc } from './grpc-call.ts'
import { BODY_EXPECTED, FORBIDDEN_IN_VALUE, TOKEN } from './http-syntax.ts'
import { requestBodyOf, type RequestBody } from './request-body.ts'
import { markVariables, RequestTemplate } from './request-template.ts'
import { withAwsSignature } from './signed-request.ts'
import type { ValueSources } from './variables.ts'
import { sentLength } from '../transport/common/upload.ts'
import type { BeatingRequest } from '../transport/websocket/heartbeat.ts'
import type { SocketRequest } from '../transport/websocket/socket-io-session.ts'
import { compileWithValues } from './expression-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

type Header = [name: string, value: string]

/**
 * Compiles the request that a run sends repeatedly. If it has variables that change between iterations, the result is a
 * template. The spec must come from parseTaskSpec. As a safeguard, values that could break the framing of a request are
 * checked again here. Throws AppError `bad-input` with all problems.
 * @param seed of random values: the same on every node.
 * @param leftOut names of headers with variables. The other variables have the same values as with these headers.
 */
export function compileRequest(
  spec: Workload,
  {
    seed = 0,
    data = new Map(),
    token = () => '',
    step,
    changing,
    seedNumber,
    uuid,
    now,
  }: Partial<Pick<ValueSources, 'seed' | 'data' | 'token' | 'step' | 'changing' | 'seedNumber' | 'uuid' | 'now'>> = {},
  leftOut: readonly (string | null)[] = [],
): CompiledRequest {
  const sources = withDrawn(spec, {
    vars: spec.vars ?? {},
    env: spec.env ?? {},
    seed,
    data,
    token,
    changing,
    ...(step === undefined ? {} : { step }),
    ...(seedNumber === undefined ? {} : { seedNumber }),
    ...(uuid === undefined ? {} : { uuid }),
    ...(now === undefined ? {} : { now }),
  })
  if (protocolOf(spec.request.url) === 'grpc')
    return { ...compileGrpc(spec, sources, leftOut), ...streamOf(spec, sources) }
  const compile = (request: RequestSpec): CompiledRequest => compileTemplate({ ...spec, request }, sources, leftOut)
  return spec.request.socketio === undefined
    ? withHeartbeat(spec.request, compile)
    : compileSocketIo(spec.request, compile)
}

function compileTemplate(spec: Workload, sources: ValueSources, leftOut: readonly (string | null)[]): CompiledRequest {
  const request = compileUnsigned(spec, sources, leftOut)
  const { auth } = spec
  return auth?.type === 'aws' && findHeader(request.headers, 'authorization') === undefined
    ? withAwsSignature(request, auth, sources)
    : request
}

function compileUnsigned(spec: Workload, sources: ValueSources, leftOut: readonly (string | null)[]): CompiledRequest {
  const marked = markVariables(spec.request, spec.auth, spec.data)
  if (marked === null) return compileFixed(spec, sources)
  for (const name of leftOut) if (name !== null) delete marked.request.headers[name]
  const login = compileLogin(spec.auth, marked.request, sources)
  const fixed = { ...compileFixed({ ...spec, request: marked.request }, sources), ...(login && { login }) }
  return marked.variables.length === 0 ? fixed : { ...fixed, source: new RequestTemplate(fixed, marked, sources) }
}

function compileFixed(spec: Workload, sources: ValueSources): CompiledRequest {
  const fixed = protocolOf(spec.request.url) === 'tcp' ? compileTcp(spec) : compileHttp(spec, sources.seed)
  return fixed.message === null
    ? { ...fixed, ...streamOf(spec, sources) }
    : { ...fixed, message: withExpectedValues(fixed.message, sources) }
}

/** Compiles an HTTP request, or the upgrade request of a WebSocket. */
function compileHttp(spec: Workload, seed: number): CompiledRequest {
  const url = targetOf(spec)
  const content = requestBodyOf(spec.request, seed)
  const body = content?.bytes ?? null
  const headers = headersOf(spec, url, content)
  const problems = [...problemsOf(spec, headers, body), ...proxyProblems(spec.transport.proxy)]
  if (problems.length > 0) throw inputError([problems[0]!, ...problems.slice(1)])
  const { method } = spec.request
  const path = pathOf(url)
  const secure = isSecureUrl(url.href)
  const host = urlHost(url)
  const port = url.port === '' ? (secure ? 443 : 80) : Number(url.port)
  return {
    secure,
    host,
    port,
    method,
    path,
    headers,
    body,
    wire: wireOf(method, path, headers, body),
    ...connectionOf(spec, secure, host, port),
    ...(spec.auth?.type === 'api-key' &&
      (spec.auth.in === 'header' ? { credentialHeader: spec.auth.name.toLowerCase() } : { hasKeyInQuery: true })),
    ...(spec.transport.followAsGet === true && { followAsGet: true }),
    ...(spec.transport.rewriteCookies && { rewriteCookies: spec.transport.rewriteCookies }),
    http2: spec.transport.protocol === 'http2',
    message: protocolOf(url.href) === 'websocket' ? messageOf(spec) : null,
  }
}

/** A question mark without a query is sent too, as browsers do. `search` is empty then. */
export function pathOf({ pathname, search, href }: URL): string {
  return pathname + (search || (href.split('#', 1)[0]!.endsWith('?') ? '?' : ''))
}

/** A gRPC call needs a plan only if it is not read to its end. */
function streamOf(spec: Workload, sources: ValueSources): Pick<CompiledRequest, 'stream'> {
  const { request } = spec
  const expect = request.expect ?? (request.hold === undefined ? 'end' : 'any')
  const mode = protocolOf(request.url) === 'grpc' && expect !== 'end' ? 'grpc' : request.stream
  if (mode === undefined) return {}
  const parsed = parseExpectation(expect)
  if (!parsed.ok) throw inputError([{ ...parsed.problem, path: 'request.expect' }])
  const plan: StreamPlan = {
    mode,
    expect: parsed.expectation,
    rpcErrors: failingRpcErrors(checksOf(spec)),
    ...(/"stream"\s*:\s*true/.test(request.body ?? '') && { asksForStream: true }),
    ...(request.hold !== undefined && { isHeld: true }),
  }
  return { stream: withStreamValues(plan, sources) }
}

function targetOf(spec: Workload): URL {
  const url = URL.parse(spec.request.url)
  if (url !== null && /^(https?|wss?):$/.test(url.protocol)) return url
  const message = msg('template.urlInvalid', { url: spec.request.url })
  throw new AppError('bad-input', message, { problems: [problem('request.url', message, msg('template.urlExample'))] })
}

/** The headers of the task as written, then those that HTTP requires and the task left out. */
function headersOf(spec: Workload, url: URL, body: RequestBody | null): Header[] {
  const own = Object.entries(spec.request.headers).flatMap(([name, value]) =>
    [value].flat().map((one): Header => [name, one]),
  )
  const given = new Set(own.map(([name]) => name.toLowerCase()))
  const added = implied(spec, url, body).filter(([name]) => !given.has(name.toLowerCase()))
  const host = added.filter(([name]) => name === 'Host')
  return [...host, ...own, ...added.filter(([name]) => name !== 'Host')]
}

function implied(spec: Workload, url: URL, body: RequestBody | null): Header[] {
  const headers: Header[] = [
    ['Host', url.host],
    ['User-Agent', 'stampede'],
  ]
  if (url.username + url.password !== '' && !isChallengeAuth(spec.auth)) headers.push(['Authorization', basicOf(url)])
  if (body !== null && body.contentType !== null) headers.push(['Content-Type', body.contentType])
  if (body !== null) headers.push(['Content-Length', String(sentLength(body.bytes))])
  else if (BODY_EXPECTED.has(spec.request.method)) headers.push(['Content-Length', '0'])
  // As in a browser. Some servers refuse a subscriber without it.
  if (spec.request.stream === 'sse' && spec.request.hold !== undefined) headers.push(['Accept', 'text/event-stream'])
  if (!spec.transport.keepAlive) headers.push(['Connection', 'close'])
  return headers
}

function problemsOf(spec: Workload, headers: Header[], body: Buffer | null): Problem[] {
  const problems = headers.flatMap((header) => headerProblems(header, body))
  if (!TOKEN.test(spec.request.method)) {
    problems.push(
      problem(
        'request.method',
        msg('template.methodInvalid', { method: spec.request.method }),
        msg('template.methodExample'),
      ),
    )
  }
  for (const field of ['Host', 'Content-Length']) {
    if (headers.filter(([name]) => name.toLowerCase() === field.toLowerCase()).length < 2) continue
    problems.push(problem(`request.headers["${field}"]`, msg('template.sentOnce', { field }), msg('hint.keepOne')))
  }
  return problems
}

function headerProblems([name, value]: Header, body: Buffer | null): Problem[] {
  const path = `request.headers[${JSON.stringify(name)}]`
  if (!TOKEN.test(name))
    return [
      problem(path, msg('template.headerNameInvalid', { name: JSON.stringify(name) }), msg('template.headerExample')),
    ]
  if (FORBIDDEN_IN_VALUE.test(value))
    return [problem(path, msg('template.headerControl', { name }), msg('template.oneLine'))]
  const field = name.toLowerCase()
  if (field === 'transfer-encoding') return [problem(path, msg('template.transferEncoding'), msg('hint.remove'))]
  if (field === 'content-length' && value !== String(sentLength(body ?? ''))) {
    return [
      problem(
        path,
        msg('template.contentLength', { length: value, count: sentLength(body ?? '') }),
        msg('template.removeLength'),
      ),
    ]
  }
  return []
}

function proxyProblems(proxy: string | undefined): Problem[] {
  if (proxy === undefined) return []
  const protocol = URL.parse(proxy)?.protocol
  if (protocol === 'http:' || protocol === 'https:') return []
  return [problem('transport.proxy', msg('template.proxyInvalid', { proxy }), msg('template.proxyExample'))]
}

/**
 * Compiles a task for plain TCP. Throws AppError `bad-input` for an invalid `expect`.
 */
function compileTcp(spec: Workload): CompiledRequest {
  const url = new URL(spec.request.url)
  const secure = isSecureUrl(url.href)
  const host = urlHost(url)
  const port = Number(url.port)
  const message = messageOf(spec)
  return {
    secure,
    host,
    port,
    method: 'TCP',
    path: '',
    headers: [],
    body: null,
    wire: message.payload ?? Buffer.alloc(0),
    ...connectionOf(spec, secure, host, port),
    http2: false,
    message,
  }
}

/** What one iteration sends, and the response it expects. Throws like {@link compileTcp}. */
function messageOf({ request }: Workload): CompiledMessage {
  const payload = payloadOf(request)
  const parsed = parseExpectation(request.expect ?? (payload === null ? 'none' : 'any'))
  if (!parsed.ok) throw inputError([{ ...parsed.problem, path: 'request.expect' }])
  return { payload, binary: request.send === undefined, expect: parsed.expectation }
}

function payloadOf({ send, sendBase64, sendHex }: RequestSpec): Buffer | null {
  if (sendHex !== undefined) return Buffer.from(sendHex, 'hex')
  if (sendBase64 !== undefined) return Buffer.from(sendBase64, 'base64')
  return send === undefined ? null : Buffer.from(send, 'utf8')
}

function withHeartbeat(request: RequestSpec, compile: (request: RequestSpec) => CompiledRequest): BeatingRequest {
  const { heartbeat, method, url } = request
  if (heartbeat === undefined) return compile(request)
  return {
    ...compile(request),
    heartbeat: compileHeartbeat(heartbeat, (sent) => compile({ method, url, headers: {}, ...sent })),
  }
}

/** Compiles a request over Socket.IO as one over a plain WebSocket, whose message is the JSON text of the event. */
function compileSocketIo(request: RequestSpec, compile: (plain: RequestSpec) => CompiledRequest): SocketRequest {
  const { socketio: { namespace = '/', auth = '', emit } = {}, ...rest } = request
  const plain = { ...rest, url: engineUrl(request.url), expect: expectationOf(request) }
  const textOf = (send: string): ((n: number) => string) => {
    const { source } = compile({ ...plain, send })
    return (n) => source?.payloadFor(n).toString() ?? send
  }
  return {
    ...compile(emit === undefined ? plain : { ...plain, send: emit }),
    socketIo: { namespaceFor: textOf(namespace), authFor: textOf(auth) },
  }
}

/** Adds what the client of Socket.IO adds: the default path, a final slash, the version and the transport. */
function engineUrl(url: string): string {
  const [, origin = '', path = '', query = ''] = /^(\w+:\/\/[^/?]*)([^?]*?)\/?(?:\?(.*))?$/s.exec(url) ?? []
  const own = query.split('&').filter((parameter) => !/^(?:$|EIO=|transport=)/.test(parameter))
  return `${origin}${path || '/socket.io'}/?${[...own, 'EIO=4', 'transport=websocket'].join('&')}`
}

/** Compiles the variables in `expect`. Throws AppError `bad-input` for an unusable regular expression. */
function withExpectedValues(message: CompiledMessage, sources: ValueSources): CompiledMessage & Expected {
  const soughtFor = compileWithValues(message.expect, mapExpectationTexts, sources, soughtOf)
  if (soughtFor !== null) return { ...message, soughtFor }
  soughtOf(message.expect)
  return message
}

/** Like {@link withExpectedValues}, for a streamed response. */
function withStreamValues(plan: StreamPlan, sources: ValueSources): StreamPlan {
  const { expect } = plan
  const planOf = (filled: StreamPlan['expect']): StreamPlan => ({
    ...plan,
    expect: filled,
    ...(filled.answer === 'matches' ? { pattern: compilePattern(filled.text, 'request.expect') } : {}),
  })
  const withValues = compileWithValues(expect, mapExpectationTexts, sources, planOf)
  return withValues === null ? planOf(expect) : { ...plan, withValues }
}
