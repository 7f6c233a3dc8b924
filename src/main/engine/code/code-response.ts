import type * as Sdk from 'postman-collection'
import type { ModelAnswer } from '../../../shared/results/model-answer.ts'
import { english } from '../../../shared/messages/message.ts'
import { GRPC_STATUSES } from '../../../shared/task/protocol.ts'
import type { Exchange } from '../measure/checks.ts'
import { withBodyLimit } from '../measure/unread-body.ts'
import { headerValues } from '../transport/common/response-head.ts'
import { expect } from './chai-chains.ts'
import { reviverFor } from './exact-json.ts'
import { sdk } from './libraries.ts'
import { postmanHeaders } from './postman-objects.ts'
import type { Pair } from './request-parts.ts'
import { StatusWatch } from './status-watch.ts'

const STATUS_LINE = /^\S+ \d+ ?([^\r\n]*)/
const NO_BYTES = Buffer.alloc(0)

/** Head and body of an exchange are valid only while the lane reports it. */
export function copiedExchange(exchange: Exchange): Exchange {
  const { head, body, unconverted = null, grpc = null } = exchange
  return {
    ...exchange,
    head: head && Buffer.from(head),
    body: body && Buffer.from(body),
    unconverted: unconverted && Buffer.from(unconverted),
    grpc: grpc && { ...grpc },
  }
}

/**
 * `pm.response`. It has the methods of Postman's `Response`, but builds its parts only when code reads them: the list of
 * headers alone costs more than most scripts.
 */
export class CodeResponse {
  responseTime: number
  #watch: StatusWatch | undefined
  readonly #exchange: Exchange
  #headers: Sdk.HeaderList | undefined
  #text: string | undefined

  /** @param exchange with a decoded body that stays valid. */
  constructor(exchange: Exchange) {
    this.#exchange = exchange
    this.responseTime = Math.round(exchange.responseTimeMs)
  }

  /** For the response of a step. */
  static watch(response: CodeResponse): StatusWatch {
    const { grpc, status } = response.#exchange
    return (response.#watch ??= new StatusWatch(response, grpc?.code ?? status))
  }

  static exchangeOf(response: CodeResponse): Exchange {
    return response.#exchange
  }

  /** A gRPC call that fails has the HTTP status 200 too, so a test of this does not replace its default check. */
  get code(): number {
    if (this.#exchange.grpc == null) this.#watch?.read()
    return this.#exchange.status
  }

  /** The status of a gRPC call, under the name that it has in Postman. */
  get statusCode(): number | undefined {
    if (this.#exchange.grpc != null) this.#watch?.read()
    return this.#exchange.grpc?.code
  }

  get status(): string {
    const { code, statusCode } = this
    const reason =
      statusCode === undefined
        ? STATUS_LINE.exec(this.#head)?.[1] || new sdk.Response({ code } as never).status
        : (GRPC_STATUSES[statusCode] ?? String(statusCode))
    if (this.#watch !== undefined) this.#watch.reason = reason
    return reason
  }

  get to(): Chai.Assertion {
    this.#watch?.beginAssertion()
    return expect(this).to
  }

  get headers(): Sdk.HeaderList {
    return (this.#headers ??= postmanHeaders(this, this.#fields()))
  }

  get cookies(): Sdk.CookieList {
    return new sdk.CookieList(this, headerValues(this.#head, 'set-cookie') as never)
  }

  /** Throws if the body was too large, because any result from a part of it could be wrong. */
  get stream(): Buffer {
    const { body, unread } = this.#exchange
    if (unread != null) throw new Error(english(withBodyLimit('The response cannot be read', { unread })))
    return body ?? NO_BYTES
  }

  /** Not in Postman. */
  get answer(): ModelAnswer | undefined {
    return this.#exchange.answer ?? undefined
  }

  get responseSize(): number {
    return this.stream.length
  }

  text(): string {
    return (this.#text ??= this.stream.toString('utf8'))
  }

  json(reviver?: unknown, strict?: boolean): unknown {
    return sdk.Response.prototype.json.call(this, reviverFor(this.text(), reviver), strict)
  }

  toJSON(): unknown {
    const { code, status, stream, responseTime } = this
    const header = this.#fields().map(([key, value]) => ({ key, value }))
    return new sdk.Response({ code, status, header, stream, responseTime } as never).toJSON()
  }

  get #head(): string {
    return this.#exchange.head?.toString('latin1') ?? ''
  }

  #fields(): Pair[] {
    return headerValues(this.#head, '*').map((line) => {
      const colon = line.indexOf(':', 1)
      return [line.slice(0, colon), line.slice(colon + 1).trim()]
    })
  }
}

Object.setPrototypeOf(CodeResponse.prototype, sdk.Response.prototype)
