import { msg } from '../../../messages/en/request.ts'
import { msg as holdMsg } from '../../../messages/en/holds.ts'
import { problem } from '../../../errors.ts'
import { authTexts, isChallengeAuth } from '../../request/auth-texts.ts'
import { parseCheck } from '../../expressions/check.ts'
import { supportedExpectations, supportsExpectation, parseExpectation } from '../../expressions/expect.ts'
import { SENT } from '../../heartbeat.ts'
import { replaceVariables } from '../../masking.ts'
import { protocolOf } from '../../protocol.ts'
import { templatesOf } from '../../values/template-problems.ts'
import { hasVariables, variablesOf } from '../../expressions/template-text.ts'
import type { Check } from '../../expressions/check.ts'
import type { Problem } from '../../../errors.ts'
import type { Protocol } from '../../protocol.ts'
import type { RequestSpec, TaskSpec } from '../../task.ts'
import { socketProblems } from '../parts/socket-schema.ts'

/** Reports fields of a task that have no meaning for the protocol of its URL, each with an alternative. */

const NAMES: Record<Protocol, string> = { http: 'HTTP', websocket: 'WebSocket', tcp: 'TCP', grpc: 'gRPC' }
/** RFC 6455 §5.5. */
const MAX_PING_BYTES = 125
const BODIES = ['body', 'bodyBase64', 'bodyFile', 'upload', 'form', 'multipart'] as const
const OF_GRPC = ['message', 'messagePause', 'proto', 'protoPath', 'descriptor'] as const
/** Headers that gRPC sets itself. */
const SET_BY_GRPC = /^(content-type|grpc-(?!accept-encoding$).*)$/i

/** @param written the input as plain objects, to distinguish values set by the user from defaults. */
export function protocolProblems(
  spec: TaskSpec,
  written: { request: Record<string, unknown>; transport: Record<string, unknown> },
  isStep: boolean = false,
): Problem[] {
  const isShared = !isStep && protocolOf(spec.request.url) === 'websocket'
  return [
    ...(isChallengeAuth(spec.auth) ? challengeProblems(spec, spec.auth.type) : authProblems(spec)),
    ...socketProblems(spec.request, isStep),
    ...requestProblems(spec, written),
    ...(isShared ? openingProblems(spec) : []),
  ]
}

function requestProblems(
  spec: TaskSpec,
  written: { request: Record<string, unknown>; transport: Record<string, unknown> },
): Problem[] {
  const protocol = protocolOf(spec.request.url)
  const has = (name: string): boolean => Object.hasOwn(written.request, name)
  if (protocol !== 'grpc' && OF_GRPC.some(has))
    return OF_GRPC.filter(has).map((name) =>
      problem(
        `request.${name}`,
        msg('protocol.grpcOnly', { field: name }),
        name === 'message' ? msg('hint.use', { name: protocol === 'http' ? 'body' : 'send' }) : msg('hint.remove'),
      ),
    )
  const grpcChecks =
    protocol === 'grpc'
      ? []
      : checksOn(spec, 'grpc-status').map((index) =>
          problem(`checks[${index}]`, msg('protocol.grpcStatusOnly'), msg('protocol.checkStatus')),
        )
  return [
    ...grpcChecks,
    ...(protocol === 'http'
      ? httpProblems(spec, has)
      : protocol === 'grpc'
        ? grpcProblems(spec, has, written.transport)
        : messageProblems(protocol, spec, has, written.transport)),
  ]
}

function httpProblems(spec: TaskSpec, has: (name: string) => boolean): Problem[] {
  const sent = SENT.filter(has).map((name) =>
    problem(`request.${name}`, msg('protocol.messagesOnly', { field: name }), msg('protocol.useBody')),
  )
  if (spec.request.stream !== undefined) return [...sent, ...streamProblems(spec, spec.request.stream)]
  return has('expect')
    ? [...sent, problem('request.expect', msg('protocol.expectOnly'), msg('protocol.useChecks'))]
    : sent
}

/** Reports options that do not work for a streamed response, which is read while it arrives. */
function streamProblems({ request }: TaskSpec, stream: 'sse' | 'chunks'): Problem[] {
  const parsed = request.expect === undefined ? null : parseExpectation(request.expect)
  const unsupported: (Problem | false)[] = [
    parsed?.ok === true &&
      !supportsExpectation(stream, parsed.expectation) &&
      problem(
        'request.expect',
        msg('stream.expectUnsupported', { expectation: parsed.expectation.answer, stream }),
        msg('hint.known', { known: supportedExpectations(stream) }),
      ),
    request.method === 'HEAD' && problem('request.method', msg('stream.head'), msg('hint.use', { name: 'GET' })),
  ]
  return unsupported.filter((found) => found !== false)
}

function grpcProblems(spec: TaskSpec, has: (name: string) => boolean, transport: Record<string, unknown>): Problem[] {
  const { request } = spec
  const own = Object.entries(request.headers)
    .filter(([name]) => SET_BY_GRPC.test(name))
    .map(([name]) =>
      problem(
        `request.headers.${name}`,
        msg('grpc.headerReserved', { name }),
        name.toLowerCase() === 'grpc-timeout' ? msg('grpc.timeout') : msg('hint.remove'),
      ),
    )
  const binary = Object.entries(request.headers)
    .filter(
      ([name, value]) =>
        /-bin$/i.test(name) &&
        ![value].flat().every((text) => hasVariables(text) || /^[A-Za-z0-9+/]*={0,2}$/.test(text)),
    )
    .map(([name]) => problem(`request.headers.${name}`, msg('grpc.binaryMetadata'), msg('base64.encode')))
  return [
    ...[...SENT, ...BODIES, 'stream']
      .filter(has)
      .map((name) =>
        problem(
          `request.${name}`,
          msg('grpc.fieldUnsupported', { field: name }),
          name === 'stream' ? msg('grpc.streamByMethod') : msg('grpc.useMessage'),
        ),
      ),
    ...(request.proto !== undefined && request.descriptor === undefined
      ? [problem('request.proto', msg('grpc.protoNotRead'), msg('grpc.protoHint'))]
      : []),
    ...(has('method') && request.method !== 'POST'
      ? [problem('request.method', msg('grpc.methodInUrl'), msg('hint.remove'))]
      : []),
    ...(hasVariables(request.url)
      ? [problem('request.url', msg('grpc.variablesInUrl'), msg('grpc.variablesInMessage'))]
      : []),
    ...own,
    ...binary,
    ...expectProblems(spec, 'grpc', false),
    ...(request.expect === 'none' && request.hold === undefined
      ? [problem('request.expect', holdMsg('hold.noneUnheld'), holdMsg('hold.addHold'))]
      : []),
    ...transportProblems('grpc', spec, transport),
  ]
}

function checksOn({ checks }: TaskSpec, subject: Check['subject']): number[] {
  return checks.flatMap((expression, index) => {
    const parsed = parseCheck(expression)
    return parsed.ok && parsed.check.subject === subject ? [index] : []
  })
}

function messageProblems(
  protocol: 'websocket' | 'tcp',
  spec: TaskSpec,
  has: (name: string) => boolean,
  transport: Record<string, unknown>,
): Problem[] {
  return [
    ...(has('stream') ? [problem('request.stream', msg('protocol.streamOnly'), msg('hint.remove'))] : []),
    ...SENT.filter(has)
      .slice(1)
      .map((name) =>
        problem(
          `request.${name}`,
          msg('protocol.sendTwice', { fields: SENT.filter(has).join(' and ') }),
          msg('hint.keepOne'),
        ),
      ),
    ...BODIES.filter(has).map((name) =>
      problem(
        `request.${name}`,
        msg('protocol.noBody', { protocol: NAMES[protocol] }),
        msg('hint.use', { name: name === 'bodyBase64' ? 'sendBase64' : 'send' }),
      ),
    ),
    ...expectProblems(spec, protocol, SENT.some(has)),
    ...(protocol === 'tcp' ? tcpProblems(spec, has) : []),
    ...(has('method') && spec.request.method !== 'GET'
      ? [problem('request.method', msg('protocol.noMethods', { protocol: NAMES[protocol] }), msg('hint.remove'))]
      : []),
    ...transportProblems(protocol, spec, transport),
  ]
}

/** Named at the URL, because the `auth` and the `transport` of a step are mostly those of its task. */
function challengeProblems({ request, transport }: TaskSpec, type: string): Problem[] {
  const protocol = protocolOf(request.url)
  if (protocol !== 'http')
    return [problem('request.url', msg('auth.onlyHttp', { type, protocol: NAMES[protocol] }), msg('auth.useNone'))]
  return transport.protocol === 'http2'
    ? [problem('request.url', msg('auth.onlyHttp', { type, protocol: 'HTTP/2' }), msg('auth.removeHttp2'))]
    : []
}

/**
 * An OAuth token is shared by all iterations, and a WebSocket is opened once for many. In these two cases, auth cannot
 * contain variables that differ between iterations.
 */
function authProblems({ auth, request }: TaskSpec): Problem[] {
  if (auth === undefined) return []
  const protocol = protocolOf(request.url)
  if (protocol === 'grpc' && auth.type === 'api-key' && auth.in === 'query')
    return [problem('auth.in', msg('grpc.noQuery'), msg('grpc.inHeader'))]
  if (protocol === 'grpc' && auth.type === 'aws')
    return [problem('auth.type', msg('auth.awsGrpc'), msg('auth.awsOnlyHttp'))]
  if (protocol === 'tcp') return [problem('auth', msg('tcp.noAuth'), msg('tcp.useSend'))]
  if (auth.type !== 'oauth2' && protocol !== 'websocket') return []
  const why = auth.type === 'oauth2' ? msg('auth.tokenOnce') : msg('auth.webSocketOnce')
  const varying = authTexts(auth).filter(({ text }) => mayChange(text))
  return varying.map(({ path }) => problem(path, msg('auth.variablesFixed', { reason: why }), msg('hint.useOne')))
}

function mayChange(text: string): boolean {
  return variablesOf(text).some(({ kind }) => kind !== 'env' && kind !== 'vars')
}

function expectProblems({ request }: TaskSpec, protocol: Exclude<Protocol, 'http'>, sends: boolean): Problem[] {
  if (request.expect === undefined) return []
  const parsed = parseExpectation(request.expect)
  if (!parsed.ok) return []
  const { answer } = parsed.expectation
  if (!supportsExpectation(protocol, parsed.expectation))
    return [
      problem(
        'request.expect',
        msg('protocol.expectUnsupported', { expectation: answer, protocol: NAMES[protocol] }),
        msg('hint.known', { known: supportedExpectations(protocol) }),
      ),
    ]
  if (answer === 'echo' && !sends) return [problem('request.expect', msg('expect.nothingSent'), msg('expect.addSend'))]
  return answer === 'pong' && sentBytes(request) > MAX_PING_BYTES
    ? [problem('request.send', msg('webSocket.pingTooLong'), msg('hint.shorten'))]
    : []
}

function sentBytes({ send, sendBase64, sendHex }: RequestSpec): number {
  return sendHex !== undefined
    ? replaceVariables(sendHex, '').replace(/[\s:]/g, '').length / 2
    : sendBase64 !== undefined
      ? (replaceVariables(sendBase64, '').replace(/[\s=]/g, '').length * 3) / 4
      : new TextEncoder().encode(send ?? '').length
}

function tcpProblems(spec: TaskSpec, has: (name: string) => boolean): Problem[] {
  const checks = spec.checks.flatMap((expression, index) => {
    const parsed = parseCheck(expression)
    const without =
      parsed.ok && (parsed.check.subject === 'status' || parsed.check.subject === 'header')
        ? parsed.check.subject
        : null
    return without === null
      ? []
      : [problem(`checks[${index}]`, msg('tcp.noCheck', { subject: without }), msg('tcp.checkBody'))]
  })
  return [
    ...(has('headers') && Object.keys(spec.request.headers).length > 0
      ? [problem('request.headers', msg('tcp.noHeaders'), msg('tcp.headersToSend'))]
      : []),
    ...checks,
  ]
}

/** Without steps, a WebSocket is opened once for many iterations. So only its messages can vary. */
function openingProblems({ request }: TaskSpec): Problem[] {
  const fixed = templatesOf(request).filter(({ path }) => !/^request\.(?:send|heartbeat)/.test(path))
  return fixed
    .filter(({ text }) => mayChange(text))
    .map(({ path }) =>
      problem(
        path,
        msg('auth.variablesFixed', { reason: msg('auth.webSocketOnce') }),
        msg('webSocket.variablesInSend'),
      ),
    )
}

function transportProblems(protocol: Protocol, { transport }: TaskSpec, written: Record<string, unknown>): Problem[] {
  const unsupported: (Problem | false)[] = [
    Object.hasOwn(written, 'protocol') &&
      transport.protocol !== 'auto' &&
      problem(
        'transport.protocol',
        msg('protocol.httpVersion', { version: transport.protocol }),
        msg('protocol.fromUrl'),
      ),
    transport.follow &&
      (protocol === 'websocket'
        ? problem('transport.follow', msg('webSocket.followInSteps'), msg('webSocket.writeStep'))
        : problem('transport.follow', msg('protocol.noRedirects', { protocol: NAMES[protocol] }), msg('hint.remove'))),
  ]
  return unsupported.filter((found) => found !== false)
}
