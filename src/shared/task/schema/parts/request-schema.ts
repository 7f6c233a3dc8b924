import { msg } from '../../../messages/en/request.ts'
import { mapText } from '../../../messages/message.ts'
import { z } from 'zod'
import { MAX_BODY_BYTES, bodyShape, hasBody } from './body-schema.ts'
import { headerNameProblem, headerValueProblem } from '../../request/header-rules.ts'
import { didYouMean, nearest, show } from '../../../suggest.ts'
import { protocolOf } from '../../protocol.ts'
import { readTaskUrl } from '../../request/target-url.ts'
import { durationMeta, field, readDuration, type Refuse } from './task-fields.ts'
import { maskVariables, replaceVariables } from '../../masking.ts'
import { hasVariables, parseTemplate } from '../../expressions/template-text.ts'
import type { RequestSpec } from '../../task.ts'
import { defined, isRecord } from '../../../records.ts'
import { holdShape } from './hold-schema.ts'
import { jsonTemplate } from './json-template.ts'
import { BASE64_META, readBase64, readExpect, readText, sentShape, TOO_LARGE } from './content-fields.ts'
import { socketShape } from './socket-schema.ts'
import { linkInHost } from '../../steps/followed-links.ts'
import { exampleOf, runServerOf, withServer } from '../../request/run-server.ts'

/**
 * Reads the request of a task: method, URL, headers and body. The checks prevent injection: no value can end its header
 * line or the request line early.
 */

export const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'HEAD', 'OPTIONS']
const MAX_HEADERS = 200
const MAX_HEADER_CHARACTERS = 65_536
const HEADER_EXAMPLE = msg('header.objectExample')

const HEADER_VALUE = { type: ['string', 'number', 'boolean'] }
export const HEADERS_META = {
  type: 'object',
  propertyNames: { pattern: "^[!#$%&'*+.^_`|~0-9A-Za-z-]+$" },
  additionalProperties: { anyOf: [HEADER_VALUE, { type: 'array', minItems: 1, items: HEADER_VALUE }] },
  description: 'Names and values. With a list of values, the header is sent once for each.',
  examples: [{ accept: 'application/json' }],
}

type Headers = Record<string, string | string[]>

export const requestObject = z.strictObject({
  method: field(readMethod, {
    type: 'string',
    pattern: '^\\s*[A-Za-z][A-Za-z0-9_-]{0,31}\\s*$',
    description: 'HTTP method. Default: GET, or POST with a body.',
    examples: METHODS,
  }).optional(),
  url: field(readUrl, {
    type: 'string',
    minLength: 1,
    description:
      'http, https, ws, wss, tcp, tls, grpc or grpcs; without a scheme https is added, http for private hosts. Variables stand in the path and in the query, and after http:// or https:// also in the host and the port.',
    examples: ['https://api.example.com/orders/{{seq}}'],
  }),
  headers: field(readHeaders, HEADERS_META).optional(),
  body: field(readText('body'), {
    type: 'string',
    description:
      'Text of the body, sent in its declared charset or as UTF-8, at most 4 MiB. Cannot be combined with bodyBase64.',
    examples: ['{"id":{{seq}}}'],
  }).optional(),
  bodyBase64: field(readBase64('bodyBase64'), { ...BASE64_META, description: 'Binary body, as base64.' }).optional(),
  ...bodyShape,
  ...sentShape,
  stream: z
    .enum(['sse', 'chunks'])
    .meta({
      description: 'Read the response as a stream of events (sse) or chunks, until the content in expect arrives.',
    })
    .optional(),
  expect: field(readExpect, {
    type: 'string',
    description: 'With ws://, tcp://, streams and gRPC streams: the response that ends the iteration.',
    pattern:
      '^\\s*([aA][nN][yY]|[nN][oO][nN][eE]|[eE][cC][hH][oO]|[pP][oO][nN][gG]|[cC][oO][nN][tT][aA][iI][nN][sS]|[uU][nN][tT][iI][lL]|[bB][yY][tT][eE][sS]|[mM][aA][tT][cC][hH][eE][sS]|[eE][vV][eE][nN][tT][sS]|[cC][hH][uU][nN][kK][sS]|[eE][nN][dD])',
    examples: [
      'echo',
      'any',
      'none',
      'until "\\r\\n"',
      'bytes 7',
      'contains "id"',
      'matches "^OK"',
      'events 10',
      'end',
    ],
  }).optional(),
  ...holdShape,
  ...socketShape,
  message: field(readMessage, {
    type: ['string', 'object', 'array'],
    description:
      'With grpc://: the message as JSON, or a list of them if the method accepts a stream. Default: an empty message.',
    examples: [{ id: '{{seq}}' }],
  }).optional(),
  messagePause: field(
    readDuration(1),
    durationMeta('With a list of gRPC messages: the time from one to the next. Default: all are sent at once.', [
      '100ms',
    ]),
  ).optional(),
  proto: field(readPath('proto'), {
    type: 'string',
    description:
      'With grpc://: the .proto file of the service, relative to the task file. Default: the server describes its service (reflection).',
    examples: ['shop.proto'],
  }).optional(),
  protoPath: z
    .array(field(readPath('protoPath'), { type: 'string' }))
    .max(20)
    .meta({ description: 'Folders with the files that the .proto file imports.' })
    .optional(),
  descriptor: field(readBase64('descriptor'), {
    ...BASE64_META,
    description: 'The compiled .proto file: a FileDescriptorSet in base64.',
  }).optional(),
})

/** Adds the defaults and puts the keys in a fixed order. */
export function canonicalRequest({
  method,
  url,
  headers,
  protoPath: _searched,
  ...rest
}: z.output<typeof requestObject>): RequestSpec {
  const content = defined<Omit<RequestSpec, 'method' | 'url' | 'headers'>>(rest)
  return { method: method ?? defaultMethod({ ...content, url }), url, headers: headers ?? {}, ...content }
}

export function defaultMethod(request: Omit<RequestSpec, 'method' | 'headers'>): string {
  return hasBody(request) || protocolOf(request.url) === 'grpc' ? 'POST' : 'GET'
}

function readMethod(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value !== 'string')
    return refuse(msg('method.notText', { value: show(value) }), msg('hint.known', { known: METHODS.join(', ') }))
  const method = value.trim().toUpperCase()
  if (!/^[A-Z][A-Z0-9_-]{0,31}$/.test(method))
    return refuse(msg('method.invalid', { value: show(value) }), didYouMean(method, METHODS))
  return method === 'CONNECT' ? refuse(msg('method.connect'), msg('method.useProxy')) : method
}

function readUrl(value: unknown, refuse: Refuse): string | undefined {
  if (value === undefined) return refuse(msg('url.missing'), msg('url.fieldExample'))
  if (typeof value !== 'string') return refuse(msg('url.notText', { value: show(value) }), msg('url.fieldExample'))
  const link = linkInHost(value)
  if (link !== null) return refuse(link.message, link.hint)
  const server = runServerOf(value.trim())
  if (server !== null) {
    const url = readUrl(withServer(value.trim(), exampleOf(server).server), refuse)
    return url && withServer(url, server)
  }
  const masked = maskVariables(value)
  const read = readTaskUrl(masked.text)
  if (!read.ok && hasVariables(masked.text)) {
    // Braces that are left after masking belong to a malformed variable.
    const template = parseTemplate(value)
    if (!template.ok) return refuse(template.message, template.hint)
  }
  if (!read.ok) return refuse(mapText(read.message, masked.restore), mapText(read.hint, masked.restore))
  const url = masked.restore(read.url)
  const variables = /^[^/]*\/\/[^/?#]*/.exec(url)?.[0] ?? ''
  if (!hasVariables(variables)) return url
  const isOfRun = !/\{\{\s*(?:raw\s+)?(?:vars|env)\./.test(variables)
  return refuse(msg('url.hostVariable'), msg(isOfRun ? 'url.writeScheme' : 'url.writeHost'))
}

export function readHeaders(value: unknown, refuse: Refuse): Headers | undefined {
  if (!isRecord(value)) return refuse(msg('header.notObject', { value: show(value) }), HEADER_EXAMPLE)
  const entries = Object.entries(value)
  if (entries.length > MAX_HEADERS)
    return refuse(msg('header.tooMany', { most: MAX_HEADERS }), msg('header.removeSome'))
  const headers: Headers = {}
  const seen = new Map<string, string>()
  for (const [name, written] of entries) {
    const twin = seen.get(name.toLowerCase())
    const wrong = headerNameProblem(name)
    if (wrong !== null) refuse(wrong.message, wrong.hint, [name])
    else if (twin !== undefined)
      refuse(msg('header.twice', { first: twin, second: name }), msg('header.writeList', { name: twin }), [name])
    seen.set(name.toLowerCase(), name)
    headers[name] = readHeaderValue(name, written, refuse) ?? ''
  }
  const size = JSON.stringify(headers).length
  return size > MAX_HEADER_CHARACTERS
    ? refuse(
        msg('header.tooLarge', { count: size.toLocaleString('en') }),
        msg('header.stayBelow', { most: MAX_HEADER_CHARACTERS.toLocaleString('en') }),
      )
    : headers
}

function readHeaderValue(name: string, value: unknown, refuse: Refuse): string | string[] | undefined {
  if (Array.isArray(value) && value.length === 0)
    return refuse(msg('header.valuesEmpty', { name }), msg('header.removeOrWrite'), [name])
  const texts = (Array.isArray(value) ? (value as unknown[]) : [value]).map((item) =>
    typeof item === 'number' || typeof item === 'boolean' ? String(item) : item,
  )
  for (const text of texts) {
    const wrong =
      typeof text === 'string'
        ? headerValueProblem(text)
        : { message: msg('field.valueNotText', { name, value: show(text) }), hint: msg('hint.quote') }
    if (wrong !== null) return refuse(wrong.message, wrong.hint, [name])
  }
  const values = (texts as string[]).map((text) => text.replace(/^[ \t]+|[ \t]+$/g, ''))
  return values.length === 1 ? values[0] : values
}

/** Accepts JSON as text, or as an object or a list from a YAML or JSON file. It may contain variables. */
function readMessage(value: unknown, refuse: Refuse): string | undefined {
  const example = msg('message.example')
  const isJson = Array.isArray(value) ? value.every((one) => isRecord(one) || typeof one === 'string') : isRecord(value)
  const text = isJson ? jsonTemplate(value) : value
  if (typeof text !== 'string') return refuse(msg('message.notObject', { value: show(value) }), example)
  if (!text.isWellFormed()) return refuse(msg('message.surrogate'), msg('hint.pasteAgain'))
  if (new TextEncoder().encode(text).length > MAX_BODY_BYTES) return refuse(msg('message.tooLarge'), TOO_LARGE)
  try {
    JSON.parse(replaceVariables(text, '0'))
    return text
  } catch (error) {
    return refuse(msg('message.notJson', { reason: error instanceof Error ? error.message : String(error) }), example)
  }
}

function readPath(name: string) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    const example = msg('hint.fieldExample', { name, example: name === 'proto' ? 'shop.proto' : '[protos]' })
    if (typeof value !== 'string' || value.trim() === '')
      return refuse(
        msg(name === 'proto' ? 'path.fileExpected' : 'path.folderExpected', { name, value: show(value) }),
        example,
      )
    return /[\u0000-\u001f]/.test(value) || value.length > 4096 ? refuse(msg('path.invalid'), example) : value
  }
}

/** The standard method that an unknown method is probably a misspelling of, or null. */
export function likelyMethod(method: string): string | null {
  return [...METHODS, 'TRACE', 'PROPFIND', 'QUERY', 'PURGE'].includes(method) ? null : nearest(method, METHODS)
}
