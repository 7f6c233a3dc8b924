import { createServer, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { isIP, type AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { Api } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/api.ts'
import type { On } from '../events.ts'
import { EventStream } from './event-stream.ts'
import { HttpExchange } from './exchange.ts'
import { listen } from './listen.ts'
import { isForPublicUrl } from './same-machine.ts'
import { withSharing } from './shared-results.ts'
import { SignIn } from './sign-in.ts'

export interface HttpOptions {
  api: Api
  on: On
  /** Address to listen on; 127.0.0.1 by default. */
  host: string
  /** 0 takes any free port. */
  port: number
  /** Certificate and key in PEM, for HTTPS. */
  tls?: { cert: string; key: string }
  /** Address of a proxy in front of this server, e.g. `https://load.example.com`. */
  publicUrl?: string
  /** Folder of the built console. */
  staticDir: URL
  /** Fixed token, e.g. from the environment; a random one by default. */
  token?: string
  /** The secret in the cookies of signed-in browsers, kept from an earlier start. Random by default. */
  session?: string
  /** Receives unexpected errors; clients see only the code `internal`. */
  onError?: (error: unknown) => void
}

export interface HttpServer {
  /** The sign-in link, which contains the token. It works only once. */
  url: string
  /** The same link for other machines. Null if they cannot reach the server. */
  remoteUrl: string | null
  port: number
  /** For `Authorization: Bearer`. */
  token: string
  close(): Promise<void>
}

/**
 * Starts the server of the console and the HTTP API. Throws AppError `cannot-start` if the port is taken, and `bad-input`
 * for a key that does not belong to the certificate.
 */
export async function startHttp(options: HttpOptions): Promise<HttpServer> {
  const server = newServer(options.tls)
  await listen(server, options)
  const { port } = server.address() as AddressInfo
  const secureUrl = options.publicUrl?.startsWith('https:') === true ? options.publicUrl : undefined
  const signIn = new SignIn(
    port,
    (request) => options.tls !== undefined || isForPublicUrl(request, secureUrl),
    options.token,
    options.session,
  )
  const events = new EventStream(options.on)
  const scheme = options.tls === undefined ? 'http' : 'https'
  const remote = options.publicUrl?.replace(/\/+$/, '') ?? addressFor(scheme, options.host, port)
  const api = withSharing(options.api, remote)
  const link = (address: string): string => `${address}/?token=${signIn.token}`
  server.on('request', (request, response) => {
    new HttpExchange({ ...options, api, signIn, events }, request, response).answer().catch((error: unknown) => {
      options.onError?.(error)
      response.destroy()
    })
  })
  return {
    url: link(`${scheme}://${reachableName(options.host)}:${port}`),
    remoteUrl: remote === null ? null : link(remote),
    port,
    token: signIn.token,
    close: () => {
      events.close()
      const closed = new Promise<void>((resolve) => void server.close(() => resolve()))
      server.closeAllConnections()
      return closed
    },
  }
}

function newServer(tls: HttpOptions['tls']): Server {
  if (tls === undefined) return createServer()
  try {
    return createSecureServer(tls)
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new AppError('bad-input', msg('api.certificateRefused', { reason }), {
      hint: msg('api.certificateAndKey'),
      cause,
    })
  }
}

/** Browsers cannot open the addresses that mean "all interfaces", so the loopback address is printed instead. */
function reachableName(host: string): string {
  const address = { '0.0.0.0': '127.0.0.1', '::': '::1' }[host] ?? host
  return isIP(address) === 6 ? `[${address}]` : address
}

/** Whether a server that listens on `host` accepts only connections from its own machine. */
export function isOnlyLocal(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}

/** The URL at which other machines reach the server. Null if it accepts only local connections. */
function addressFor(scheme: string, host: string, port: number): string | null {
  if (isOnlyLocal(host)) return null
  if (host !== '0.0.0.0' && host !== '::') return `${scheme}://${reachableName(host)}:${port}`
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  const own = all.find(({ internal, family }) => !internal && family === 'IPv4')
  return own === undefined ? null : `${scheme}://${own.address}:${port}`
}
