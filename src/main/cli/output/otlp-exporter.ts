import { connect, type IncomingHttpHeaders } from 'node:http2'
import { unescape } from 'node:querystring'
import { OTLPMetricExporter, OTLPMetricExporterBase } from '@opentelemetry/exporter-metrics-otlp-http'
import { OTLPExporterError } from '@opentelemetry/otlp-exporter-base'
import { convertLegacyHttpOptions, createOtlpHttpExportDelegate } from '@opentelemetry/otlp-exporter-base/node-http'
import { MetricsExporterMetricsHelper, ProtobufMetricsSerializer } from '@opentelemetry/otlp-transformer'
import {
  AggregationTemporality,
  InstrumentType,
  type PushMetricExporter,
  type ResourceMetrics,
} from '@opentelemetry/sdk-metrics'
import { trustSystemAuthorities } from '../../system/tls.ts'
import type { Collector } from './otlp-settings.ts'

const GRPC_METHOD = '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export'

/** Timeout of an export, including retries. An unreachable collector delays the end of a run by at most this long. */
const TIMEOUT_MS = 3000
/** The statuses with which receivers refuse an encoding, or fail to parse it. */
const UNREADABLE = [400, 415, 422, 500]

/**
 * Sends OTLP over HTTP as JSON, or as Protobuf if the environment asks for it. Some receivers know only one of them, so
 * after a refusal the other is tried, and kept if it works. The variables of k6 can also ask for gRPC.
 */
export class CollectorExporter implements PushMetricExporter {
  /** Why the last export failed. The library is not told, because it would log every failure. */
  problem: string | null = null
  #encodings: [preferred: OTLPMetricExporterBase, other: OTLPMetricExporterBase]
  #hasSucceeded = false
  readonly #grpc: Collector | null

  constructor(url: URL, settings: Omit<Collector, 'address'> = {}) {
    const { protocol, headers, tls } = settings
    this.#grpc = protocol === 'grpc' ? { ...settings, address: url.href } : null
    if (url.protocol === 'https:') trustSystemAuthorities()
    const options = {
      url: url.href,
      timeoutMillis: TIMEOUT_MS,
      ...(headers && { headers }),
      ...(tls && { httpAgentOptions: tls }),
    }
    const [json, protobuf] = [new OTLPMetricExporter(options), protobufExporter(options)]
    const wanted = process.env['OTEL_EXPORTER_OTLP_METRICS_PROTOCOL'] || process.env['OTEL_EXPORTER_OTLP_PROTOCOL']
    this.#encodings = (protocol ?? wanted?.trim()) === 'http/protobuf' ? [protobuf, json] : [json, protobuf]
  }

  export(metrics: ResourceMetrics, done: Parameters<PushMetricExporter['export']>[1]): void {
    const [preferred, other] = this.#encodings
    const finish = (error?: Error): void => {
      this.problem = error?.message ?? null
      this.#hasSucceeded ||= error === undefined
      done({ code: 0 })
    }
    if (this.#grpc !== null) {
      const message = ProtobufMetricsSerializer.serializeRequest(metrics)!
      return void exportOverGrpc(this.#grpc, message, TIMEOUT_MS).then(() => finish(), finish)
    }
    preferred.export(metrics, ({ error }) => {
      const isUnreadable = error instanceof OTLPExporterError && UNREADABLE.includes(error.code ?? 0)
      if (this.#hasSucceeded || !isUnreadable) return finish(error)
      other.export(metrics, (second) => {
        if (second.error !== undefined) return finish(error.code === 415 ? second.error : error)
        this.#encodings = [other, preferred]
        finish()
      })
    })
  }

  /** A cumulative gauge would repeat its old value when there is no new one. */
  selectAggregationTemporality(type: InstrumentType): AggregationTemporality {
    return type === InstrumentType.OBSERVABLE_GAUGE
      ? AggregationTemporality.DELTA
      : this.#encodings[0].selectAggregationTemporality(type)
  }

  async forceFlush(): Promise<void> {
    for (const exporter of this.#encodings) await exporter.forceFlush()
  }

  async shutdown(): Promise<void> {
    for (const exporter of this.#encodings) await exporter.shutdown()
  }
}

function protobufExporter(options: { url: string; timeoutMillis: number }): OTLPMetricExporterBase {
  const http = convertLegacyHttpOptions(options, 'METRICS', 'v1/metrics', { 'Content-Type': 'application/x-protobuf' })
  return new OTLPMetricExporterBase(
    createOtlpHttpExportDelegate(
      http,
      ProtobufMetricsSerializer,
      'otlp_http_metric_exporter',
      MetricsExporterMetricsHelper,
      undefined,
    ),
  )
}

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
      .request({
        ...headers,
        ':method': 'POST',
        ':path': GRPC_METHOD,
        'content-type': 'application/grpc',
        te: 'trailers',
      })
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
