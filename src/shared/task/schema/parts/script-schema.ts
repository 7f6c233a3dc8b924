import { msg } from '../../../messages/en/task.ts'
import { problem, type Problem } from '../../../errors.ts'
import { z } from 'zod'
import type { Text } from '../../../messages/message.ts'
import { show } from '../../../suggest.ts'
import { FROM_OPTIONS, MAX_FILE_BYTES, MAX_SCRIPT_ENTRIES, SCRIPT_METHOD, type ScriptSpec } from '../../script.ts'
import type { RequestSpec } from '../../task.ts'
import { field, type Refuse } from './task-fields.ts'
import { isRecord } from '../../../records.ts'

/** Reads the `script` of a task: a script in the language of k6, with its modules and files. */

/** Limit for all modules of a script together. */
export const MAX_MODULE_CHARACTERS = 20 * 1024 * 1024
const MAX_VALUE_CHARACTERS = 65_536
const MAX_SETUP_CHARACTERS = 1024 * 1024
const EXAMPLE = msg('script.example')
const WITHHELD = ['withheldEnv', 'withheldFiles']
const KEYS = [
  'file',
  'modules',
  'files',
  'env',
  ...WITHHELD,
  'withheldBytes',
  'options',
  'overridden',
  'scenario',
  'exec',
  'setupData',
  'sharedArrays',
  'plannedUsers',
]
/** Task fields that cannot be combined with a script, which does these things itself. Each maps to a hint. */
const OF_REQUESTS: Record<string, Text> = {
  headers: msg('script.setHeaders'),
  request: msg('hint.remove'),
  steps: msg('hint.remove'),
  stepOrder: msg('hint.remove'),
  flow: msg('hint.remove'),
  cookies: msg('hint.remove'),
  auth: msg('script.setHeaders'),
  checks: msg('script.useCheck'),
  draw: msg('script.useCode'),
  data: msg('script.useOpen'),
}

const texts = (description: string): object => ({
  type: 'object',
  additionalProperties: { type: 'string' },
  description,
})

export const scriptField = field(readScript, {
  type: ['string', 'object'],
  description: 'Instead of request: a k6 script. In a task file: its path, relative to the task file.',
  properties: {
    file: { type: 'string', description: 'Path of the script in modules.' },
    modules: texts('Source texts by path or URL: the script and the modules that it imports.'),
    files: texts('Files that the script opens, in base64, by path.'),
    env: texts('Values of __ENV.'),
    withheldFiles: {
      type: 'string',
      description: 'Hash of files that are too large for a task. Set when the script is read.',
    },
    withheldBytes: { type: 'integer', description: 'Size of these files. Set when the script is read.' },
    withheldEnv: {
      type: 'string',
      description: 'Hashed names of the environment variables that are not in env. Set when the script is read.',
    },
    options: { type: 'object', description: 'The options that the script exports.' },
    overridden: {
      type: 'array',
      items: { type: 'string' },
      description: 'The fields of the task that do not follow the options. Set when the script is read.',
    },
    scenario: { type: 'string', description: 'Which of its scenarios is executed.' },
    exec: { type: 'string', description: 'Exported function that an iteration calls. Default: default.' },
    setupData: { type: 'string', description: 'What setup() returned, as JSON. Set when the run starts.' },
    sharedArrays: texts(
      'Generated shared arrays, as JSON. Ignored in a task file, because each run generates its own.',
    ),
  },
  required: ['file', 'modules'],
  additionalProperties: false,
  examples: ['checkout.js'],
})

/** The `script` of a scenario: which part of the task's script it executes. */
export const scriptPartObject = z
  .strictObject({
    exec: field(readFunctionName, {
      type: 'string',
      description: 'Exported function that an iteration calls. Default: default.',
      examples: ['checkout'],
    }).optional(),
    env: z
      .record(z.string(), z.string().max(MAX_VALUE_CHARACTERS))
      .meta({ description: 'Values of __ENV, in addition to those of the script.' })
      .optional(),
  })
  .meta({ description: 'What this scenario executes of the script of the task.' })

function readFunctionName(exec: unknown, refuse: Refuse): string | undefined {
  return typeof exec === 'string' && /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(exec)
    ? exec
    : refuse(msg('script.execInvalid', { value: show(exec) }), msg('script.execExample'))
}

function readScript(script: unknown, refuse: Refuse): ScriptSpec | undefined {
  if (typeof script === 'string')
    return refuse(msg('script.notRead', { file: show(script) }), msg('script.runFromFile'))
  if (!isRecord(script)) return refuse(msg('field.invalid', { name: 'script', value: show(script) }), EXAMPLE)
  const strange = Object.keys(script).find((key) => !KEYS.includes(key))
  if (strange !== undefined)
    return refuse(
      msg('field.unknown', { key: strange, place: 'script' }),
      msg('hint.known', { known: KEYS.join(', ') }),
      [strange],
    )
  const { file, options = {}, scenario, exec, setupData, withheldBytes } = script
  const modules = readTexts(script['modules'], 'modules', refuse)
  const files = readTexts(script['files'] ?? {}, 'files', refuse)
  const env = readTexts(script['env'] ?? {}, 'env', refuse)
  if (modules === undefined || files === undefined || env === undefined) return undefined
  if (typeof file !== 'string' || !Object.hasOwn(modules, file))
    return refuse(msg('script.fileMissing', { file: show(file) }), EXAMPLE, ['file'])
  if (!isRecord(options))
    return refuse(msg('field.invalid', { name: 'options', value: show(options) }), msg('hint.remove'), ['options'])
  if (scenario !== undefined && typeof scenario !== 'string')
    return refuse(msg('field.notText', { name: 'scenario', value: show(scenario) }), msg('hint.remove'), ['scenario'])
  const withheld = Object.entries(script).filter(([name, value]) => WITHHELD.includes(name) && value !== undefined)
  for (const [name, value] of withheld)
    if (typeof value !== 'string')
      return refuse(msg('field.notText', { name, value: show(value) }), msg('hint.remove'), [name])
  const functionName =
    exec === undefined ? 'default' : readFunctionName(exec, (message, hint) => refuse(message, hint, ['exec']))
  if (functionName === undefined) return undefined
  if (setupData !== undefined && !isJson(setupData))
    return refuse(msg('script.setupDataInvalid'), msg('hint.remove'), ['setupData'])
  if (!isWithinLimits({ modules, files, env }, refuse)) return undefined
  const overridden = FROM_OPTIONS.filter((name) => [script['overridden']].flat().includes(name))
  return {
    file,
    modules,
    ...(Object.keys(files).length === 0 ? {} : { files }),
    ...(Object.keys(env).length === 0 ? {} : { env }),
    ...Object.fromEntries(withheld),
    ...(Number.isSafeInteger(withheldBytes) ? { withheldBytes: withheldBytes as number } : {}),
    ...(Object.keys(options).length === 0 ? {} : { options }),
    ...(overridden.length === 0 ? {} : { overridden }),
    ...(scenario === undefined ? {} : { scenario }),
    ...(functionName === 'default' ? {} : { exec: functionName }),
    ...(setupData === undefined ? {} : { setupData: setupData as string }),
  }
}

function readTexts(value: unknown, name: string, refuse: Refuse): Record<string, string> | undefined {
  if (!isRecord(value)) return refuse(msg('field.invalid', { name, value: show(value) }), EXAMPLE, [name])
  const entries = Object.entries(value)
  if (entries.length > MAX_SCRIPT_ENTRIES)
    return refuse(msg('script.tooMany', { name, most: MAX_SCRIPT_ENTRIES }), msg('script.importLess'), [name])
  const wrong = entries.find(([, text]) => typeof text !== 'string' || !text.isWellFormed())
  return wrong === undefined
    ? (value as Record<string, string>)
    : refuse(msg('field.notText', { name: show(wrong[0]), value: show(wrong[1]) }), msg('hint.quote'), [name, wrong[0]])
}

function isWithinLimits(
  { modules, files, env }: Required<Pick<ScriptSpec, 'modules' | 'files' | 'env'>>,
  refuse: Refuse,
): boolean {
  const lengthOf = (texts: Record<string, string>): number =>
    Object.values(texts).reduce((sum, { length }) => sum + length, 0)
  const broken = Object.entries(files).find(([, text]) => text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text))
  const long = Object.entries(env).find(([, text]) => text.length > MAX_VALUE_CHARACTERS)
  if (broken !== undefined)
    refuse(msg('base64.fieldInvalid', { name: broken[0] }), msg('script.fileBase64'), ['files', broken[0]])
  else if (long !== undefined)
    refuse(
      msg('field.tooLong', { name: long[0], most: MAX_VALUE_CHARACTERS.toLocaleString('en') }),
      msg('script.useOpen'),
      ['env', long[0]],
    )
  else if (lengthOf(modules) > MAX_MODULE_CHARACTERS)
    refuse(msg('script.modulesTooLarge'), msg('script.importLess'), ['modules'])
  else if (lengthOf(files) * 0.75 > MAX_FILE_BYTES)
    refuse(msg('script.filesTooLarge'), msg('script.openLess'), ['files'])
  else return true
  return false
}

function isJson(value: unknown): boolean {
  if (typeof value !== 'string' || value.length > MAX_SETUP_CHARACTERS) return false
  try {
    JSON.parse(value)
    return true
  } catch {
    return false
  }
}

/**
 * The `request` of a task with a script: it names the script in lists and results. It is not a valid URL, so that
 * versions of Stampede that do not know scripts refuse the task.
 */
export function scriptRequest({ file }: Pick<ScriptSpec, 'file'>): RequestSpec {
  return { method: SCRIPT_METHOD, url: file, headers: {} }
}

/**
 * Removes the `request` of a task with a script if it only names the script, as in every parsed task.
 * @param task as written by the user.
 */
export function withoutScriptRequest(task: unknown): unknown {
  const { script, request, ...rest } = Object(task) as Record<string, unknown>
  const { method, url } = Object(request) as Record<string, unknown>
  return typeof script === 'object' &&
    script !== null &&
    method === SCRIPT_METHOD &&
    url === (script as ScriptSpec).file
    ? { ...rest, script }
    : task
}

/** Reports fields that a task with a script cannot have. @param task as written by the user. */
export function scriptConflicts(task: Record<string, unknown>): Problem[] {
  if (task['script'] === undefined) return []
  return Object.entries(OF_REQUESTS)
    .filter(([name]) => isGiven(task[name]))
    .map(([name, instead]) => problem(name, msg('script.notWith', { name }), instead))
}

function isGiven(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined
}
