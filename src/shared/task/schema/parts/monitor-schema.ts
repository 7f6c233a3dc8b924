import { z } from 'zod'
import { msg } from '../../../messages/en/monitors.ts'
import type { Text } from '../../../messages/message.ts'
import { exact } from '../../../quantity.ts'
import { defined, isRecord, ofEach } from '../../../records.ts'
import { maskVariables } from '../../masking.ts'
import {
  MAX_CUSTOM_SERIES,
  MAX_MONITORS,
  ROLES,
  UNITS,
  type CustomSeries,
  type MonitorSpec,
  type TracingSpec,
} from '../../monitor.ts'
import { variableOf } from '../../request/filled-url.ts'
import { MONITOR_NAME, SERIES_NAME, withNames } from '../../monitors/monitor-names.ts'
import { readTargetUrl } from '../../request/target-url.ts'
import { hostPart } from '../../request/url-host.ts'
import { SIGNALS } from '../../signals.ts'
import { BASIC_AND_BEARER, readAuth } from './auth-schema.ts'
import { readHeaders } from './request-schema.ts'
import { durationMeta, field, readDuration, readLine, type Refuse } from './task-fields.ts'
import type { KnownKeys } from './task-problems.ts'
import { readPem, transportObject, withSeparateKey } from './transport-schema.ts'

/** Reads the `monitors` of a task or an environment, and the `tracing` of a task. */

const MAX_LABELS = 20
const MAX_TEXT = 2000
const TEXTS_META = { type: 'object', additionalProperties: { type: ['string', 'number', 'boolean'] } }
const METRICS_URL = 'http://localhost:9100/metrics'
const TRACE_LINK = 'http://localhost:16686/trace/{traceId}'

export const MONITOR_URL_META = {
  type: 'string',
  minLength: 1,
  description: 'Address that returns Prometheus or OpenMetrics text, or that of a Prometheus server.',
  examples: [METRICS_URL],
}

const seriesObject = z.strictObject({
  name: field(readName(SERIES_NAME, msg('monitors.seriesNameInvalid'), 'mail_queue'), {
    type: 'string',
    description: 'Name of the series in charts and thresholds.',
  }),
  query: field((value, refuse) => readLine('query', MAX_TEXT)(oneLine(value), refuse), {
    type: 'string',
    description: 'A metric with optional labels. For a Prometheus server: any PromQL.',
    examples: ['jobs_waiting{queue="mail"}'],
  }),
  role: z
    .enum(Object.keys({ ...ROLES, ...SIGNALS }) as NonNullable<CustomSeries['role']>[])
    .meta({ description: 'What the series means, so that findings can use it.' })
    .optional(),
  unit: z.enum(UNITS).meta({ description: 'Unit of the values. share is from 0 to 1.' }).optional(),
})

const monitorObject = z.strictObject({
  name: field(readName(MONITOR_NAME, msg('monitors.nameInvalid'), 'db'), {
    type: 'string',
    description: 'Name in charts, thresholds and environments: letters, digits and _ . : -. Default: host and port.',
  }).optional(),
  url: field(readUrl, MONITOR_URL_META),
  type: z
    .enum(['metrics', 'prometheus'])
    .meta({ description: 'metrics (the default): the URL returns metrics. prometheus: it is a Prometheus server.' })
    .optional(),
  labels: field(readLabels, {
    ...TEXTS_META,
    description: 'Only series with these labels are read.',
    examples: [{ job: 'shop' }],
  }).optional(),
  interval: field(
    readDuration(1000, 300_000),
    durationMeta('Time between two reads, from 1s to 5m. Default: 1s, and 5s for a Prometheus server.', ['5s']),
  ).optional(),
  series: z
    .array(seriesObject)
    .max(MAX_CUSTOM_SERIES)
    .meta({ description: 'Series to read in addition to those that are recognized.' })
    .optional(),
  auth: field(readMonitorAuth, {
    description: "Authentication at this address. Write secrets as '{{env.NAME}}'.",
    oneOf: BASIC_AND_BEARER,
  }).optional(),
  headers: field((value, refuse) => ofEach(readHeaders(value, refuse) ?? {}, (values) => [values].flat().join(', ')), {
    ...TEXTS_META,
    description: 'Headers to send.',
    examples: [{ 'X-Scope-OrgID': 'shop' }],
  }).optional(),
  insecure: transportObject.shape.insecure,
  cacert: transportObject.shape.cacert,
  cert: transportObject.shape.cert,
  key: field(readKey, {
    type: 'string',
    description: "Private key of the client certificate, as PEM text or '{{env.NAME}}'.",
  }).optional(),
})

export const monitorList = z
  .array(z.preprocess((value) => (typeof value === 'string' ? { url: value } : value), monitorObject))
  .max(MAX_MONITORS)
  .meta({ description: "Sources of the target's own metrics, which are read during a run." })
  .transform((monitors) => withNames(monitors).map((one) => defined<MonitorSpec>(withSeparateKey(one) as MonitorSpec)))

const tracingObject = z
  .strictObject({
    sampled: field(readShare, {
      type: ['number', 'string'],
      minimum: 0,
      maximum: 1,
      pattern: '%$',
      description:
        'Share of the requests that are marked as sampled. Default: 1. With less, each step also keeps its five slowest sampled requests.',
      examples: [0.1, '10%'],
    }).optional(),
    link: field(readLink, {
      type: 'string',
      description: 'Address of a trace in your tracing tool, with {traceId}.',
      examples: [TRACE_LINK],
    }).optional(),
  })
  .meta({ description: 'Sends the W3C header traceparent with each request.' })

export const tracingField = z
  .preprocess((value) => (value === true ? {} : value === false ? undefined : value), tracingObject.optional())
  .transform((tracing) => tracing && defined<TracingSpec>(tracing))

export const monitorKeys: KnownKeys = {
  monitors: Object.keys(monitorObject.shape),
  'monitors.series': Object.keys(seriesObject.shape),
}
export const tracingKeys: KnownKeys = { tracing: Object.keys(tracingObject.shape) }

function readName(pattern: RegExp, rule: Text, example: string) {
  return (value: unknown, refuse: Refuse): string | undefined =>
    typeof value === 'string' && pattern.test(value) ? value : refuse(rule, msg('monitors.example', { example }))
}

/** Long queries are often written on several lines. */
function oneLine(value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/[\r\n\t]+ */g, ' ') : value
}

/** A URL with a variable in its host is checked when the value is known. */
function readUrl(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' ? value.trim() : ''
  if (/^[^@]*\{\{[^@]*$/.test(hostPart(text))) return readLine('url', MAX_TEXT)(text, refuse)
  const variables = maskVariables(text)
  const read = readTargetUrl(variables.text)
  if (read.ok) return variables.restore(read.url)
  return refuse(read.message, text === '' ? msg('monitors.example', { example: METRICS_URL }) : read.hint)
}

function readLabels(value: unknown, refuse: Refuse): Record<string, string> | undefined {
  const isLabel = ([name, text]: [string, unknown]): boolean =>
    /^[A-Za-z_]\w{0,99}$/.test(name) &&
    TEXTS_META.additionalProperties.type.includes(typeof text) &&
    /^\P{Cc}{0,1000}$/u.test(String(text))
  return isRecord(value) && Object.keys(value).length <= MAX_LABELS && Object.entries(value).every(isLabel)
    ? ofEach(value, String)
    : refuse(msg('monitors.labelsInvalid', { most: MAX_LABELS }), msg('monitors.example', { example: 'job: shop' }))
}

function readMonitorAuth(value: unknown, refuse: Refuse): MonitorSpec['auth'] {
  const auth = readAuth(value, refuse)
  if (typeof auth !== 'object') return undefined
  return auth.type === 'basic' || auth.type === 'bearer'
    ? auth
    : refuse(msg('monitors.authUnsupported'), msg('monitors.useHeaders'), ['type'])
}

function readKey(value: unknown, refuse: Refuse): string | undefined {
  return typeof value === 'string' && variableOf(value) !== null ? value : readPem('PRIVATE KEY')(value, refuse)
}

function readShare(value: unknown, refuse: Refuse): number | undefined {
  const share = typeof value === 'string' ? exact(Number(/^([\d.]+) ?%$/.exec(value)?.[1]) / 100) : value
  return typeof share === 'number' && share >= 0 && share <= 1
    ? share
    : refuse(msg('monitors.sampledInvalid'), msg('monitors.example', { example: '10%' }))
}

function readLink(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' ? value.trim() : ''
  const isValid = text.length <= MAX_TEXT && /^https?:\/\/[^/]+\/.*\{traceId\}/i.test(text) && readTargetUrl(text).ok
  return isValid
    ? text
    : refuse(
        msg('monitors.traceLinkInvalid', { placeholder: '{traceId}' }),
        msg('monitors.example', { example: TRACE_LINK }),
      )
}
