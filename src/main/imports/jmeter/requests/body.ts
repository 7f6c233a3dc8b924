import { FORM_TYPE } from '../../../../shared/task/collection-headers.ts'
import { sentCharset } from '../../../../shared/task/request/charset.ts'
import { mimeTypeOf } from '../../../../shared/task/request/file-type.ts'
import type { RequestSpec } from '../../../../shared/task/task.ts'
import { bodyOfBytes, decoded, formOf, multipartSpecs, type Form, type TextPart } from '../../common/bodies.ts'
import { literally } from '../../../../shared/task/expressions/template-text.ts'
import type { ImportHeaders } from '../../common/headers.ts'
import { templateOf, type Part } from '../../common/template-parts.ts'
import {
  argumentsOf,
  charsetOf,
  encodedParts,
  isAscii,
  isNamed,
  isRawBody,
  reencodedParts,
  type Argument,
  encodedText,
  encoderFor,
  needsEncoding,
} from './arguments.ts'
import { usesJavaClient, type RequestSource } from './request-source.ts'
import { expressionPieces } from '../variables/expressions.ts'
import { parseRowPath } from '../../../../shared/task/data/uploads.ts'
import type { PartSpec } from '../../../../shared/task/task.ts'

/** The body of an HTTP sampler: a file, a text, a form, or a form with files. */

type Sent = Pick<RequestSpec, 'body' | 'bodyBase64' | 'bodyFile' | 'form' | 'multipart'>

interface SentFile {
  path: string
  /** The name of its part in a multipart form; empty if the file is the whole body. */
  name: string
  contentType: string
}

function filesOf({ settings, values }: RequestSource): SentFile[] {
  return (settings[0]?.inner('HTTPsampler.Files')?.items('HTTPFileArgs.files') ?? []).map((file) => ({
    path: values.fixed(file.text('File.path')) ?? file.text('File.path'),
    name: values.fixed(file.text('File.paramname')) ?? '',
    contentType: values.fixed(file.text('File.mimetype')) ?? '',
  }))
}

/** The content of a file, or a path with the columns of one data file. Null if there is neither, which is reported. */
function contentOf(path: string, { fileOf, columnOf, values, notes, element }: RequestSource): Buffer | string | null {
  if (!path.includes('${')) return fileOf(path)
  const pieces = expressionPieces(path.replace(/\\+(?!\$)|\\\\/g, '/')).map((piece) => {
    if (typeof piece === 'string') return literally(piece)
    const column = 'variable' in piece ? columnOf(piece.variable) : null
    const fixed = values.fixed('variable' in piece ? `\${${piece.variable}}` : piece.written)
    return column === null ? fixed && literally(fixed.replaceAll('\\', '/')) : `{{${column}}}`
  })
  if (!pieces.includes(null) && parseRowPath(pieces.join('')) !== null) return pieces.join('')
  notes.skip(`${element.place}: ${path}`, 'computed-upload')
  return null
}

/** Whether a file is sent as it is. */
export function isFileBody(source: RequestSource): boolean {
  return isAlone(filesOf(source)) && argumentsOf(source).length === 0
}

function isAlone(files: readonly SentFile[]): boolean {
  return files.length === 1 && files[0]!.path !== '' && files[0]!.name === ''
}

export function samplerBody(source: RequestSource, headers: ImportHeaders): Sent {
  const { settings } = source
  const files = filesOf(source)
  const given = argumentsOf(source)
  const areParts = files.length > 0 && files.every(({ path }) => path !== '') && !isAlone(files)
  const isForced = settings[0]?.flag('HTTPSampler.DO_MULTIPART_POST') === true && given.length + files.length > 0
  if (areParts || isForced) return multipartBody(given, files, source, headers)
  if (isFileBody(source)) {
    const { path, contentType } = files[0]!
    const content = contentOf(path, source)
    const type = contentType || mimeTypeOf(path)
    if (type) headers.addDefault('Content-Type', type)
    return content === null ? {} : typeof content === 'string' ? { bodyFile: content } : bodyOfBytes(content, literally)
  }
  return isRawBody(source) ? rawBody(given, files, source, headers) : formBody(given, source, headers)
}

/** The type that JMeter gives a body, even an empty one, if no header of the plan does. */
function withCharset(type: string, source: RequestSource): string {
  const own = charsetOf(source)
  return `${type}; charset=${own?.encode == null ? 'UTF-8' : own.name.replace(/^(?:iso|gb|euc|us)[\w-]*$/i, (name) => name.toUpperCase())}`
}

function rawBody(
  given: readonly Argument[],
  files: readonly SentFile[],
  source: RequestSource,
  headers: ImportHeaders,
): Sent {
  const texts = given.map(({ value, isPlain }) => ({ value, parts: source.values.parts(value, source.place), isPlain }))
  const defaultType = files[0]?.contentType || withCharset('text/plain', source)
  const charset = charsetOf(source, headers.get('Content-Type') || defaultType)
  const body = texts
    .map(({ value, parts, isPlain }) =>
      isPlain ? encodedText(value, source, charset) : templateOf(asWritten(parts, source)),
    )
    .join('')
  headers.addDefault('Content-Type', defaultType)
  if (body === '') return {}
  const parts = texts.flatMap((text) => text.parts)
  const isFixed = texts.every(({ isPlain }) => !isPlain) && parts.every((part) => typeof part === 'string')
  const bytes = isFixed && !isAscii(body) ? charset?.encode?.(parts.join('')) : undefined
  if (bytes !== undefined) return { bodyBase64: bytes.toString('base64') }
  if (
    needsEncoding(
      charset,
      texts.flatMap((text) => (text.isPlain ? [] : text.parts)),
    )
  )
    encoderFor(source, charset)?.encodeBody(charset.name)
  return { body }
}

/** Code can give a variable any text, such as a piece of JSON, so the task must not escape it. */
function asWritten(parts: Part[], { values }: RequestSource): Part[] {
  const isOfCode = (part: Part): part is Exclude<Part, string> =>
    values.hasCode && typeof part === 'object' && part.variable.startsWith('step.')
  return parts.map((part) => (isOfCode(part) ? { variable: `raw ${part.variable}` } : part))
}

function multipartBody(
  given: readonly Argument[],
  files: readonly SentFile[],
  source: RequestSource,
  headers: ImportHeaders,
): Sent {
  const { settings, values, place } = source

  for (const { name } of given)
    if (values.fixed(name) === null) source.notes.skip({ what: name, gap: 'write' }, 'computed-setting')
  // In this mode, JMeter sends text parts without a content type, as browsers do.
  const isLikeBrowser = settings[0]?.flag('HTTPSampler.BROWSER_COMPATIBLE_MULTIPART') === true
  const charset = charsetOf(source)
  // A task writes a part in the charset that its type names.
  const typeOf = (value: string, type: string): Pick<TextPart, 'contentType'> => {
    const isOwn = !type.includes(';') && needsEncoding(charset, values.parts(value, place))
    if (isOwn && charset.encode === null) source.notes.skip(`${source.element.place}: ${charset.name}`, 'charset')
    else if (isOwn) return { contentType: withCharset(type || 'text/plain', source) }
    return isLikeBrowser || /^(?:text\/plain)?$/i.test(type) ? {} : { contentType: type }
  }
  const uploads = files
    .filter(({ path }) => path !== '')
    .map((file) => ({ ...file, content: contentOf(file.path, source) }))
  const parts = [
    ...given
      .filter((one) => isNamed(one, source))
      .map(({ name, value, contentType }) => ({
        name: values.fixed(name) ?? name,
        value: values.template(value, place),
        ...typeOf(value, contentType),
      })),
    ...uploads.map(({ path, name, contentType, content }): TextPart & { file: Buffer } => ({
      name: name || 'file',
      value: '',
      filename: path.replace(/^.*[\\/]/s, ''),
      file: Buffer.isBuffer(content) ? content : Buffer.alloc(0),
      ...(contentType || mimeTypeOf(path) ? { contentType: contentType || mimeTypeOf(path)! } : {}),
    })),
  ]
  headers.drop('Content-Type')
  const multipart = multipartSpecs(parts)?.map((part, i): PartSpec => {
    const { content } = uploads[i - parts.length + uploads.length] ?? {}
    const { filename: _, base64: __, ...others } = part
    return typeof content === 'string' ? { ...others, file: content } : part
  })
  return multipart === undefined ? {} : { multipart }
}

function formBody(given: readonly Argument[], source: RequestSource, headers: ImportHeaders): Sent {
  const { values, place } = source
  // Without its name in the header, a task sends variables in UTF-8.
  const needsCharset = charsetOf(source) !== null && given.some(({ value }) => values.fixed(value) === null)
  headers.addDefault(
    'Content-Type',
    usesJavaClient(source.settings) && !needsCharset ? FORM_TYPE : withCharset(FORM_TYPE, source),
  )
  const type = headers.get('Content-Type')
  const charset = charsetOf(source, type)
  const fields = given
    .filter((one) => isNamed(one, source))
    .map(({ name, value, isPlain }): [string, string] => {
      const parts = values.parts(value, place)
      const key = values.fixed(name) === null ? values.parts(name, place) : [values.fixed(name)!]
      if (isPlain) return [encodedParts(key, charset), encodedText(value, source, charset)]
      if (
        needsEncoding(
          charset,
          parts.filter((part) => typeof part !== 'string'),
        )
      )
        encoderFor(source, charset)?.encodeBody(charset.name)
      return [reencodedParts(key, source, charset), reencodedParts(asWritten(parts, source), source, charset)]
    })
  if (fields.length === 0) return {}
  const form = sentCharset(type) === null ? readableForm(fields) : null
  if (form !== null) {
    if (/^application\/x-www-form-urlencoded\s*$/i.test(headers.get('Content-Type'))) headers.drop('Content-Type')
    return { form }
  }
  return { body: fields.map(([name, value]) => `${name}=${value}`).join('&') }
}

/** Converts encoded fields to the `form` of a task, and keeps their variables. Null if that would change what is sent. */
function readableForm(fields: readonly [name: string, value: string][]): Form | null {
  const readable: [string, string][] = []
  for (const [name, value] of fields) {
    const pieces = value.split(/(\{\{[^{}]*\}\})/).map((piece, i) => (i % 2 === 1 ? piece : literalOf(piece)))
    const key = fieldOf(name)
    if (key === null || name.includes('{{') || value.includes('{{raw ') || pieces.includes(null)) return null
    readable.push([key, pieces.join('')])
  }
  return formOf(readable)
}

function literalOf(encoded: string): string | null {
  const text = fieldOf(encoded)
  return text === null ? null : literally(text)
}

/** Null if a `form` would encode the text otherwise. Java writes a space as `+`, and also encodes `!'()~`. */
function fieldOf(encoded: string): string | null {
  const text = decoded(encoded)
  return text !== null && encodeURIComponent(text) === encoded ? text : null
}
