import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError, problem } from '../../../shared/errors.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { stepTasks } from '../../../shared/task/steps/steps.ts'
import { valuesOfHeader } from '../../../shared/task/users/awaited-values.ts'
import { valuesOfAuth } from '../../../shared/task/values/used-values.ts'
import type { StepSpec } from '../../../shared/task/task.ts'
import { variablesUsed } from '../../../shared/task/values/template-problems.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import { openData } from '../../data/open-data.ts'
import {
  collectFiles,
  MAX_DESCRIBED_BYTES,
  readReflection,
  REFLECTION_METHODS,
  reflectionRequest,
  type ReflectionResponse,
} from '../../proto/reflection.ts'
import { WireError } from '../../proto/wire.ts'
import type { CompiledRequest, GrpcCall } from '../transport/common/compiled-request.ts'
import { exchangeOnce } from '../transport/exchange-once.ts'
import { loadLane } from '../transport/load-lane.ts'
import { withDrawn } from './drawn-values.ts'
import { metadataOf, frameOf } from './grpc-call.ts'
import { withFirstCertificate } from './user-certificates.ts'
import { cursorsOf, type ValueSources } from './variables.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * Asks a server for the description of its services. Each request is a separate call with one message and one response,
 * over the same lane as the run.
 */

/** gRPC status codes. */
const OK = 0
const PERMISSION_DENIED = 7
const UNIMPLEMENTED = 12
const UNAUTHENTICATED = 16
const LONGEST_MS = 5_000
const HINT = msg('grpc.giveProto')
const CALL: GrpcCall = { streams: true, show: (bytes) => bytes }

/** Completes a task: for each gRPC call without a descriptor, the server is asked for one. Rejects with AppError. */
export async function withDescriptor(spec: Workload, token?: string): Promise<Workload> {
  const describe = describer(token)
  if (spec.steps === undefined) return describe(spec)
  const steps: StepSpec[] = []
  for (const [i, task] of stepTasks(spec).entries()) {
    const { request } = await describe(task).catch((error: unknown) => {
      throw inStep(error, i)
    })
    steps.push({ ...spec.steps[i]!, request })
  }
  return { ...spec, steps, request: steps[0]!.request }
}

/** Returns a function like {@link withDescriptor} for single requests. It asks only once for each service. */
export function describer(token?: string): (spec: Workload) => Promise<Workload> {
  const known = new Map<string, Promise<string>>()
  const ask = async (spec: Workload): Promise<string> => {
    const { task, lacksValues } = withoutValuesOfUsers(spec)
    const headers = metadataOf(task, await sourcesOf(task, token))
    return (await reflect({ spec, headers, lacksValues })).toString('base64')
  }
  return async (spec) => {
    const { url, descriptor } = spec.request
    if (protocolOf(url) !== 'grpc' || descriptor !== undefined) return spec
    const service = url.slice(0, url.lastIndexOf('/'))
    if (!known.has(service)) known.set(service, ask(spec))
    return { ...spec, request: { ...spec.request, descriptor: await known.get(service)! } }
  }
}

function inStep(error: unknown, step: number): unknown {
  if (!(error instanceof AppError)) return error
  const problems = error.problems.map((one) => ({ ...one, path: `steps[${step}].${one.path}` }))
  return AppError.from({ ...error.toJSON(), problems })
}

/** The server is asked before any user has logged in. Of the extracted values, only those of the setup are known. */
function withoutValuesOfUsers({ auth, ...spec }: Workload): { task: Workload; lacksValues: boolean } {
  const areKnown = (names: readonly string[]): boolean => names.every((name) => spec.setupValues?.[name] != null)
  const written = Object.entries(spec.request.headers)
  const headers = written.filter(([, value]) => areKnown(valuesOfHeader(value)))
  const hasAuth = areKnown(valuesOfAuth(auth))
  return {
    task: {
      ...spec,
      ...(hasAuth && auth && { auth }),
      request: { ...spec.request, headers: Object.fromEntries(headers) },
    },
    lacksValues: !hasAuth || headers.length < written.length,
  }
}

/** The target, and the metadata to send, because a service may require authentication. */
interface Target {
  spec: Workload
  headers: CompiledRequest['headers']
  /** Some of the metadata of the call is left out, because it needs the values of a user. */
  lacksValues: boolean
}

async function sourcesOf(
  { vars = {}, env = {}, auth, ...spec }: Workload,
  token: string | undefined,
): Promise<ValueSources> {
  const fetched =
    token ??
    (auth?.type === 'oauth2'
      ? (await (await import('./access-token.ts')).fetchToken({ vars, env, auth, ...spec }, auth)).text
      : '')
  const used = variablesUsed({ request: { ...spec.request, message: '' }, ...(auth && { auth }) })
  const data = cursorsOf(used.some(({ kind }) => kind === 'data') ? await openData(spec) : [], 0)
  const step = (name: string) => (): string => spec.setupValues?.[name] ?? ''
  return withDrawn(spec, { vars, env, seed: 0, data, token: () => fetched, step })
}

/** Returns the FileDescriptorSet of the service that a task calls. */
async function reflect(target: Target): Promise<Buffer> {
  const { spec } = target
  const service = new URL(spec.request.url).pathname.split('/')[1] ?? ''
  for (const method of REFLECTION_METHODS) {
    const first = await fetchFiles(target, method, reflectionRequest('symbol', service))
    if (first !== null) return collect(target, method, first)
  }
  throw new AppError('bad-input', msg('grpc.noReflection', { host: placeOf(spec) }), {
    hint: HINT,
    problems: [problem('request.descriptor', msg('grpc.serverNoReflection'), HINT)],
  })
}

/** Collects the files of a service and all their imports. */
async function collect(target: Target, method: string, first: Buffer[]): Promise<Buffer> {
  const descriptor = await collectFiles(
    first,
    async (name) => (await fetchFiles(target, method, reflectionRequest('file', name))) ?? [],
  )
  if (descriptor === null) throw unusable(target.spec, msg('grpc.descriptionTooLarge'))
  return descriptor
}

/** Returns null when the server does not support this version of the reflection service. */
async function fetchFiles(
  { spec, headers, lacksValues }: Target,
  method: string,
  body: Buffer,
): Promise<Buffer[] | null> {
  const timeoutMs = Math.min(parseDuration(spec.transport.timeout) ?? LONGEST_MS, LONGEST_MS)
  const request = await withFirstCertificate({ ...frameOf(spec, {}), headers, path: method, body, grpc: CALL }, spec)
  const outcome = await exchangeOnce(await loadLane('grpc'), request, {
    timeoutMs,
    keepAlive: false,
    maxBodyBytes: MAX_DESCRIBED_BYTES,
  })
  if (!outcome.ok)
    throw new AppError(
      'cannot-start',
      msg('grpc.reflectionFailed', { host: placeOf(spec), reason: messageOfField(outcome.error, 'message') }),
      { hint: msg('grpc.isRunning', { hint: HINT }) },
    )
  const { grpc, body: response } = outcome.response
  if (grpc?.code === UNIMPLEMENTED) return null
  if (lacksValues && (grpc?.code === UNAUTHENTICATED || grpc?.code === PERMISSION_DENIED))
    throw new AppError('cannot-start', msg('grpc.reflectionLogin', { host: placeOf(spec), status: grpc.text }), {
      hint: HINT,
    })
  if (grpc?.code !== OK || response === null) throw unusable(spec, grpc?.text ?? msg('grpc.noResponse'))
  return filesIn(spec, response)
}

/** Returns the files of a response. Throws AppError if the server does not know the service. */
function filesIn(spec: Workload, response: Buffer): Buffer[] {
  let read: ReflectionResponse
  try {
    read = readReflection(response)
  } catch (error) {
    throw error instanceof WireError ? unusable(spec, error.message) : error
  }
  if (read.error === null) return read.files
  const reason = read.error.slice(0, 200)
  throw new AppError(
    'bad-input',
    msg('grpc.serviceUnknown', {
      host: placeOf(spec),
      service: new URL(spec.request.url).pathname.split('/')[1] ?? '',
      reason,
    }),
    { hint: msg('grpc.checkService'), problems: [{ path: 'request.url', message: reason }] },
  )
}

function unusable(spec: Workload, why: Text): AppError {
  return new AppError('cannot-start', msg('grpc.descriptionInvalid', { host: placeOf(spec), reason: why }), {
    hint: HINT,
  })
}

function placeOf({ request }: Workload): string {
  const url = new URL(request.url)
  return `${urlHost(url)}:${url.port === '' ? 443 : url.port}`
}
