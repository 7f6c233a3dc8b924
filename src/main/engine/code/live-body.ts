import { isUtf8 } from 'node:buffer'
import { inspect } from 'node:util'
import { sentCharset } from '../../../shared/task/request/charset.ts'
import { utf8Converter } from '../../content/decode-text.ts'
import { partEncoder, percentEncoded, textEncoder } from '../../content/encode-text.ts'
import { boundaryOf, multipartBody, partHead, partsIn, readPartHead } from '../../content/multipart.ts'
import type { RequestBody } from '../request/request-body.ts'
import { uploadIn } from '../transport/common/upload.ts'
import { sdk } from './libraries.ts'
import { asBuilt, FieldList, type BuiltField, type Field } from './live-fields.ts'
import { bodyOfParts, contentOfParts, RAW_TYPES } from './request-parts.ts'
import { bytesIn, refusedValue, sentContent, tagOf } from './sent-values.ts'

export interface BodyOwner {
  /** Lets the request take the values that code has set since. */
  refresh(): void
  /** The header; empty if there is none. */
  contentType(): string
}

const NOTHING = Buffer.alloc(0)
const BOUNDARY = 'stampede-6f1d0c93b47e25a8'

function refuseLarge(): never {
  throw new Error('code cannot read a large file, which is sent from disk; give it the hash of the file as a variable')
}

/** The value of a part with a large file. It can be logged with its request, and any other use throws. */
const ON_DISK = new Proxy(
  { toJSON: () => {}, _postman_propertyIsList: false },
  { get: (known, name): unknown => (Object.hasOwn(known, name) ? Reflect.get(known, name) : refuseLarge()) },
)

/** `pm.request.body` outside of steps from Postman. What code reads and what is sent both come from {@link content}. */
export class LiveBody extends sdk.RequestBody {
  readonly #owner: BodyOwner
  #raw: unknown
  /** What the step has built, until code replaces the whole body. */
  #built: { bytes: Buffer; text?: string; list?: FieldList; boundary?: string } | undefined

  static readonly #RAW: PropertyDescriptor & ThisType<LiveBody> = {
    configurable: true,
    get() {
      this.#owner.refresh()
      return this.mode === 'raw' ? this.#raw : this.toString()
    },
    set(raw: unknown) {
      if (raw === undefined) throw refusedValue(raw, 'the body', "give it a text, or '' for none")
      this.#raw = raw
      this.#setMode('raw')
    },
  }

  constructor(owner: BodyOwner) {
    super(undefined)
    this.#owner = owner
    this.#setMode(undefined)
  }

  /** Takes what the step builds now. What code has changed stays so. @param kind the mode, if the step has fields. */
  follow(bytes: Buffer, type: string, kind: string | undefined, isFirst: boolean): this {
    const before = this.#built
    if (!isFirst && (before === undefined || before.bytes === bytes)) return this
    const boundary = kind === 'formdata' ? /^--(.+)\r\n/.exec(bytes.toString('latin1', 0, 100))?.[1] : undefined
    if (kind === 'urlencoded' || boundary !== undefined) {
      const list = before?.list ?? new FieldList(boundary === undefined ? 'field' : 'part', this)
      list.follow(boundary === undefined ? fieldsIn(bytes, type) : partFieldsIn(bytes, boundary))
      this.#built = { bytes, list, ...(boundary && { boundary }) }
      if (isFirst) Object.assign(this, { [kind!]: list }).#setMode(kind)
      return this
    }
    const text = kind !== 'file' && isUtf8(bytes) && uploadIn(bytes) === null ? bytes.toString() : undefined
    this.#built = { bytes, ...(text !== undefined && { text }) }
    if (!isFirst && (this.#raw !== before!.text || !/^(?:raw|file)$/.test(this.mode))) return this
    this.#raw = text
    this.#setMode(text === undefined ? 'file' : 'raw')
    return this
  }

  /** @param given a text, bytes, or a definition with `mode`. */
  override update(given: unknown): void {
    const isContent = typeof given === 'string' || bytesIn(given) !== undefined
    const definition = (isContent ? { mode: 'raw', raw: given } : Object(given)) as Record<string, unknown>
    const { mode: written, options, disabled, graphql, file } = definition
    if (!written && (tagOf(given) !== 'Object' || Object.keys(definition).length > 0) && !(given instanceof LiveBody))
      throw refusedValue(given, 'the body', "give it a text, bytes, or { mode: 'raw', raw: value }")
    const mode = typeof written === 'string' ? written.toLowerCase() : undefined
    const listOf = (name: string, kind: 'field' | 'part'): unknown =>
      mode === name ? new FieldList(kind, this, definition[name]) : undefined
    const lists = { urlencoded: listOf('urlencoded', 'field'), formdata: listOf('formdata', 'part') }
    const isRaw = mode !== undefined && !/^(?:urlencoded|formdata|graphql|file)$/.test(mode)
    // Otherwise a plain object with a field `mode`, or a missing variable, would be sent as an empty body.
    const hasOtherFields = Object.keys(definition).some((key) => !/^(?:mode|options|disabled)$/.test(key))
    if (isRaw && definition['raw'] === undefined && hasOtherFields)
      throw refusedValue(undefined, `the body with the mode ${mode}`, "give it { mode: 'raw', raw: value }")
    this.#raw = isRaw ? (definition['raw'] ?? '') : undefined
    this.#built = given instanceof LiveBody && !isRaw ? given.#built : undefined
    Object.assign(this, lists, { options, disabled, graphql, file }).#setMode(isRaw ? 'raw' : mode)
  }

  /** The bytes that are sent. Postman does not have it. */
  bytes(): Buffer {
    return Buffer.from(this.#readable())
  }

  override toString(): string {
    const bytes = this.#readable()
    if (isUtf8(bytes)) return bytes.toString()
    const charset = sentCharset(this.#owner.contentType(), bytes.toString('latin1', 0, 200))?.encoding
    const advice = charset ? `, and read it with new TextDecoder('${charset}').decode(pm.request.body.bytes())` : ''
    throw new Error(`the body is not UTF-8, so a text would have other bytes; sign pm.request.body.bytes()${advice}`)
  }

  override isEmpty(): boolean {
    return (this.content(this.#owner.contentType())?.bytes.length ?? 0) === 0
  }

  [inspect.custom](): unknown {
    return this.toJSON()
  }

  /** The body for this Content-Type, with the type that it implies. Null if there is none. */
  content(type: string): RequestBody | null {
    if (this.disabled) return null
    const [built, raw] = [this.#built, this.#raw]
    const fields = (kind: 'field' | 'part', list: unknown): Field[] =>
      (list instanceof FieldList ? list : new FieldList(kind, this, list)).enabled()
    switch (this.mode) {
      case 'urlencoded':
        return formOf(fields('field', this.urlencoded), type)
      case 'formdata': {
        return multipartOf(fields('part', this.formdata), boundaryOf(type) ?? built?.boundary ?? BOUNDARY)
      }
      case 'graphql':
        return contentOfParts(bodyOfParts(this, null), [])
      case 'file':
        if (built === undefined) throw new Error('code cannot read the file for the body; give it bytes')
        return { bytes: built.bytes, contentType: null }
    }
    if (raw == null || raw === '') return null
    const content = raw === built?.text ? built.bytes : sentContent(raw, 'the body')
    const { language = '' } = (this.options as { raw?: { language?: string } } | undefined)?.raw ?? {}
    const contentType = RAW_TYPES[language] ?? (bytesIn(raw) === undefined ? 'text/plain' : null)
    if (typeof content !== 'string') return { bytes: content, contentType }
    return { bytes: textEncoder(type, content)?.(content) ?? Buffer.from(content), contentType }
  }

  #readable(): Buffer {
    this.#owner.refresh()
    const bytes = this.content(this.#owner.contentType())?.bytes ?? NOTHING
    return uploadIn(bytes) === null ? bytes : refuseLarge()
  }

  /** In other modes, `raw` may throw, so copying or logging the body must not read it. */
  #setMode(mode: string | undefined): void {
    this.mode = mode!
    Object.defineProperty(this, 'raw', { ...LiveBody.#RAW, enumerable: mode === 'raw' })
  }
}

function fieldsIn(form: Buffer, type: string): BuiltField[] {
  const convert = utf8Converter(type)
  const byteOf = (escape: string): string => (escape === '+' ? ' ' : String.fromCharCode(parseInt(escape.slice(1), 16)))
  const decoded = (text: string): string =>
    convert(Buffer.from(text.replace(/\+|%[\da-f]{2}/gi, byteOf), 'latin1')).toString()
  return (form.length === 0 ? [] : form.toString('latin1').split('&')).map((text) => {
    const [key = '', value = ''] = text.split(/=(.*)/s)
    return { field: { key: decoded(key), value: decoded(value) }, bytes: Buffer.from(text, 'latin1') }
  })
}

function formOf(fields: readonly Field[], type: string): RequestBody | null {
  const encode = partEncoder(type) ?? ((text: string) => Buffer.from(text))
  const escaped = (text: unknown): string => percentEncoded(encode((text ?? '') as string), /[^\w.~-]/g)
  const texts = fields.map(
    (one) => asBuilt(one)?.bytes?.toString('latin1') ?? `${escaped(one.key)}=${escaped(one.value)}`,
  )
  const bytes = Buffer.from(texts.join('&'), 'latin1')
  return fields.length === 0 ? null : { bytes, contentType: 'application/x-www-form-urlencoded' }
}

function partFieldsIn(body: Buffer, boundary: string): BuiltField[] {
  return partsIn(body, boundary).map(({ head, content: bytes }) => {
    const { name = '', filename: fileName, contentType } = readPartHead(head.toString())
    const text = fileName === undefined ? utf8Converter(contentType ?? '')(bytes) : null
    const content =
      uploadIn(bytes) === null && text !== null && isUtf8(text)
        ? { type: 'text', value: text.toString() }
        : { type: 'file', value: uploadIn(bytes) === null ? Buffer.from(bytes) : ON_DISK, src: fileName }
    const key = name.replace(/%22|%0D|%0A/g, decodeURIComponent)
    return { field: { key, ...content, fileName, contentType }, head, bytes }
  })
}

function multipartOf(parts: readonly Field[], boundary: string): RequestBody | null {
  const written = parts.map((part) => {
    const { key: name, value, type, src, fileName = src, contentType } = part
    const built = asBuilt(part)
    if (type === 'file' && value === '')
      throw new Error(`code cannot read the file for the part ${name}; give it bytes`)
    // Code may have changed the bytes of a file in place.
    const content =
      bytesIn(value) ?? built?.bytes ?? (value === ON_DISK ? refuseLarge() : sentContent(value, `the part ${name}`))
    const isText = typeof content === 'string'
    const bytes = isText ? (partEncoder(contentType ?? '', content)?.(content) ?? Buffer.from(content)) : content
    if (built === undefined && (bytes.includes(`--${boundary}`) || /[\r\n]/.test(contentType ?? '')))
      throw new Error(`the part ${name} contains the boundary, or its type a line break`)
    const sentType = contentType || (isText ? undefined : 'application/octet-stream')
    const head = built?.head ?? partHead({ name, filename: fileName || undefined, contentType: sentType })
    return { head, content: bytes }
  })
  return parts.length === 0 ? null : multipartBody(written, boundary)
}
