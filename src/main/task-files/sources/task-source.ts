import { existsSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { AppError, type Problem } from '../../../shared/errors.ts'
import { copiedCommand } from '../../../shared/imports/copied-command.ts'
import { isPacked } from '../../../shared/file-signatures.ts'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { isForeignPlan } from '../../../shared/imports/foreign-plan.ts'
import { isHttpFile, isRequestList } from '../../../shared/imports/request-lines.ts'
import { isK6Script, isScriptName } from '../../../shared/imports/k6-script.ts'
import { decodeText, roughText } from '../../../shared/text-encoding.ts'
import { TASK_SCHEMA } from '../../../shared/task/task.ts'
import { requestFileOf } from '../../imports/collection-kinds.ts'
import { MAX_OF_RECORDING, readBytes } from './named-files.ts'
import type { RunFlags } from './run-flags.ts'
import { isRecord } from '../../../shared/records.ts'
import { readYaml } from '../../../shared/task-text/read-yaml.ts'
import type { WrittenTask } from '../../../shared/task/running/prepared-task.ts'
import { ADDRESS } from '../../../shared/environments/servers.ts'
import { isJMeterPlan } from '../../../shared/imports/jmeter-plan.ts'

/** Part of a task before it is validated. */
export type Fields = Record<string, unknown>

/** A symbol, so that a task file cannot set it. */
export const SCRIPT_TEXT = Symbol('text of the script')
export const SCRIPT_ARCHIVE = Symbol('archive of the script')
export const PLAN_NAMES = Symbol('variables of the environment that the import has got')

/** A task before it is validated. */
export interface RawTask extends Fields {
  /** The source of the file that `script` names, if it was read already. */
  [SCRIPT_TEXT]?: string
  [SCRIPT_ARCHIVE]?: Uint8Array
  [PLAN_NAMES]?: string[]
  load?: unknown
  request?: unknown
  auth?: unknown
  transport?: unknown
}

interface SourceFlags extends RunFlags {
  /** Those of the environment. */
  variables?: Record<string, string> | undefined
}

/** What `run` executes: a URL, the path of a task file or of a collection, `-` for standard input, or the fields of a task. */
export type Target = string | RawTask | undefined

/** Like `Object.assign()`, but skips undefined values. */
export function assignDefined(into: Fields, values: Fields): void {
  for (const [key, value] of Object.entries(values)) if (value !== undefined) into[key] = value
}

/**
 * Reads the `name=value` pairs of a repeatable flag.
 * @param what the word for a pair in error messages, such as `tag`.
 */
export function parsePairs(pairs: string[], flag: string, what: string, problems: Problem[]): Record<string, string> {
  const values: Record<string, string> = {}
  for (const pair of pairs) {
    const at = pair.indexOf('=')
    if (at < 1)
      problems.push({
        path: flag,
        message: `"${pair}" is not a valid ${what}.`,
        hint: `Write name=value, e.g. ${flag} region=eu.`,
      })
    else values[pair.slice(0, at)] = pair.slice(at + 1)
  }
  return values
}

/** Reads the `NAME=value` pairs of `--env`. Throws AppError `bad-input`. */
export function envOf({ env = [] }: RunFlags): Record<string, string> {
  const problems: Problem[] = []
  const values = parsePairs(env, '--env', 'variable', problems)
  if (problems.length > 0) throw new AppError('bad-input', 'Nothing was sent.', { problems })
  return values
}

/** Reads the task from its target, or from a cURL command. */
export async function readTarget(target: Target, flags: SourceFlags): Promise<WrittenTask> {
  const warnings: Problem[] = []
  return { fields: await fieldsOfTarget(target, flags, warnings), warnings, files: { folder: folderOf(target) } }
}

async function fieldsOfTarget(target: Target, flags: SourceFlags, notes: Problem[]): Promise<RawTask> {
  if (typeof target === 'object') return { ...target }
  if (flags.curl !== undefined)
    return withOwnFlags(await fromCurl(flags.curl, target, notes), 'this is a cURL command', flags)
  if (target === undefined)
    throw new AppError('bad-input', 'The test target is missing.', {
      hint: 'Add a URL, a task file or --curl, e.g. stampede run http://localhost:8080/ -r 500 -d 30s',
    })
  if (target !== '-' && isFolder(target)) return planIn('', target, flags, notes)
  if (isScript(target) && !(await isCopied(target)))
    return withOwnFlags({ script: target }, `${target} is a k6 script`, flags)
  if (target === '-') return taskIn(await buffer(process.stdin), '-', flags, notes)
  if (looksLikeFile(target)) return taskIn(await readBytes(target, '<task>'), target, flags, notes)
  const task = { schema: TASK_SCHEMA, name: nameOf(target), load: {}, request: { url: target } }
  return withOwnFlags(task, 'this is a URL', flags)
}

/**
 * Applies `--env` to a task that was not imported from another tool. Refuses `--server` and `--select`, because they
 * only work for imports. Throws AppError `bad-input`.
 * @param what completes the error message, e.g. `this is a URL`.
 */
function withOwnFlags(task: RawTask, what: string, flags: RunFlags): RawTask {
  const { server, select, env } = flags
  const refusal = (flag: string, hint: string): AppError =>
    new AppError('bad-input', `${flag} applies to files from other tools, but ${what}.`, { hint })
  if (server !== undefined) throw refusal('--server', 'To send the requests to another server, use --target.')
  if (select !== undefined) throw refusal('--select', 'Remove it, and change the requests themselves.')
  if (flags.k6?.['config'] !== undefined && typeof task['script'] !== 'string')
    throw new AppError('bad-input', `--config applies to k6 and Artillery scripts, but ${what}.`, {
      hint: 'Remove it.',
    })
  // Scripts get the values as `__ENV`.
  if (env === undefined || task['script'] !== undefined) return task
  return { ...task, env: { ...(isRecord(task['env']) ? task['env'] : {}), ...envOf(flags) } }
}

async function fromCurl(command: string, target: string | undefined, notes: Problem[]): Promise<RawTask> {
  const text = command === '-' ? decodeText(await buffer(process.stdin), 'standard input') : command
  const { curlTask } = await import('./curl-flag.ts')
  const { request, ...spec } = curlTask(text, notes)
  if (spec.steps === undefined)
    return { ...spec, load: {}, request: target === undefined ? request : { ...request, url: target } }
  if (target !== undefined)
    throw new AppError('bad-input', `The URL ${target} cannot be combined with several cURL commands.`, {
      hint: 'Remove it. Each cURL command contains its own URL.',
    })
  return { ...spec, load: {} }
}

/** Whether a file with the name of a script contains requests that were copied from a browser. */
async function isCopied(path: string): Promise<boolean> {
  return existsSync(path) && copiedCommand(roughText(await readBytes(path, '<task>'))) !== null
}

/** Whether the target is a k6 script. */
export function isScript(target: string): boolean {
  return isScriptName(target) && !target.includes('://')
}

function isFolder(target: string): boolean {
  return !target.includes('://') && existsSync(target) && statSync(target).isDirectory()
}

function looksLikeFile(target: string): boolean {
  return /\.(ya?ml|json|jmx|har|tar|bru|http)$/i.test(target) && !/^[a-z]+:\/\//i.test(target)
    ? true
    : existsSync(target) && !target.includes('://')
}

/** Decodes a task or its code. Throws AppError `bad-input`. */
export function savedText(bytes: Uint8Array, source: string): string {
  // YAML allows a lone CR as a line end (old Macs), but the yaml library does not.
  return decodeText(bytes, source).replace(/\r\n?/g, '\n')
}

/**
 * Reads a task, or a file of another tool.
 * @param source path of the file, or `-`.
 */
async function taskIn(bytes: Uint8Array, source: string, flags: SourceFlags, notes: Problem[]): Promise<RawTask> {
  const name = source === '-' ? 'standard input' : source
  if (isTar(bytes))
    return withOwnFlags(
      { script: source === '-' ? 'stdin.tar' : resolve(source), [SCRIPT_ARCHIVE]: bytes },
      `${name} is an archive of k6`,
      flags,
    )
  const content = isPacked(bytes)
    ? await textOfFile(new Blob([bytes as BlobPart]), basename(name), MAX_OF_RECORDING)
    : savedText(bytes, name)
  if (requestFileOf(source === '-' ? '' : basename(source), content) !== null)
    return planIn(content, source, flags, notes)
  if (isK6Script(content)) {
    const task = { script: source === '-' ? 'stdin.js' : resolve(source), [SCRIPT_TEXT]: content }
    return withOwnFlags(task, `${name} is a k6 script`, flags)
  }
  if (isForeignPlan(content) || isRequestList(content) || isHttpFile(content))
    return planIn(content, source, flags, notes)
  return withOwnFlags(await parseText(content, name), `${name} is a task`, flags)
}

/** Imports a file of another tool, or with an empty text the folder of a collection. */
async function planIn(content: string, source: string, flags: SourceFlags, notes: Problem[]): Promise<RawTask> {
  const { planNames, readPlan } = await import('./imported.ts')
  const { variables = {} } = flags
  // An import fills in the hosts, so it needs these values now. The others are applied to the task.
  const pairs = [...Object.entries(variables).map((pair) => pair.join('=')), ...(flags.var ?? [])]
  const addresses = pairs.filter((pair) => ADDRESS.test(/^[A-Za-z_][\w.-]*=(.*)/.exec(pair)?.[1] ?? ''))
  // It also inserts the values of JMeter's properties, and of variables in loads.
  const mayRead = Object.keys(variables).length > 0 && isJMeterPlan(content)
  const ofPlan = (mayRead ? await planNames(content, source, variables) : []).filter((name) =>
    Object.hasOwn(variables, name),
  )
  const early = [...addresses, ...pairs.filter((pair) => ofPlan.includes(pair.split('=')[0]!))]
  const task = await readPlan(content, source, { ...flags, config: flags.k6?.['config']?.at(-1) }, notes, early)
  return { ...task, [PLAN_NAMES]: ofPlan }
}

function isTar(bytes: Uint8Array): boolean {
  return ['ustar\u000000', 'ustar  \u0000'].includes(String.fromCodePoint(...bytes.subarray(257, 265)))
}

async function parseText(content: string, source: string): Promise<RawTask> {
  const value = await readYaml(content, source)
  if (!isRecord(value)) {
    throw new AppError('bad-input', `${source} does not contain a task.`, {
      hint: 'A task file starts with `schema: stampede.task/1`. To create one, run `stampede init`.',
    })
  }
  return value
}

/** Derives a task name from a URL, for runs without a task file. */
function nameOf(url: string): string {
  try {
    const { host, pathname } = new URL(url.includes('://') ? url : `http://${url}`)
    return `${host}${pathname === '/' ? '' : pathname}`.slice(0, 100)
  } catch {
    return 'task'
  }
}

/** The base of relative paths in a task: the folder of the task file, otherwise the current folder. */
function folderOf(target: Target): string {
  if (typeof target === 'string' && isFolder(target)) return resolve(target)
  return typeof target === 'string' && target !== '-' && !isScript(target) && looksLikeFile(target)
    ? dirname(resolve(target))
    : process.cwd()
}
