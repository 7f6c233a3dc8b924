import type { IncomingMessage } from 'node:http'
import { z } from 'zod'
import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/monitors.ts'
import type { Message } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { echoesOf } from '../../shared/task/secrets/secret-fields.ts'
import { spellingsOf } from '../../shared/task/secrets/secret-spellings.ts'
import { MAX_SAMPLES, TooLarge } from './limits.ts'
import { type MonitorClient, readBody, statusError } from './monitor-client.ts'

/** Seconds since the epoch, and the value. */
const point = z.tuple([z.number(), z.string()])
/** An instant vector has `value`, a range vector `values`, and a native histogram neither. */
const series = z.object({
  metric: z.record(z.string(), z.string()),
  value: point.optional(),
  values: z.array(point).optional(),
})
const answer = z.discriminatedUnion('status', [
  z.object({ status: z.literal('error'), error: z.string() }),
  z.object({
    status: z.literal('success'),
    warnings: z.array(z.string()).catch([]),
    // VictoriaMetrics says so instead of a warning.
    isPartial: z.boolean().catch(false),
    data: z.discriminatedUnion('resultType', [
      z.object({ resultType: z.enum(['vector', 'matrix']), result: z.array(series) }),
      z.object({ resultType: z.enum(['scalar', 'string']), result: point }),
    ]),
  }),
])
const nameList = z.object({ status: z.literal('success'), data: z.array(z.string()) })

export type QueriedSeries = z.infer<typeof series>

export interface PrometheusApi {
  /** Evaluates PromQL at the present time of the server. */
  query(promql: string, signal: AbortSignal): Promise<QueriedSeries[]>
  /** The names of all metrics. Null if the server does not list them. */
  names(signal: AbortSignal): Promise<Set<string> | null>
}

/** The server cannot parse or execute a query. */
export class QueryRefused extends TranslatableError {}

/** With these statuses, Prometheus says in the body why it cannot parse or execute a query. */
const QUERY_ERRORS = new Set([400, 422])
const LONGEST_ERROR = 200
/** Leaves most of the 20 queries that Prometheus executes at once to its other users. */
const PARALLEL_QUERIES = 4

/**
 * The HTTP API of Prometheus. The URL of the monitor may have a path prefix and parameters.
 * @param warn is called if an answer has data that may be incomplete or wrong.
 */
export function apiOf(spec: MonitorSpec, client: MonitorClient, warn: (warning: Message) => void): PrometheusApi {
  const urlOf = (path: string): URL => {
    const url = new URL(spec.url)
    url.pathname = url.pathname.replace(/(?:\/api\/v1(?:\/query)?)?\/?$/, `/api/v1/${path}`)
    return url
  }
  const accept = 'application/json'
  return {
    async query(query, signal) {
      const response = await client.send({ url: urlOf('query'), accept, form: new URLSearchParams({ query }), signal })
      const status = response.statusCode ?? 0
      if (status !== 200 && !QUERY_ERRORS.has(status)) throw statusError(response)
      const parsed = await parseBody(response, answer)
      if (parsed === null)
        throw status === 200 ? new TranslatableError(msg('scrape.notPrometheus')) : statusError(response)
      if (parsed.status === 'error')
        throw new QueryRefused(msg('scrape.queryRefused', { error: safeText(parsed.error, spec) }))
      // Prometheus 2 lists mere hints among the warnings.
      const warning = parsed.warnings.find((text) => !text.startsWith('PromQL info:'))
      if (warning) warn(msg('scrape.warned', { monitor: spec.name, warning: safeText(warning, spec) }))
      else if (parsed.isPartial) warn(msg('scrape.partial', { monitor: spec.name }))
      return seriesOf(parsed.data)
    },
    async names(signal) {
      const response = await client.send({ url: urlOf('label/__name__/values'), accept, signal })
      const parsed = await parseBody(response, nameList)
      return parsed && new Set(parsed.data)
    },
  }
}

/** Sends a few queries at a time, and no further ones after a failure. */
export async function inParallel<T>(items: Iterable<T>, send: (item: T) => Promise<void>): Promise<void> {
  const waiting = (function* () {
    yield* items
  })()
  const sendWaiting = async (): Promise<void> => {
    for (const item of waiting) await send(item)
  }
  await Promise.all(Array.from({ length: PARALLEL_QUERIES }, sendWaiting))
}

function seriesOf(data: Extract<z.infer<typeof answer>, { status: 'success' }>['data']): QueriedSeries[] {
  if (data.result.length > MAX_SAMPLES) throw new TooLarge(msg('scrape.tooManySamples', { most: MAX_SAMPLES }))
  switch (data.resultType) {
    case 'vector':
    case 'matrix':
      return data.result
    case 'scalar':
    case 'string':
      return [{ metric: {}, value: data.result }]
  }
}

async function parseBody<T>(response: IncomingMessage, schema: z.ZodType<T>): Promise<T | null> {
  const chunks: Buffer[] = []
  await readBody(response, (chunk) => chunks.push(chunk))
  try {
    return schema.parse(JSON.parse(Buffer.concat(chunks).toString()))
  } catch {
    return null
  }
}

/** Text of the server is stored and shown, and a gateway may repeat the credentials in it. */
function safeText(text: string, { auth, headers = {}, url }: MonitorSpec): string {
  const { password, searchParams } = new URL(url)
  const secrets = [
    ...echoesOf('auth', auth ?? {}),
    password,
    ...searchParams.values(),
    ...Object.values(headers).flatMap((value) => value.split(' ')),
  ]
  return spellingsOf(secrets)
    .reduce((masked, secret) => secret.maskIn(masked, text.length > LONGEST_ERROR), text.slice(0, LONGEST_ERROR))
    .replace(/\p{C}+/gu, ' ')
}
