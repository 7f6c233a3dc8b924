import { randomUUID } from 'node:crypto'
import { RE2JS } from 're2js'
import { isRecord } from '../../../shared/records.ts'
import { isPasswordName } from '../../../shared/task/secret-names.ts'
import { list, member, number, record, text, type Foreign } from '../common/foreign.ts'
import { isIdName } from '../openapi/made-up-ids.ts'
import { isListed, type Samples } from '../openapi/samples.ts'
import type { Schema } from '../openapi/schema.ts'
import { ID_FIELDS, plainName, refersTo } from './words.ts'

/**
 * The values of a body that creates or changes a record. It has few fields, because servers refuse made-up values, and an
 * option such as `isDefault` would change other records. Its ids name the user's own records or none.
 */

/** Each record of the task has a text that begins with this word. */
export const MARK = 'stampede'
const RANDOM_LETTERS = 8
export const UNIQUE = 'draw.unique'
export const UNIQUE_VALUE: string = `${MARK}{{string ${RANDOM_LETTERS} a-z}}`
const SAMPLE_OF_UNIQUE = MARK + 'x'.repeat(RANDOM_LETTERS)

const NAME = /^(?:(?:user|login|display|nick|file|tag)?name|title|slug|login|label|e?mail(?:address)?|path)$/
const TEXTS = [/^(?:description|body|content|text|comment|notes?|summary|message)$/, /^(?:title|label|\w+name)$/]
/** Such a field may identify its record. With its example, a server that upserts would change a record of somebody else. */
const KEY = /(?:sku|code|number|ref|reference|serial|isbn|handle|key|identifier|alias|domain|host|phone|plate)$/
/** Such a field chooses among values that the server knows, so it keeps its example. */
const CHOICE =
  /(?:type|kind|status|state|currency|language|locale|country|format|mode|level|role|zone|version|unit|method|provider)(?:code)?$/
const ENVELOPE = /^(?:data|attributes|fields)$/
const MAX_DEPTH = 6
/** No description can contain it, so none can name a variable, such as one of the user's environment. */
const SECRET_MARK = randomUUID()
const VARIABLE = new RegExp(`("?)⟦${SECRET_MARK}([^⟦⟧]+)⟧("?)`, 'g')

/** Whether a field usually names its own record. */
export function isOwnName(field: string): boolean {
  return NAME.test(plainName(field))
}

/** Stands for a variable until the body is written, because braces in a value would be sent as they are. */
export function variable(content: string): string {
  return `⟦${SECRET_MARK}${content}⟧`
}

/** Replaces what {@link variable} has left in a text. Only JSON has types. */
export function withBraces(written: string): string {
  return written.replace(VARIABLE, (_, before: string, content: string, after: string) =>
    before && after && /^(?:json|int) /.test(content)
      ? `{{${content}}}`
      : `${before}{{${content.replace(/^json /, '')}}}${after}`,
  )
}

export interface BodyWish {
  /** The optional fields: those that name or describe the record, all plain ones, those of the example, or none. `empty` leaves out the required ones too. */
  optional: 'usual' | 'all' | 'example' | 'none' | 'empty'
  /** Further fields to send, as {@link plainName} writes them. */
  asked: ReadonlySet<string>
  /** The kind of record that the request creates or changes. */
  noun: string
  /** For a change: the variable with the record's id. */
  own: string | undefined
  /** The variable with the id of the record to which a field refers, if the user has one. @param isId the field takes no name. */
  reference: (field: string, isId: boolean) => string | undefined
}

export class BodyValues {
  /** The fields with the unique text. */
  readonly unique = new Set<string>()
  /** The fields that are sent and may refer to another record, although the user has none. */
  readonly open: string[] = []
  /** The fields that change if the server names them: they are then sent, or get their example. As {@link plainName} writes them. */
  readonly askable = new Set<string>()
  /** An id names no record, so the server will probably refuse it. */
  hasMadeUpId = false
  /** A field that may identify a record has only the value of the description. */
  hasForeignKey = false
  readonly value: unknown
  readonly #samples: Samples
  readonly #wish: BodyWish

  constructor(media: Foreign, samples: Samples, wish: BodyWish) {
    this.#samples = samples
    this.#wish = wish
    const example = samples.exampleOf(media)
    const schema = samples.schemaOf(media['schema'] ?? schemaOfExample(example))
    this.value = this.#valueOf(schema, '', example ?? schema.example, 0)
  }

  #valueOf(schema: Schema, name: string, example: unknown, depth: number): unknown {
    if (schema.type === 'object' || (schema.type === undefined && depth === 0))
      return depth >= MAX_DEPTH ? {} : this.#objectOf(schema, example ?? schema.example, depth)
    if (schema.type !== 'array') return this.#scalarOf(schema, name, example)
    const one = name.replace(/s$/, '')
    const isOfOthers = isIdName(name) && this.#wish.reference(one, true) === undefined
    const item = this.#samples.schemaOf(...schema.all('items'))
    return isOfOthers || depth >= MAX_DEPTH ? [] : [this.#valueOf(item, one, list(example)[0], depth + 1)]
  }

  #objectOf(schema: Schema, example: unknown, depth: number): Foreign {
    const { required, discriminator } = schema
    const written = schema.properties.size > 0 ? schema : this.#samples.schemaOf(schemaOfExample(record(example)))
    const fields = [...written.properties]
      .map(([name, all]) => ({ name, field: this.#samples.schemaOf(...all) }))
      .filter(({ field }) => field.get('readOnly') !== true)
    const usual = this.#usualOf(fields)
    const sent = fields.filter(({ name, field }) => {
      if (this.#wish.optional === 'empty') return false
      if (required.has(name) || name === discriminator?.name || this.#wish.asked.has(plainName(name))) return true
      this.askable.add(plainName(name))
      const { optional } = this.#wish
      if (optional === 'none' || isIdName(name) || field.get('deprecated') === true) return false
      if (optional === 'example') return member(example, name) !== undefined
      return usual.includes(name) || (optional === 'all' && /^(?:string|integer|number)$/.test(field.type ?? ''))
    })
    const entries = sent.map(({ name, field }) => [
      name,
      name === discriminator?.name ? discriminator.value : this.#valueOf(field, name, member(example, name), depth + 1),
    ])
    return Object.fromEntries(entries) as Foreign
  }

  /** A new record gets its names, and a change one text. A single object is an envelope. */
  #usualOf(fields: readonly { name: string; field: Schema }[]): string[] {
    if (fields.length === 1 && fields[0]!.field.type === 'object') return [fields[0]!.name]
    const envelopes = fields
      .filter(({ name, field }) => field.type === 'object' && ENVELOPE.test(name))
      .map(({ name }) => name)
    const texts = fields.filter(({ field }) => field.type === 'string' && !isListed(field)).map(({ name }) => name)
    const first = TEXTS.flatMap((kind) => texts.filter((name) => kind.test(plainName(name)))).slice(0, 1)
    const names = texts.filter((name) => NAME.test(plainName(name)) || name === texts.find(isPasswordName))
    if (this.#wish.own === undefined) return [...envelopes, ...(names.length > 0 ? names : first)]
    return [...envelopes, ...(first.length > 0 ? first : names.slice(0, 1))]
  }

  #scalarOf(schema: Schema, name: string, example: unknown): unknown {
    const { noun, own, reference } = this.#wish
    const sample = example ?? this.#samples.plainValue(schema, name) ?? 'string'
    if (isListed(schema) || schema.type === 'boolean') return schema.example ?? false
    const isOwn = ID_FIELDS.includes(plainName(name)) || refersTo(name, noun)
    const known = isOwn
      ? isIdName(name)
        ? own
        : undefined
      : reference(name, isIdName(name) || typeof sample !== 'string')
    if (known !== undefined) return variable(schema.type === 'string' ? known : `json ${known}`)
    if (!isOwn) this.open.push(name)
    this.hasMadeUpId ||= !isOwn && isIdName(name)
    const plain = plainName(name)
    const isKey = isOwn || isIdName(name) || (KEY.test(plain) && !CHOICE.test(plain))
    if (typeof sample !== 'string') return isKey ? randomNumber(schema) : sample
    const keepsExample = CHOICE.test(plain) || schema.get('default') !== undefined || this.#wish.asked.has(plain)
    const isFree = (example ?? schema.example) === undefined || TEXTS[0]!.test(plain) || !keepsExample
    this.askable.add(plain)
    const made = this.#textOf(schema, name, isKey || NAME.test(plain), isFree)
    this.hasForeignKey ||= made === undefined && isKey && sample === (example ?? schema.example)
    return made ?? sample
  }

  /** Undefined if a sample must do. @param isFree the text is made up, unless it has a format. */
  #textOf(schema: Schema, name: string, isName: boolean, isFree: boolean): string | undefined {
    const [plain, format] = [plainName(name), text(schema.get('format'))]
    if (format?.startsWith('uuid') === true) return variable('uuid')
    if (format === 'date-time' || format === 'date')
      return variable(format === 'date' ? 'date +1d yyyy-MM-dd' : 'date +1d')
    if (/colou?r$/.test(plain)) return schema.example === undefined ? '#00aabb' : undefined
    if (/(?:url|uri)$/.test(plain) || format === 'uri' || format === 'url')
      return `https://example.com/${variable(UNIQUE)}`
    if (isPasswordName(name)) return `Aa1-${variable(UNIQUE)}`
    const isMail = format === 'email' || /e?mail(?:address)?$/.test(plain)
    if (!isMail && !isName && (format !== undefined || !isFree)) return undefined
    const min = number(schema.get('minLength')) ?? 0
    const rest = isMail ? '@example.com' : 'x'.repeat(Math.min(1000, Math.max(0, min - SAMPLE_OF_UNIQUE.length)))
    if (!fits(SAMPLE_OF_UNIQUE + rest, schema)) return randomText(schema)
    this.unique.add(name)
    const isChanged =
      this.#wish.own !== undefined &&
      !/base64/i.test(text(schema.get('description')) ?? '') &&
      TEXTS[0]!.test(plain) &&
      fits(`${SAMPLE_OF_UNIQUE + rest}, changed`, schema)
    return variable(UNIQUE) + rest + (isChanged ? ', changed' : '')
  }
}

/** A pattern that RE2 cannot read is left to the server. */
function fits(sample: string, schema: Schema): boolean {
  const pattern = text(schema.get('pattern'))
  if (sample.length > (number(schema.get('maxLength')) ?? Infinity)) return false
  try {
    return pattern === undefined || RE2JS.compile(pattern).matcher(sample).find()
  } catch {
    return true
  }
}

/** A number that names no record by chance, as far as the schema allows. */
function randomNumber(schema: Schema): string {
  const most = Math.floor(Math.min(number(schema.get('maximum')) ?? Infinity, 2e9))
  return variable(`int ${Math.min(most, Math.max(Math.ceil(most / 2), number(schema.get('minimum')) ?? 0))} ${most}`)
}

/** The longest random text that a schema allows, for a name that cannot have the mark. */
function randomText(schema: Schema): string | undefined {
  for (let length = SAMPLE_OF_UNIQUE.length; length > 0; length -= 1) {
    const letters = ['a-z', 'A-Z', '0-9'].find((set) => fits(set[0]!.repeat(length), schema))
    if (letters !== undefined) return variable(`string ${length} ${letters}`)
  }
  return undefined
}

/** For a body that has only an example. All its fields count as required. */
function schemaOfExample(example: unknown): Foreign {
  if (Array.isArray(example)) return { type: 'array', items: schemaOfExample(example[0]) }
  if (!isRecord(example)) return example === undefined || example === null ? {} : { type: typeof example, example }
  const properties = Object.entries(example).map(([name, value]) => [name, schemaOfExample(value)])
  return { type: 'object', properties: Object.fromEntries(properties), required: Object.keys(example) }
}
