import { decodedIfValid } from '../../../shared/if-valid.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { FORBIDDEN_KEYS } from '../../../shared/plain-input.ts'
import { encodeFormField } from '../../../shared/task/request/form-text.ts'
import type { PartSpec, RequestSpec } from '../../../shared/task/task.ts'
import { multipartBody, partHead } from '../../content/multipart.ts'
import { refusal, shorten, type ImportNotes, type ReadFile } from './notes.ts'

/**
 * Reads the files that a command refers to. The command line reads them at once. Where the files of the user are not
 * accessible, the command is imported without them, and each is reported so that it can be chosen in the editor.
 */
export class NamedFiles {
  readonly #readFile: ReadFile | undefined
  readonly #notes: ImportNotes

  constructor(readFile: ReadFile | undefined, notes: ImportNotes) {
    this.#readFile = readFile
    this.#notes = notes
  }

  /**
   * Returns null if the user's files are not accessible. Throws AppError `bad-input` if the file cannot be read.
   * @param by the flag that names the file.
   */
  read(path: string, by: string): Buffer | null {
    if (path === '' || path === '-' || path === '.')
      throw refusal(msg('import.noStandardInput', { by }), msg('import.writeToFile'), 'request.body')
    if (this.#readFile === undefined) {
      this.#notes.skip(path, 'choose-file')
      return null
    }
    try {
      return Buffer.from(this.#readFile(path))
    } catch (error) {
      throw refusal(
        msg('import.fileUnreadable', { path: shorten(path), by, reason: (error as Error).message }),
        msg('import.checkRelativePath'),
        'request.body',
      )
    }
  }
}

/** Text if the bytes are text, so that it can be read and edited; otherwise base64. */
export function bodyOfBytes(
  bytes: Buffer,
  written: (text: string) => string = (text) => text,
): Pick<RequestSpec, 'body' | 'bodyBase64'> {
  const text = utf8Text(bytes)
  return text === null ? { bodyBase64: bytes.toString('base64') } : { body: written(text) }
}

/** Null if the bytes are not valid UTF-8. */
export function utf8Text(bytes: Buffer): string | null {
  const text = bytes.toString('utf8')
  return Buffer.from(text, 'utf8').equals(bytes) ? text : null
}

type Field = readonly [name: string, value: string]
export type Form = NonNullable<RequestSpec['form']>

const PLAIN_NAME = /^[\w.:$@+[\]()* -]{1,200}$/

/**
 * Converts a form body to the `form` fields of a task. Fields are easier to edit than text, and variables in them are
 * encoded. Returns null if a name is not allowed in a task, or if the order of the fields would change.
 */
export function formOf(fields: readonly Field[]): Form | null {
  if (fields.length === 0 || !fields.every(([name]) => PLAIN_NAME.test(name) && !FORBIDDEN_KEYS.has(name))) return null
  const form: Record<string, string | string[]> = {}
  for (const [name, value] of fields) form[name] = Object.hasOwn(form, name) ? [form[name]!, value].flat() : value
  const kept = Object.entries(form).flatMap(([name, value]) => [value].flat().map((one) => [name, one]))
  return JSON.stringify(kept) === JSON.stringify(fields) ? form : null
}

/**
 * Parses `a=1&b=x+y`. Null if it does not consist of names and values in UTF-8. Text with unencoded white space, such as
 * SQL, is not a form, whatever its content type says.
 */
export function parseFormFields(text: string): Field[] | null {
  if (/\s/.test(text)) return null
  const pieces = text.split('&').map((piece): Field | null => {
    const at = piece.indexOf('=')
    const [name, value] = [decoded(piece.slice(0, at)), decoded(piece.slice(at + 1))]
    return at < 1 || name === null || value === null || !PLAIN_NAME.test(name) ? null : [name, value]
  })
  return pieces.every((piece) => piece !== null) ? pieces : null
}

/** Null if a task cannot represent one of the parts. */
export function multipartSpecs(parts: readonly (TextPart & { file?: Buffer })[]): PartSpec[] | null {
  const sound =
    parts.length > 0 &&
    parts.every(
      ({ name, filename = '', contentType = '' }) =>
        name !== '' &&
        [name, filename, contentType].every((line) => /^[^\u0000-\u001f\u007f]*$/.test(line) && line.isWellFormed()),
    )
  return sound
    ? parts.map(({ file, value, ...part }) => ({
        ...part,
        ...(file === undefined ? { value: value.toWellFormed() } : { base64: file.toString('base64') }),
      }))
    : null
}

/** Decodes a form value; null if its encoding is invalid. */
export function decoded(text: string): string | null {
  return decodedIfValid(text.replaceAll('+', ' '))
}

const BOUNDARY = 'stampede-form-boundary'

/** A text part of a multipart form. */
export interface TextPart {
  name: string
  value: string
  filename?: string
  contentType?: string
}

/** `a=1&b=x+y`. @param encode `encodeFormText`, or another function if variables in the values must be kept. */
export function urlEncodedForm(
  fields: readonly (readonly [name: string, value: string])[],
  encode: (text: string) => string = encodeFormText,
): string {
  return fields.map(([name, value]) => `${encode(name)}=${encode(value)}`).join('&')
}

export function encodeFormText(text: string): string {
  return encodeFormField(text).replaceAll('%20', '+')
}

/**
 * Encodes a form according to RFC 7578, with a boundary that no part contains.
 * @param otherType such as `multipart/related`. As in curl, the parts are then attachments.
 */
export function multipartForm(parts: readonly TextPart[], otherType?: string): { contentType: string; body: string } {
  const kind = otherType === undefined ? 'form-data' : 'attachment'
  const written = parts.map((part) => ({
    head: partHead({ ...part, contentType: part.contentType?.replace(/[\r\n]+/g, ' ').trim() }, undefined, kind),
    content: part.value,
  }))
  let boundary = BOUNDARY
  for (let n = 1; written.some(({ head, content }) => (head + content).includes(boundary)); n += 1)
    boundary = `${BOUNDARY}-${n}`
  return {
    contentType: `${otherType ?? 'multipart/form-data'}; boundary=${boundary}`,
    body: multipartBody(written, boundary).bytes.toString(),
  }
}
