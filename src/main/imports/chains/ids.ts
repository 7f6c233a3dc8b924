import { decodedIfValid } from '../../../shared/if-valid.ts'
import { isRecord } from '../../../shared/records.ts'
import { formatJsonPath, valuesAtPath } from '../../../shared/task/expressions/json-path.ts'
import { list, record } from '../common/foreign.ts'
import { pointerParts } from '../openapi/document.ts'
import { isIdName } from '../openapi/made-up-ids.ts'
import { scalar } from '../openapi/parameters.ts'
import { answerHeader, isScalar, type Answer } from './answers.ts'
import type { Resource, Source } from './resources.ts'
import { ID_FIELDS, nounOf, plainName, refersTo, segmentsOf } from './words.ts'

/** Finds where an answer has the ids of a resource: in a record that was created, or in the items of a list. */

type Path = (string | number)[]

/** A place in an answer. */
export interface Place {
  /** For `extract`. Undefined if the id is the unique text that was sent. */
  expression: string | undefined
  valueIn: (answer: Answer, unique: string) => unknown
}

/** One place for each parameter of a resource. */
export interface CreatedId {
  places: Place[]
  /** The field `id`, if it is none of these. */
  plain?: Place | undefined
  /** The description or the name leaves no doubt. */
  isSure: boolean
}

export interface Items {
  /** Of the list. Undefined if a link leads to a single record. */
  path: Path | undefined
  /** Within an item, in the order of the variables of a supply. */
  fields: Path[]
  /** The part of an item that has its names, if the item itself has none. */
  part?: string
}

const ENVELOPE = /^(?:data|results?|items?|records?|values?|content|rows|list|entries|keys|payload|response|embedded)$/
/** After the noun, or alone, such a name is that of the part that describes the record itself: `namespaceInfo`, `metadata`. */
const OWN_PART = /^(?:info|details?|meta(?:data)?)?$/
/** Fields that people see in addresses, for a parameter that does not name its field. */
const NAME_FIELDS = ['login', 'username', 'slug', 'name', 'key', 'path']
/** A parameter and its field. */
const SYNONYMS: ReadonlySet<string> = new Set(['index number', 'token secret'])
const UNIQUE: Place = { expression: undefined, valueIn: (_, unique) => unique }
const LAST_SEGMENT = /([^/?#]+)\/?(?:[?#].*)?$/

const LOCATION = inHeader('location')

export function valueOfPath(json: unknown, steps: Path): unknown {
  return valuesAtPath(json, { steps })[0]
}

function inBody(steps: Path): Place {
  return { expression: formatJsonPath({ steps }), valueIn: ({ json }) => valueOfPath(json, steps) }
}

function inHeader(name: string): Place {
  return {
    expression: `header ${name.toLowerCase()} "${LAST_SEGMENT.source.replace('\\/', '/')}" decoded`,
    valueIn: (answer) => decodedIfValid(LAST_SEGMENT.exec(answerHeader(answer, name) ?? '')?.[1] ?? ''),
  }
}

function pointerIn(link: string | undefined): Path | undefined {
  return link?.startsWith('$response.body#')
    ? pointerParts(link).map((name) => (/^\d+$/.test(name) ? Number(name) : name))
    : undefined
}

function placeOfLink(link: string | undefined): Place | undefined {
  const [pointer, header] = [pointerIn(link), /^\$response\.header\.([\w-]+)$/.exec(link ?? '')?.[1]]
  return pointer === undefined ? (header === undefined ? undefined : inHeader(header)) : inBody(pointer)
}

/** The record within its envelope, as in `{ "data": [{ … }] }`. */
export function recordIn(json: unknown, noun: string, path: Path = []): Path {
  const value = valueOfPath(json, path)
  if (Array.isArray(value)) return recordIn(json, noun, [...path, 0])
  const fields = Object.entries(record(value))
  if (fields.some(([name, one]) => isScalar(one) && /^_?(?:id|uuid|name)$/.test(name))) return path
  const inner = fields.filter(([, one]) => typeof one === 'object' && one !== null && !isScalar(one))
  const isAround = ([name]: [string, unknown]): boolean => ENVELOPE.test(plainName(name)) || nounOf(name) === noun
  const [name] = inner.find(isAround) ?? (fields.length === 1 ? inner[0] : undefined) ?? []
  return name === undefined ? path : recordIn(json, noun, [...path, name])
}

/** The fields of a record that may hold the value of a parameter, the likeliest first. */
function fieldsFor(
  item: unknown,
  parameter: string,
  noun: string,
  isNumber: boolean,
): { name: string; isSure: boolean }[] {
  const wanted = plainName(parameter)
  const usual = isNumber ? ID_FIELDS : [...(/id$/.test(wanted) ? [] : NAME_FIELDS), ...ID_FIELDS]
  const rankOf = (name: string): number => {
    const plain = plainName(name)
    if (plain === wanted) return 0
    if (ID_FIELDS.includes(plain) && wanted.endsWith(plain)) return 1
    if (plain === noun + wanted || SYNONYMS.has(`${wanted} ${plain}`)) return 1
    const rank = usual.indexOf(refersTo(name, noun) ? plain.slice(noun.length) || 'name' : plain)
    return rank === -1 ? Infinity : 2 + rank
  }
  return Object.entries(record(item))
    .filter(([name, value]) => isScalar(value) && rankOf(name) < Infinity)
    .filter(([, value]) => !isNumber || /^"?\d+"?$/.test(JSON.stringify(value)))
    .toSorted(([a], [b]) => rankOf(a) - rankOf(b))
    .map(([name]) => ({ name, isSure: rankOf(name) < 2 }))
}

/** The places of all parameters but the last, such as `owner.login` for `{owner}`. Undefined if one is missing. */
function leadingFields(item: unknown, { names }: Resource): Path[] | undefined {
  const paths = names.slice(0, -1).map((parameter): Path | undefined => {
    const [name, value] = Object.entries(record(item)).find(([one]) => plainName(one) === plainName(parameter)) ?? []
    if (name === undefined || isScalar(value)) return name === undefined ? undefined : [name]
    const [inner] = fieldsFor(value, parameter, '', false)
    return inner && [name, inner.name]
  })
  return paths.every((path) => path !== undefined) ? paths : undefined
}

/**
 * The possible ids of a record that was just created, the likeliest first.
 * @param isNumber the last parameter takes only numbers. @param unique the text that made the request unique, if it had one.
 */
export function createdIds(
  answer: Answer,
  resource: Resource,
  { linked = [], by }: Source,
  isNumber: boolean,
  unique: string | undefined,
): CreatedId[] {
  if (by === 'id') return [{ places: [UNIQUE], isSure: true }]
  const path = recordIn(answer.json, resource.noun)
  const item = valueOfPath(answer.json, path)
  const leading = leadingFields(item, resource)?.map((inner) => inBody([...path, ...inner]))
  const fields = fieldsFor(item, resource.names.at(-1)!, resource.noun, isNumber)
  const last = [
    ...fields.map(({ name, isSure }) => ({ place: inBody([...path, name]), isSure })),
    ...(segmentsOf(resource.key).includes(scalar(LOCATION.valueIn(answer, '')))
      ? []
      : [{ place: LOCATION, isSure: true }]),
    { place: inBody(path), isSure: false },
    ...(unique === undefined || isNumber ? [] : [{ place: UNIQUE, isSure: false }]),
  ].toSorted((a, b) => Number(b.isSure) - Number(a.isSure))
  const plain = isScalar(record(item)['id']) ? inBody([...path, 'id']) : undefined
  const ofLinks = linked.map((link, i) => placeOfLink(link) ?? leading?.[i])
  return [
    ...(ofLinks.length > 0 && ofLinks.every((place) => place !== undefined) ? [{ places: ofLinks, isSure: true }] : []),
    ...(leading === undefined ? [] : last.map(({ place, isSure }) => ({ places: [...leading, place], isSure }))),
  ]
    .filter(({ places }) => places.every((place) => isScalar(place.valueIn(answer, unique ?? ''))))
    .map((id) => ({
      ...id,
      plain:
        id.places.some((one) => one.expression === plain?.expression) || isIdName(resource.names.at(-1)!)
          ? undefined
          : plain,
    }))
}

/** The possible places of the ids in a list, the likeliest first. */
export function listedIds({ json }: Answer, resource: Resource, { linked = [] }: Source, isNumber: boolean): Items[] {
  const pointers = linked.map(pointerIn)
  if (pointers.length > 0 && pointers.every((pointer) => pointer !== undefined)) {
    const at = pointers[0]!.findIndex((name) => typeof name === 'number')
    return [
      { path: at === -1 ? undefined : pointers[0]!.slice(0, at), fields: pointers.map((one) => one.slice(at + 1)) },
    ]
  }
  const path = listIn(json, resource.noun)
  const [item] = list(path && valueOfPath(json, path))
  if (isScalar(item)) return resource.names.length === 1 ? [{ path, fields: [[]] }] : []
  const hasId = isScalar(record(item)['id']) && !isIdName(resource.names.at(-1)!)
  const leading = leadingFields(item, resource)
  const fields = fieldsFor(item, resource.names.at(-1)!, resource.noun, isNumber)
  if (leading === undefined) return []
  if (fields.length === 0 && leading.length === 0) return idsInParts(item, path, resource, isNumber)
  return fields.map(({ name }) => ({ path, fields: [...(name !== 'id' && hasId ? [['id']] : []), ...leading, [name]] }))
}

/** The ids in the parts of an item that describe the item itself. A parameter may name the part: `{execution.workflow_id}`. */
function idsInParts(item: unknown, path: Path | undefined, { names, noun }: Resource, isNumber: boolean): Items[] {
  const [parameter = '', around = ''] = names[0]!.split('.').toReversed()
  const isOwn = (plain: string): boolean =>
    plain === plainName(around) || OWN_PART.test(plain.startsWith(noun) ? plain.slice(noun.length) : plain)
  return Object.entries(record(item))
    .filter(([part]) => isOwn(plainName(part)))
    .flatMap(([part, value]) =>
      fieldsFor(value, parameter, noun, isNumber).map(({ name }) => ({ path, fields: [[part, name]], part })),
    )
}

/** A list under another name counts only if it is the only one. */
export function listIn(json: unknown, noun: string, path: Path = []): Path | undefined {
  const value = valueOfPath(json, path)
  if (!isRecord(value)) return Array.isArray(value) ? path : undefined
  const names = Object.keys(value)
  const lists = names.filter((name) => Array.isArray(value[name]))
  const fitting = [
    ...names.filter((name) => nounOf(name) === noun),
    ...names.filter((name) => ENVELOPE.test(plainName(name))),
    ...(lists.length === 1 ? lists : []),
  ]
  return path.length > 2 ? undefined : fitting.map((name) => listIn(json, noun, [...path, name])).find(Boolean)
}
