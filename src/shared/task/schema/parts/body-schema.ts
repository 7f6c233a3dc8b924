import { z } from 'zod'
import { msg } from '../../../messages/en/request.ts'
import { problem } from '../../../errors.ts'
import { headerValueProblem } from '../../request/header-rules.ts'
import { joinPath } from '../../../plain-input.ts'
import { show } from '../../../suggest.ts'
import { field } from './task-fields.ts'
import type { Problem } from '../../../errors.ts'
import type { Refuse } from './task-fields.ts'
import type { PartSpec, RequestSpec, UploadSpec } from '../../task.ts'
import { defined, isRecord } from '../../../records.ts'
import { writtenHeaderName } from '../../request/header-name.ts'
import { msg as dataMsg } from '../../../messages/en/data.ts'
import { parseRowPath } from '../../data/uploads.ts'
import { hasVariables } from '../../expressions/template-text.ts'
import type { Text } from '../../../messages/message.ts'

/** Reads request bodies other than plain text: forms, multipart forms and files. */

export const MAX_BODY_BYTES = 4 * 1024 * 1024
const BODIES = ['body', 'bodyBase64', 'bodyFile', 'upload', 'form', 'multipart'] as const
const MAX_FIELDS = 1000
const FORM_EXAMPLE = msg('form.example')
const PART_EXAMPLE = msg('multipart.example')
const PART_KEYS = ['name', 'value', 'base64', 'file', 'upload', 'filename', 'contentType']
const TOO_LARGE = msg('body.sendSmaller')

export const uploadObject = z.strictObject({
  path: z.string().min(1).max(4096).meta({ description: 'Path of a large file, on the machine that starts the run.' }),
  bytes: z.int().min(1).meta({ description: 'Its size.' }),
  hash: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .meta({ description: 'Its hash, with which workers check their copy.' }),
})
const UPLOAD_META = {
  type: 'object',
  description: 'Set automatically for a file larger than 4 MiB: its path, bytes and hash.',
} as const

const partSchema = {
  type: 'object',
  properties: {
    name: { type: 'string', description: 'Name of the form field.' },
    value: { type: 'string', description: 'Text of the field.' },
    file: {
      type: 'string',
      description: 'In a task file: path of the file to send. It can contain columns of a data file.',
    },
    base64: { type: 'string', contentEncoding: 'base64', description: 'Instead of file: its content.' },
    upload: UPLOAD_META,
    filename: { type: 'string', description: 'The file name that is sent. Default: that of the file.' },
    contentType: { type: 'string', description: 'Content-Type of this part.' },
  },
  required: ['name'],
  additionalProperties: false,
} as const

export const bodyShape = {
  bodyFile: field((value, refuse) => readRowPath(value, refuse, msg('body.sendBytes')), {
    type: 'string',
    description: 'In a task file: path of a file to send as the body. It can contain columns of a data file.',
  }).optional(),
  upload: field(readUpload, UPLOAD_META).optional(),
  form: field(readForm, {
    type: 'object',
    description: 'Form fields, sent as application/x-www-form-urlencoded.',
    additionalProperties: { type: ['string', 'number', 'boolean', 'array'] },
  }).optional(),
  multipart: field(readMultipart, {
    type: 'array',
    items: partSchema,
    description: 'Fields and files of a multipart form.',
  }).optional(),
}

/** Whether the request has a body. */
export function hasBody({ body, bodyBase64, upload, bodyFile, form, multipart }: Partial<RequestSpec>): boolean {
  return (body ?? bodyBase64 ?? upload ?? bodyFile ?? form ?? multipart) !== undefined
}

/**
 * Reports a request with two bodies, or with a Content-Type header although its multipart body sets one.
 * @param request as written by the user.
 * @param at its path in the task.
 */
export function bodyConflicts(request: Record<string, unknown>, at = 'request'): Problem[] {
  const [first, second] = BODIES.filter((name) => Object.hasOwn(request, name))
  const type = Object.hasOwn(request, 'multipart')
    ? writtenHeaderName(Object(request['headers']) as object, 'content-type')
    : undefined
  if (type !== undefined)
    return [problem(joinPath(`${at}.headers`, type), msg('multipart.contentType'), msg('header.remove'))]
  return first === undefined || second === undefined
    ? []
    : [problem(`${at}.${second}`, msg('hint.notTogether', { first, second }), msg('hint.keepOne'))]
}

/** Any other path has been replaced by the content of its file, if the task may read files. */
function readRowPath(value: unknown, refuse: Refuse, hint: Text, at: string[] = []): string | undefined {
  if (typeof value !== 'string' || !hasVariables(value)) return refuse(msg('body.filesNotRead'), hint, at)
  return parseRowPath(value) === null
    ? refuse(dataMsg('upload.pathInvalid'), dataMsg('upload.pathExample', { example: 'photos/{{rows.file}}' }), at)
    : value
}

function readUpload(value: unknown, refuse: Refuse): UploadSpec | undefined {
  return uploadObject.safeParse(value).data ?? refuse(dataMsg('upload.invalid'), dataMsg('upload.useFile'))
}

function readForm(value: unknown, refuse: Refuse): Record<string, string | string[]> | undefined {
  if (!isRecord(value)) return refuse(msg('form.notObject', { value: show(value) }), FORM_EXAMPLE)
  const entries = Object.entries(value)
  if (entries.length > MAX_FIELDS)
    return refuse(msg('form.tooManyFields', { most: MAX_FIELDS.toLocaleString('en') }), msg('hint.removeSome'))
  const form: Record<string, string | string[]> = {}
  for (const [name, written] of entries) {
    const texts = [written]
      .flat()
      .map((one) => (typeof one === 'number' || typeof one === 'boolean' ? String(one) : one))
    if (texts.every((text) => typeof text === 'string' && text.isWellFormed()))
      form[name] = Array.isArray(written) ? (texts as string[]) : (texts[0] as string)
    else
      refuse(
        msg('field.valueNotText', {
          name: show(name),
          value: show(texts.find((text) => typeof text !== 'string') ?? texts[0]),
        }),
        msg('hint.quote'),
        [name],
      )
  }
  return withinBounds(JSON.stringify(form).length) ? form : refuse(msg('form.tooLarge'), TOO_LARGE)
}

function readMultipart(value: unknown, refuse: Refuse): PartSpec[] | undefined {
  if (!Array.isArray(value) || value.length === 0)
    return refuse(
      msg('multipart.notList', { value: Array.isArray(value) ? msg('multipart.emptyList') : show(value) }),
      PART_EXAMPLE,
    )
  if (value.length > MAX_FIELDS)
    return refuse(msg('multipart.tooManyParts', { most: MAX_FIELDS.toLocaleString('en') }), msg('hint.removeSome'))
  const parts = (value as unknown[]).map((part, index) =>
    readPart(part, (message, hint, path = []) => refuse(message, hint, [index, ...path])),
  )
  if (parts.some((part) => part === undefined)) return undefined
  const bytes = (parts as PartSpec[]).reduce(
    (sum, { value: text = '', base64 = '' }) => sum + text.length + base64.length * 0.75,
    0,
  )
  return withinBounds(bytes) ? (parts as PartSpec[]) : refuse(msg('multipart.tooLarge'), TOO_LARGE)
}

function readPart(part: unknown, refuse: Refuse): PartSpec | undefined {
  if (!isRecord(part)) return refuse(msg('multipart.partNotObject', { value: show(part) }), PART_EXAMPLE)
  const strange = Object.keys(part).find((key) => !PART_KEYS.includes(key))
  if (strange !== undefined)
    return refuse(msg('multipart.keyUnknown', { key: strange }), msg('hint.known', { known: PART_KEYS.join(', ') }), [
      strange,
    ])
  const { name, base64, file, filename, contentType } = part
  if (file !== undefined && readRowPath(file, refuse, msg('multipart.sendBytes'), ['file']) === undefined)
    return undefined
  const text =
    typeof part['value'] === 'number' || typeof part['value'] === 'boolean' ? String(part['value']) : part['value']
  if (typeof name !== 'string' || name === '') return refuse(msg('multipart.nameMissing'), PART_EXAMPLE, ['name'])
  const upload = part['upload'] === undefined ? undefined : readUpload(part['upload'], refuse)
  if (upload === undefined && part['upload'] !== undefined) return undefined
  if ([text, base64, upload, file].filter((content) => content !== undefined).length !== 1)
    return refuse(
      text === undefined ? msg('multipart.partEmpty', { name: show(name) }) : msg('multipart.valueOrBase64'),
      msg('multipart.giveOne'),
      ['value'],
    )
  if (text !== undefined && (typeof text !== 'string' || !text.isWellFormed()))
    return refuse(msg('field.valueNotText', { name: show(name), value: show(text) }), msg('hint.quote'), ['value'])
  if (base64 !== undefined && !isBase64(base64)) return refuse(msg('base64.invalid'), msg('base64.encode'), ['base64'])
  for (const [key, line] of Object.entries({ name, filename, contentType })) {
    const wrong =
      line === undefined
        ? null
        : typeof line === 'string'
          ? headerValueProblem(line)
          : { message: msg('field.notText', { name: key, value: show(line) }), hint: msg('hint.quote') }
    if (wrong !== null) return refuse(wrong.message, wrong.hint, [key])
  }
  return defined<object>({ name, value: text, base64, upload, file, filename, contentType }) as PartSpec
}

export function isBase64(value: unknown): boolean {
  return typeof value === 'string' && value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value)
}

function withinBounds(bytes: number): boolean {
  return bytes <= MAX_BODY_BYTES
}
