import { findHeader } from '../../../../shared/task/request/header-name.ts'
import type { CompiledRequest } from './compiled-request.ts'
import type { ExchangeDetails, SentMessage } from './exchange-details.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** The header `traceparent` of W3C Trace Context: version, trace id, parent id and flags. */

const NAME = 'traceparent'
/** Finds the field or else the end of the head, so that a body is never searched. */
const FIELD = /\r\n(?:traceparent:([^\r]*)|\r\n)/i
const VALUE = /^(?!ff)[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})[\da-f]{16}-([\da-f]{2})(?:-|$)/

/** Hexadecimal digits of both ids. */
const DIGITS = 48
const BATCH = 256

export function tracerOf({ tracing }: Pick<Workload, 'tracing'>): Tracer | undefined {
  return tracing === undefined ? undefined : new Tracer(tracing.sampled ?? 1)
}

/**
 * Begins a trace for each request that has none. The ids do not depend on the seed of the run, so they differ between
 * threads, nodes and runs.
 */
export class Tracer {
  readonly #sampled: number
  #digits = randomDigits()
  #at = 0

  /** @param sampled the share of requests that are marked as sampled, 0–1. */
  constructor(sampled: number) {
    this.#sampled = sampled
  }

  /** @param message a whole HTTP/1.1 request. */
  addToMessage(message: string): string {
    const { 1: own, index: end } = FIELD.exec(message)!
    return own === undefined ? `${message.slice(0, end)}\r\n${NAME}: ${this.#next()}${message.slice(end)}` : message
  }

  addToHeaders(headers: CompiledRequest['headers']): CompiledRequest['headers'] {
    return findHeader(headers, NAME) === undefined ? [...headers, [NAME, this.#next()]] : headers
  }

  #next(): string {
    if (this.#at === this.#digits.length) [this.#digits, this.#at] = [randomDigits(), 0]
    const ids = this.#digits.slice(this.#at, (this.#at += DIGITS))
    const isSampled = this.#sampled === 1 || Number.parseInt(ids.slice(-8), 16) < this.#sampled * 2 ** 32
    return `00-${ids.slice(0, 32)}-${ids.slice(32)}-${isSampled ? '01' : '00'}`
  }
}

/** Uses the global `crypto`, because importing node:crypto would delay the start of each thread. */
function randomDigits(): string {
  return crypto.getRandomValues(Buffer.alloc((BATCH * DIGITS) / 2)).toString('hex')
}

/** Adds the `traceparent` with which a lane has sent the request. */
export function withSentTrace(request: CompiledRequest, { message }: ExchangeDetails): CompiledRequest {
  const value = message === null ? undefined : traceparentIn(message)
  if (value === undefined || traceparentIn(request) !== undefined) return request
  return { ...request, headers: [...request.headers, [NAME, value]] }
}

function traceparentIn(message: SentMessage): string | undefined {
  return (typeof message === 'string' ? FIELD.exec(message)?.[1] : findHeader(message.headers, NAME))?.trim()
}

/** The trace that a request belongs to. Empty if it has no valid `traceparent`. */
export function traceIn(message: SentMessage): { traceId?: string; unsampled?: true } {
  const value = traceparentIn(message)
  const found = value === undefined ? null : VALUE.exec(value)
  if (found === null) return {}
  return Number.parseInt(found[2]!, 16) % 2 === 1 ? { traceId: found[1]! } : { traceId: found[1]!, unsampled: true }
}
