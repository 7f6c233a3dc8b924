import tls from 'node:tls'
import type { Socket } from 'node:net'
import type { Certificate } from '../support/certificates.ts'
import { PeerServer } from './peer-server.ts'
import { requestEnd } from '../support/raw-server.ts'

/** Steps of the server after it has read a request. Afterwards, the connection stays open. */
export type Step =
  | { write: string | Buffer }
  /** Writes this repeatedly, as fast as the client reads, until the client disconnects. */
  | { flood: string | Buffer }
  /** Writes one byte at a time with this pause, until the client disconnects. */
  | { drip: string; everyMs: number }
  | 'end'
  | 'reset'

/** Start of a connection: `plain` reads HTTP, a certificate starts TLS, all others never reach HTTP. */
export type Greeting =
  | 'plain'
  | { certificate: Certificate; alpn?: string }
  | 'reset-at-once'
  | 'end-at-once'
  | 'silent'
  | { write: string }

/**
 * `split` writes the bytes in two parts that the client reads separately. `truncate` writes only the first part and
 * closes.
 */
export type Cut = { mode: 'split' | 'truncate'; at: number } | null

/**
 * A server that sends exactly the given bytes, including invalid ones that Node's HTTP server would refuse. Its steps
 * can be changed between requests, to test how a lane recovers.
 */
export class FaultyServer extends PeerServer {
  greeting: Greeting = 'plain'
  steps: Step[] = []
  cut: Cut = null
  /** Replaces `steps` after the next request. */
  afterNext: Step[] | null = null
  /** Steps for each request, instead of `steps`. */
  respondTo: ((request: string) => Step[]) | null = null
  /** All received requests as text. */
  readonly requests: string[] = []

  behave(steps: Step[], cut: Cut = null): void {
    this.steps = steps
    this.cut = cut
  }

  protected greet(socket: Socket): void {
    const { greeting } = this
    if (greeting === 'plain') this.#read(socket)
    else if (greeting === 'reset-at-once') socket.resetAndDestroy()
    else if (greeting === 'end-at-once') socket.destroy()
    else if (greeting === 'silent') socket.resume()
    else if ('write' in greeting) socket.on('data', () => socket.end(greeting.write))
    else this.#secure(socket, greeting)
  }

  #secure(socket: Socket, { certificate, alpn }: Exclude<Greeting, string | { write: string }>): void {
    const secured = new tls.TLSSocket(socket, {
      isServer: true,
      ...certificate,
      ...(alpn === undefined ? {} : { ALPNProtocols: [alpn] }),
    })
    secured.on('error', () => socket.destroy())
    this.#read(secured)
  }

  #read(socket: Socket): void {
    let received = ''
    socket.on('data', (chunk) => {
      received += chunk.toString('latin1')
      for (let end = requestEnd(received); end >= 0; end = requestEnd(received)) {
        this.requests.push(received.slice(0, end))
        received = received.slice(end)
        void this.#respond(socket, this.requests.at(-1)!)
      }
    })
  }

  #respond(socket: Socket, request: string): Promise<void> {
    const planned = this.respondTo?.(request) ?? this.steps
    const steps = this.cut === null ? planned : cutSteps(planned, this.cut)
    if (this.afterNext !== null) this.steps = this.afterNext
    this.afterNext = null
    return this.busy(async () => {
      for (const step of steps) await this.#perform(socket, step)
    })
  }

  async #perform(socket: Socket, step: Step): Promise<void> {
    if (step === 'end') socket.end()
    else if (step === 'reset') socket.resetAndDestroy()
    else if ('flood' in step) await this.flood(socket, toBuffer(step.flood))
    else if ('drip' in step) await drip(socket, step.drip, step.everyMs)
    else await this.write(socket, toBuffer(step.write))
  }
}

/** Joins all written bytes of the steps and cuts them at one place. */
function cutSteps(steps: Step[], cut: NonNullable<Cut>): Step[] {
  const bytes = bytesOf(steps)
  const first: Step = { write: bytes.subarray(0, cut.at) }
  if (cut.mode === 'truncate') return [first, 'end']
  return [first, { write: bytes.subarray(cut.at) }, ...steps.filter((step) => step === 'end' || step === 'reset')]
}

/** Joins all bytes that the steps write. */
export function bytesOf(steps: Step[]): Buffer {
  return Buffer.concat(
    steps.flatMap((step) => (typeof step === 'object' && 'write' in step ? [toBuffer(step.write)] : [])),
  )
}

async function drip(socket: Socket, text: string, everyMs: number): Promise<void> {
  for (let at = 0; !socket.destroyed; at = (at + 1) % text.length) {
    socket.write(text[at]!)
    await new Promise((resolve) => setTimeout(resolve, everyMs))
  }
}

function toBuffer(bytes: string | Buffer): Buffer {
  return typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes
}
