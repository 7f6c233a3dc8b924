import { msg } from '../../../../shared/messages/en/lanes.ts'
import net from 'node:net'
import type { Socket } from 'node:net'
import type { ConnectionOptions, PeerCertificate, TLSSocket } from 'node:tls'
import { routeTo } from '../../../../shared/task/running/route.ts'
import type { Route } from '../../../../shared/task/running/route.ts'
import { endpointOf } from '../../../../shared/task/request/url-host.ts'
import { CertificateAnswer } from './certificate-answer.ts'
import type { CompiledRequest } from './compiled-request.ts'
import { describeSocketError } from './failure.ts'
import type { Failure } from './failure.ts'
import { openTunnel, proxyFailure, tunnelRequest } from './proxy.ts'
import { loadTls } from '../../../system/tls.ts'
import { certificateReaderFor } from './server-certificate.ts'
import { secureContextOf } from './tls-context.ts'
import { setAwakeTimeout } from '../../../system/awake-clock.ts'
import { nextLocalIp } from '../../../system/local-ips.ts'
import { isPortRefused, SparePorts } from './spare-ports.ts'

/** The target of connections, and how they reach it. */
export interface Destination extends Pick<CompiledRequest, 'host' | 'port' | 'tls' | 'trust' | 'proxy' | 'routes'> {
  /** Protocols to offer over TLS; empty for protocols without an ALPN name. */
  alpn: readonly string[]
  /** True if the proxy forwards the requests. By default, the proxy is asked to open a tunnel. */
  isForwarded?: boolean
}

/** A connection that is ready for its protocol. */
export interface OpenSocket {
  socket: Socket
  /** Time for TCP and, with a proxy, for everything until the tunnel was open, ms. */
  connectMs: number
  /** NaN without TLS to the target. */
  tlsMs: number
  /** When it became ready, `performance.now()` ms. */
  at: number
  /** Set if the server accepts or refuses the client certificate only after the handshake. */
  answer: CertificateAnswer | null
}

/** Receives the outcome of an attempt: either `opened` or `failed`, once, and never during the call that starts it. */
export interface DialEvents {
  /** Must add an `error` listener to the socket. Without one, a socket error would end the process. */
  opened(open: OpenSocket): void
  failed(failure: Failure, error: NodeJS.ErrnoException): void
  /** Receives the bytes of each read, which are only valid during the call. Without it, the socket is a normal stream. */
  read?: (count: number, bytes: Uint8Array) => boolean
  /** The session with the target that the connection tries to resume. It receives the new tickets of the server. */
  session?: TlsSession
}

export interface TlsSession {
  /** Undefined until the server has sent one. */
  ticket: Buffer | undefined
}

/** Starts connecting to one address of the {@link firstHopOf first hop}. */
export type Dial = (address: string, events: DialEvents) => Attempt

/**
 * One read buffer for all sockets of a thread, so that reads allocate nothing. This is safe because libuv fills the
 * buffer and calls back before it reads from the next socket; the callback must consume the bytes at once.
 */
const readBuffer = Buffer.allocUnsafeSlow(65_536)

const sparePorts = new SparePorts()

/** Idle time before a TCP keep-alive probe. Without probes, firewalls forget idle connections, and requests time out. */
const KEEP_ALIVE_MS = 30_000

/** The server to connect to: the proxy if there is one, otherwise the target after `resolve` and `connectTo`. */
export function firstHopOf({
  host,
  port,
  proxy,
  routes = {},
}: Pick<Destination, 'host' | 'port' | 'proxy' | 'routes'>): Route {
  return proxy === null ? routeTo(routes, host, port) : { ...endpointOf(new URL(proxy)), addresses: null }
}

type TlsOptions = ConnectionOptions & Pick<TLSSocket, 'getPeerCertificate'>

/** The stages of opening a connection, in order; null for those that are not needed. */
interface Stages {
  port: number
  hasProxy: boolean
  /** TLS with the first hop. */
  firstTls: TlsOptions | null
  /** The CONNECT request. */
  tunnel: Buffer | null
  /** TLS with the target, inside the tunnel. */
  tunnelTls: TlsOptions | null
  needsHttp2: boolean
}

/** Throws AppError `bad-input` when a certificate or key cannot be read. */
export function createDial(to: Destination): Dial {
  const proxy = to.proxy === null ? null : new URL(to.proxy)
  const targetTls = to.tls === null ? null : tlsOptions(to.tls.servername ?? to.host, to.tls, to.alpn)
  const stages: Stages = {
    port: firstHopOf(to).port,
    hasProxy: proxy !== null,
    firstTls: proxy === null ? targetTls : proxyTls(to, proxy),
    tunnel: proxy === null || to.isForwarded === true ? null : tunnelRequest(to, proxy),
    tunnelTls: proxy === null ? null : targetTls,
    needsHttp2: to.alpn.length === 1 && to.alpn[0] === 'h2',
  }
  return (address, events) => new Attempt(stages, address, events)
}

/** The certificate of a proxy is always checked, and the proxy does not get the client certificate. */
function proxyTls({ tls, trust }: Destination, proxy: URL): TlsOptions | null {
  if (proxy.protocol !== 'https:') return null
  const { host } = endpointOf(proxy)
  const settings = { servername: host, rejectUnauthorized: true, ca: (tls ?? trust)?.ca }
  return tlsOptions(host, { ...settings, cert: undefined, key: undefined }, [])
}

/** @param name the certificate must be for this name or address, even if the connection goes to another one. */
function tlsOptions(name: string, tls: NonNullable<Destination['tls']>, alpn: readonly string[]): TlsOptions {
  const checkServerIdentity = (_: string, certificate: PeerCertificate): Error | undefined =>
    loadTls().checkServerIdentity(name, certificate)
  return {
    secureContext: secureContextOf({ tls }),
    rejectUnauthorized: tls.rejectUnauthorized,
    getPeerCertificate: certificateReaderFor(name),
    // SNI allows only names.
    ...(net.isIP(name) === 0 ? { servername: name } : { checkServerIdentity }),
    ...(alpn.length === 0 ? {} : { ALPNProtocols: [...alpn] }),
  }
}

/** Opens one connection: TCP, then TLS and a tunnel as far as they are needed. */
export class Attempt {
  /** The socket that carries the protocol. It can be replaced until the connection is open. */
  socket!: Socket
  private readonly stages: Stages
  private readonly events: DialEvents
  private readonly address: string
  private readonly localAddress: string | undefined
  /** Undefined if the system chooses it. */
  private localPort: number | undefined
  private readonly startedAt = performance.now()
  private connectedAt = NaN
  private isAtProxy: boolean
  private isOver = false
  private tcpTimer: NodeJS.Timeout | undefined
  /** Listens to `error`, which passes an error, and to `close`, which passes a boolean. */
  private readonly ended = (error: NodeJS.ErrnoException | boolean): void => {
    if (this.isOver) return
    const cause = typeof error === 'object' ? error : Object.assign(new Error('closed'), { code: 'ECONNRESET' })
    if (this.localPort !== undefined && isPortRefused(cause)) return this.connectFromAnyPort()
    const failure = describeSocketError(cause, true)
    this.fail(this.isAtProxy ? proxyFailure(failure) : failure, cause)
  }

  constructor(stages: Stages, address: string, events: DialEvents) {
    this.stages = stages
    this.events = events
    this.isAtProxy = stages.hasProxy
    this.address = address
    this.localAddress = nextLocalIp(address)
    this.localPort = sparePorts.take(this.path)
    this.connect()
  }

  /** Fails the attempt unless TCP is connected within `ms`. TLS is not limited, because it is slow on a busy server. */
  limitTcp(ms: number): this {
    this.tcpTimer = setAwakeTimeout(() => this.ended(Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' })), ms)
    return this
  }

  /** Closes the socket, whether it is open or not. The attempt reports nothing afterwards. */
  destroy(): void {
    this.isOver = true
    clearTimeout(this.tcpTimer)
    this.socket.destroy()
  }

  private get path(): string {
    return `${this.localAddress} ${this.address} ${this.stages.port}`
  }

  private connect(): void {
    const { port, firstTls, tunnel } = this.stages
    const callback = tunnel === null ? this.events.read : undefined
    const onread = callback === undefined ? undefined : { buffer: readBuffer, callback }
    const options = { host: this.address, port, onread, localAddress: this.localAddress, localPort: this.localPort }
    this.socket = firstTls === null ? net.connect(options) : this.secure({ ...options, ...firstTls })
    this.socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS)
    this.waitFor('connect', () => this.tcpReady())
  }

  private connectFromAnyPort(): void {
    this.socket.off('close', this.ended).destroy()
    this.localPort = undefined
    this.connect()
  }

  private tcpReady(): void {
    clearTimeout(this.tcpTimer)
    this.connectedAt = performance.now()
    if (this.localPort === undefined) sparePorts.noteChosen(this.path, this.socket)
    if (this.stages.firstTls === null) this.firstHopReady()
    else this.socket.once('secureConnect', () => this.firstHopReady())
  }

  private secure(options: TlsOptions): TLSSocket {
    const { session } = this.events
    const resumes = session !== undefined && !this.isAtProxy
    const socket = loadTls().connect(resumes ? { ...options, session: session.ticket } : options)
    socket.getPeerCertificate = options.getPeerCertificate
    if (!resumes) return socket
    return socket.on('session', (ticket: Buffer) => (session.ticket = ticket))
  }

  private waitFor(event: 'connect' | 'secureConnect', then: () => void): void {
    this.socket.once(event, then).on('error', this.ended).on('close', this.ended)
  }

  private firstHopReady(): void {
    const { hasProxy, firstTls, tunnel } = this.stages
    if (tunnel === null) return this.open(!hasProxy && firstTls !== null)
    openTunnel(this.socket, tunnel, (failure) => (failure === null ? this.tunnelReady() : this.fail(failure)))
  }

  private tunnelReady(): void {
    if (this.isOver) return
    const { tunnelTls } = this.stages
    this.isAtProxy = false
    if (tunnelTls === null) return this.open(false)
    this.connectedAt = performance.now()
    this.socket = this.secure({ ...tunnelTls, socket: this.socket })
    this.waitFor('secureConnect', () => this.open(true))
  }

  /** @param isSecure a TLS handshake with the target has just ended. */
  private open(isSecure: boolean): void {
    if (this.isOver) return
    const { socket, startedAt, stages, events } = this
    if (isSecure && stages.needsHttp2 && (socket as TLSSocket).alpnProtocol !== 'h2')
      return this.fail({ kind: 'protocol', message: msg('http2Failure.alpn') })
    this.isOver = true
    // The listeners would keep this object in memory for as long as the connection is open.
    socket.off('error', this.ended).off('close', this.ended)
    const { read } = events
    // A tunnel cannot use the shared read buffer, so its bytes arrive as `data` events.
    if (stages.tunnel !== null && read !== undefined) socket.on('data', (bytes: Buffer) => read(bytes.length, bytes))
    const at = performance.now()
    events.opened({
      socket,
      connectMs: (isSecure ? this.connectedAt : at) - startedAt,
      tlsMs: isSecure ? at - this.connectedAt : NaN,
      at,
      answer: isSecure ? CertificateAnswer.after(socket, startedAt, at) : null,
    })
  }

  private fail(failure: Failure, error: NodeJS.ErrnoException = new Error('not opened')): void {
    if (this.isOver) return
    this.destroy()
    // A server that fails because of a ticket would do so again.
    if (this.events.session !== undefined) this.events.session.ticket = undefined
    this.events.failed(failure, error)
  }
}
