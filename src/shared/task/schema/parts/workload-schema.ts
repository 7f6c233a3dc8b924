import { z } from 'zod'
import { authField } from './auth-schema.ts'
import { taskCodeField } from './code-schema.ts'
import { checkList, thresholdList } from './expressions-schema.ts'
import { flowField } from './flow-schema.ts'
import { loadObject } from './load-schema.ts'
import { msg } from '../../../messages/en/task.ts'
import { drawField, namedValues } from './names-schema.ts'
import { pacingField } from './pacing-schema.ts'
import { reloginObject } from './relogin-schema.ts'
import { requestObject, HEADERS_META, readHeaders } from './request-schema.ts'
import { stepList } from './step-schema.ts'
import { field, readLine } from './task-fields.ts'
import { transportObject } from './transport-schema.ts'

/** The fields of a task that each of its scenarios can have too. */
export const workloadShape = {
  load: loadObject.optional(),
  request: requestObject.meta({ description: 'The request that each iteration sends.' }).optional(),
  steps: stepList
    .meta({ description: 'Instead of request: several requests, which each iteration sends one after the other.' })
    .optional(),
  stepOrder: z
    .enum(['sequence', 'weighted'])
    .meta({
      description:
        'sequence (the default): each iteration executes all steps in order. weighted: each iteration executes one step, chosen at random by weight.',
    })
    .optional(),
  flow: flowField.optional(),
  code: taskCodeField.optional(),
  cookies: z
    .union([z.boolean(), z.literal('user')])
    .meta({
      description:
        'With steps: send cookies from earlier responses of the same iteration (true), or of the same virtual user (user). Default: user if a step has once: user, otherwise true.',
    })
    .optional(),
  pacing: pacingField.optional(),
  relogin: reloginObject.optional(),
  headers: field(readHeaders, {
    ...HEADERS_META,
    description: 'Headers for all requests that do not set them.',
  }).optional(),
  auth: authField.optional(),
  checks: checkList,
  thresholds: thresholdList,
  abortOnFail: z
    .boolean()
    .meta({ description: 'Stop the run as soon as a threshold fails, after the warm-up. Default: false.' })
    .optional(),
  transport: transportObject.optional(),
  tags: z
    .record(z.string(), field(readLine(msg('task.tag'), 200), { type: ['string', 'number', 'boolean'] }))
    .meta({ description: 'Stored with every run, to find it in the history.', examples: [{ team: 'checkout' }] })
    .optional(),
  vars: namedValues('vars').optional(),
  draw: drawField.optional(),
}
