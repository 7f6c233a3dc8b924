import { z } from 'zod'
import { msg } from '../../../messages/en/code.ts'
import { defined, isRecord } from '../../../records.ts'
import {
  VALUE_TYPES,
  VARIABLE_SCOPES,
  type Code,
  type CodeSpec,
  type InitialValue,
  POSTMAN_BODIES,
  type PostmanOrigin,
  type VariableScope,
} from '../../code.ts'
import { field, type Refuse } from './task-fields.ts'
import type { KnownKeys } from './task-problems.ts'

/** Reads the code of a task and of its steps. Nothing is executed here. */

export const MAX_CODE_CHARACTERS: number = 2 ** 21

const FILE_SCHEMA = {
  type: 'object',
  properties: {
    file: { type: 'string', minLength: 1, description: 'File with the JavaScript, relative to the task file.' },
    text: { type: 'string', description: 'Contents of the file. Filled in when it is read.' },
  },
  required: ['file'],
  additionalProperties: false,
}

export const CODE_SCHEMA = { anyOf: [{ type: 'string' }, FILE_SCHEMA] }

export function codeField(description: string) {
  return field(readCode, { description, ...CODE_SCHEMA }).optional()
}

/** The messages quote nothing of the code, which can contain secrets. */
export function readCode(value: unknown, refuse: Refuse): Code | undefined {
  const { file, text, ...others } = isRecord(value) ? value : { file: undefined, text: value }
  const isFile = typeof file === 'string' && file !== '' && Object.keys(others).length === 0
  if (isFile && text === undefined) return refuse(msg('code.fileUnread', { file }), msg('code.runFromFile'))
  if (typeof text !== 'string' || (isRecord(value) && !isFile))
    return refuse(msg('code.invalid'), msg('code.example', { example: '{ file: sign.js }' }))
  if (text.length > MAX_CODE_CHARACTERS) return refuse(msg('code.tooLong'), msg('code.shorten'))
  return isFile ? { file, text } : text
}

const groupObject = z.strictObject({
  before: codeField('Executed before each step of the group.'),
  after: codeField('Executed after each step of the group.'),
})

const initialValues = z.record(
  z.string(),
  field(readInitialValue, {
    type: ['string', 'number', 'boolean', 'null', 'object'],
    properties: {
      value: { type: 'string', description: 'The value as text.' },
      type: { enum: [...VALUE_TYPES], description: 'The type to which all values of the variable are converted.' },
    },
    required: ['value', 'type'],
    additionalProperties: false,
  }).transform((value): InitialValue => value ?? null),
)

function readInitialValue(written: unknown, refuse: Refuse): InitialValue | undefined {
  if (written === null || ['string', 'number', 'boolean'].includes(typeof written)) return written as InitialValue
  const { value, type, ...others } = isRecord(written) ? written : {}
  const known = VALUE_TYPES.find((one) => one === type)
  return typeof value === 'string' && known !== undefined && Object.keys(others).length === 0
    ? { value, type: known }
    : refuse(msg('code.valueInvalid'), msg('code.valueExample', { types: VALUE_TYPES.join(', ') }))
}

const scopeField = (description: string) => initialValues.meta({ description }).optional()

const variablesObject = z.strictObject({
  globals: scopeField('For pm.globals.'),
  collection: scopeField('For pm.collectionVariables, in addition to vars.'),
  environment: scopeField('For pm.environment, in addition to env.'),
  data: scopeField(
    'For pm.iterationData, in addition to the columns of the data files. They can use columns and draw.',
  ),
} satisfies Record<VariableScope, unknown>)

export const codeObject = z.strictObject({
  shared: codeField(
    'Executed once by each virtual user, before its first step. The other scripts can use its functions and constants.',
  ),
  before: codeField('Executed before every step.'),
  after: codeField('Executed after every step.'),
  modules: z
    .record(z.string().min(1), codeField('A CommonJS module.').unwrap())
    .meta({
      description:
        "Modules by their paths, such as lib/sign.js, for require('./lib/sign.js'). Each is executed once per thread, and has no pm.",
    })
    .optional(),
  groups: z
    .record(z.string(), groupObject)
    .meta({ description: 'Code for the steps that name the group in their groups.' })
    .optional(),
  variables: variablesObject
    .meta({ description: 'The variables that each virtual user starts with, by scope. Texts can use vars and env.' })
    .optional(),
  asText: z
    .array(z.string())
    .meta({
      description:
        'Extracted values, columns and drawn values (draw.NAME) that code gets as text, whatever their type is.',
    })
    .optional(),
  servers: z
    .record(z.string(), z.string())
    .meta({ description: 'Where an environment sends the requests of code. Set when the run starts.' })
    .optional(),
})

/** A text, or a file, stands for `shared`. */
export const taskCodeField = z
  .preprocess(
    (written) =>
      typeof written === 'string' || (typeof written === 'object' && written !== null && 'file' in written)
        ? { shared: written }
        : written,
    codeObject,
  )
  .transform((code) => defined<CodeSpec>(code as Partial<CodeSpec>))
  .meta({ description: "JavaScript for the steps, with Postman's API pm. A text or a file stands for shared." })

/** Adds the short forms of `code`, which the JSON Schema of zod lacks. */
export function withShortCode({ description, ...object }: Record<string, unknown>): Record<string, unknown> {
  return { description, anyOf: [object, { type: 'string' }, FILE_SCHEMA] }
}

export const groupsField = z
  .preprocess((written) => (typeof written === 'string' ? [written] : written), z.array(z.string()))
  .meta({
    type: ['string', 'array'],
    description: 'The groups in code.groups whose code applies to this step, the outermost first.',
  })
  .optional()

const baseObject = z.strictObject({
  url: z.string().meta({ description: 'The start of the URL of the step.' }),
  text: z.string().meta({ description: 'What Postman has in its place, usually a variable.' }),
})

const postmanObject = z.strictObject({
  name: z.string().meta({ description: 'The name of the request for code. Default: that of the step.' }).optional(),
  id: z.string().meta({ description: 'The id of the request for code.' }).optional(),
  base: baseObject.meta({ description: 'How code sees the server of the request.' }).optional(),
  server: z
    .string()
    .regex(/^https?:\/\/\S+$/i)
    .meta({ description: 'Gets the request, whichever host its variables or its code name.' })
    .optional(),
  body: z
    .enum(POSTMAN_BODIES)
    .meta({ description: 'The kind of body that code sees, if the step has none, or has a form or GraphQL as text.' })
    .optional(),
  added: z
    .array(z.string())
    .meta({ description: 'Headers that code does not see before the request, because Postman adds them later.' })
    .optional(),
  given: z
    .array(z.string())
    .meta({ description: 'Headers that no login replaces; the log warns if code changes one. --header sets this.' })
    .optional(),
  folders: z
    .array(z.string())
    .meta({ description: 'The folders of the request, for pm.execution.location.' })
    .optional(),
})

/** For the suggestions after an unknown field. */
export const codeKeys: KnownKeys = {
  code: Object.keys(codeObject.shape),
  'code.variables': VARIABLE_SCOPES,
  'code.*': Object.keys(groupObject.shape),
  'steps.postman': Object.keys(postmanObject.shape),
}

export const postmanField = postmanObject
  .transform((origin) => defined<PostmanOrigin>(origin))
  .meta({ description: 'The request is filled in and encoded as in Postman, with the variables {{pm NAME}}.' })
  .optional()
