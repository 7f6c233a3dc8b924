import { isUtf8 } from 'node:buffer'
import type { SentRequest } from '../../../shared/contract/contract.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { utf8Converter } from '../../content/decode-text.ts'
import { splitRequest } from '../transport/common/compiled-request.ts'
import type { CompiledRequest, Origin, RequestParts, RequestSource } from '../transport/common/compiled-request.ts'
import type { LaneName } from '../transport/common/lane-choice.ts'
import { forwardingOf } from '../transport/common/proxy.ts'
import { NOT_IN_HTTP2 } from '../transport/http2/http2-stream.ts'
import type { CreateLane } from '../transport/load-lane.ts'
import { SHOWN_BODY_BYTES } from './try-report.ts'
import { withSentTrace } from '../transport/common/traceparent.ts'
import { ExchangeDetails } from '../transport/common/exchange-details.ts'

/** Reports every request that a source builds. `n` is the number that the lane passed. */
export function watchRequests(source: RequestSource, built: (n: number, parts: RequestParts) => void): void {
  const textFor = source.textFor.bind(source)
  const requestFor = source.requestFor.bind(source)
  source.textFor = (n) => {
    const text = textFor(n)
    built(n, splitRequest(text))
    return text
  }
  source.requestFor = (n) => {
    const request = requestFor(n)
    built(n, request)
    return request
  }
}

/** Wraps a lane factory so that each request is reported, and again with its trace. For a single iteration. */
export function withReports(create: CreateLane, report: (request: CompiledRequest) => void): CreateLane {
  return (request, options, sink) => {
    let parts: RequestParts = request
    let { message } = request
    const { source } = request
    if (source !== undefined) watchRequests(source, (_, built) => (parts = built))
    if (source !== undefined && message?.payload != null) {
      const [written, payloadFor] = [message, source.payloadFor.bind(source)]
      // The written payload has marks in place of its variables.
      message = { ...written, payload: null }
      source.payloadFor = (n) => (message = { ...written, payload: payloadFor(n) }).payload
    }
    const sent: typeof sink.sent = (...input) => {
      report({ ...request, ...parts, message })
      sink.sent(...input)
    }
    const own = new ExchangeDetails()
    let details = own
    const done: typeof sink.done = (...result) => {
      report(withSentTrace({ ...request, ...parts, message }, details))
      sink.done(...result)
    }
    return create(request, options, { ...sink, sent, done, detailsOf: (n) => (details = sink.detailsOf?.(n) ?? own) })
  }
}

/** Describes a request as the lane has sent it. Secrets in the URL are masked if their names suggest them. */
export function describeSent(request: CompiledRequest, lane: LaneName): SentRequest {
  const { method, path, body, json } = request
  return {
    method,
    url: sentUrl(request, path),
    headers: headersOf(request, lane),
    ...sentBody(json ?? body, findHeader(request.headers, 'content-type')),
  }
}

export function sentUrl(
  { secure, host, port, method, message, grpc }: Origin & Partial<CompiledRequest>,
  path: string,
): string {
  const name = host.includes(':') ? `[${host}]` : host
  if (message != null && method === 'TCP') return `${secure ? 'tls' : 'tcp'}://${name}:${port}`
  const authority = `${name}${port === (secure ? 443 : 80) ? '' : `:${port}`}`
  const scheme = grpc !== undefined ? 'grpc' : message == null ? 'http' : 'ws'
  return maskUrl(`${scheme}${secure ? 's' : ''}://${authority}${path}`)
}

function headersOf(request: CompiledRequest, lane: LaneName): CompiledRequest['headers'] {
  if (lane === 'websocket' || lane === 'tcp') return request.headers
  if (lane === 'http1') return [...request.headers, ...(forwardingOf(request)?.headers ?? [])]
  const { headers } = request
  const host = findHeader(headers, 'host') ?? request.host
  const own = headers.filter(([name]) => !NOT_IN_HTTP2.has(name.toLowerCase()))
  return [[':authority', host], ...own.map(([name, value]): [string, string] => [name.toLowerCase(), value])]
}

export function sentBody(
  sent: Buffer | null,
  contentType = '',
): Pick<SentRequest, 'body' | 'truncated' | 'binaryBytes'> {
  if (sent === null) return { body: '', truncated: false }
  const body = utf8Converter(contentType)(sent)
  if (!isUtf8(body) || body.includes(0)) return { body: '', truncated: false, binaryBytes: sent.length }
  // Decoded in streaming mode, which leaves out a character that the limit has cut in half.
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(body.subarray(0, SHOWN_BODY_BYTES), {
    stream: true,
  })
  return { body: text, truncated: body.length > SHOWN_BODY_BYTES }
}
