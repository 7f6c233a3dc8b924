import { boundaryOf, multipartBody, partHead } from '../../content/multipart.ts'
import { list, number, record, text, type Foreign } from '../../imports/common/foreign.ts'

/** What pages send beside the bodies of ordinary requests: messages over WebSockets, and forms with files. */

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

interface SubmittedForm {
  /** ms since the epoch. */
  at: number
  /** Each field has `name`, and either `value` or else `file`, `filename` and `type`. */
  fields: Foreign[]
}

/** Maximum time between the form's event in the page and its request, ms. */
const SENT_WITHIN_MS = 5000
const FIELD_PARTS = ['name', 'value', 'file', 'filename', 'type']

/**
 * Forms that upload files and load a new page. The browser does not give their bodies to the recorder, so a script in
 * the page reports them.
 */
export class SubmittedForms {
  readonly #forms: SubmittedForm[] = []
  /** Content in Base64. */
  readonly #files = new Map<string, string>()

  /** Takes a message of a page. Returns false if it is about neither a form nor a file. */
  add({ at, file, data, fields }: Foreign): boolean {
    if (typeof file === 'string') this.#files.set(file, text(data) ?? '')
    else if (fields !== undefined) this.#forms.push({ at: number(at) ?? 0, fields: list(fields).map(record) })
    else return false
    return true
  }

  /** Rebuilds the body of the request sent at `sentAt`. Returns undefined if it did not send a reported form. */
  bodyOf(sentAt: number, type: string): Buffer | undefined {
    const boundary = boundaryOf(type)
    const form = this.#forms.findLast(({ at }) => at <= sentAt + 100 && at > sentAt - SENT_WITHIN_MS)
    if (boundary === undefined || form === undefined) return undefined
    const parts = form.fields.map((field) => {
      const [written = '', value, file = '', filename = '', contentType = ''] = FIELD_PARTS.map((part) =>
        text(field[part]),
      )
      const name = withCrLf(written)
      return value === undefined
        ? {
            head: partHead({ name, filename, contentType }),
            content: Buffer.from(this.#files.get(file) ?? '', 'base64'),
          }
        : { head: partHead({ name }), content: withCrLf(value) }
    })
    return multipartBody(parts, boundary).bytes
  }
}

/** Browsers send every line break in a name or a value like this. */
const withCrLf = (text: string): string => text.replace(/\r\n|\r|\n/g, '\r\n')
