import { readFileSync } from 'node:fs'
import { unescape } from 'node:querystring'
import type { ConnectionOptions } from 'node:tls'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'

/** Where and how metrics are sent. What is missing comes from the `OTEL_*` variables, or has a default. */
export interface Collector {
  /** If it has no path, `/v1/metrics` is added. */
  address: string
  protocol?: 'grpc' | 'http/protobuf'
  headers?: Record<string, string>
  tls?: Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized'>
  resource?: Record<string, string>
  prefix?: string
  intervalMs?: number
}

/** Reads the variables `K6_OTEL_*`, with the defaults of k6. Throws AppError `bad-input`. */
export function collectorOfK6(env: NodeJS.ProcessEnv): Collector {
  const text = (name: string): string | undefined => env[`K6_OTEL_${name}`]?.trim() || undefined
  const isOn = (name: string): boolean => /^(true|1)$/i.test(text(name) ?? '')
  const invalid = (name: string, example: string): AppError =>
    new AppError('bad-input', msg('output.variableInvalid', { name: `K6_OTEL_${name}`, example }))
  const file = (name: string): Buffer | undefined => {
    const path = text(name)
    try {
      return path === undefined ? undefined : readFileSync(path)
    } catch (error) {
      throw new AppError('bad-input', msg('output.unreadable', { name: `K6_OTEL_${name}`, reason: errorReason(error) }))
    }
  }
  const chosenBy = text('EXPORTER_PROTOCOL') === undefined ? 'EXPORTER_TYPE' : 'EXPORTER_PROTOCOL'
  const protocol = text(chosenBy) ?? 'grpc'
  if (!['grpc', 'http', 'http/protobuf'].includes(protocol)) throw invalid(chosenBy, 'http/protobuf')
  const [kind, usual] = protocol === 'grpc' ? ['GRPC', 'localhost:4317'] : ['HTTP', 'localhost:4318']
  const endpoint = text(`${kind}_EXPORTER_ENDPOINT`) ?? usual
  const scheme = isOn(`${kind}_EXPORTER_INSECURE`) ? 'http' : 'https'
  const url = URL.parse(/^https?:\/\//.test(endpoint) ? endpoint : `${scheme}://${endpoint}`)
  if (url === null) throw invalid(`${kind}_EXPORTER_ENDPOINT`, usual)
  url.pathname = text('HTTP_EXPORTER_URL_PATH') ?? url.pathname
  const intervalMs = parseDuration(text('EXPORT_INTERVAL') ?? '10s')
  if (!intervalMs) throw invalid('EXPORT_INTERVAL', '10s')
  const headers = (text('HEADERS') ?? env['OTEL_EXPORTER_OTLP_HEADERS'] ?? '')
    .split(',')
    .filter(Boolean)
    .map((pair) => {
      const [, name, value = ''] = /^\s*([\w.-]+)\s*=([ -~]*)$/.exec(unescape(pair)) ?? []
      if (name === undefined) throw invalid('HEADERS', 'name=value,other=value')
      return [name, value.trim()] as const
    })
  const [name, version] = [text('SERVICE_NAME'), text('SERVICE_VERSION')]
  return {
    address: url.href,
    protocol: protocol === 'grpc' ? protocol : 'http/protobuf',
    headers: { ...Object.fromEntries(headers), ...basicLoginOf(env) },
    tls: {
      ca: file('TLS_CERTIFICATE'),
      cert: file('TLS_CLIENT_CERTIFICATE'),
      key: file('TLS_CLIENT_KEY'),
      rejectUnauthorized: !isOn('TLS_INSECURE_SKIP_VERIFY'),
    },
    resource: { ...(name && { 'service.name': name }), ...(version && { 'service.version': version }) },
    prefix: text('METRIC_PREFIX') ?? '',
    intervalMs,
  }
}

function basicLoginOf(env: NodeJS.ProcessEnv): Record<string, string> {
  const { K6_OTEL_HTTP_EXPORTER_USERNAME: user, K6_OTEL_HTTP_EXPORTER_PASSWORD: password = '' } = env
  return user ? { Authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` } : {}
}
