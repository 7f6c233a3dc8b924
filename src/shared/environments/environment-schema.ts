import { z } from 'zod'
import { AppError, explanationOf, problem, type Problem } from '../errors.ts'
import { msg } from '../messages/en/project.ts'
import { msg as monitorMsg } from '../messages/en/monitors.ts'
import { messageOfField } from '../messages/message.ts'
import { FORBIDDEN_KEYS, joinPath, plainInput } from '../plain-input.ts'
import { defined, isRecord } from '../records.ts'
import { MASK } from '../task/masking.ts'
import type { MonitorSpec } from '../task/monitor.ts'
import { mapMonitorTexts } from '../task/monitors/filled-monitors.ts'
import { readTargetUrl } from '../task/request/target-url.ts'
import { monitorProblems } from '../task/schema/rules/monitor-problems.ts'
import { isVariableName, namedValues } from '../task/schema/parts/names-schema.ts'
import { monitorKeys, monitorList } from '../task/schema/parts/monitor-schema.ts'
import { field, type Refuse } from '../task/schema/parts/task-fields.ts'
import { toProblems } from '../task/schema/parts/task-problems.ts'
import { maskMonitor, maskMonitorRequest } from '../task/secrets/mask-monitors.ts'
import { ENVIRONMENTS_SCHEMA, type Environment } from './environment.ts'
import { serverText } from './servers.ts'

const MAX_SECRETS = 1000

export const environmentName = z
  .string()
  .refine((name) => /^[^\p{Cc}]{1,100}$/u.test(name) && name === name.trim() && !FORBIDDEN_KEYS.has(name), {
    params: { message: msg('environment.nameInvalid'), hint: msg('environment.nameExample') },
  })

const secretName = z
  .string()
  .refine((name) => isVariableName(name) && !FORBIDDEN_KEYS.has(name), {
    params: { message: msg('environment.secretInvalid'), hint: msg('environment.secretExample') },
  })

/** The `monitors` of an environment. They cannot contain secrets, only name them. */
const monitorsField = z
  .preprocess((list) => (Array.isArray(list) ? list.map(withBoolean) : list), monitorList)
  .superRefine((monitors, context) => {
    if (context.issues.length > 0) return
    for (const found of [...monitorProblems(monitors, null), ...monitors.flatMap(writtenSecrets)]) {
      const [, ...path] = found.path.match(/[^.[\]"]+/g)!.map((part) => (/^\d+$/.test(part) ? Number(part) : part))
      context.addIssue({
        code: 'custom',
        path,
        params: { message: messageOfField(found, 'message'), hint: messageOfField(found, 'hint') },
      })
    }
  })

/** All values in the file of the environments are read as text. */
function withBoolean(monitor: unknown): unknown {
  return isRecord(monitor) && (monitor['insecure'] === 'true' || monitor['insecure'] === 'false')
    ? { ...monitor, insecure: monitor['insecure'] === 'true' }
    : monitor
}

function writtenSecrets(monitor: MonitorSpec, index: number): Problem[] {
  const found: Problem[] = []
  const hint = monitorMsg('monitors.useSecret', { example: '{{env.TOKEN}}' })
  const masked = maskMonitorRequest(maskMonitor(monitor), (value) => value.includes('{{'))
  mapMonitorTexts(masked, (text, path) => {
    if (text.includes(MASK))
      found.push(problem(`monitors[${index}].${path}`, monitorMsg('monitors.secretWritten'), hint))
    return text
  })
  return found
}

const shape = {
  name: environmentName,
  target: field((value, refuse) => readServer(value, refuse), {
    type: 'string',
    description: 'Replaces the main server of a task.',
  }).optional(),
  servers: field(readServers, {
    type: 'object',
    description: 'Maps the address of a server in the task to its address in this environment.',
  }).optional(),
  variables: namedValues('variables').optional(),
  secrets: z.array(secretName).max(MAX_SECRETS).optional(),
  monitors: monitorsField.optional(),
}

export const environmentSchema = z
  .strictObject(shape)
  .refine(({ variables = {}, secrets = [] }) => secrets.every((name) => !Object.hasOwn(variables, name)), {
    path: ['secrets'],
    params: { message: msg('environment.secretHasValue'), hint: msg('environment.secretExample') },
  })

const fileSchema = z.strictObject({
  schema: z.literal(ENVIRONMENTS_SCHEMA),
  environments: z.record(z.string(), z.looseObject({}).nullable()).nullish(),
})

function readServer(value: unknown, refuse: Refuse, path: string[] = []): string | undefined {
  const read = readTargetUrl(typeof value === 'string' ? value : '')
  if (!read.ok) return refuse(read.message, read.hint, path)
  if (/[?#{]/.test(String(value)))
    return refuse(msg('environment.serverInvalid'), msg('environment.serverExample'), path)
  return serverText(new URL(read.url))
}

function readServers(value: unknown, refuse: Refuse): Record<string, string> | undefined {
  if (!isRecord(value)) return refuse(msg('environment.serversInvalid'), msg('environment.serverExample'))
  const servers: Record<string, string> = {}
  for (const [written, replacement] of Object.entries(value)) {
    const [from, to] = [readServer(written, refuse, [written]), readServer(replacement, refuse, [written])]
    if (from === undefined || to === undefined) continue
    if (new URL(from).pathname === '/') servers[written] = to
    else refuse(msg('environment.serverHasPath'), msg('environment.serverExample'), [written])
  }
  return servers
}

/** Reads the content of an environments file. Throws AppError `bad-input`. @param file its name in messages. */
export function parseEnvironments(document: unknown, file: string): Environment[] {
  const plain = plainInput(document)
  if (!plain.ok) throw brokenFile(file, [plain.problem])
  const parsed = fileSchema.safeParse(plain.value, { reportInput: true })
  if (!parsed.success) throw brokenFile(file, problemsOf(parsed.error, fileSchema.shape, file))
  return Object.entries(parsed.data.environments ?? {}).map(([name, fields]) => {
    const at = joinPath('environments', name)
    // The usual message would quote the value, which may be a secret that was written there by mistake.
    const secrets = fields?.['secrets'] ?? []
    if (!Array.isArray(secrets) || secrets.some((one) => typeof one !== 'string'))
      throw brokenFile(file, [
        problem(`${at}.secrets`, msg('environment.secretInvalid'), msg('environment.secretExample')),
      ])
    const one = environmentSchema.safeParse({ ...fields, name }, { reportInput: true })
    if (one.success) return defined<Environment>(one.data)
    throw brokenFile(
      file,
      problemsOf(one.error, shape, name).map((found) => ({ ...found, path: `${at}.${found.path}` })),
    )
  })
}

/** What is wrong with one environment. */
export function environmentProblems(environment: unknown): Problem[] {
  const parsed = environmentSchema.safeParse(environment, { reportInput: true })
  return parsed.success ? [] : problemsOf(parsed.error, shape, 'environment')
}

function problemsOf({ issues }: z.ZodError, fields: object, document: string): Problem[] {
  return issues.flatMap((issue) => toProblems(issue, { '': Object.keys(fields), ...monitorKeys }, document))
}

function brokenFile(file: string, [first]: readonly Problem[]): AppError {
  const explanation = explanationOf(first!)
  const reason = first!.path === '' ? explanation : msg('text.placed', { place: first!.path, problem: explanation })
  return new AppError('bad-input', msg('environment.fileBroken', { file, reason }))
}

/** The content of an environments file. */
export function documentOf(environments: readonly Environment[]): object {
  return {
    schema: ENVIRONMENTS_SCHEMA,
    environments: Object.fromEntries(environments.map(({ name, ...fields }) => [name, fields])),
  }
}
