import { unescape } from 'node:querystring'
import { list, record, text, type Foreign } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { RAW_TYPES } from '../../postman/body.ts'
import { entriesIn, type Entry } from './documents.ts'

/** Converts the fields of a request file to those of version 2.1. What is not read here is reported by the caller. */

/** Stampede does not send them anyway. */
const OF_POSTMAN = ['postman-token', 'cache-control']

export function httpRequest(fields: Foreign, name: string, notes: ImportNotes): object {
  const header = entriesIn(fields['headers'])
  return {
    method: text(fields['method']) ?? 'GET',
    url: urlOf(fields),
    header: [...header, ...typeOfEmptyBody(fields, header)],
    body: bodyOf(fields, name, notes),
  }
}

/** Unlike in version 2.1, an empty text is sent with its type. */
function typeOfEmptyBody({ body, settings }: Foreign, headers: readonly Entry[]): Entry[] {
  const { type, content } = record(body)
  const isDecided =
    headers.some(({ key, disabled }) => !disabled && key.toLowerCase() === 'content-type') ||
    list(record(settings)['disabledSystemHeaders']).includes('content-type')
  return content === '' && isLanguage(type) && !isDecided ? [{ key: 'Content-Type', value: RAW_TYPES[type]! }] : []
}

function isLanguage(type: unknown): type is string {
  return typeof type === 'string' && Object.hasOwn(RAW_TYPES, type)
}

export function graphqlRequest(fields: Foreign): object {
  const { url, headers, query, variables } = fields
  const graphql = { query: text(query) ?? '', variables: text(variables) ?? '' }
  return { method: 'POST', url: text(url), header: entriesIn(headers), body: { mode: 'graphql', graphql } }
}

/** Unlike in version 2.1, a body is sent with every method. */
export function behaviorIn({ settings }: Foreign): object {
  const { disabledSystemHeaders, disableBodyPruning: _, ...others } = record(settings)
  const headers = list(disabledSystemHeaders)
    .map((one) => text(one) ?? '')
    .filter((one) => !OF_POSTMAN.includes(one))
  return {
    ...Object.fromEntries(Object.entries(others).map(([name, value]) => [name, plainCopy(value)])),
    disableBodyPruning: true,
    disabledSystemHeaders: Object.fromEntries(headers.map((one) => [one, true])),
  }
}

/** The settings of a kind have the same names in both versions. */
export function authOfVersion2({ type, credentials }: Foreign): object {
  const kind = text(type) ?? 'inherit'
  const pairs = Array.isArray(credentials)
    ? list(credentials).map((one) => [text(record(one)['key']) ?? '', record(one)['value']] as const)
    : Object.entries(record(credentials))
  const settings = pairs.map(([key, value]) => ({
    key,
    value: key === 'in' && value === 'queryParams' ? 'query' : plainCopy(value),
  }))
  return { [kind]: settings, type: kind }
}

/** Reads all of a value, whose fields the Postman importer reports itself. */
function plainCopy(value: unknown): unknown {
  return value === undefined ? value : JSON.parse(JSON.stringify(value))
}

/** The query is written twice. The list applies, after those parameters of the URL that it does not name. */
function urlOf({ url, queryParams, pathVariables }: Foreign): object {
  const [, front = '', query] = /^([^?#]*)(?:\?([^#]*))?/.exec(text(url) ?? '') ?? []
  const listed = entriesIn(queryParams).filter(({ key, value }) => key !== '' || value !== '')
  const inUrl = (query?.split('&') ?? [])
    .map((pair) => /^([^=]*)(?:=([^]*))?$/.exec(pair)!)
    .map(([, key = '', value = null]) => ({ key, value }))
    .filter(({ key }) => !listed.some((one) => one.key === key || one.key === unescape(key)))
  return { host: front, query: [...inUrl, ...listed], variable: entriesIn(pathVariables) }
}

function bodyOf({ body }: Foreign, name: string, notes: ImportNotes): object | undefined {
  const { type, content } = record(body)
  if (type === undefined || type === 'none') return void plainCopy(content)
  if (isLanguage(type) && (content === null || typeof content !== 'object'))
    return { mode: 'raw', raw: text(content) ?? '', options: { raw: { language: type } } }
  if (type === 'urlencoded' && typeof content !== 'string') return { mode: type, urlencoded: entriesIn(content) }
  if (type === 'formdata' && typeof content !== 'string')
    return { mode: type, formdata: Array.isArray(content) ? plainCopy(content) : entriesIn(content) }
  if (type === 'file' && typeof content !== 'string') return { mode: type, file: { src: text(record(content)['src']) } }
  plainCopy(content)
  return void notes.skip(`${name}: body (${text(type)})`, 'unsupported')
}
