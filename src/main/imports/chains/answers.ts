import type { Reply } from '../../../shared/contract/try-event.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import { isLongNumber, parseExactly } from '../../../shared/long-numbers.ts'
import { isRecord } from '../../../shared/records.ts'
import { isJson, record, text } from '../common/foreign.ts'
import type { OpenApiDocument } from '../openapi/document.ts'
import { successesOf, type Operation } from '../openapi/operations.ts'
import type { Samples } from '../openapi/samples.ts'
import type { Schema } from '../openapi/schema.ts'

/**
 * The answer to a request: that of the server, or without a trial one that is made from the description. Both are read by
 * the same code.
 */

export interface Answer {
  ok: boolean
  /** 0 if there was no response. */
  status: number
  headers: readonly (readonly [name: string, value: string])[]
  body: string
  json: unknown
  /** Why it is not ok, for the user. */
  why: string
  /** Why there was no response to a request that was sent. */
  kind?: ErrorKind
}

interface Parts {
  document: OpenApiDocument
  samples: Samples
}

/** Ids lie no deeper in an answer. */
const MAX_DEPTH = 4
const MAX_VALUES = 600
const REASON_FIELD = /message|detail|error|reason|title|msg|description|^(?:loc|pointer|field)$/i

export function failure(why: string): Answer {
  return { ok: false, status: 0, headers: [], body: '', json: undefined, why }
}

export function answerOf(reply: Reply): Answer {
  if ('error' in reply) return { ...failure(reply.error), kind: reply.kind }
  const { status, body } = reply
  const json = isJson(body) ? parseExactly(body) : undefined
  const ok = status >= 200 && status < 300
  return { ...reply, ok, json, why: ok ? '' : `${status} ${reasonIn(json, body)}`.trim() }
}

function reasonIn(json: unknown, body: string): string {
  if (json === undefined) return /^\s*</.test(body) ? (/<title>([^<]*)/i.exec(body)?.[1] ?? '') : body
  const texts = scalarsIn(json).filter(({ value }) => typeof value === 'string')
  const named = texts.filter(({ path }) => REASON_FIELD.test(String(path.findLast((name) => typeof name === 'string'))))
  const reasons = (named.length > 0 ? named : texts).map(({ value }) => text(value)!)
  return reasons.reduce((all, one) => (all.includes(one) ? all : `${all} ${one}`), '').trim()
}

export interface Leaf {
  path: (string | number)[]
  value: unknown
}

/** The texts and numbers of a document, the outer ones first. */
export function scalarsIn(json: unknown): Leaf[] {
  const all: Leaf[] = [{ path: [], value: json }]
  for (const { path, value } of all) {
    if (path.length >= MAX_DEPTH || all.length > MAX_VALUES || isScalar(value)) continue
    const entries = Array.isArray(value) ? value.slice(0, 5).entries() : Object.entries(record(value))
    for (const [name, inner] of entries) all.push({ path: [...path, name], value: inner })
  }
  return all.filter(({ value }) => isScalar(value))
}

/** Whether a value can be an id. */
export function isScalar(value: unknown): boolean {
  return (typeof value === 'string' && value !== '') || typeof value === 'number' || isLongNumber(value)
}

export function answerHeader({ headers }: Answer, name: string): string | undefined {
  return headers.find(([other]) => other === name.toLowerCase())?.[1]
}

function jsonMediaOf({ operation }: Operation, document: OpenApiDocument): Record<string, unknown> {
  const all = successesOf(operation, document).flatMap(({ content }) => Object.entries(record(content)))
  return document.follow(all.find(([type]) => /json|\*/i.test(type))?.[1])
}

export function responseSchema(one: Operation, { document, samples }: Parts): Schema {
  return samples.schemaOf(jsonMediaOf(one, document)['schema'])
}

/** What the description says that an operation answers. @param sent the texts of the request, which a record keeps. */
export function describedAnswer(one: Operation, parts: Parts, sent: ReadonlyMap<string, string>): Answer {
  const { document, samples } = parts
  let left = MAX_VALUES
  const shapeOf = (schema: Schema, name: string, depth: number): unknown => {
    const { type } = schema
    if (type === 'integer' || type === 'number') return 1
    if (type === 'string' || (type === undefined && depth > 0)) return sent.get(name) ?? 'text'
    if (depth >= MAX_DEPTH || --left < 0) return undefined
    if (type === 'array') return [shapeOf(samples.schemaOf(...schema.all('items')), name, depth + 1)]
    const fields = [...schema.properties].map(([key, all]) => [key, shapeOf(samples.schemaOf(...all), key, depth + 1)])
    return type === 'object' ? Object.fromEntries(fields) : undefined
  }
  const shape = shapeOf(responseSchema(one, parts), '', 0)
  const isEmpty = shape === undefined || (isRecord(shape) && Object.keys(shape).length === 0)
  const json = isEmpty ? samples.exampleOf(jsonMediaOf(one, document)) : shape
  const names = successesOf(one.operation, document).flatMap(({ headers }) => Object.keys(record(headers)))
  const headers = names.map((name) => [name.toLowerCase(), '/text'] as const)
  const status = Number(Object.keys(record(one.operation['responses'])).find((code) => /^2\d\d$/.test(code)) ?? 200)
  return { ok: true, status, headers, body: JSON.stringify(json) ?? '', json, why: '' }
}
