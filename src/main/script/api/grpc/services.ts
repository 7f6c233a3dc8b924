import { decodeMessage } from '../../../proto/decode-message.ts'
import { MessageEncoder } from '../../../proto/encode-message.ts'
import { PREFIX_BYTES, writePrefix } from '../../../proto/grpc-prefix.ts'
import { readFields, Schema, type Method } from '../../../proto/schema.ts'

/** What `client.load()` returns for each method. The fields are named as in k6. */
export interface MethodInfo {
  package: string
  service: string
  full_method: string
  name: string
  is_client_stream: boolean
  is_server_stream: boolean
}

/** The services that a client can call. Users of a thread share them. */
export class Services {
  readonly methods: readonly MethodInfo[]
  readonly #schema: Schema
  readonly #callable = new Map<string, CallableMethod>()

  /** Throws SchemaError. @param descriptor a FileDescriptorSet. */
  constructor(descriptor: Uint8Array) {
    this.#schema = new Schema(descriptor)
    this.methods = this.#schema.services.flatMap((service) =>
      (this.#schema.methodsOf(service) ?? []).map((name) => infoOf(this.#schema.method(service, name))),
    )
  }

  /** Returns null if there is no such method. @param path starts with a slash, as in `/shop.v1.Cart/Add`. */
  find(path: string): CallableMethod | null {
    const known = this.#callable.get(path)
    if (known !== undefined) return known
    const info = this.methods.find((method) => method.full_method === path)
    if (info === undefined) return null
    const [, service = '', name = ''] = path.split('/')
    return this.#callable.getOrInsertComputed(
      path,
      () => new CallableMethod(path, this.#schema.method(service, name), this.#schema),
    )
  }

  /** Decodes the details of an error, which are in a google.rpc.Status. Those of unknown types stay base64. */
  detailsOf(status: Buffer): unknown[] {
    const details: unknown[] = []
    readFields(status, {
      3: (reader) => {
        let [url, value]: [string, Buffer] = ['', Buffer.alloc(0)]
        readFields(reader.bytes(), { 1: (any) => (url = any.text()), 2: (any) => (value = any.bytes()) })
        const type = this.#schema.message(`.${url.slice(url.lastIndexOf('/') + 1)}`)
        const content = type === null ? { value: value.toString('base64') } : decode(value, type, this.#schema)
        details.push({ '@type': url, ...(content as object) })
      },
    })
    return details
  }
}

/** A method with the types of its messages. */
export class CallableMethod {
  readonly path: string
  /** Whether a call can send more than one message. */
  readonly streamsRequests: boolean
  readonly #encoder: MessageEncoder
  readonly #output: Method['output']
  readonly #schema: Schema

  constructor(path: string, { input, output, streamsRequests }: Method, schema: Schema) {
    this.path = path
    this.streamsRequests = streamsRequests
    this.#encoder = new MessageEncoder(input, schema)
    this.#output = output
    this.#schema = schema
  }

  /** Encodes a message with its prefix. Throws MessageError for a value that does not match its field. */
  encode(message: unknown): Buffer {
    return writePrefix(this.#encoder.encode(jsonValue(message), PREFIX_BYTES))
  }

  decode(message: Uint8Array): unknown {
    return decode(message, this.#output, this.#schema)
  }
}

function decode(bytes: Uint8Array, type: Method['output'], schema: Schema): unknown {
  return decodeMessage(bytes, type, schema, 'null')
}

function infoOf({ service, name, streamsRequests, streamsResponses }: Method): MethodInfo {
  const end = service.lastIndexOf('.')
  return {
    package: service.slice(0, Math.max(0, end)),
    service: service.slice(end + 1),
    full_method: `/${service}/${name}`,
    name,
    is_client_stream: streamsRequests,
    is_server_stream: streamsResponses,
  }
}

const DEEPEST = 100

/** The value as it would be after `JSON.stringify()` and `JSON.parse()`, except that numbers can be infinite or NaN. */
function jsonValue(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (depth > DEEPEST) throw new Error('The message contains itself, or is too deep.')
  const { toJSON } = value as { toJSON?: unknown }
  if (typeof toJSON === 'function') return jsonValue(toJSON.call(value), depth + 1)
  if (value instanceof Number || value instanceof String || value instanceof Boolean) return value.valueOf()
  if (Array.isArray(value)) return value.map((one) => (isLeftOut(one) ? null : jsonValue(one, depth + 1)))
  const members: Record<string, unknown> = {}
  for (const name of Object.keys(value)) {
    const member = (value as Record<string, unknown>)[name]
    if (!isLeftOut(member)) members[name] = jsonValue(member, depth + 1)
  }
  return members
}

function isLeftOut(value: unknown): boolean {
  return value === undefined || typeof value === 'function' || typeof value === 'symbol'
}
