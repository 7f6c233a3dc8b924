import stripJsonComments from 'strip-json-comments'
import { FORM_TYPE, type CollectionTool } from '../../../shared/task/collection-headers.ts'
import { POSTMAN_BODIES, type PostmanOrigin } from '../../../shared/task/code.ts'
import { mimeTypeOf } from '../../../shared/task/request/file-type.ts'
import { encodeFormField, inPostmanOrder } from '../../../shared/task/request/form-text.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import { bodyOfBytes, formOf, multipartForm, multipartSpecs } from '../common/bodies.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { isJson, list, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportHeaders } from '../common/headers.ts'
import type { ImportNotes, ReadFile } from '../common/notes.ts'
import type { RequestTexts } from './declared.ts'

export const RAW_TYPES: Record<string, string> = {
  json: 'application/json',
  xml: 'application/xml',
  html: 'text/html',
  javascript: 'application/javascript',
  text: 'text/plain',
}

const MODES = ['raw', 'urlencoded', 'formdata', 'graphql', 'file']
const JSON_TYPE = /^application\/(\S+\+)?json/

interface BodyParts {
  tool: CollectionTool
  headers: ImportHeaders
  variables: RequestTexts
  notes: ImportNotes
  /** Name of the request, for reports about what is left out. */
  name: string
  readFile?: ReadFile | undefined
  /** The written Content-Type is replaced if the body is a form. */
  correctsType: boolean
}

type Sent = Pick<RequestSpec, 'body' | 'form' | 'multipart'>

/** Converts the body of a Postman request, with the content type that Postman would add. */
export function postmanBody(value: unknown, parts: BodyParts): Sent {
  const body = record(value)
  if (body['disabled'] === true) return {}
  // Postman keeps the bodies of the modes that were chosen before.
  for (const mode of MODES) if (mode !== body['mode']) accounted(body[mode])
  switch (body['mode']) {
    case 'raw':
      return textual(rawBody(body, parts))
    case 'urlencoded':
      return formBody(body, parts)
    case 'formdata':
      return multipartBody(body, parts)
    case 'graphql':
      return { body: graphqlBody(record(body['graphql']), parts) }
    case 'file':
      return fileBody(text(record(body['file'])['src']), parts)
  }
  return {}
}

/** See `PostmanOrigin.body`. */
export function bodyKindOf(value: unknown, sent: RequestSpec): PostmanOrigin['body'] {
  const { mode, options } = record(value)
  if (mode === 'graphql') return sent.body === undefined ? undefined : mode
  if (mode === 'urlencoded') return sent.form === undefined ? mode : undefined
  if (mode !== 'raw' || sent.body !== undefined) return undefined
  const { language } = record(record(options)['raw'])
  return POSTMAN_BODIES.find((kind) => kind === language && kind in RAW_TYPES) ?? 'text'
}

function fileBody(path: string | undefined, parts: BodyParts): Sent {
  if (!path) parts.notes.skip(`${parts.name}: body`, 'no-file')
  const bytes = path ? fileOf(path, parts) : null
  const type = mimeTypeOf(path ?? '')
  if (bytes !== null && type !== undefined) parts.headers.addDefault('Content-Type', type)
  return bytes === null ? {} : bodyOfBytes(bytes, literally)
}

/**
 * As in Postman's default settings, only files below the current folder are read. Null if the file is not available,
 * which is reported.
 */
function fileOf(path: string, { readFile, notes, name }: BodyParts): Buffer | null {
  const isWithin = !/^(?:[\\/]|[a-z]:)|(?:^|[\\/])\.\.(?:[\\/]|$)/i.test(path)
  if (readFile === undefined || !isWithin) notes.skip(`${name}: ${path}`, 'file-part')
  else
    try {
      return Buffer.from(readFile(path))
    } catch (error) {
      notes.skip(`${name}: ${path}`, 'unreadable', { why: (error as Error).message })
    }
  return null
}

function textual(body: string | undefined): Sent {
  return body === undefined ? {} : { body }
}

/** Postman allows comments in JSON, and does not send them. */
function rawBody(body: Foreign, { headers, variables }: BodyParts): string | undefined {
  const raw = text(body['raw'])
  if (raw === undefined || raw === '') return undefined
  const language = text(record(record(body['options'])['raw'])['language']) ?? ''
  const mayHaveComments = language === '' ? JSON_TYPE.test(headers.get('Content-Type')) : language === 'json'
  headers.addDefault('Content-Type', Object.hasOwn(RAW_TYPES, language) ? RAW_TYPES[language]! : 'text/plain')
  return variables.translated(mayHaveComments ? stripJsonComments(raw, { whitespace: false }) : raw)
}

/** The fields of a form in a task cannot have variables in their names; such a body stays text. */
function formBody(body: Foreign, { headers, variables, correctsType, tool }: BodyParts): Sent {
  const written = text(body['urlencoded'])
  const listed = enabled(body['urlencoded']).map(({ key, value }) => [text(key) ?? '', text(value) ?? ''] as const)
  const fields = tool === 'postman' ? inPostmanOrder(listed) : listed
  if (fields.length === 0 && !written) return {}
  if (correctsType) headers.replace('Content-Type', FORM_TYPE)
  const form = formOf(fields.map(([key, value]) => [key, variables.translated(value)]))
  if (form !== null) return { form }
  headers.addDefault('Content-Type', FORM_TYPE)
  if (written !== undefined) return { body: variables.translated(written) }
  return {
    body: fields.map((field) => field.map((one) => variables.translated(one, encodeFormField)).join('=')).join('&'),
  }
}

function multipartBody(body: Foreign, given: BodyParts): Sent {
  const { headers, variables, notes, name } = given
  const parts = enabled(body['formdata']).flatMap((field) => {
    const { key, value, type, src, contentType } = field
    const part = { name: text(key) ?? '', value: '', ...(text(contentType) ? { contentType: text(contentType)! } : {}) }
    if (type !== 'file') return [{ ...part, value: variables.translated(text(value) ?? '') }]
    const paths = [src]
      .flat()
      .map((path) => text(path) ?? '')
      .filter((path) => path !== '')
    if (paths.length === 0) notes.skip(`${name}: ${part.name}`, 'no-file')
    return paths.flatMap((path) => {
      const file = fileOf(path, given)
      const guessed = mimeTypeOf(path)
      return file === null
        ? []
        : [
            {
              ...(guessed === undefined ? {} : { contentType: guessed }),
              ...part,
              filename: text(field['fileName']) || path.replace(/^.*[\\/]/s, ''),
              file,
            },
          ]
    })
  })
  if (parts.length === 0) return {}
  const taskParts = multipartSpecs(parts)
  if (taskParts !== null) {
    headers.drop('Content-Type')
    return { multipart: taskParts }
  }
  const form = multipartForm(parts)
  headers.replace('Content-Type', form.contentType)
  return { body: form.body }
}

/** The query and its variables as JSON for GraphQL over HTTP. */
function graphqlBody({ query, variables: given, operationName }: Foreign, { headers, variables }: BodyParts): string {
  headers.addDefault('Content-Type', 'application/json')
  const written = (typeof given === 'string' ? given.trim() : JSON.stringify(given ?? {})) || null
  const json = written === null || isJson(written) || written.includes('{{') ? written : JSON.stringify(written)
  const operation = text(operationName)
  return variables.translated(
    `{"query":${JSON.stringify(text(query) ?? '')}${json === null ? '' : `,"variables":${json}`}${operation ? `,"operationName":${JSON.stringify(operation)}` : ''}}`,
  )
}

export function enabled(fields: unknown): Foreign[] {
  return list(fields)
    .map(record)
    .filter(({ disabled }) => disabled !== true)
}
