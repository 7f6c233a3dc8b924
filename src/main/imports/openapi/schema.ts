import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import type { OpenApiDocument } from './document.ts'

/** Schemas that combine more parts than this are read only in part. */
const MAX_PARTS = 200

/**
 * A JSON schema together with the schemas that it includes: its `$ref`, all of `allOf`, and one alternative of `oneOf`
 * and `anyOf`. Keywords of the including schema take precedence.
 */
export class Schema {
  /** In rising order of precedence. */
  readonly #parts: Foreign[] = []
  readonly #seen = new Set<Foreign>()
  readonly #document: OpenApiDocument
  /** Properties that must not be sent, because another alternative would then match as well. */
  readonly #excluded = new Set<string>()
  /** The name of the referenced schema. A discriminator selects an alternative by this name. */
  #reference: string | undefined
  /** What was derived from the parts. One schema is asked for each of its values in each body. */
  readonly #known = new Map<string, unknown>()

  /** @param written the schemas that apply to one value, as the document has them. */
  constructor(written: readonly unknown[], document: OpenApiDocument) {
    this.#document = document
    for (const one of written) this.#add(record(one))
  }

  #add(part: Foreign, isBase = false): void {
    if (this.#seen.has(part) || this.#seen.size >= MAX_PARTS) return
    this.#seen.add(part)
    const reference = text(part['$ref'])
    if (reference !== undefined) {
      if (!isBase) this.#reference = reference
      this.#add(record(this.#document.lookUp(reference)), isBase)
    }
    const bases = list(part['allOf'])
    for (const base of bases) this.#add(record(base), isBase || bases.length > 1 || part['properties'] !== undefined)
    for (const keyword of ['anyOf', 'oneOf']) {
      const alternatives = list(part[keyword]).map(record)
      // A base schema may list the schemas that extend it. One of them has then been chosen already.
      if (alternatives.some((one) => this.#seen.has(this.#document.follow(one)))) continue
      const chosen = alternatives.find((one) => one['type'] !== 'null')
      if (chosen !== undefined) this.#add(chosen)
      if (keyword === 'oneOf') for (const other of alternatives) if (other !== chosen) this.#exclude(other)
    }
    this.#exclude(part['not'])
    this.#parts.push(part)
  }

  #exclude(schema: unknown): void {
    for (const name of list(member(schema, 'required'))) this.#excluded.add(text(name) ?? '')
  }

  #once<T>(name: string, derive: () => T): T {
    return this.#known.getOrInsertComputed(name, derive) as T
  }

  get(keyword: string): unknown {
    return this.#parts.findLast((part) => (part[keyword] ?? null) !== null)?.[keyword]
  }

  /** The values of a keyword in all parts. */
  all(keyword: string): unknown[] {
    return this.#parts.map((part) => part[keyword]).filter((value) => value !== undefined)
  }

  /** The type that is declared or that the keywords suggest; of several, the first that is not `null`. */
  get type(): string | undefined {
    return this.#once('type', () => this.#type())
  }

  #type(): string | undefined {
    const declared = [this.get('type')].flat().find((one) => one !== 'null')
    if (typeof declared === 'string') return declared.toLowerCase()
    const has = (...keywords: string[]): boolean => keywords.some((one) => this.get(one) !== undefined)
    if (has('properties', 'additionalProperties') || this.required.size > 0) return 'object'
    if (has('items', 'prefixItems')) return 'array'
    if (has('minimum', 'maximum')) return 'number'
    return has('pattern', 'format', 'minLength', 'maxLength') ? 'string' : undefined
  }

  get isOnlyNull(): boolean {
    return this.#once(
      'isOnlyNull',
      () => this.all('const').includes(null) || [this.get('type')].flat().every((one) => one === 'null'),
    )
  }

  get isNullable(): boolean {
    const alternatives = [...this.all('anyOf'), ...this.all('oneOf')].flatMap(list)
    const types = [this.get('type'), ...alternatives.map((one) => member(one, 'type'))].flat()
    return this.get('nullable') === true || types.includes('null')
  }

  /** A value that the document gives. Undefined if there is none. */
  get example(): unknown {
    return this.#once('example', () => this.#example())
  }

  #example(): unknown {
    const values = [this.get('const'), this.get('example'), list(this.get('examples'))[0], this.get('default')]
    return [...values, ...list(this.get('enum'))].find((value) => (value ?? null) !== null && this.allows(value))
  }

  /** Whether `const` and `enum` allow this value. Numbers are often listed as texts, so they are compared as such. */
  allows(value: unknown): boolean {
    const allowed = this.get('const') === undefined ? list(this.get('enum')) : [this.get('const')]
    return allowed.length === 0 || allowed.some((one) => text(one) === text(value))
  }

  /** Whether the example comes from a base schema in `allOf`, and so covers only some of the properties. */
  get hasPartialExample(): boolean {
    const last = this.#parts.findLastIndex((part) => part['example'] !== undefined || part['examples'] !== undefined)
    const isInBase = this.#parts.slice(last + 1).some((part) => list(part['allOf']).length > 0)
    return last !== -1 && isInBase && this.all('properties').length > 1
  }

  get required(): ReadonlySet<string> {
    return this.#once(
      'required',
      () => new Set(this.all('required').flatMap((names) => list(names).flatMap((name) => text(name) ?? []))),
    )
  }

  /** The schemas of each property that may be sent. */
  get properties(): ReadonlyMap<string, readonly unknown[]> {
    return this.#once('properties', () => this.#properties())
  }

  #properties(): Map<string, unknown[]> {
    const found = new Map<string, unknown[]>()
    for (const [name, schema] of this.all('properties').flatMap((one) => Object.entries(record(one))))
      if (schema !== false) found.set(name, [...(found.get(name) ?? []), schema])
    const { required } = this
    for (const name of this.#excluded) if (!required.has(name)) found.delete(name)
    for (const name of required) if (!found.has(name)) found.set(name, this.all('additionalProperties'))
    return found
  }

  /** The property that names the chosen alternative, and its value. */
  get discriminator(): { name: string; value: string } | undefined {
    const { propertyName, mapping } = record(this.get('discriminator'))
    const lastName = (reference: unknown): string => (text(reference) ?? '').replace(/^.*(?:\/|~1)/s, '')
    const own = lastName(this.#reference)
    const mapped = Object.entries(record(mapping)).find(([, reference]) => lastName(reference) === own)
    return typeof propertyName === 'string' && own !== ''
      ? { name: propertyName, value: mapped?.[0] ?? own }
      : undefined
  }

  /** Whether the value is the content of a file: `format: binary` in 3.0, `contentMediaType` in 3.1. */
  get isFile(): boolean {
    return this.get('format') === 'binary' || this.get('contentMediaType') !== undefined || this.type === 'file'
  }

  /** Whether both describe the same object or list. Two schemas that only extend the same base are different. */
  isSameAs(other: Schema): boolean {
    const [own, others] = [this.#contents(), other.#contents()]
    return own.length > 0 && own.length === others.length && own.every((part, index) => part === others[index])
  }

  #contents(): unknown[] {
    return this.#once('contents', () =>
      ['properties', 'items', 'additionalProperties'].flatMap((keyword) => this.all(keyword)),
    )
  }
}
