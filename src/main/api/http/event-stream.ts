import { randomBytes } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { EventName, Notice } from '../../../shared/contract/contract.ts'
import { EVENT_NAMES } from '../event-names.ts'
import { keepNotice, type On } from '../events.ts'

/** Number of events kept for clients that reconnect. A client that missed more must reload the state. */
const KEPT = 256
/** After this time without events, an `alive` event is sent to show that the connection still works. */
const HEARTBEAT_MS = 2000
/** A client that does not read is disconnected at this backlog. It can reconnect and resume. */
const MAX_BACKLOG_BYTES = 4 * 2 ** 20

interface Entry {
  number: number
  text: string
}

/**
 * Server-sent events that can be resumed. Every event has the id `<random id of this server>-<number>`. A client that
 * reconnects with its last id gets the events it missed, or a `reset` event if they are no longer kept.
 */
export class EventStream {
  readonly #start = randomBytes(6).toString('base64url')
  readonly #ring: Entry[] = []
  readonly #notices = new Map<string, string>()
  readonly #clients = new Set<ServerResponse>()
  readonly #stops: (() => void)[]
  readonly #heartbeat: NodeJS.Timeout
  #number = 0
  /** Whether anything was sent since the last heartbeat. */
  #isBusy = false

  constructor(on: On) {
    this.#stops = EVENT_NAMES.map((name) => on(name, (fact) => this.#publish(name, fact)))
    this.#heartbeat = setInterval(() => this.#beat(), HEARTBEAT_MS).unref()
  }

  /** Adds a client. A client without a `Last-Event-ID` header is new, and first receives the stored notices. */
  open(request: IncomingMessage, response: ServerResponse): void {
    response.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
    })
    response.write('retry: 1000\n\n')
    const last = request.headers['last-event-id']
    const first = typeof last === 'string' ? this.#missedSince(last) : [...this.#notices.values()]
    for (const text of first) response.write(text)
    this.#clients.add(response)
    response.on('close', () => this.#clients.delete(response))
  }

  close(): void {
    clearInterval(this.#heartbeat)
    for (const stop of this.#stops) stop()
    for (const client of this.#clients) client.end()
  }

  #publish(name: EventName, fact: unknown): void {
    const number = ++this.#number
    const text = `id: ${this.#start}-${number}\nevent: ${name}\ndata: ${JSON.stringify(fact)}\n\n`
    if (name === 'notice') keepNotice(this.#notices, fact as Notice, text)
    this.#ring.push({ number, text })
    if (this.#ring.length > KEPT) this.#ring.shift()
    this.#send(text)
  }

  #beat(): void {
    if (!this.#isBusy) this.#send('event: alive\ndata: {}\n\n')
    this.#isBusy = false
  }

  #send(text: string): void {
    this.#isBusy = true
    for (const client of this.#clients) {
      if (client.writableLength > MAX_BACKLOG_BYTES) client.destroy()
      else client.write(text)
    }
  }

  #missedSince(id: string): string[] {
    const [start = '', digits = ''] = id.split(/-(?=\d+$)/)
    const number = Number(digits)
    const oldest = this.#ring[0]?.number ?? this.#number + 1
    if (start !== this.#start || number < oldest - 1 || number > this.#number)
      return [`id: ${this.#start}-${this.#number}\nevent: reset\ndata: {}\n\n`]
    return this.#ring.filter((entry) => entry.number > number).map((entry) => entry.text)
  }
}
