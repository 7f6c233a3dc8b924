import type { ChannelTarget, GrpcRequest } from '../../host.ts'
import { nameTag } from '../http/prepare-call.ts'
import { millisecondsOf } from '../user/milliseconds.ts'
import { joinedTags } from '../user/tags.ts'
import type { User } from '../user/virtual-user.ts'

type Fields = Record<string, unknown>
type Metadata = GrpcRequest['metadata']

const CONNECT_TIMEOUT_MS = 60_000
const MAX_RECEIVED_BYTES = 4 * 1024 * 1024

/** The parameters of `client.connect()`. */
export interface ConnectParams {
  target: ChannelTarget
  /** Ask the server for its services. */
  reflect: boolean
  reflectMetadata: Metadata
  maxReceiveBytes: number
  maxSendBytes: number
}

export function readConnectParams(address: unknown, params: unknown): ConnectParams {
  const read = new ParamReader('client.connect()', params)
  const isPlain = read.boolean('plaintext')
  const tls = read.object('tls')
  const authority = read.text('authority')
  const result = {
    target: {
      address: String(address),
      authority: authority === '' ? null : authority,
      tls: isPlain ? null : readTls(tls),
      timeoutMs: read.timeout() ?? CONNECT_TIMEOUT_MS,
    },
    reflect: read.boolean('reflect'),
    reflectMetadata: read.metadata('reflectMetadata'),
    maxReceiveBytes: read.size('maxReceiveSize') || MAX_RECEIVED_BYTES,
    maxSendBytes: read.size('maxSendSize') || Infinity,
  }
  read.refuseOthers()
  return result
}

function readTls(tls: Fields): NonNullable<ChannelTarget['tls']> {
  const read = new ParamReader('client.connect()', tls)
  const [cert, key, passphrase] = [read.text('cert'), read.text('key'), read.text('password')]
  const { cacerts = [] } = tls
  const authorities = [cacerts].flat()
  if (!authorities.every((one) => typeof one === 'string')) read.refuse('cacerts', 'a text, or a list of texts')
  return {
    ...(authorities.length === 0 ? {} : { ca: authorities.join('\n') }),
    ...(cert === '' || key === '' ? {} : { cert, key }),
    ...(passphrase === '' ? {} : { passphrase }),
  }
}

/** The parameters of a call. */
export interface CallParams extends Pick<GrpcRequest, 'metadata' | 'name' | 'tags'> {
  /** Null: not given. */
  timeoutMs: number | null
  discardsMessages: boolean
}

/** @param call the function that the script calls, for errors. */
export function readCallParams(user: User, call: string, params: unknown): CallParams {
  const read = new ParamReader(call, params)
  const tags = joinedTags(user.tags, read.object('tags'))
  const result = {
    metadata: read.metadata('metadata'),
    name: nameTag(tags),
    tags,
    timeoutMs: read.timeout() || null,
    discardsMessages: Boolean(read.any('discardResponseMessage')),
  }
  read.refuseOthers()
  return result
}

/** Reads the parameters of one call. As in k6, wrong and unknown ones are errors. */
class ParamReader {
  readonly given: Fields
  readonly #call: string
  readonly #known = new Set<string>()

  constructor(call: string, params: unknown) {
    this.#call = call
    this.given = (params ?? {}) as Fields
  }

  any(name: string): unknown {
    this.#known.add(name)
    return this.given[name] ?? undefined
  }

  boolean(name: string): boolean {
    const value = this.any(name) ?? false
    return typeof value === 'boolean' ? value : this.refuse(name, 'true or false')
  }

  text(name: string): string {
    const value = this.any(name) ?? ''
    return typeof value === 'string' ? value : this.refuse(name, 'a text')
  }

  object(name: string): Fields {
    const value = this.any(name) ?? {}
    return typeof value === 'object' ? (value as Fields) : this.refuse(name, 'an object')
  }

  size(name: string): number {
    const value = this.any(name) ?? 0
    return Number.isInteger(value) && (value as number) >= 0
      ? (value as number)
      : this.refuse(name, 'a number of bytes')
  }

  timeout(): number | null {
    const value = this.any('timeout')
    return value === undefined ? null : (millisecondsOf(value) ?? this.refuse('timeout', "a duration, such as '10s'"))
  }

  /** Reads gRPC metadata. Keys that end with `-bin` take binary values, which are encoded as base64. */
  metadata(name: string): Metadata {
    return Object.entries(this.object(name)).map(([key, value]): [string, string] => {
      const isBinary = key.toLowerCase().endsWith('-bin')
      if (isBinary && (value instanceof ArrayBuffer || ArrayBuffer.isView(value))) {
        const bytes =
          value instanceof ArrayBuffer
            ? Buffer.from(value)
            : Buffer.from(value.buffer, value.byteOffset, value.byteLength)
        return [key.toLowerCase(), bytes.toString('base64')]
      }
      if (isBinary || typeof value !== 'string') this.refuse(`${name}: ${key}`, isBinary ? 'an ArrayBuffer' : 'a text')
      return [key.toLowerCase(), value]
    })
  }

  refuseOthers(): void {
    const unknown = Object.keys(this.given).find((name) => !this.#known.has(name))
    if (unknown !== undefined) throw new Error(`${this.#call} has no parameter ${JSON.stringify(unknown)}.`)
  }

  refuse(name: string, wanted: string): never {
    throw new Error(`The parameter ${JSON.stringify(name)} of ${this.#call} must be ${wanted}.`)
  }
}
