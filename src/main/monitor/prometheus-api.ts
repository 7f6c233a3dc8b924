import { z } from 'zod'
import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/scrape.ts'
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
    data: z.discriminatedUnion('resultType', [
      z.object({ resultType: z.enum(['vector', 'matrix']), result: z.array(series) }),
      z.object({ resultType: z.enum(['scalar', 'string']), result: point }),
    ]),
  }),
])

export type QueriedSeries = z.infer<typeof series>
/** Evaluates PromQL at the present time of the server. */
export type Query = (promql: string, signal: AbortSignal) => Promise<QueriedSeries[]>

/** With these statuses, Prometheus says in the body why it cannot parse or execute a query. */
const QUERY_ERRORS = new Set([400, 422])
const LONGEST_ERROR = 200

/** Queries over the HTTP API of Prometheus. The URL of the monitor may have a path prefix and parameters. */
export function queriesTo(spec: MonitorSpec, client: MonitorClient): Query {
  const url = new URL(spec.url)
  url.pathname = url.pathname.replace(/(?:\/api\/v1(?:\/query)?)?\/?$/, '/api/v1/query')
  return async (query, signal) => {
    const response = await client.send({
      url,
      accept: 'application/json',
      form: new URLSearchParams({ query }),
      signal,
    })
    const status = response.statusCode ?? 0
    if (status !== 200 && !QUERY_ERRORS.has(status)) throw statusError(response)
    const chunks: Buffer[] = []
    await readBody(response, (chunk) => chunks.push(chunk))
    const parsed = parseAnswer(Buffer.concat(chunks).toString())
    if (parsed === null)
      throw status === 200 ? new TranslatableError(msg('scrape.notPrometheus')) : statusError(response)
    if (parsed.status === 'error')
      throw new TranslatableError(msg('scrape.queryRefused', { error: safeText(parsed.error, spec) }))
    const { data } = parsed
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
}

function parseAnswer(text: string): z.infer<typeof answer> | null {
  try {
    return answer.parse(JSON.parse(text))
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
