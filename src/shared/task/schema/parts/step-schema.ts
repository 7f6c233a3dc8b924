import { msg } from '../../../messages/en/task.ts'
import { problem, type Problem } from '../../../errors.ts'
import { z } from 'zod'
import { LIMIT_NAMES_META, readLimitNames } from './rate-limit-schema.ts'
import { plainPattern } from '../../expressions/quotes.ts'
import { msg as flowMsg } from '../../../messages/en/flow.ts'
import { authField } from './auth-schema.ts'
import { codeField, groupsField, postmanField } from './code-schema.ts'
import { grpcStepProblems } from './grpc-step-problems.ts'
import { checkList } from './expressions-schema.ts'
import { formatExtraction, parseExtraction } from '../../expressions/extraction.ts'
import { hasVariables } from '../../expressions/template-text.ts'
import { replaceVariables } from '../../masking.ts'
import { metricsField } from './metric-schema.ts'
import { isVariableName } from './names-schema.ts'
import { protocolOf } from '../../protocol.ts'
import { canonicalRequest, requestObject } from './request-schema.ts'
import { retryField } from './retry-schema.ts'
import { MAX_STEPS, MAX_THINK_MS, formatThinkTime, parseThinkTime } from '../../steps/steps.ts'
import { show } from '../../../suggest.ts'
import { field, readCount, readLine, refuseAs, type Refuse } from './task-fields.ts'
import type { StepSpec, TaskSpec } from '../../task.ts'
import { defined, isRecord } from '../../../records.ts'
import { msg as socketMsg } from '../../../messages/en/sockets.ts'
import { fieldProblems } from '../../values/item-problems.ts'
import { ON_FAILURE } from '../../code.ts'

/** Reads the steps of a task: several requests that make up one iteration. */

const MAX_EXTRACTS = 50
const MAX_WEIGHT = 1_000_000
const MAX_FILES_AT_ONCE = 100
const THINK_EXAMPLE = msg('step.pauseExample')
const EXTRACT_EXAMPLE = msg('step.extractExample')

const urlPattern = z.string().overwrite(plainPattern)

export const embeddedObject = z.strictObject({
  match: urlPattern.meta({ description: 'Only files whose whole URL matches this regular expression.' }).optional(),
  exclude: urlPattern.meta({ description: 'Not the files whose whole URL matches.' }).optional(),
  parallel: field(readCount(1, MAX_FILES_AT_ONCE), {
    type: 'integer',
    minimum: 1,
    maximum: MAX_FILES_AT_ONCE,
    description: 'How many files are requested at the same time. Default: 6.',
  }).optional(),
  onFailure: z
    .literal('ignore')
    .meta({ description: 'A file that cannot be loaded does not make the step fail.' })
    .optional(),
  cache: z
    .enum(['iteration', 'user'])
    .meta({
      description:
        'Who keeps loaded files until they expire, as a browser does. By default, each page loads all of its files.',
    })
    .optional(),
  revalidate: z
    .literal(true)
    .meta({ description: 'Ask for each cached file whether it has changed, even if it is fresh.' })
    .optional(),
})

/** `true` stands for the defaults, and `false` for no files. */
const embeddedFiles = z
  .preprocess((written) => (written === true ? {} : written === false ? undefined : written), embeddedObject.optional())
  .transform((files) => (files !== undefined && Object.keys(files).length === 0 ? (true as const) : files))
  .meta({
    type: ['boolean', 'object'],
    description: 'Also load the images, scripts, style sheets, icons and frames of the page, as a browser does.',
  })

export const disabledField = z
  .boolean()
  .meta({ description: 'Keep it in the task, but do not execute it. Its thresholds are left out too.' })
  .optional()

export const stepObject = z.strictObject({
  name: field(readLine(msg('step.nameOfStep'), 100), {
    type: 'string',
    description: 'Name of the step, unique in the task.',
  }).optional(),
  request: requestObject.meta({ description: 'What the step sends, over HTTP, a WebSocket or gRPC.' }),
  extract: field(readExtract, {
    type: 'object',
    additionalProperties: { type: 'string' },
    description:
      'Values of the response that later steps use as {{step.NAME}}: $.path, css "selector" [@attribute], xpath "path", body "regex", header NAME ["regex"], input NAME, meta NAME, cookie NAME, timing NAME (of Server-Timing) or status. A number, last or random after it selects another match than the first. A name such as item.id defines a field of the match of item: css, xpath or group N.',
  }).optional(),
  metrics: metricsField.optional(),
  auth: authField.optional(),
  checks: checkList,
  before: codeField('Executed before the request is sent.'),
  after: codeField('Executed when the response has arrived.'),
  groups: groupsField,
  postman: postmanField,
  thinkTime: field(readThinkTime, {
    type: ['string', 'number'],
    minimum: 0,
    description:
      'Pause before the next step; a range gives a random one. It can contain variables. With a rate, a pause after the last step is skipped.',
    examples: ['500ms', '1s-3s'],
  }).optional(),
  rateLimit: field(readLimitNames, LIMIT_NAMES_META).optional(),
  weight: field(readWeight, {
    type: ['number', 'string'],
    exclusiveMinimum: 0,
    description: 'With stepOrder: weighted, how often this step is chosen compared with the others. Default: 1.',
  }).optional(),
  onFailure: z
    .enum(ON_FAILURE)
    .meta({
      description:
        'What happens if the step fails. stop (the default): the iteration fails and ends, and its user waits out the remaining pauses. next-iteration: the same, without these pauses. stop-user: the iteration fails and ends, and its user begins no other. fail-at-end: it goes on, but counts as failed. stop-if-missing: the same, but it ends if the response or a value to extract is missing. continue: it goes on, and only the step counts as failed.',
    })
    .optional(),
  once: z
    .enum(['user', 'refresh', 'leave', 'setup', 'teardown'])
    .meta({
      description:
        'user: only in the first iteration of each virtual user, before all other steps. refresh: when relogin finds a login expired, before it repeats that login. leave: when a virtual user leaves, for example to log out. setup, teardown: once before and once after the run. Values that it extracts last for all iterations.',
    })
    .optional(),
  cleanup: z
    .boolean()
    .meta({
      description:
        'The step removes what its iteration has created. It is also executed after a failure or a stop, and is skipped if the iteration has not provided its values.',
    })
    .optional(),
  retry: retryField.optional(),
  follow: z
    .literal(false)
    .meta({ description: 'Do not follow redirects of this step, although transport.follow is set.' })
    .optional(),
  embedded: embeddedFiles.optional(),
  disabled: disabledField,
  values: z
    .record(z.string(), z.string())
    .meta({ description: 'What a step of the setup has extracted. Set when the run starts.' })
    .optional(),
  servers: z
    .record(z.string(), z.string())
    .meta({
      description:
        'Where the step goes instead if a link or a value names one of these servers. Set by an environment.',
    })
    .optional(),
})

export const stepList = z.array(stepObject).min(1).max(MAX_STEPS)

/** Gives every step a name and puts the keys in a fixed order. */
export function canonicalSteps(steps: z.output<typeof stepList>): StepSpec[] {
  return steps.map(({ name, request, cleanup, disabled, ...rest }, i) => ({
    name: name ?? defaultStepName(i),
    request: canonicalRequest(request),
    ...defined<object>(rest),
    ...(cleanup === true && { cleanup }),
    ...(disabled === true && { disabled }),
  }))
}

export function defaultStepName(index: number): string {
  return `step ${index + 1}`
}

/**
 * Reports problems that concern several fields or steps.
 * @param spec canonical.
 */
export function stepProblems(spec: TaskSpec): Problem[] {
  const { steps, stepOrder, flow, cookies } = spec
  if (steps === undefined) {
    return [
      ...(stepOrder === undefined ? [] : [problem('stepOrder', msg('step.orderWithoutSteps'), msg('step.addSteps'))]),
      ...(cookies === undefined
        ? []
        : [problem('cookies', msg('step.cookiesWithoutSteps'), msg('step.addStepsOrHeader'))]),
    ]
  }
  const ofTask = steps.every(({ once }) => once !== undefined)
    ? [problem('steps', msg('step.onlyOnce'), msg('step.addRepeated'))]
    : []
  const ofSteps = steps.flatMap((step, i) => {
    const at = `steps[${i}]`
    const twin = steps.findIndex(({ name }) => name === step.name)
    const problems: (Problem | false)[] = [
      twin < i && problem(`${at}.name`, msg('step.nameTwice', { name: show(step.name) }), msg('step.uniqueNames')),
      protocolOf(step.request.url) === 'tcp' &&
        problem(`${at}.request.url`, socketMsg('socketStep.protocol'), socketMsg('socketStep.schemes')),
      typeof step.auth === 'object' &&
        step.auth.type === 'oauth2' &&
        problem(`${at}.auth`, flowMsg('auth.oauthInStep'), flowMsg('auth.moveToTask')),
      step.weight !== undefined &&
        stepOrder !== 'weighted' &&
        (flow === undefined
          ? problem(`${at}.weight`, msg('step.weightInSequence'), msg('step.weightedOrder'))
          : problem(`${at}.weight`, msg('step.weightInFlow'), msg('step.weightInChoose'))),
      ...fieldProblems(step, `${at}.extract`),
    ]
    return problems.filter((problem) => problem !== false)
  })
  return [...ofTask, ...ofSteps, ...cleanupProblems(spec), ...grpcStepProblems(spec, steps)]
}

function cleanupProblems({ steps = [], stepOrder }: TaskSpec): Problem[] {
  return steps.flatMap(({ cleanup, once }, i) => {
    if (cleanup !== true) return []
    const at = `steps[${i}].cleanup`
    if (once !== undefined) return problem(at, flowMsg('cleanup.withOnce', { once }), flowMsg('cleanup.removeOne'))
    return stepOrder === 'weighted' ? problem(at, flowMsg('cleanup.weighted'), flowMsg('cleanup.useChoose')) : []
  })
}

function readExtract(value: unknown, refuse: Refuse): Record<string, string> | undefined {
  if (!isRecord(value)) return refuse(msg('extract.notObject', { value: show(value) }), EXTRACT_EXAMPLE)
  const entries = Object.entries(value)
  if (entries.length > MAX_EXTRACTS)
    return refuse(msg('extract.tooMany', { most: MAX_EXTRACTS }), msg('extract.onlyUsed'))
  return Object.fromEntries(entries.map(([name, expression]) => [name, readExtraction(name, expression, refuse) ?? '']))
}

function readExtraction(name: string, expression: unknown, refuse: Refuse): string | undefined {
  if (name.split('.').length > 2 || !name.split('.').every(isVariableName))
    return refuse(msg('variable.nameInvalid', { name: show(name) }), msg('extract.nameExample'), [name])
  if (typeof expression !== 'string') return refuse(msg('extract.notText'), EXTRACT_EXAMPLE, [name])
  const parsed = parseExtraction(expression)
  return parsed.ok ? formatExtraction(parsed.extraction) : refuseAs(refuse, parsed.problem, [name])
}

export function readThinkTime(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value === 'string' && hasVariables(value) && isPauseTemplate(value)) return value.trim()
  const parsed = typeof value === 'string' || typeof value === 'number' ? parseThinkTime(String(value)) : null
  if (parsed === null) return refuse(msg('step.pauseInvalid', { value: show(value) }), THINK_EXAMPLE)
  if (parsed.minMs > parsed.maxMs)
    return refuse(
      msg('step.pauseReversed'),
      msg('hint.writePlain', { text: formatThinkTime({ minMs: parsed.maxMs, maxMs: parsed.minMs }) }),
    )
  return parsed.maxMs > MAX_THINK_MS ? refuse(msg('step.pauseTooLong'), THINK_EXAMPLE) : formatThinkTime(parsed)
}

/** Whether numbers in place of the variables would give a pause. The variables are checked with all others. */
function isPauseTemplate(text: string): boolean {
  return parseThinkTime(replaceVariables(text, '1')) !== null
}

export function readWeight(value: unknown, refuse: Refuse): number | undefined {
  const weight = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  const good = typeof weight === 'number' && weight > 0 && weight <= MAX_WEIGHT
  return good
    ? weight
    : refuse(msg('step.weightInvalid', { value: show(value) }), msg('step.weightExample', { most: MAX_WEIGHT }))
}
