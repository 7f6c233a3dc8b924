import { literally } from '../../../shared/task/expressions/template-text.ts'
import { READING_METHODS } from '../../../shared/task/import-record.ts'
import { percentEncoded, record, text } from '../common/foreign.ts'
import { pointerParts, type OpenApiDocument } from '../openapi/document.ts'
import { isIdName } from '../openapi/made-up-ids.ts'
import { parametersIn, successesOf, type Operation } from '../openapi/operations.ts'
import { scalar } from '../openapi/parameters.ts'
import type { Samples } from '../openapi/samples.ts'
import { responseSchema } from './answers.ts'
import { ID_FIELDS, nounOf, plainName, refersTo, segmentsOf } from './words.ts'

/** Finds the kinds of records in a description, with the operations that create, list, read and delete them. */

/** An operation with the records that it takes. */
export interface Call extends Operation {
  /** The path, and the query's required ids. Parameters with a fixed value have it. */
  template: string
  /** The outermost first. `names` are the parameters that identify the record. */
  takes: { resource: Resource; names: string[] }[]
  /** It addresses the last of its records itself, and no part of it. */
  isOfRecord: boolean
  isReading: boolean
}

export interface Resource {
  /** The path up to the record, without the names of its parameters: `/repos/{}/{}`. */
  key: string
  /** The parameters that identify a record. Most resources have one. */
  names: string[]
  noun: string
  parent: Resource | undefined
  /** Another resource with the same records: `/users/{name}` for `/teams/{id}/members/{username}`. */
  alias?: Resource | undefined
  read?: Call | undefined
  remove?: Call | undefined
  creators: Source[]
  lists: Source[]
}

/** An operation whose answer has the id of a record. */
export interface Source {
  call: Call
  /** `name`: only the last word of its path suggests it. `id`: the request chooses the id. */
  by: 'link' | 'path' | 'name' | 'id'
  /** Where the description's `links` say that the ids are, by the position of their parameter. */
  linked?: (string | undefined)[]
}

interface Parts {
  document: OpenApiDocument
  samples: Samples
}

const PARAMETER = /\{([^{}]{1,100})\}/g
/** As in `/users/by-name/{name}`. */
const NAMES_ID = /^(?:by[-_]?)?(?:id|name|uuid|uid|slug)$/i
/** A POST of this name only reads. One such as `check-out` or `read-all` does not. */
const SEARCH = /^_?(?:search|query|filter|find|list|count|lookup|paginate)$/i
const NEXT_PARAMETER = /^(?:\/|&[^=]+=)\{\}/

export function keyOf(template: string): string {
  return template.replace(PARAMETER, '{}').replace(/\/+$/, '')
}

/** A resource comes after its parent. */
export function resourcesOf(operations: readonly Operation[], parts: Parts): { calls: Call[]; resources: Resource[] } {
  const templates = operations.map((one) => templateOf(one, parts))
  // In `/repos/{owner}/{repo}`, the owner alone is no record, unless another path ends with it.
  const ends = new Set(
    templates.flatMap((template) => {
      const key = keyOf(template)
      return prefixesOf(key).filter((prefix) => !NEXT_PARAMETER.test(key.slice(prefix.length)))
    }),
  )
  const known = new Map<string, Resource>()
  const calls = operations.map((one, i) => callOf(one, templates[i]!, ends, known))
  const resources = [...known.values()]
  const byKey = Map.groupBy(calls, ({ template }) => keyOf(template))
  for (const resource of resources) addByPath(resource, byKey)
  addByLinks(calls, parts.document)
  addByNames(calls, resources, parts)
  const supplied = resources.filter(({ creators, lists }) => creators.length + lists.length > 0)
  for (const resource of resources.filter(({ creators }) => creators.length === 0)) {
    resource.alias = aliasOf(resource, supplied)
    const writes = (byKey.get(resource.key) ?? []).filter(({ method }) => method === 'PUT' || method === 'POST')
    if (resource.remove !== undefined && resource.names.length === 1 && !resource.alias?.creators.length)
      resource.creators = writes.map((call) => ({ call, by: 'id' }))
  }
  return { calls, resources }
}

export function templateOf(one: Operation, { document, samples }: Parts): string {
  let template = one.path.replace(/#.*/s, '')
  for (const parameter of parametersIn(one, document)) {
    const name = text(parameter['name']) ?? ''
    const isInPath = template.includes(`{${name}}`)
    if (!isInPath && !(parameter['in'] === 'query' && parameter['required'] === true && isIdName(name))) continue
    const { isFixed = false, value } = samples.of(parameter, name) ?? {}
    if (isFixed && value !== '') template = template.replaceAll(`{${name}}`, () => percentEncoded(scalar(value)))
    else if (!isInPath) template += `${template.includes('?') ? '&' : '?'}${percentEncoded(name)}={${name}}`
  }
  return template
}

function prefixesOf(key: string): string[] {
  return [...key.matchAll(/\{\}/g)].map(({ index }) => key.slice(0, index + 2))
}

function callOf(one: Operation, template: string, ends: ReadonlySet<string>, known: Map<string, Resource>): Call {
  const parameters = [...template.matchAll(PARAMETER)].map(([, name]) => name!)
  const takes: Call['takes'] = []
  let first = 0
  for (const [i, key] of prefixesOf(keyOf(template)).entries()) {
    if (!ends.has(key)) continue
    const names = parameters.slice(first, (first = i + 1))
    const [noun, parent] = [
      nounOf(segmentsOf(key).findLast((one) => !NAMES_ID.test(one)) ?? ''),
      takes.at(-1)?.resource,
    ]
    takes.push({ names, resource: known.getOrInsert(key, { key, names, noun, parent, creators: [], lists: [] }) })
  }
  const isOfRecord = takes.at(-1)?.resource.key === keyOf(template)
  const isSearch = one.method === 'POST' && !isOfRecord && SEARCH.test(segmentsOf(template).at(-1) ?? '')
  // In `/lists` and `/lists/{id}`, the word is a noun.
  const isReading = READING_METHODS.has(one.method) || (isSearch && !ends.has(`${keyOf(template)}/{}`))
  return { ...one, template, takes, isOfRecord, isReading }
}

/** `POST /orders` creates `/orders/{id}`, and `GET /orders` lists them. */
function addByPath(resource: Resource, byKey: ReadonlyMap<string, readonly Call[]>): void {
  const at = (key: string, ...endings: string[]): Call[] => endings.flatMap((end) => byKey.get(key + end) ?? [])
  resource.read = at(resource.key, '').find(({ method }) => method === 'GET')
  resource.remove = at(resource.key, '').find(({ method }) => method === 'DELETE')
  resource.names = resource.remove?.takes.at(-1)!.names ?? resource.names
  const all = resource.key.replace(new RegExp(String.raw`(?:(?:/|[?&][^=]+=)\{\}){${resource.names.length}}$`), '')
  if (all === resource.key) return
  const around = all.replace(/\/([^/]+)$/, (whole, last: string) => (NAMES_ID.test(last) ? '' : whole))
  const creators = at(around, '', '/create', '/new', '/add').filter((one) => one.method === 'POST' && !one.isReading)
  const lists = [...new Set([all, around])]
    .flatMap((key) => at(key, '', '/search', '/list', '/filter', '/query', '/all'))
    .filter(isList)
  resource.creators = creators.map((call) => ({ call, by: 'path' }))
  resource.lists = lists.map((call) => ({ call, by: 'path' }))
}

function isList({ method, isReading }: Call): boolean {
  return isReading && (method === 'GET' || method === 'POST')
}

/**
 * A link from a new order to its customer does not mean that the customer is new. So a link shows a creator only if it
 * leads to a deletion, or passes on the plain id of the answer.
 */
function addByLinks(calls: readonly Call[], document: OpenApiDocument): void {
  const byName = new Map(calls.map((call) => [call.name, call]))
  const byId = new Map(calls.map((call) => [text(call.operation['operationId']), call]))
  for (const call of calls) {
    const links = successesOf(call.operation, document).flatMap((response) => Object.values(record(response['links'])))
    for (const { operationId, operationRef, parameters } of links.map(document.follow)) {
      const target = operationId === undefined ? byName.get(nameIn(operationRef)) : byId.get(text(operationId))
      const { resource, names = [] } = target?.takes.at(-1) ?? {}
      const given = record(parameters)
      const linked = names.map((name) => text(given[name] ?? given[`path.${name}`] ?? given[`query.${name}`]))
      if (resource === undefined || linked.at(-1)?.startsWith('$response.') !== true) continue
      if (call.takes.some((one) => one.resource === resource)) continue
      const sources = call.isReading ? resource.lists : resource.creators
      const known = sources.find((one) => one.call === call)
      const isNew = target === resource.remove || /#(?:\/data)?\/(?:id|uuid)$|header\.location$/i.test(linked.at(-1)!)
      if (known !== undefined) Object.assign(known, { by: 'link', linked })
      else if (call.isReading || (call.method === 'POST' && isNew)) sources.push({ call, by: 'link', linked })
    }
  }
}

/** `#/paths/~1orders~1{id}/get` becomes `GET /orders/{id}`. */
function nameIn(operationRef: unknown): string {
  const [, path = '', method = ''] = pointerParts(text(operationRef)?.replace(/^.*#/, '#') ?? '')
  return `${method.toUpperCase()} ${path}`
}

/** `POST /user/repos` creates `/repos/{owner}/{repo}`, if both answer with the same schema. */
function addByNames(calls: readonly Call[], resources: readonly Resource[], parts: Parts): void {
  const taken = new Set(resources.flatMap(({ creators, lists }) => [...creators, ...lists]).map(({ call }) => call))
  const byNoun = Map.groupBy(resources, ({ noun }) => noun)
  const others = calls.filter((call) => !taken.has(call) && !call.isOfRecord)
  for (const call of others.toSorted((a, b) => a.takes.length - b.takes.length)) {
    const has = (resource: Resource): boolean => call.takes.some((one) => one.resource === resource)
    for (const resource of byNoun.get(nounOf(segmentsOf(call.template).at(-1) ?? '')) ?? []) {
      const { parent, read } = resource
      if (has(resource) || (parent !== undefined && !has(parent)) || read === undefined) continue
      const [own, answer] = [responseSchema(read, parts), responseSchema(call, parts)]
      const item = parts.samples.schemaOf(...answer.all('items'))
      if (isList(call) && own.isSameAs(item)) resource.lists.push({ call, by: 'name' })
      else if (call.method === 'POST' && !call.isReading && own.isSameAs(answer))
        resource.creators.push({ call, by: 'name' })
    }
  }
}

/** Prefers a resource that can be created, then one with few parents. */
function aliasOf(resource: Resource, supplied: readonly Resource[]): Resource | undefined {
  const { names, noun } = resource
  const isTelling = !ID_FIELDS.includes(plainName(names.at(-1)!))
  const isAround = (other: Resource): boolean => other.parent !== undefined && resource.key.startsWith(other.parent.key)
  const fitting = supplied.filter(
    (other) =>
      other !== resource &&
      !other.key.startsWith(resource.key) &&
      other.names.length === names.length &&
      ((isTelling && refersTo(names.at(-1)!, other.noun)) || (other.noun === noun && isAround(other))),
  )
  const rank = (other: Resource): number =>
    (other.creators.length > 0 ? 0 : 1000) + (isAround(other) ? 0 : 500) + other.key.length
  return fitting.toSorted((a, b) => rank(a) - rank(b))[0]
}

/** The path and query of a call. @param valuesOf the texts that stand for the parameters of one of its records. */
export function targetOf({ template, takes }: Call, valuesOf: (resource: Resource) => readonly string[]): string {
  const values = takes.flatMap(({ resource }) => valuesOf(resource))
  return template
    .split(PARAMETER)
    .map((piece, i) => (i % 2 === 0 ? literally(piece) : values[(i - 1) / 2]))
    .join('')
}
