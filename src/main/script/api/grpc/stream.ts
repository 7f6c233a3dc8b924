import { PREFIX_BYTES } from '../../../proto/grpc-prefix.ts'
import type { GrpcCall, GrpcEnd, ScriptTags } from '../../host.ts'
import { callAll, HandlerQueue } from '../sockets/handler-queue.ts'
import type { User } from '../user/virtual-user.ts'
import { encode, GrpcClient } from './client.ts'
import { METRICS, recordCall } from './metrics.ts'
import { readCallParams } from './params.ts'
import type { CallableMethod } from './services.ts'

type Listener = (value: unknown, metadata: { ts: number }) => unknown
type EventType = 'data' | 'error' | 'end' | 'status'

const EVENT_TYPES: readonly EventType[] = ['data', 'error', 'end', 'status']
const CANCELLED = 1
const UNKNOWN = 2
const RESOURCE_EXHAUSTED = 8

/** What listeners of the event `error` get. */
class StreamError {
  readonly code: number
  readonly details: unknown[]
  readonly message: string

  constructor(code: number, details: unknown[], message: string) {
    this.code = code
    this.details = details
    this.message = message
  }

  toString(): string {
    return `code: ${this.code}, message: ${this.message}`
  }
}

/** `grpc.Stream`: a call with any number of messages in both directions. The iteration lasts until it has ended. */
export class GrpcStream {
  readonly #user: User
  readonly #client: GrpcClient
  readonly #method: CallableMethod
  readonly #call: GrpcCall
  readonly #queue: HandlerQueue
  readonly #listeners = new Map<string, Listener[]>()
  readonly #maxSendBytes: number
  readonly #tags: ScriptTags | null
  #isWritable = true
  /** Lets the virtual user cancel this stream when its iteration ends. */
  readonly #handle = { abandon: () => this.#abandon() }

  constructor(user: User, client: unknown, method: unknown, params: unknown) {
    if (!user.isStarted) throw new Error('gRPC streams can only be opened within functions.')
    if (!(client instanceof GrpcClient)) throw new Error('grpc.Stream needs a client, such as new grpc.Client().')
    const { channel, maxSendBytes } = client.connection
    this.#user = user
    this.#client = client
    this.#method = client.methodOf(method)
    this.#maxSendBytes = maxSendBytes
    this.#queue = new HandlerQueue(user)
    const { timeoutMs, discardsMessages, ...others } = readCallParams(user, 'grpc.Stream', params)
    const request = client.requestFor(this.#method.path, { ...others, timeoutMs: timeoutMs ?? Infinity })
    this.#tags = request.tags
    this.#call = channel.call(request, {
      message: (bytes) => {
        user.host.record(METRICS.received, 1, request.tags)
        this.#queue.add(() => this.#emit('data', discardsMessages ? {} : this.#method.decode(bytes)))
      },
      ended: (end) => {
        recordCall(user, request, end)
        this.#queue.add(() => this.#ended(end))
      },
    })
    user.host.record(METRICS.streams, 1, request.tags)
    user.hold()
    user.sockets ??= new Set()
    user.sockets.add(this.#handle)
    void this.#run()
  }

  on(event: string, listener: unknown): void {
    if (typeof listener !== 'function') throw new Error(`stream.on('${event}') needs a function.`)
    if (!EVENT_TYPES.includes(event as EventType)) {
      return this.#user.host.log('warn', `gRPC streams have no event ${JSON.stringify(event)}.`)
    }
    this.#listeners.set(event, [...(this.#listeners.get(event) ?? []), listener as Listener])
  }

  write(message: unknown): void {
    if (!this.#isWritable) return
    if (message === undefined || message === null) {
      return this.#user.host.log('warn', `stream.write() of ${this.#method.path} needs a message, such as {}.`)
    }
    let bytes: Buffer
    try {
      bytes = encode(this.#method, message)
    } catch (error) {
      return this.#call.fail(UNKNOWN, (error as Error).message)
    }
    const length = bytes.length - PREFIX_BYTES
    if (length > this.#maxSendBytes) {
      const problem = `trying to send message larger than max (${length} vs. ${this.#maxSendBytes})`
      return this.#call.fail(RESOURCE_EXHAUSTED, problem)
    }
    this.#call.send(bytes)
    this.#user.host.record(METRICS.sent, 1, this.#tags)
    // The server waits for the end of the request before it responds.
    if (!this.#method.streamsRequests) this.end()
  }

  /** Notifies the server that no more messages follow. */
  end(): void {
    this.#isWritable = false
    this.#call.end()
  }

  async #run(): Promise<void> {
    try {
      await this.#queue.run()
    } catch (error) {
      this.#call.cancel()
      this.#user.fail(error)
    }
    this.#release()
  }

  #ended({ code, message, details }: GrpcEnd): Promise<void> | undefined {
    this.#isWritable = false
    this.#queue.close()
    return callAll(this.#user, [
      () => (code === 0 ? undefined : this.#failed(code, message, details)),
      () => this.#emit('end', {}),
    ])
  }

  #failed(code: number, message: string, details: Buffer | null): Promise<void> | undefined {
    if (!this.#listeners.has('error')) {
      const problem = `${this.#method.path} failed with the status ${code}: ${message}`
      this.#user.host.log('warn', `${problem}. The script does not listen to the event "error" of the stream.`)
    }
    const error =
      code === CANCELLED
        ? new StreamError(UNKNOWN, [], 'canceled by client')
        : new StreamError(code, this.#client.detailsOf(details), message)
    return this.#emit('error', error)
  }

  #emit(event: EventType, value: unknown): Promise<void> | undefined {
    const metadata = { ts: Math.floor(Date.now() / 1000) }
    const listeners = this.#listeners.get(event) ?? []
    return callAll(
      this.#user,
      listeners.map((listener) => () => listener(value, metadata)),
    )
  }

  /** Cancels the call at the end of its iteration, without calling the script's listeners. */
  #abandon(): void {
    this.#call.cancel()
    this.#queue.close()
    this.#release()
  }

  #release(): void {
    if (this.#user.sockets!.delete(this.#handle)) this.#user.release()
  }
}
