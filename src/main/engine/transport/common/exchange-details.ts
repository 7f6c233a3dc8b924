import type { ModelAnswer } from '../../../../shared/results/model-answer.ts'
import type { CompiledRequest, RequestParts } from './compiled-request.ts'
import type { ResponseReader } from './response-reader.ts'

/** A request as it was sent: the HTTP/1.1 message as binary text, or its parts. */
export type SentMessage = string | Pick<RequestParts, 'method' | 'path' | 'headers'>

/**
 * What an HTTP lane knows about an exchange besides its times. It only refers to what the lane already has, because few
 * requests are looked at more closely.
 */
export class ExchangeDetails {
  /** Describes the server. */
  target: CompiledRequest | null = null
  /** Null if nothing was sent, and in other lanes. */
  message: SentMessage | null = null
  /** The `Server-Timing` fields of the head and the trailers, as one list. */
  serverTiming = ''
  /** Null unless a language model has streamed the response. */
  answer: ModelAnswer | null = null
  /** The status of a stream that an error event has failed, which is a response all the same. Otherwise 0. */
  errorStatus = 0

  set(
    target: CompiledRequest | null,
    message: SentMessage | null,
    serverTiming: string,
    content: Pick<ResponseReader, 'answer' | 'errorStatus'> | null = null,
  ): void {
    this.target = target
    this.message = message
    this.serverTiming = serverTiming
    this.answer = content?.answer ?? null
    this.errorStatus = content?.errorStatus ?? 0
  }

  clear(): void {
    this.set(null, null, '')
  }
}

export const SERVER_TIMING = 'server-timing'

/** Joins the values of fields with the same name (RFC 9110 §5.3). */
export function joinValues(first: string, second: string): string {
  return first === '' || second === '' ? first + second : `${first}, ${second}`
}
