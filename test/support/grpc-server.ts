import { fileURLToPath } from 'node:url'
import { Metadata, Server, ServerCredentials, loadPackageDefinition, status } from '@grpc/grpc-js'
import type {
  ServiceDefinition,
  ServerDuplexStream,
  ServerReadableStream,
  ServerUnaryCall,
  ServerWritableStream,
  sendUnaryData,
} from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { ReflectionService } from '@grpc/reflection'
import { onTestFinished } from 'vitest'
import type { Certificate } from './certificates.ts'

export const SHOP_PROTO = fileURLToPath(new URL('shop.proto', import.meta.url))

interface Item {
  sku: string
  count: number
  size: string
}

export interface GrpcServer {
  /** `grpc://127.0.0.1:port/shop.v1.Cart/`, to be followed by the method. */
  url: string
  port: number
  /** Calls by method. */
  calls: Record<string, number>
  /** Number of messages sent by Watch. */
  written: number
  items: Item[]
  metadata: Metadata[]
  /** Number of calls that the client cancelled. */
  cancelled: number
  stop(): Promise<void>
}

export interface GrpcServerOptions {
  reflection?: boolean
  certificate?: Certificate
  /** The authority of the certificates that clients must have. */
  clientCa?: string
  /** Maximum number of stored requests. */
  remembers?: number
  /** Decides whether a call of Add is accepted. Others fail with UNAUTHENTICATED. */
  lets?: (metadata: Metadata, item: Item) => boolean
}

const asItIs = (bytes: Buffer): Buffer => bytes

/** The usual service for health checks (github.com/grpc/grpc, doc/health-checking.md). */
const HEALTH: ServiceDefinition = {
  check: {
    path: '/grpc.health.v1.Health/Check',
    requestStream: false,
    responseStream: false,
    requestSerialize: asItIs,
    requestDeserialize: asItIs,
    responseSerialize: asItIs,
    responseDeserialize: asItIs,
  },
}

/** The server and the service `shop` are SERVING; no other service is known. */
function checkHealth({ request }: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>): void {
  if (request.length === 0 || request.includes('shop')) reply(null, Buffer.from([8, 1]))
  else reply({ code: status.NOT_FOUND, details: 'unknown service' })
}

/** The metadata `trailer-NAME` of a call comes back as the trailer NAME. */
function askedTrailers(metadata: Metadata): Metadata {
  const trailers = new Metadata()
  for (const [name, value] of Object.entries(metadata.getMap()))
    if (name.startsWith('trailer-')) trailers.set(name.slice('trailer-'.length), value)
  return trailers
}

/** Starts a gRPC service with grpc-js and proto-loader, as an independent implementation. */
export async function startGrpcServer({
  reflection = false,
  certificate,
  clientCa,
  remembers = 10_000,
  lets = () => true,
}: GrpcServerOptions = {}): Promise<GrpcServer> {
  const definition = loadSync(SHOP_PROTO, { keepCase: true, longs: String, enums: String, defaults: true })
  const server = new Server()
  const seen: GrpcServer = {
    url: '',
    port: 0,
    calls: {},
    written: 0,
    items: [],
    metadata: [],
    cancelled: 0,
    stop: () => Promise.resolve(),
  }
  const note = (method: string, { request, metadata }: { request: Item; metadata: Metadata }): number => {
    if (seen.items.length < remembers) {
      seen.items.push(request)
      seen.metadata.push(metadata)
    }
    return (seen.calls[method] = (seen.calls[method] ?? 0) + 1)
  }
  type Unary = (call: ServerUnaryCall<Item, object>, reply: sendUnaryData<object>) => void
  const add: Unary = (call, reply) => {
    if (!lets(call.metadata, call.request)) return reply({ code: status.UNAUTHENTICATED, details: 'not you' })
    const id = note('Add', call)
    const trailers = askedTrailers(call.metadata)
    trailers.set('x-id', String(id))
    call.sendMetadata(((head) => (head.set('x-head', 'yes'), head))(new Metadata()))
    reply(null, { id, item: call.request, ok: true }, trailers)
  }
  const watch = (call: ServerWritableStream<Item, object>): void => {
    note('Watch', call)
    call.on('cancelled', () => void seen.cancelled++)
    for (let i = 1; i <= call.request.count; i++) {
      call.write({ id: i, item: call.request, ok: i === call.request.count })
      seen.written++
    }
    call.end()
  }
  const fail: Unary = (call, reply) => {
    note('Fail', call)
    reply({ code: call.request.count, details: call.request.sku, metadata: askedTrailers(call.metadata) })
  }
  const wait: Unary = (call, reply) => {
    note('Wait', call)
    const timer = setTimeout(() => reply(null, { id: 1, ok: true }), call.request.count)
    call.on('cancelled', () => {
      seen.cancelled++
      clearTimeout(timer)
    })
  }
  const upload = (call: ServerReadableStream<Item, object>, reply: sendUnaryData<object>): void => {
    let id = 0
    call.on('data', () => id++).on('end', () => reply(null, { id, ok: true }))
  }
  const chat = (call: ServerDuplexStream<Item, object>): void => {
    call
      .on('data', (item: Item) => call.write({ id: item.count, item }))
      .on('end', () => call.end())
      .on('cancelled', () => void seen.cancelled++)
  }
  const cart = (
    loadPackageDefinition(definition)['shop'] as unknown as { v1: { Cart: { service: ServiceDefinition } } }
  ).v1.Cart
  server.addService(cart.service, { Add: add, Watch: watch, Fail: fail, Wait: wait, Upload: upload, Chat: chat })
  server.addService(HEALTH, { check: checkHealth })
  if (reflection) new ReflectionService(definition).addToServer(server)
  const credentials =
    certificate === undefined
      ? ServerCredentials.createInsecure()
      : ServerCredentials.createSsl(
          clientCa === undefined ? null : Buffer.from(clientCa),
          [{ private_key: Buffer.from(certificate.key), cert_chain: Buffer.from(certificate.cert) }],
          clientCa !== undefined,
        )
  seen.port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', credentials, (error, port) => (error === null ? resolve(port) : reject(error))),
  )
  seen.url = `${certificate === undefined ? 'grpc' : 'grpcs'}://127.0.0.1:${seen.port}/shop.v1.Cart/`
  seen.stop = async () => server.forceShutdown()
  return seen
}

/** Like `startGrpcServer`, stopped after the test. */
export async function grpcServer(options?: GrpcServerOptions): Promise<GrpcServer> {
  const server = await startGrpcServer(options)
  onTestFinished(() => server.stop())
  return server
}
