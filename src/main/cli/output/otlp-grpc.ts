import { connect, type IncomingHttpHeaders } from 'node:http2'
import { unescape } from 'node:querystring'
import type { Collector } from './otlp-settings.ts'

const METHOD = '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export'

/** Sends one encoded export request over gRPC. Exports are seconds apart, so each has its own connection. */
export async function exportOverGrpc(
  { address, headers, tls }: Collector,
  message: Uint8Array,
  timeoutMs: number,
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const session = connect(new URL(address).origin, tls).on('error', reject)
  const timer = setTimeout(() => reject(new Error('Request timed out')), timeoutMs)
  // A refusal has its status in the head, and no trailers.
  const readStatus = ({ 'grpc-status': status, 'grpc-message': text = '' }: IncomingHttpHeaders): void => {
    if (status === '0') resolve()
    else if (status !== undefined) reject(new Error(`gRPC status ${String(status)} ${unescape(String(text))}`.trim()))
  }
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(message.length, 1)
  try {
    session
      .request({ ...headers, ':method': 'POST', ':path': METHOD, 'content-type': 'application/grpc', te: 'trailers' })
      .on('response', readStatus)
      .on('trailers', readStatus)
      .on('error', (error: Error) => reject(error.cause ?? error))
      .on('close', () => reject(new Error('The response has no gRPC status')))
      .resume()
      .end(Buffer.concat([prefix, message]))
    await promise
  } finally {
    clearTimeout(timer)
    session.destroy()
  }
}
