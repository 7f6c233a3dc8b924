/** Limits of a recording. Later messages are left out, and longer ones are cut. */
const MAX_MESSAGES = 10_000
const MAX_CHARACTERS = 10_000

/** A WebSocket message in the format that Chrome uses in HAR documents. */
interface Message {
  type: 'send'
  /** Seconds since the epoch. */
  time: number
  /** The message type: 1 for text. For other types, `data` is in Base64. */
  opcode: number
  data: string
}

interface Socket {
  url: string
  session: string
  openedAt: number
  messages: Message[]
}

export interface SentFrame {
  requestId: string
  response: { opcode: number; payloadData: string }
}

/** The messages that pages send over WebSockets. Received ones are not recorded. */
export class WebSockets {
  readonly #sockets = new Map<string, Socket>()
  #count = 0

  /** The browser reports some frames in two sessions. Only the messages of the first one are recorded. */
  opened({ requestId, url }: { requestId: string; url: string }, session: string): void {
    if (!this.#sockets.has(requestId))
      this.#sockets.set(requestId, { url, session, openedAt: Date.now(), messages: [] })
  }

  sent({ requestId, response: { opcode, payloadData } }: SentFrame, session: string): void {
    const socket = this.#sockets.get(requestId)
    if (socket?.session !== session || this.#count >= MAX_MESSAGES) return
    this.#count++
    const data = payloadData.slice(0, MAX_CHARACTERS)
    socket.messages.push({ type: 'send', time: Date.now() / 1000, opcode, data })
  }

  /** An entry for each WebSocket with messages. */
  get entries(): object[] {
    return [...this.#sockets.values()]
      .filter(({ messages }) => messages.length > 0)
      .map(({ url, openedAt, messages }) => ({
        startedDateTime: new Date(openedAt).toISOString(),
        time: 0,
        _resourceType: 'websocket',
        request: { method: 'GET', url, headers: [] },
        response: { status: 101, headers: [], content: {} },
        _webSocketMessages: messages,
      }))
  }
}
