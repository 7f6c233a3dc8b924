import { z } from 'zod'
import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/code.ts'
import { defined } from '../../records.ts'
import { didYouMean, show } from '../../suggest.ts'
import { VALUE_TYPES, VARIABLE_SCOPES, type Code, type CodeSpec, type PostmanOrigin } from '../code.ts'
import type { TaskSpec } from '../task.ts'

/** Reads the code of a task and of its steps. Nothing is executed here. */

const MAX_CODE_CHARACTERS = 2 ** 21

const codeText = z.string().max(MAX_CODE_CHARACTERS)

export function codeField(description: string) {
  return z
    .union([codeText, z.strictObject({ file: z.string().min(1), text: codeText.optional() })])
    .transform((code): Code => (typeof code === 'string' ? code : defined(code)))
    .meta({ description: `${description} Write the JavaScript itself, or { file: PATH }.` })
    .optional()
}

const groupObject = z.strictObject({
  before: codeField('Executed before each step of the group.'),
  after: codeField('Executed after each step of the group.'),
})

const initialValue = z.union([
  z.string(),
  z.number(),
  z.boolean(),
  z.null(),
  z.strictObject({ value: z.string(), type: z.enum(VALUE_TYPES) }),
])

export const codeObject = z.strictObject({
  shared: codeField(
    'Executed once by each virtual user, before its first step. The other scripts can use its functions and constants.',
  ),
  before: codeField('Executed before every step.'),
  after: codeField('Executed after every step.'),
  groups: z
    .record(z.string(), groupObject)
    .meta({ description: 'Code for the steps that name the group in their groups.' })
    .optional(),
  variables: z
    .partialRecord(z.enum(VARIABLE_SCOPES), z.record(z.string(), initialValue))
    .meta({
      description:
        'The variables that each virtual user starts with, by scope. By default, vars are those of the collection, env those of the environment, and the columns of data files the data of the iteration.',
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
  .meta({ type: ['string', 'object'], description: "JavaScript for the steps, with Postman's API pm." })

export const groupsField = z
  .preprocess((written) => (typeof written === 'string' ? [written] : written), z.array(z.string()))
  .meta({
    type: ['string', 'array'],
    description: 'The groups in code.groups whose code applies to this step, the outermost first.',
  })
  .optional()

export const postmanField = z
  .strictObject({
    name: z.string().meta({ description: 'The name of the request for code. Default: that of the step.' }).optional(),
    id: z.string().meta({ description: 'The id of the request for code.' }).optional(),
    base: z
      .strictObject({ url: z.string(), text: z.string() })
      .meta({ description: 'If the URL of the step begins with url, code finds text in its place.' })
      .optional(),
  })
  .transform((origin) => defined<PostmanOrigin>(origin))
  .meta({ description: 'The request is filled in and encoded as in Postman, with the variables {{pm NAME}}.' })
  .optional()

/** @param spec canonical, without scenarios. */
export function codeProblems({ code, steps }: TaskSpec): Problem[] {
  if (steps === undefined)
    return (code?.before ?? code?.after) === undefined
      ? []
      : [problem('code', msg('code.needsSteps'), msg('code.addSteps'))]
  const known = Object.keys(code?.groups ?? {})
  return steps.flatMap(({ groups = [] }, i) =>
    groups
      .filter((name) => !known.includes(name))
      .map((name) =>
        problem(
          `steps[${i}].groups`,
          msg('code.groupUnknown', { name: show(name) }),
          known.length === 0 ? msg('code.addGroup') : didYouMean(name, known),
        ),
      ),
  )
}
