import { grpcStatusText } from '../../../../shared/task/protocol.ts'
import { PREFIX_BYTES, writePrefix } from '../../../proto/grpc-prefix.ts'
import type { DescribeProto } from '../../../proto/read-proto.ts'
import { collectFiles, readReflection, REFLECTION_METHODS, reflectionRequest } from '../../../proto/reflection.ts'
import { readFields } from '../../../proto/schema.ts'
import { BYTES, WireWriter } from '../../../proto/wire.ts'
import type { GrpcChannel, GrpcEnd, GrpcRequest } from '../../host.ts'
import { blocking } from '../../waiting/current-wait.ts'
import type { User } from '../user/virtual-user.ts'
import { loadProtos, loadProtoset, servicesIn } from './load-services.ts'
import { recordCall } from './metrics.ts'
import { readCallParams, readConnectParams, type CallParams, type ConnectParams } from './params.ts'
import type { CallableMethod, MethodInfo, Services } from './services.ts'

const TIMEOUT_MS = 120_000
const RESOURCE_EXHAUSTED = 8
const HEALTH_CHECK = '/grpc.health.v1.Health/Check'
const NO_MESSAGE = Buffer.alloc(0)
const UNNAMED = { name: null, tags: null }

/** What `client.invoke()` returns. */
interface InvokeResponse {
  message: unknown
  error: { code: number; message: string; details: unknown[] } | null
  headers: Record<string, string[]>
  trailers: Record<string, string[]>
  status: number
}

/** A connection of the client, and the settings of its calls. */
export interface Connection extends Pick<ConnectParams, 'maxReceiveBytes' | 'maxSendBytes'> {
  channel: GrpcChannel
}

/** `grpc.Client` */
export class GrpcClient {
  readonly #user: User
  readonly #describe: DescribeProto
  #descriptor: Buffer = NO_MESSAGE
  #services: Services | null = null
  #connection: Connection | null = null

  constructor(user: User, describe: DescribeProto) {
    this.#user = user
    this.#describe = describe
  }

  load(folders: unknown, ...files: unknown[]): readonly MethodInfo[] {
    this.#refuseLoading()
    if (folders !== null && folders !== undefined && !Array.isArray(folders)) {
      throw new TypeError("client.load() needs a list of folders first, such as client.load(['protos'], 'shop.proto').")
    }
    const names = files.flat().map(String)
    return this.#add(loadProtos(this.#user, this.#describe, (folders ?? []).map(String), names))
  }

  loadProtoset(file: unknown): readonly MethodInfo[] {
    this.#refuseLoading()
    return this.#add(loadProtoset(this.#user, String(file)))
  }

  connect(address: unknown, params?: unknown): Promise<boolean> {
    const user = this.#user
    if (!user.isStarted) throw new Error('A gRPC client can only connect within functions.')
    const { target, reflect: isReflecting, reflectMetadata, ...limits } = readConnectParams(address, params)
    this.close()
    return this.#block(async () => {
      const channel = await user.host.openChannel(target).catch((error: Error) => {
        throw new Error(`There is no connection to ${target.address}: ${error.message}`, { cause: error })
      })
      this.#connection = { channel, ...limits }
      const { timeoutMs } = target
      const request = { ...UNNAMED, metadata: reflectMetadata, timeoutMs, maxReceiveBytes: limits.maxReceiveBytes }
      if (isReflecting) this.#add(await reflect(channel, request))
      return true
    })
  }

  /** Calls a method and waits for the response. */
  invoke(method: unknown, message: unknown, params?: unknown): Promise<InvokeResponse> {
    const call = this.#prepare(method, message, params)
    return this.#block(call)
  }

  /** Like {@link invoke}, but does not block the script. */
  async asyncInvoke(method: unknown, message: unknown, params?: unknown): Promise<InvokeResponse> {
    const call = this.#prepare(method, message, params)
    return this.#user.waitFor(call())
  }

  /** Returns the status of a service, or of the whole server. */
  healthCheck(service?: unknown): Promise<{ status: number }> {
    const connection = this.connection
    const writer = new WireWriter()
    if (service !== undefined && service !== null && service !== '') {
      writer.tag(1, BYTES)
      writer.text(`${service as string}`)
    }
    const message = writePrefix(writer.finish(PREFIX_BYTES))
    const request = this.requestFor(HEALTH_CHECK, { ...UNNAMED, metadata: [], timeoutMs: Infinity })
    return this.#block(async () => {
      const end = await this.#call(connection.channel, request, message)
      if (end.code !== 0) throw new Error(`The health check failed: ${grpcStatusText(end.code)}: ${end.message}`)
      let status = 0
      readFields(end.response!, { 1: (reader) => (status = reader.varint()) })
      return { status }
    })
  }

  #block<T>(call: () => Promise<T>): Promise<T> {
    return blocking(this.#user, this.#user.block(call))
  }

  close(): void {
    this.#connection?.channel.close()
    this.#connection = null
  }

  /** Throws if the script has not connected the client. */
  get connection(): Connection {
    if (this.#connection === null) throw new Error('The gRPC client is not connected. Call client.connect() first.')
    return this.#connection
  }

  /** Looks up a method in the loaded services. Throws if it is unknown. */
  methodOf(written: unknown): CallableMethod {
    const name = `${(written ?? '') as string}`
    const method = this.#services?.find(name.startsWith('/') ? name : `/${name}`) ?? null
    if (method !== null) return method
    throw new Error(
      `The gRPC client does not know the method ${JSON.stringify(name)}. Load its .proto file, or connect with { reflect: true }.`,
    )
  }

  requestFor(
    method: string,
    params: Pick<CallParams, 'metadata' | 'name' | 'tags'> & { timeoutMs: number },
  ): GrpcRequest {
    return { method, ...params, maxReceiveBytes: this.connection.maxReceiveBytes }
  }

  detailsOf(status: Buffer | null): unknown[] {
    return status === null ? [] : (this.#services?.detailsOf(status) ?? [])
  }

  #refuseLoading(): void {
    if (this.#user.isStarted) throw new Error('Services can only be loaded outside of functions.')
  }

  #add(descriptor: Buffer): readonly MethodInfo[] {
    const added = servicesIn(this.#user, descriptor)
    // Two FileDescriptorSets are merged by concatenating their bytes.
    const all = this.#services === null ? descriptor : Buffer.concat([this.#descriptor, descriptor])
    if (this.#services !== added) this.#services = servicesIn(this.#user, all)
    this.#descriptor = all
    return added.methods
  }

  /** Checks the arguments of a call at once. Returns a function that sends it. */
  #prepare(written: unknown, message: unknown, params: unknown): () => Promise<InvokeResponse> {
    const { channel, maxSendBytes } = this.connection
    const method = this.methodOf(written)
    const { timeoutMs, discardsMessages, ...others } = readCallParams(this.#user, 'client.invoke()', params)
    const request = this.requestFor(method.path, { ...others, timeoutMs: timeoutMs ?? TIMEOUT_MS })
    if (message === undefined || message === null) throw new Error(`${method.path} needs a message, such as {}.`)
    const bytes = encode(method, message)
    return async () => {
      const end =
        bytes.length - PREFIX_BYTES > maxSendBytes
          ? tooLarge(bytes.length - PREFIX_BYTES, maxSendBytes)
          : await this.#call(channel, request, bytes)
      return this.#responseOf(end, discardsMessages ? null : method)
    }
  }

  async #call(channel: GrpcChannel, request: GrpcRequest, message: Buffer): Promise<UnaryEnd> {
    const end = await callOnce(channel, request, message)
    recordCall(this.#user, request, end)
    return end
  }

  #responseOf(end: UnaryEnd, method: CallableMethod | null): InvokeResponse {
    const { code, message, details, headers, trailers, response } = end
    return {
      message: method === null ? null : method.decode(response ?? NO_MESSAGE),
      error: code === 0 ? null : { code, message, details: this.detailsOf(details) },
      headers: valuesByName(headers),
      trailers: valuesByName(trailers),
      status: code,
    }
  }
}

/** Encodes a message with its prefix. The error says which field is wrong. */
export function encode(method: CallableMethod, message: unknown): Buffer {
  try {
    return method.encode(message)
  } catch (error) {
    const { path = '', message: problem } = error as Error & { path?: string }
    throw new Error(`The message for ${method.path} is wrong: ${path === '' ? '' : `${path}: `}${problem}`, {
      cause: error,
    })
  }
}

function tooLarge(length: number, max: number): UnaryEnd {
  const message = `trying to send message larger than max (${length} vs. ${max})`
  return { code: RESOURCE_EXHAUSTED, message, details: null, headers: [], trailers: [], durationMs: 0, response: null }
}

function valuesByName(fields: GrpcEnd['headers']): Record<string, string[]> {
  const values: Record<string, string[]> = {}
  for (const [name, value] of fields) (values[name] ??= []).push(value)
  return values
}

const UNIMPLEMENTED = 12

type Ask = (request: Buffer) => Promise<{ files: Buffer[]; services: string[] }>

/** Asks a server for all its services. Returns a FileDescriptorSet. */
async function reflect(channel: GrpcChannel, request: Omit<GrpcRequest, 'method'>): Promise<Buffer> {
  for (const method of REFLECTION_METHODS) {
    const ask: Ask = async (message) => {
      const { code, message: reason, response } = await callOnce(channel, { ...request, method }, message)
      if (code === UNIMPLEMENTED) throw new NotSupported()
      if (code !== 0 || response === null) throw reflectionRefusal(`${grpcStatusText(code)}: ${reason}`)
      const read = readReflection(response)
      if (read.error !== null) throw reflectionRefusal(read.error)
      return read
    }
    try {
      return await describeServices(ask)
    } catch (error) {
      if (!(error instanceof NotSupported)) throw error
    }
  }
  throw new Error('The server does not support reflection. Load its .proto files with client.load() instead.')
}

/** The server does not know this version of the service. */
class NotSupported extends Error {}

async function describeServices(ask: Ask): Promise<Buffer> {
  const { services } = await ask(reflectionRequest('services', ''))
  const files: Buffer[] = []
  for (const service of services) files.push(...(await ask(reflectionRequest('symbol', service))).files)
  const descriptor = await collectFiles(files, async (name) => (await ask(reflectionRequest('file', name))).files)
  if (descriptor === null) throw reflectionRefusal('it is too large')
  return descriptor
}

function reflectionRefusal(reason: string): Error {
  return new Error(`The server cannot describe its services: ${reason}.`)
}

const INTERNAL = 13

/** How a unary call ended, and its response. */
interface UnaryEnd extends GrpcEnd {
  /** Null if the server sent no message. */
  response: Buffer | null
}

/** Sends one message and waits for one response. @param message must include the gRPC message prefix. */
function callOnce(channel: GrpcChannel, request: GrpcRequest, message: Buffer): Promise<UnaryEnd> {
  return new Promise((resolve) => {
    let response: Buffer | null = null
    const call = channel.call(request, {
      message(bytes) {
        if (response === null) response = bytes
        else call.fail(INTERNAL, 'the response has more than one message')
      },
      ended(end) {
        const isEmpty = end.code === 0 && response === null
        resolve({ ...end, ...(isEmpty ? { code: INTERNAL, message: 'the response has no message' } : {}), response })
      },
    })
    call.send(message)
    call.end()
  })
}
