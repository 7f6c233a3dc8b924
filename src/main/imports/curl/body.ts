import { msg } from '../../../shared/messages/en/imports.ts'
import { fileTypeOf } from '../../../shared/task/request/file-type.ts'
import type { PartSpec, RequestSpec } from '../../../shared/task/task.ts'
import {
  encodeFormText,
  parseFormFields,
  formOf,
  multipartForm,
  multipartSpecs,
  utf8Text,
  type Form,
  type NamedFiles,
  type TextPart,
} from '../common/bodies.ts'
import type { ImportHeaders } from '../common/headers.ts'
import { refusal, shorten } from '../common/notes.ts'
import type { CurlFlag } from './flags.ts'
import { readFormPart } from './form-part.ts'

/** Reads the body of a curl command: -d and related flags joined as in curl, a multipart form, or a file to upload. */

const FORM_TYPE = /^application\/x-www-form-urlencoded\b/i
const OTHER_MULTIPART_TYPE = /^multipart\/(?!form-data\b)/i
const DATA_FLAGS = ['data', 'data-ascii', 'data-binary', 'data-raw', 'data-urlencode', 'json']

export interface CurlBody {
  kind: 'none' | 'data' | 'multipart' | 'upload'
  /** The joined data, the encoded form, or the file; bytes if it is not text. Null if there is no body. */
  content: string | Buffer | null
  /** The parts of a form, if a task can represent them. */
  multipart?: PartSpec[]
}

/** Also sets the content type that curl would set. Throws AppError `bad-input`. */
export function curlBody(flags: readonly CurlFlag[], headers: ImportHeaders, files: NamedFiles): CurlBody {
  const forms = flags.filter(({ name }) => name === 'form' || name === 'form-string')
  const data = flags.filter(({ name }) => DATA_FLAGS.includes(name))
  const upload = flags.findLast(({ name }) => name === 'upload-file')
  const [one, other] = [upload, data[0], forms[0]].filter((flag) => flag !== undefined)
  if (one !== undefined && other !== undefined)
    throw refusal(msg('curl.twoBodies', { first: one.written, second: other.written }), msg('hint.removeOne'))
  if (upload !== undefined)
    return { kind: 'upload', content: plain(files.read(upload.value, upload.written) ?? Buffer.alloc(0)) }
  if (forms.length > 0) return multipart(forms, headers, files)
  if (data.length === 0) return { kind: 'none', content: null }
  if (data.some(({ name }) => name === 'json')) headers.addDefault('Accept', 'application/json')
  const pieces = data.flatMap((flag, index) => [index === 0 || flag.name === 'json' ? '' : '&', dataOf(flag, files)])
  return {
    kind: 'data',
    content: pieces.every((piece) => typeof piece === 'string')
      ? pieces.join('')
      : plain(Buffer.concat(pieces.map((piece) => Buffer.from(piece)))),
  }
}

/** `application/json` for --json, otherwise the type of a form. */
export function defaultContentType(flags: readonly CurlFlag[]): string {
  return flags.some(({ name }) => name === 'json') ? 'application/json' : 'application/x-www-form-urlencoded'
}

/**
 * Encodes a value of --data-urlencode or --url-query: `content`, `=content`, `name=content`, `@file` or `name@file`.
 */
export function urlEncoded(flag: CurlFlag, files: NamedFiles): string {
  const [, name = '', sign = '', content = ''] = /^([^=@]*)([=@]?)([^]*)$/.exec(flag.value) ?? []
  if (sign === '') return encodeFormText(name)
  return `${name}${name === '' ? '' : '='}${sign === '@' ? encodeBytes(files.read(content, flag.written)) : encodeFormText(content)}`
}

function encodeBytes(bytes: Buffer | null): string {
  const text = bytes === null ? '' : utf8Text(bytes)
  return text === null
    ? [...bytes!].map((byte) => `%${byte.toString(16).padStart(2, '0').toUpperCase()}`).join('')
    : encodeFormText(text)
}

/** -d removes the line ends of a file (man curl); --data-binary and --json send it unchanged. */
function dataOf(flag: CurlFlag, files: NamedFiles): string | Buffer {
  if (flag.name === 'data-urlencode') return urlEncoded(flag, files)
  if (flag.name === 'data-raw' || !flag.value.startsWith('@')) return flag.value
  const bytes = files.read(flag.value.slice(1), flag.written) ?? Buffer.alloc(0)
  return flag.name === 'data' || flag.name === 'data-ascii'
    ? (bytes.filter((byte) => byte !== 10 && byte !== 13 && byte !== 0) as Buffer)
    : bytes
}

function plain(bytes: Buffer): string | Buffer {
  return utf8Text(bytes) ?? bytes
}

function multipart(forms: readonly CurlFlag[], headers: ImportHeaders, files: NamedFiles): CurlBody {
  const written = forms.map((flag) => partOf(flag, files))
  if (OTHER_MULTIPART_TYPE.test(headers.get('content-type'))) return attachments(written, headers)
  const taskParts = multipartSpecs(written)
  if (taskParts === null && written.some(({ file }) => file !== undefined))
    throw refusal(msg('curl.partName'), msg('curl.partFileExample'))
  // The task adds the content type of its multipart form itself.
  if (taskParts !== null) {
    headers.drop('Content-Type')
    return { kind: 'multipart', content: '', multipart: taskParts }
  }
  const { contentType, body } = multipartForm(written)
  headers.replace('Content-Type', contentType)
  return { kind: 'multipart', content: body }
}

/** Encodes parts for a type such as `multipart/related`. The `multipart` of a task is always a form. */
function attachments(parts: readonly Part[], headers: ImportHeaders): CurlBody {
  // One character per byte, so that files stay unchanged.
  const bytesOf = (content: string | Buffer): string => Buffer.from(content).toString('latin1')
  const { contentType, body } = multipartForm(
    parts.map(({ name, value, file, filename, ...rest }) => ({
      ...rest,
      name: bytesOf(name),
      value: bytesOf(file ?? value),
      ...(filename === undefined ? {} : { filename: bytesOf(filename) }),
    })),
    headers.get('content-type').replace(/;\s*boundary=("[^"]*"|[^;]*)/i, ''),
  )
  headers.replace('Content-Type', contentType)
  return { kind: 'multipart', content: plain(Buffer.from(body, 'latin1')) }
}

/** Represents the body in a task: as form fields if nothing is lost, otherwise as text or bytes. */
export function sentAs(
  content: string | Buffer | null,
  { kind, multipart: parts }: CurlBody,
  headers: ImportHeaders,
): Pick<RequestSpec, 'body' | 'bodyBase64' | 'form' | 'multipart'> {
  if (content === null) return {}
  if (parts !== undefined) return { multipart: parts }
  if (typeof content !== 'string') return { bodyBase64: content.toString('base64') }
  const form = kind === 'data' && FORM_TYPE.test(headers.get('content-type')) ? formIn(content) : null
  if (form === null) return { body: content }
  if (headers.get('content-type') === 'application/x-www-form-urlencoded') headers.drop('Content-Type')
  return { form }
}

/** Null for text with braces: they are variables of the task, and a form would encode them. */
function formIn(text: string): Form | null {
  const fields = text.includes('{{') ? null : parseFormFields(text)
  return fields === null ? null : formOf(fields)
}

interface Part extends TextPart {
  /** The content of a part that is sent as a file. */
  file?: Buffer
}

function partOf(flag: CurlFlag, files: NamedFiles): Part {
  const read = readFormPart(flag.value)
  if (read === null)
    throw refusal(
      msg('curl.partInvalid', { flag: flag.written, value: shorten(flag.value) }),
      msg('curl.partExample', { flag: flag.written }),
    )
  const { name, sign, content, ...given } = read
  if (flag.name === 'form-string') return { name, value: flag.value.slice(name.length + 1) }
  if (sign === '') return { name, ...given, value: content }
  const file = files.read(content, flag.written) ?? Buffer.alloc(0)
  if (sign === '<') return { name, ...given, value: file.toString('utf8') }
  const contentType = fileTypeOf(content)
  return {
    name,
    filename: content.replace(/^.*[\\/]/s, ''),
    ...(contentType === undefined ? {} : { contentType }),
    ...given,
    value: '',
    file,
  }
}
