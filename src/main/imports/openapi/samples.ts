import { sample } from 'openapi-sampler'
import { isLongNumber, parseExactly } from '../../../shared/long-numbers.ts'
import { isRecord, ofEach } from '../../../shared/records.ts'
import { isJson, list, member, number, record, text, type Foreign } from '../common/foreign.ts'
import type { OpenApiDocument } from './document.ts'
import { isIdName, type MarkId } from './made-up-ids.ts'
import { textMatching } from './patterns.ts'
import { Schema } from './schema.ts'

/**
 * Values for parameters and bodies: from the examples of the document, or generated so that they fit its schemas.
 * openapi-sampler provides the values of formats and writes XML. Its objects are meant for documentation, and servers
 * refuse many of them, so objects and lists are built here.
 */

export interface Sampled {
  value: unknown
  /** True if the value is from the document, false if it was generated. */
  given: boolean
  /** True if the document allows only certain values, or names the one that applies anyway. */
  isFixed?: boolean
}

/** How many levels of a body get their optional properties. If the body becomes too large, the next number is tried. */
const OPTIONAL_DEPTHS = [5, 2, 1, 0]
const MAX_VALUES = 1000
/** A body with only required properties may be larger, for example for a list of 4,096 numbers. */
const MAX_REQUIRED_VALUES = 5000
const MAX_DEPTH = 30
const MAX_LENGTH = 5000
/** Limits for XML, because schemas can refer to each other endlessly. */
const XML_LIMITS = { depth: 8, references: 5000 }

/** Values of the formats that the sampler does not know. */
const FORMATS: Foreign = {
  byte: 'c3RyaW5n',
  base64: 'c3RyaW5n',
  url: 'http://example.com',
  duration: 'PT1S',
  decimal: '1',
  int32: '1',
  int64: '1',
  uint32: '1',
  uint64: '1',
  ipvanyaddress: '192.168.0.1',
  uuid4: '3fa85f64-5717-4562-b3fc-2c963f66afa6',
}

/** The state while one value is generated. */
interface Attempt {
  optionalDepth: number
  valuesLeft: number
  /** The schemas of the parents of the current value, outermost first. They reveal recursion. */
  around: Schema[]
}

export class Samples {
  readonly #document: OpenApiDocument
  readonly #schemas = new WeakMap<object, Schema>()
  /** Number of generated values. */
  made = 0

  constructor(document: OpenApiDocument) {
    this.#document = document
  }

  /** Combines the schemas that apply to one value. */
  schemaOf(...written: readonly unknown[]): Schema {
    if (written.length !== 1) return new Schema(written, this.#document)
    const only = record(written[0])
    return this.#schemas.getOrInsertComputed(only, () => new Schema(written, this.#document))
  }

  /**
   * The value of a parameter or a media type: its example, or one for its schema. Undefined if none can be created.
   * @param name of the parameter. @param mark replaces the ids in lists and objects.
   */
  of(holder: Foreign, name = '', mark?: MarkId): Sampled | undefined {
    const schema = this.schemaOf(holder['schema'])
    const example = this.exampleOf(holder)
    const isFixed =
      isListed(schema) || (!isIdName(name) && example === undefined && schema.example === schema.get('default'))
    const sampled = (value: unknown, given: boolean): Sampled => ({
      value: typeof value === 'object' && !isLongNumber(value) ? this.#marked(value, schema, [name, ''], mark) : value,
      given,
      isFixed: given && isFixed,
    })
    if (example !== undefined) return sampled(this.#fitted(example, schema), true)
    if (holder['schema'] === undefined) return undefined
    const given = schema.example !== undefined
    for (const optionalDepth of OPTIONAL_DEPTHS) {
      const valuesLeft = optionalDepth === 0 ? MAX_REQUIRED_VALUES : MAX_VALUES
      const attempt = { optionalDepth, valuesLeft, around: [] }
      const value = this.#valueOf(schema, name, attempt)
      if (attempt.valuesLeft < 0) continue
      if (value === undefined) return undefined
      if (!given) this.made += 1
      return sampled(value, given)
    }
    return undefined
  }

  /** The value for one schema, without optional properties. Undefined if none can be created. */
  plainValue(schema: Schema, name: string): unknown {
    return this.#valueOf(schema, name, { optionalDepth: 0, valuesLeft: MAX_VALUES, around: [] })
  }

  /** The `example` of a parameter or a media type, or else the first of its `examples`. */
  exampleOf({ example, examples }: Foreign): unknown {
    const named = Object.values(this.#document.follow(examples)).map((one) => this.#document.follow(one)['value'])
    return [example, ...named, list(examples)[0]].find((one) => (one ?? null) !== null)
  }

  /** Undefined if none can be created. */
  xmlOf(schema: unknown): string | undefined {
    let left = XML_LIMITS.references
    // Every reference starts at the root object, so accesses to it are counted.
    const counted = new Proxy(this.#document.root, {
      get: (root, key, receiver): unknown => {
        if (--left < 0) throw new RangeError('too many references')
        return Reflect.get(root, key, receiver)
      },
    })
    const xml = text(fromSampler(schema, { maxSampleDepth: XML_LIMITS.depth, format: 'xml' }, counted))
    if (xml === undefined) return undefined
    this.made += 1
    return xml
  }

  /** Marks the ids at any depth, unless their schema lists the allowed values. */
  #marked(value: unknown, schema: Schema, [name, owner]: [string, string], mark: MarkId | undefined): unknown {
    if (mark === undefined || value === '' || isListed(schema)) return value
    if (typeof value === 'string' || typeof value === 'number' || isLongNumber(value))
      return isIdName(name) ? mark(name, owner, value as Parameters<MarkId>[2]) : value
    if (Array.isArray(value)) {
      const item = this.schemaOf(...schema.all('items'))
      return value.map((one) => this.#marked(one, item, [isIdName(name) ? name : name.replace(/s$/, ''), owner], mark))
    }
    if (!isRecord(value)) return value
    const { properties } = schema
    return ofEach(value, (one, key) =>
      this.#marked(one, this.schemaOf(...(properties.get(key) ?? [])), [key, name], mark),
    )
  }

  /** Undefined if the schema does not specify what to send. */
  #valueOf(schema: Schema, name: string, attempt: Attempt): unknown {
    if ((attempt.valuesLeft -= 1) < 0) return undefined
    const { example, type } = schema
    if (schema.isOnlyNull) return null
    if (example !== undefined && !schema.hasPartialExample) return this.#fitted(example, schema)
    if (type === 'boolean') return true
    if (type === 'integer' || type === 'number') return numberFor(schema)
    if (type === undefined) return undefined
    if (type !== 'object' && type !== 'array') return textFor(schema, name)
    if (attempt.around.length >= MAX_DEPTH) return undefined
    if (attempt.around.some((outer) => outer.isSameAs(schema))) return undefined
    attempt.around.push(schema)
    const value = type === 'array' ? this.#listOf(schema, name, attempt) : this.#objectOf(schema, attempt)
    attempt.around.pop()
    return value
  }

  #objectOf(schema: Schema, attempt: Attempt): Foreign {
    const { required, properties, discriminator } = schema
    const max = number(schema.get('maxProperties')) ?? Infinity
    let optionalLeft = attempt.around.length <= attempt.optionalDepth ? max - required.size : 0
    const more = schema.get('additionalProperties')
    const sent = properties.size === 0 && typeof more === 'object' ? new Map([['key', [more]]]) : properties
    const members = new Map<string, unknown>()
    for (const [name, written] of sent) {
      const isNeeded = required.has(name) || name === discriminator?.name
      if (!isNeeded && optionalLeft <= 0) continue
      const property = this.schemaOf(...written)
      if (property.get('readOnly') === true || (!isNeeded && property.get('deprecated') === true)) continue
      const isDiscriminator = name === discriminator?.name && property.allows(discriminator.value)
      const value = isDiscriminator ? discriminator.value : this.#valueOf(property, name, attempt)
      if (value === undefined && !isNeeded) continue
      if (!isNeeded) optionalLeft -= 1
      members.set(name, value === undefined ? emptyValue(property) : value)
    }
    return { ...Object.fromEntries(members), ...record(schema.example) }
  }

  #listOf(schema: Schema, name: string, attempt: Attempt): unknown[] {
    const written = schema.all('items').filter((one) => !Array.isArray(one))
    const first = list(schema.get('prefixItems') ?? schema.get('items'))
    const min = Math.max(number(schema.get('minItems')) ?? 0, first.length)
    const length = Math.min(Math.max(1, min), number(schema.get('maxItems')) ?? Infinity, MAX_REQUIRED_VALUES)
    const items: unknown[] = []
    for (let index = 0; index < length && attempt.valuesLeft >= 0; index += 1) {
      const item = index < first.length ? this.schemaOf(first[index]) : this.schemaOf(...written)
      const value = this.#valueOf(item, name.replace(/s$/, ''), attempt)
      if (value === undefined && item.type !== undefined && index >= min) break
      const one = value === undefined ? emptyValue(item) : value
      items.push(schema.get('uniqueItems') === true && items.includes(one) ? anotherValue(one, item, index) : one)
    }
    return items
  }

  /** Corrects an example that has the wrong type, such as an object written as a JSON string. */
  #fitted(written: unknown, { type }: Schema): unknown {
    const reference = text(member(written, '$ref'))
    const value = reference === undefined ? written : (this.#document.lookUp(reference) ?? written)
    if (type === 'string') return isLongNumber(value) ? JSON.stringify(value) : (text(value) ?? value)
    const parsed = type !== undefined && typeof value === 'string' && isJson(value) ? parseExactly(value) : value
    return type === 'array' && !Array.isArray(parsed) && !/,/.test(text(parsed) ?? '') ? [parsed] : parsed
  }
}

export function isListed(schema: Schema): boolean {
  return (schema.get('const') ?? schema.get('enum')) !== undefined
}

/** The value of a required property whose schema is recursive or has no type. */
function emptyValue({ type, isNullable }: Schema): unknown {
  if (type === 'object' && isNullable) return null
  return type === 'array' ? [] : type === 'object' ? {} : 'string'
}

/** Varies a value, for a list whose items must be unique. */
function anotherValue(value: unknown, schema: Schema, index: number): unknown {
  const listed = list(schema.get('enum'))
  if (listed.length > 0) return listed[index] ?? value
  if (typeof value === 'number') return value + index * (number(schema.get('multipleOf')) ?? 1)
  return typeof value === 'string' ? `${value.slice(0, -String(index).length)}${index + 1}` : value
}

/** The allowed number that is closest to 1, because 0 is rarely a valid id or amount. */
function numberFor(schema: Schema): number {
  const step = number(schema.get('multipleOf')) || (schema.type === 'integer' ? 1 : undefined)
  const limit = (keyword: string, exclusive: string): { at: number | undefined; isOpen: boolean } => {
    const open = schema.get(exclusive)
    return { at: number(open) ?? number(schema.get(keyword)), isOpen: open === true || number(open) !== undefined }
  }
  const [low, high] = [limit('minimum', 'exclusiveMinimum'), limit('maximum', 'exclusiveMaximum')]
  const [min, max] = [low.at ?? -Infinity, high.at ?? Infinity]
  const near = Math.min(Math.max(1, min), max)
  const candidates =
    step === undefined
      ? [near, near + 1, near - 1, (min + max) / 2]
      : [0, 1, -1].map((offset) => Number(((Math.ceil(near / step) + offset) * step).toPrecision(15)))
  const isAllowed = (one: number): boolean =>
    (low.isOpen ? one > min : one >= min) && (high.isOpen ? one < max : one <= max)
  return candidates.find(isAllowed) ?? near
}

function textFor(schema: Schema, name: string): string {
  const [format, pattern] = [text(schema.get('format')), text(schema.get('pattern'))]
  const minLength = Math.min(number(schema.get('minLength')) ?? 0, MAX_LENGTH)
  const limits = { type: 'string', minLength, maxLength: number(schema.get('maxLength')) }
  const plain = text(fromSampler(limits)) ?? ''
  const formatted = text(member(FORMATS, format ?? '') ?? fromSampler({ ...limits, format })) ?? plain
  if (formatted !== plain && (pattern === undefined || format !== 'password')) return formatted
  const matching = pattern === undefined ? undefined : textMatching(pattern, minLength)
  return matching ?? (/(?:^id|[_-]id|Id|ID)$/.test(name) && minLength <= 1 ? '1' : plain)
}

/** Undefined if the sampler fails. The console is silenced, because it prints warnings even with `quiet`. */
function fromSampler(schema: unknown, options: Parameters<typeof sample>[1] = {}, root?: object): unknown {
  const { warn } = console
  console.warn = () => undefined
  try {
    return sample(schema as never, { skipReadOnly: true, quiet: true, ...options }, root)
  } catch {
    return undefined
  } finally {
    console.warn = warn
  }
}
