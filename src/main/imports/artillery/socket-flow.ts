import { isRecord } from '../../../shared/records.ts'
import { overlay } from '../common/accounting.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import type { Scenario } from './script.ts'

/** Describes the steps of the engines `ws` and `socketio` like HTTP requests, so that the same code reads their values. */

/** What such a request has under `socket`. Its message is under `json`. */
export interface SocketAction {
  kind: 'connect' | 'message' | 'close'
  /** The step waits for a reply. */
  waits?: boolean
  /** Only for Socket.IO. `data` is what the reply must contain. */
  io?: { path: unknown; auth: unknown; namespace?: unknown; on?: unknown; data?: unknown }
}

export function isSocketEngine(engine: string): boolean {
  return /^(?:ws|socketio(?:-v3)?)$/.test(engine)
}

export class SocketFlow {
  readonly #flow: readonly unknown[]
  readonly #options: Foreign
  readonly #io: SocketAction['io']
  readonly #url: unknown

  constructor({ engine, flow, socketio }: Scenario, config: Foreign) {
    const { connect } = record(flow[0])
    const own = typeof connect === 'string' ? { target: connect } : record(connect)
    this.#flow = flow
    this.#options = overlay(record(config[engine === 'ws' ? 'ws' : 'socketio']), socketio, own)
    const { target = config['target'], path, auth } = this.#options
    this.#io = engine === 'ws' ? undefined : { path, auth }
    this.#url = target
  }

  /** Artillery connects before the first step. A pause at the end holds the connection, so a step must follow it. */
  get steps(): unknown[] {
    const flow = this.#flow.slice(record(this.#flow[0])['connect'] === undefined ? 0 : 1)
    const last = record(flow.at(-1))
    const endsWithMessage = (last['send'] ?? last['emit'] ?? last['wait']) !== undefined
    return [{ socket: 'connect' }, ...flow, ...(endsWithMessage ? [] : [{ socket: 'close' }])]
  }

  /** Null if the step does not use the connection. */
  requestOf(step: Foreign): Foreign | null {
    const { socket: kind, send, wait, emit } = step
    if (kind === 'connect' || kind === 'close')
      return {
        name: kind,
        url: this.#url,
        socket: { kind, io: this.#io },
        ...(kind === 'close' ? {} : this.#opening()),
      }
    if (this.#io !== undefined) return emit === undefined ? null : this.#event(step)
    if ((send ?? wait) === undefined) return null
    const { capture, match, payload } = record(send ?? wait)
    const waits = (capture ?? match) !== undefined
    const name = send === undefined ? 'wait' : 'send'
    return { name, url: this.#url, json: waits ? payload : send, capture, match, socket: { kind: 'message', waits } }
  }

  #opening(): Foreign {
    const { headers, extraHeaders, subprotocols, query } = this.#options
    const offered = list(subprotocols).map(text).join(', ')
    return {
      headers: { ...record(headers ?? extraHeaders), ...(offered === '' ? {} : { 'Sec-WebSocket-Protocol': offered }) },
      qs: typeof query === 'string' ? Object.fromEntries(new URLSearchParams(query)) : query,
    }
  }

  #event(step: Foreign): Foreign {
    const { emit } = step
    // Older scripts have these within `emit`.
    const { channel, data: sent, response, acknowledge, namespace } = overlay(record(emit), step)
    const json = isRecord(emit) ? [channel, sent] : [emit].flat()
    const { channel: event, on = event, args, data = args, capture, match } = record(response ?? acknowledge)
    const withPath = (given: unknown): unknown[] =>
      [given ?? []]
        .flat()
        .map(record)
        .map((one) => overlay(one, { json: (text(one['json']) ?? '$.0').replace(/^\$\.(\d+)/, '$[$1]') }))
    const waits = (on ?? acknowledge) !== undefined
    return {
      name: `emit ${text(json[0])}`,
      url: this.#url,
      json,
      capture: withPath(capture),
      match: withPath(match),
      socket: { kind: 'message', waits, io: { ...this.#io, namespace, on, data } },
    }
  }
}

/** Null for an HTTP request. */
export function socketActionOf({ method, request }: { method: string; request: Foreign }): SocketAction | null {
  return method === 'WS' ? (request['socket'] as SocketAction) : null
}
