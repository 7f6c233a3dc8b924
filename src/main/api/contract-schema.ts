import { msg } from '../../shared/messages/en/api.ts'
import { z } from 'zod'
import { MAX_LEVELS } from '../../shared/task/schema/search-level.ts'
import { AppError, inputError } from '../../shared/errors.ts'
import { MAX_OF_DATA_FILE, MAX_BASE64_OF_DATA_FILE } from '../../shared/imports/data-files.ts'
import { plainInput } from '../../shared/plain-input.ts'
import { clusterSecret, priority, redisTest, settingsChange } from './settings-schema.ts'
import { field, readRate } from '../../shared/task/schema/parts/task-fields.ts'
import { toProblems } from '../../shared/task/schema/parts/task-problems.ts'
import { taskSchema } from '../../shared/task/schema/task-schema.ts'
import { MAX_GIVEN_FILES } from '../../shared/imports/collection-formats.ts'
import { EXPORT_FORMATS } from '../../shared/contract/contract.ts'
import { IMPORT_FORMATS } from '../../shared/task/import-record.ts'
import type { CommandName, Input } from '../../shared/contract/contract.ts'
import { TRANSACTION_CHOICES } from '../../shared/task/upkeep/merge-types.ts'
import { TARGET_KINDS, VALUE_CHOICES } from '../../shared/contract/recording.ts'
import { OUTCOMES } from '../../shared/results/ending.ts'
import { environmentName, environmentSchema } from '../../shared/environments/environment-schema.ts'
import { MAX_USERS } from '../../shared/task/schema/parts/load-schema.ts'
import { PROFILES } from '../../shared/task/load/load-variant.ts'
import { MAX_SCALE, MIN_SCALE } from '../../shared/task/schema/variant-fields.ts'

/**
 * Schemas for the input of commands, from which the OpenAPI document is also generated. For a task spec they check only
 * that it is present, because `parseTaskSpec` validates it with more helpful messages.
 */

/** Limit for imported text, in characters. Recordings are large. */
const MAX_IMPORT = 33_554_432
const MAX_ENVIRONMENT = 4_194_304
/** Limit for a recording with responses, in characters. */
const MAX_RECORDING = 67_108_864
/** Limit for one .proto file, in characters. */
const MAX_PROTO = 4 * 1024 * 1024
const MAX_SELECTED = 1000
/** Limit for an exported run, in characters; enough for a run of a day. */
const MAX_BUNDLE = 268_435_456
const MAX_LISTED = 1000
/** Limit for the name of a scenario or a user, in characters. */
const MAX_NAME = 200
const MAX_URL = 8192
/** Limit for the name of a task, in characters. */
const MAX_TASK_NAME = 200
/** Limit for the runs of a trend. */
const MAX_TREND = 200

const empty = z.strictObject({})
const tagsSchema = z
  .record(z.string().min(1).max(100), z.string().max(200))
  .refine((tags) => Object.keys(tags).length <= 50, { params: { message: msg('input.tooManyTags') } })
const ID = /^[\w.:-]{1,128}$/
const idText = z
  .string()
  .meta({ pattern: ID.source })
  .refine((text) => ID.test(text), { params: { hint: msg('input.idExample') } })
const changedScenario = z
  .string()
  .max(MAX_NAME)
  .meta({ description: 'Change only this scenario. Without it, all scenarios keep their present proportion.' })
  .optional()
const byId = z.strictObject({ id: idText })
const instant = z.number().min(0)
const spec = z
  .unknown()
  .refine((value) => value !== undefined, {
    params: { message: msg('input.taskMissing'), hint: msg('input.taskExample') },
  })

const perSecond = field((value, refuse) => readRate(value, refuse), {
  type: ['number', 'string'],
  description: 'Iterations per second of all nodes together.',
})

const environment = environmentName.meta({ description: 'Name of the environment to apply.' }).optional()
const environmentOfRuns = z.string().max(MAX_NAME).meta({ description: 'Empty: runs without one.' }).optional()
const variant = z.strictObject({
  profile: z.enum(PROFILES).meta({ description: "The kind of test to derive from the task's load." }).optional(),
  scale: z.number().min(MIN_SCALE).max(MAX_SCALE).meta({ description: 'Factor for all users and rates.' }).optional(),
  duration: z.string().max(MAX_NAME).meta({ description: 'Length of the profile, such as 30m.' }).optional(),
})
const onThisMachine = z.boolean().meta({ description: 'In a cluster, the other machines send nothing.' }).optional()
const shortText = z.string().max(MAX_NAME)
const recordingInput = z.strictObject({
  plan: z
    .strictObject({
      name: z.string().max(MAX_TASK_NAME),
      users: z.number(),
      ramp: shortText,
      duration: shortText,
      thresholds: z.array(shortText).max(MAX_LISTED),
      loginOnce: z.boolean(),
    })
    .partial()
    .optional(),
  into: z
    .strictObject({
      id: idText,
      version: shortText.optional(),
      destination: z.discriminatedUnion('as', [
        z.strictObject({ as: z.literal('scenario'), name: shortText, firstName: shortText.optional() }),
        z.strictObject({ as: z.literal('steps'), scenario: shortText.optional(), after: z.string().nullish() }),
        z.strictObject({
          as: z.literal('version'),
          scenario: shortText.optional(),
          choices: z.record(z.string(), z.enum(TRANSACTION_CHOICES)).optional(),
        }),
      ]),
    })
    .optional(),
})
const variantOfRuns = variant.meta({ description: "Empty: runs with the task's own load." }).optional()
const handOver = z.strictObject({ id: idText, environment, language: z.enum(['en', 'zh-CN']).optional() })

function taskEdit(more: Record<string, z.ZodType>): z.ZodObject {
  const [text, secretsOf] = [z.string().max(MAX_IMPORT).optional(), z.string().max(MAX_NAME).optional()]
  return z
    .strictObject({ id: idText, spec: z.unknown().optional(), text, ...more, secretsOf })
    .refine((edit) => (edit.spec === undefined) !== (edit.text === undefined), {
      path: ['spec'],
      params: { message: msg('input.specOrText'), hint: msg('input.taskExample') },
    })
}

/** Functions, because a run needs few of these schemas, and building all of them would slow every start. */
export const inputSchemas = {
  'app.capabilities': () => empty,
  'task.list': () => empty,
  'task.rows': () => empty,
  'task.get': () => byId,
  'task.create': () => z.strictObject({ spec }),
  'task.update': () => taskEdit({ version: z.string().max(MAX_NAME).optional() }),
  'task.resolve': () => taskEdit({ keep: z.enum(['saved', 'edit']) }),
  'task.clone': () => byId,
  'task.delete': () => byId,
  'task.bin': () => empty,
  'task.restore': () => byId,
  'task.erase': () => z.strictObject({ ids: z.array(idText) }),
  'task.prepare': () =>
    z.strictObject({ id: idText, environment, ...variant.shape, onThisMachine, withSpec: z.boolean().optional() }),
  'task.start': () => z.strictObject({ id: idText, environment, ...variant.shape, onThisMachine }),
  'task.stop': () => byId,
  'task.setRate': () => z.strictObject({ id: idText, rate: perSecond, scenario: changedScenario }),
  'task.setLoad': () =>
    z.strictObject({
      id: idText,
      users: z.int().min(0).max(MAX_USERS).meta({ description: 'The new number of virtual users.' }).optional(),
      scale: z
        .number()
        .positive()
        .meta({ description: "Instead of users: a factor for the task's own load." })
        .optional(),
      scenario: changedScenario,
    }),
  'task.tryOnce': () =>
    z.strictObject({
      spec,
      environment,
      id: idText.optional(),
      scenario: z.string().max(MAX_NAME).meta({ description: 'The scenario to try. Default: the first.' }).optional(),
      allow: z
        .array(z.string().max(MAX_NAME))
        .max(100)
        .meta({ description: 'Public hosts that are allowed for this request only.' })
        .optional(),
    }),
  'monitor.test': () =>
    z.strictObject({
      monitor: z.unknown().meta({ description: 'One of the monitors of a task.' }),
      vars: z.record(z.string(), z.string()).optional(),
      env: z.record(z.string(), z.string()).optional(),
      environment,
      id: idText.optional(),
      allow: z.array(z.string().max(MAX_NAME)).max(100).optional(),
    }),
  'run.list': () =>
    z.strictObject({
      taskId: idText.optional(),
      taskName: z.string().max(MAX_TASK_NAME).optional(),
      limit: z.int().min(1).max(MAX_LISTED).optional(),
      before: instant.optional(),
      from: instant.optional(),
      verdict: z.enum(['passed', 'failed', 'no-thresholds', 'not-trustworthy']).optional(),
      outcome: z.enum(OUTCOMES).optional(),
      text: z.string().max(200).optional(),
      tag: z.string().max(200).optional(),
      baseline: z.boolean().optional(),
      environment: environmentOfRuns,
      variant: variantOfRuns,
      live: z.boolean().optional(),
    }),
  'run.get': () => byId,
  'run.points': () =>
    z.strictObject({
      id: idText,
      afterMs: instant.optional(),
      limit: z.int().min(1).max(86_400).meta({ description: 'The most seconds to return. Default: all.' }).optional(),
    }),
  'run.summary': () => byId,
  'run.export': () => byId,
  'run.import': () => z.strictObject({ text: z.string().max(MAX_BUNDLE) }),
  'run.delete': () => byId,
  'run.report': () =>
    z.strictObject({
      id: idText,
      format: z.enum(EXPORT_FORMATS).optional(),
      language: z.enum(['en', 'zh-CN']).optional(),
    }),
  'run.compare': () => z.strictObject({ ids: z.array(idText).min(2).max(4), baseline: z.boolean().optional() }),
  'run.trend': () =>
    z.strictObject({
      taskId: idText.optional(),
      taskName: z.string().max(MAX_TASK_NAME).optional(),
      environment: environmentOfRuns,
      variant: variantOfRuns,
      limit: z.int().min(1).max(MAX_TREND).optional(),
    }),
  'run.compareReport': () =>
    z.strictObject({ ids: z.array(idText).min(2).max(4), language: z.enum(['en', 'zh-CN']).optional() }),
  'run.setBaseline': () => z.strictObject({ id: idText, on: z.boolean().optional() }),
  'run.annotate': () =>
    z.strictObject({
      id: idText,
      note: z.string().max(2000).optional(),
      tags: tagsSchema.optional(),
      pinned: z.boolean().optional(),
    }),
  'run.stopAll': () => empty,
  'environment.list': () => empty,
  'environment.save': () =>
    z.strictObject({
      environment: environmentSchema,
      replaces: environmentSchema.optional(),
      replacesSecrets: z.record(z.string(), idText).optional(),
      secretIds: z.record(z.string(), idText).optional(),
      secretValues: z.record(z.string(), z.string().max(65_536)).optional(),
    }),
  'environment.delete': () => z.strictObject({ name: environmentName }),
  'environment.import': () => z.strictObject({ text: z.string().max(MAX_ENVIRONMENT) }),
  'share.list': () => empty,
  'share.create': () => z.strictObject({ ids: z.array(idText).min(1).max(4) }),
  'share.revoke': () => z.strictObject({ ids: z.array(idText).min(1).max(4) }),
  'node.list': () => empty,
  'node.drain': () => byId,
  'node.resume': () => byId,
  'node.setPriority': () => z.strictObject({ id: idText, priority }),
  'node.makeMaster': () => z.strictObject({ id: idText, reason: z.string().max(200).optional() }),
  'node.markLost': () => byId,
  'cluster.get': () => empty,
  'cluster.changeOver': () => z.strictObject({ secret: clusterSecret.optional() }),
  'cluster.membership': () => empty,
  'cluster.join': () => z.strictObject({ code: z.string() }),
  'cluster.leave': () => empty,
  'cluster.elections': () => empty,
  'import.parse': importInput,
  'import.try': importInput,
  'import.script': () =>
    z.strictObject({
      script: z.strictObject({
        file: z.string().min(1).max(1000),
        modules: z.record(z.string(), z.string()),
        files: z.record(z.string(), z.string()).optional(),
        env: z.record(z.string(), z.string()).optional(),
        scenario: z.string().max(1000).optional(),
      }),
      id: idText.optional(),
      environment,
      path: z.string().max(MAX_URL).optional(),
    }),
  'proto.read': () =>
    z.strictObject({
      files: z
        .array(z.strictObject({ name: z.string().min(1).max(1000), text: z.string().max(MAX_PROTO) }))
        .min(1)
        .max(200),
    }),
  'capacity.start': () =>
    z.strictObject({
      id: idText,
      environment,
      by: z.enum(['users', 'rate']).optional(),
      fromRate: perSecond.optional(),
      ceiling: perSecond.optional(),
      levels: z.array(perSecond).min(1).max(MAX_LEVELS).optional(),
      shownPer: z.enum(['s', 'm', 'h']).optional(),
      holdMs: z.int().min(1000).max(3_600_000).optional(),
    }),
  'capacity.stop': () => byId,
  'capacity.list': () => empty,
  'capacity.report': () =>
    z.strictObject({ id: idText, baseline: idText.optional(), language: z.enum(['en', 'zh-CN']).optional() }),
  'record.start': () => z.strictObject({ url: z.string().max(MAX_URL), insecure: z.boolean().optional() }),
  'record.read': () => z.strictObject({ text: z.string().max(MAX_RECORDING), insecure: z.boolean().optional() }),
  'record.get': () => empty,
  'record.stop': () => empty,
  'record.correlate': () =>
    z.strictObject({
      user: z.strictObject({ name: z.string().max(MAX_NAME), password: z.string().max(MAX_NAME) }).optional(),
      thinkTime: z.boolean().optional(),
    }),
  'record.choose': () => z.strictObject({ id: idText, as: z.enum(VALUE_CHOICES) }),
  'record.check': () => z.strictObject({ id: idText, isOn: z.boolean() }),
  'record.step': () => z.strictObject({ step: z.int().min(1), isOn: z.boolean() }),
  'record.draft': () => {
    const typed = z.string().max(MAX_URL)
    const names = { name: typed, scenarioName: typed, firstName: typed }
    const load = { users: typed, ramp: typed, duration: typed, limit: typed, loginOnce: z.boolean() }
    return z
      .strictObject({
        plan: z.strictObject({ ...names, ...load }).partial(),
        target: z.strictObject({ as: z.enum(TARGET_KINDS), task: typed, scenario: typed, after: typed }),
        transactionChoices: z.record(typed, z.enum(TRANSACTION_CHOICES)),
        replaced: idText.nullable(),
      })
      .partial()
  },
  'record.accounts': () => z.strictObject({ text: z.string().max(2 ** 20) }),
  'record.preview': () => recordingInput,
  'record.save': () => recordingInput,
  'record.close': () => empty,
  'project.get': () => empty,
  'project.preview': () => empty,
  'project.open': () => z.strictObject({ recent: z.string().max(4096).optional() }),
  'project.close': () => empty,
  'project.save': () => z.strictObject({ id: idText, version: z.string().max(MAX_NAME), spec }),
  'project.describeUpload': () => z.strictObject({ path: z.string().min(1).max(4096) }),
  'project.saveText': () =>
    z.strictObject({ id: idText, version: z.string().max(MAX_NAME), text: z.string().max(MAX_IMPORT) }),
  // The task need not be valid, as its user may have to enter secrets again. These are the parts that name files.
  'project.planRestore': () => {
    const [text, texts] = [z.string().optional(), z.record(z.string(), z.string())]
    const data = z.record(z.string(), z.looseObject({ csv: text, jsonl: text, content: text }))
    const script = z.looseObject({ file: z.string(), modules: texts, files: texts.optional() })
    return z.strictObject({
      id: idText.optional(),
      spec: z.looseObject({ data: data.optional(), script: script.optional() }),
    })
  },
  'project.resolve': () => z.strictObject({ id: idText, spec, keep: z.enum(['file', 'edit']) }),
  'project.planMove': () => z.strictObject({ ids: z.array(idText) }),
  'project.move': () => z.strictObject({ id: idText, environment }),
  'project.link': () => z.strictObject({ from: z.string(), to: z.string(), isSame: z.boolean() }),
  'handover.plan': () => handOver,
  'handover.files': () => handOver,
  'handover.write': () => handOver,
  'handover.saveSecretFile': () => z.strictObject({ id: idText, path: z.string().max(4096) }),
  'settings.get': () => empty,
  'settings.set': settingsChange,
  'settings.testRedis': redisTest,
  'demo.target': () => z.strictObject({ forExamples: z.boolean().optional() }),
} satisfies Record<CommandName, () => z.ZodType>

const built: Partial<Record<CommandName, z.ZodObject>> = {}

/**
 * Validates the input of a command; missing input counts as `{}`. Throws AppError `bad-input` with all problems, or
 * `not-found` for an unknown command.
 */
export function parseInput<C extends CommandName>(command: C, input: unknown): Input<C> {
  if (!Object.hasOwn(inputSchemas, command))
    throw new AppError('not-found', msg('input.commandUnknown', { command: JSON.stringify(command) }))
  const schema: z.ZodObject = (built[command] ??= inputSchemas[command]())
  const plain = plainInput(input ?? {})
  if (!plain.ok) throw inputError([plain.problem])
  const parsed = schema.safeParse(plain.value, { reportInput: true })
  if (parsed.success) return parsed.data
  const problems = parsed.error.issues.flatMap((issue) =>
    toProblems(issue, { '': Object.keys(schema.shape) }, msg('input.ofCommand', { command })),
  )
  const [first, ...others] = problems
  throw first === undefined ? new AppError('bad-input', msg('input.invalid')) : inputError([first, ...others])
}

/** The HTTP API as an OpenAPI 3.1 document. */
export function openApi(): object {
  return {
    openapi: '3.1.0',
    info: {
      title: 'Stampede',
      version: '1',
      description:
        'Every command takes one JSON object and answers with one JSON value. Facts arrive as server-sent events at /api/events.',
    },
    security: [{ token: [] }],
    paths: Object.fromEntries(
      Object.entries(inputSchemas).map(([command, schema]) => [
        `/api/${command}`,
        { post: operation(command, schema()) },
      ]),
    ),
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { TaskSpec: jsonSchema(taskSchema), Error: ERROR },
      responses: {
        Refusal: { description: 'The command was refused.', content: json({ $ref: '#/components/schemas/Error' }) },
      },
    },
  }
}

function operation(command: string, schema: z.ZodType): object {
  const refusal = { $ref: '#/components/responses/Refusal' }
  return {
    operationId: command,
    tags: [command.split('.')[0]],
    requestBody: { required: true, content: json(withTaskSpec(jsonSchema(schema))) },
    responses: {
      200: { description: 'Done.', content: json({}) },
      400: refusal,
      401: refusal,
      404: refusal,
      409: refusal,
    },
  }
}

function jsonSchema(schema: z.ZodType): Record<string, unknown> {
  const { $schema: _, ...document } = z.toJSONSchema(schema, { io: 'input' })
  return document
}

/** Refers to the common schema of tasks instead of repeating it. */
function withTaskSpec(document: Record<string, unknown>): Record<string, unknown> {
  const properties = document['properties'] as Record<string, unknown> | undefined
  if (properties?.['spec'] === undefined) return document
  const required = new Set((document['required'] as string[] | undefined) ?? [])
  if (properties['text'] === undefined) required.add('spec')
  return {
    ...document,
    properties: { ...properties, spec: { $ref: '#/components/schemas/TaskSpec' } },
    required: [...required],
  }
}

function json(schema: object): object {
  return { 'application/json': { schema } }
}

const MESSAGES = {
  type: 'object',
  description: 'Translatable form of the texts in this object: for each field, the key of the message and its values.',
} as const

const ERROR = {
  type: 'object',
  required: ['code', 'message'],
  properties: {
    code: { type: 'string' },
    message: { type: 'string', description: 'What is wrong.' },
    hint: { type: 'string', description: 'How to correct it.' },
    messages: MESSAGES,
    problems: {
      type: 'array',
      items: {
        type: 'object',
        required: ['path', 'message'],
        properties: {
          path: { type: 'string' },
          message: { type: 'string' },
          hint: { type: 'string' },
          messages: MESSAGES,
        },
      },
    },
  },
}

function importInput() {
  return z.strictObject({
    format: z.enum([...IMPORT_FORMATS, 'auto']),
    text: z.string().max(MAX_IMPORT),
    server: z.string().max(2000).optional(),
    select: z.array(z.string().max(2000)).max(MAX_SELECTED).optional(),
    thinkTime: z.boolean().optional(),
    environments: z.array(z.string().max(MAX_ENVIRONMENT)).max(20).optional(),
    environment: z.string().max(200).optional(),
    dataFiles: z
      .array(
        z.strictObject({
          name: z.string().max(1000),
          text: z.string().max(MAX_OF_DATA_FILE),
          base64: z.string().max(MAX_BASE64_OF_DATA_FILE).optional(),
        }),
      )
      .max(20)
      .optional(),
    path: z.string().max(MAX_URL).optional(),
    files: z
      .array(z.strictObject({ path: z.string().max(1000), base64: z.string().max(MAX_IMPORT).optional() }))
      .max(MAX_GIVEN_FILES)
      .optional(),
    collection: z.string().max(MAX_URL).optional(),
    chains: z
      .strictObject({
        headers: z.record(z.string().max(200), z.string().max(20_000)).optional(),
        account: z.strictObject({ name: z.string().min(1).max(1000), password: z.string().max(1000) }).optional(),
        login: z.string().max(MAX_URL).optional(),
        insecure: z.boolean().optional(),
      })
      .optional(),
  })
}
