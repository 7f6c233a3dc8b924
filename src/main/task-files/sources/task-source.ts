import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import type { Document, YAMLError } from 'yaml'
import { lineAt } from '../../../shared/csv.ts'
import { AppError, type Problem } from '../../../shared/errors.ts'
import { copiedCommand } from '../../../shared/imports/copied-command.ts'
import { isPacked } from '../../../shared/file-signatures.ts'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { isForeignPlan } from '../../../shared/imports/foreign-plan.ts'
import { isK6Script, isScriptName } from '../../../shared/imports/k6-script.ts'
import { encodingNotes, unknownEncodingProblem, unreadableNotes } from '../../../shared/task/data/data-text.ts'
import { decode, detectEncoding, unreadableIn } from '../../../shared/task/data/encoding.ts'
import { TASK_SCHEMA } from '../../../shared/task/task.ts'
import { keepDigitsOfTask } from '../../../shared/imports/yaml-numbers.ts'
import { MAX_OF_RECORDING, readBytes, readNamed } from './named-files.ts'
import type { RunFlags } from './run-flags.ts'
import { isRecord } from '../../../shared/records.ts'
import { decodeText } from '../../../shared/task/data/encoding.ts'

/** Part of a task before it is validated. */
export type Fields = Record<string, unknown>

/** A symbol, so that a task file cannot set it. */
export const SCRIPT_TEXT = Symbol('text of the script')
export const SCRIPT_ARCHIVE = Symbol('archive of the script')

/** A task before it is validated. */
export interface RawTask extends Fields {
  /** The source of the file that `script` names, if it was read already. */
  [SCRIPT_TEXT]?: string
  [SCRIPT_ARCHIVE]?: Uint8Array
  load?: unknown
  request?: unknown
  auth?: unknown
  transport?: unknown
}

/** The entry point of the process that executes a script's init code. */
export interface ScriptEntries {
  process: URL
  /** For a project folder: the script can read only this folder and these environment variables. */
  confined?: { root: string; variables: Record<string, string | undefined> }
}

/** What `run` executes: a URL, the path of a task file, `-` for standard input, or the fields of a task. */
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
export async function readTarget(target: Target, flags: RunFlags, notes: Problem[]): Promise<RawTask> {
  if (typeof target === 'object') return { ...target }
  if (flags.curl !== undefined) return withOwnFlags(await fromCurl(flags.curl, target), 'this is a cURL command', flags)
  if (target === undefined)
    throw new AppError('bad-input', 'The test target is missing.', {
      hint: 'Add a URL, a task file or --curl, e.g. stampede run http://localhost:8080/ -r 500 -d 30s',
    })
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

async function fromCurl(command: string, target: string | undefined): Promise<RawTask> {
  const { parseCurl } = await import('../../imports/curl/curl.ts')
  const {
    spec: { request, ...spec },
    skipped,
  } = parseCurl(command === '-' ? decodeText(await buffer(process.stdin)) : command, { readFile: readNamed })
  for (const { what } of skipped) process.stderr.write(`cURL: left out ${what}\n`)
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
  return existsSync(path) && copiedCommand((await readBytes(path, '<task>')).toString('utf8')) !== null
}

/** Whether the target is a k6 script. */
export function isScript(target: string): boolean {
  return isScriptName(target) && !target.includes('://')
}

function looksLikeFile(target: string): boolean {
  return /\.(ya?ml|json|jmx|har|tar)$/i.test(target) && !/^[a-z]+:\/\//i.test(target)
    ? true
    : existsSync(target) && !target.includes('://')
}

/** Decodes text in any encoding that editors and shells write. */
export function savedText(bytes: Uint8Array, source: string, notes: Problem[]): string {
  const encoding = detectEncoding(bytes, true)
  if (encoding === null)
    throw new AppError('bad-input', `${source} cannot be read.`, { problems: [unknownEncodingProblem(source)] })
  const content = decode(bytes, encoding)
  notes.push(
    ...encodingNotes(encoding, source),
    ...unreadableNotes(
      unreadableIn(content).map((place) => lineAt(content, place)),
      source,
    ),
  )
  // YAML allows a lone CR as a line end (old Macs), but the yaml library does not.
  return content.replace(/\r\n?/g, '\n')
}

/**
 * Reads a task, or a file of another tool.
 * @param source path of the file, or `-`.
 */
async function taskIn(bytes: Uint8Array, source: string, flags: RunFlags, notes: Problem[]): Promise<RawTask> {
  const name = source === '-' ? 'standard input' : source
  if (isTar(bytes))
    return withOwnFlags(
      { script: source === '-' ? 'stdin.tar' : resolve(source), [SCRIPT_ARCHIVE]: bytes },
      `${name} is an archive of k6`,
      flags,
    )
  const content = isPacked(bytes)
    ? await textOfFile(new Blob([bytes as BlobPart]), basename(name), MAX_OF_RECORDING)
    : savedText(bytes, name, notes)
  if (isK6Script(content)) {
    const task = { script: source === '-' ? 'stdin.js' : resolve(source), [SCRIPT_TEXT]: content }
    return withOwnFlags(task, `${name} is a k6 script`, flags)
  }
  if (isForeignPlan(content)) {
    const { readPlan } = await import('./imported.ts')
    return readPlan(content, source, { ...flags, config: flags.k6?.['config']?.at(-1) }, notes)
  }
  return withOwnFlags(await parseText(content, name), `${name} is a task`, flags)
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
export function folderOf(target: Target): string {
  return typeof target === 'string' && target !== '-' && !isScript(target) && looksLikeFile(target)
    ? dirname(resolve(target))
    : process.cwd()
}

/** Limit of YAML aliases, more than any task needs. It stops files whose aliases expand exponentially. */
const MAX_ALIASES = 100
const MAX_PROBLEMS = 5
const IN_QUOTES = 'Put it in quotes'

type Code = YAMLError['code']

/** Messages for common YAML mistakes. The default hint is to quote the value. */
const MISTAKES: Partial<Record<Code, { message: string; hint?: string }>> = {
  TAB_AS_INDENT: { message: 'This line is indented with a tab.', hint: 'Indent with spaces.' },
  BAD_INDENT: {
    message: 'The indentation of this line does not match the lines around it.',
    hint: 'Indent all fields of a group by the same number of spaces.',
  },
  MULTIPLE_DOCS: { message: 'A second YAML document begins here.', hint: 'Write only one task per file.' },
  MISSING_CHAR: {
    message: 'A quote or bracket was opened, but not closed.',
    hint: 'Add the missing quote or bracket.',
  },
  BLOCK_AS_IMPLICIT_KEY: { message: 'The value contains a colon and a space, which YAML reads as a new field.' },
  BAD_DQ_ESCAPE: {
    message: 'Within double quotes, a backslash begins an escape sequence.',
    hint: 'Use single quotes (in JSON, double the backslash). In a path, you can write / instead.',
  },
  BAD_SCALAR_START: { message: 'A value cannot begin with this character.' },
  UNEXPECTED_TOKEN: { message: 'There is more text after the end of the value.' },
}

/**
 * Reads a task file, YAML or JSON. Throws AppError `bad-input` that names each mistake with its line and how to fix it.
 * @param source where the text comes from, for messages.
 */
export async function readYaml(text: string, source: string): Promise<unknown> {
  const { isMap, LineCounter, parseDocument, visit } = await import('yaml')
  const lines = new LineCounter()
  const document = parseDocument(text, { merge: true, prettyErrors: false, lineCounter: lines, logLevel: 'error' })
  const problems: Problem[] = []
  /** Reports at most one problem per line, because further ones are often caused by the first. */
  const report = (offset: number | undefined, message: string, hint: string): void => {
    const path = `line ${lines.linePos(offset ?? 0).line}`
    if (problems.every((problem) => problem.path !== path)) problems.push({ path, message, hint })
  }

  for (const { code, message, pos } of document.errors) {
    const line = text.split('\n')[lines.linePos(pos[0]).line - 1] ?? ''
    if (code === 'DUPLICATE_KEY') {
      report(
        pos[0],
        `The field ${/^[^\s:]+/.exec(text.slice(pos[0]))?.[0] ?? ''} appears twice.`,
        'Remove one of them. To set several values, write a list: [a, b].',
      )
      continue
    }
    const mistake = MISTAKES[code] ?? { message: `${message}.`, hint: 'Correct this line.' }
    report(pos[0], mistake.message, mistake.hint ?? quotesFor(line))
  }
  visit(document, {
    Alias(_key, alias) {
      if (alias.resolve(document) === undefined)
        report(
          alias.range?.[0],
          `YAML reads a value that begins with * as a reference, and &${alias.source} is not defined.`,
          `${IN_QUOTES}: '*${alias.source}'`,
        )
    },
    Pair(_key, { key }) {
      if (!isMap(key)) return
      const [from = 0, to = 0] = key.range ?? []
      report(from, 'Without quotes, YAML does not read {{ as text.', `${IN_QUOTES}: '{${text.slice(from, to)}}'`)
    },
  })
  if (problems.length > 0)
    throw new AppError('bad-input', `${source} is not valid YAML or JSON:`, {
      problems: problems.slice(0, MAX_PROBLEMS),
    })
  keepDigitsOfTask(document, visit)
  return valueOf(document, source)
}

function valueOf(document: Document, source: string): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (cause) {
    // A merge key without a map, or too many aliases.
    throw new AppError('bad-input', `${source} cannot be read: ${(cause as Error).message}.`, {
      hint: 'Use << only with groups of fields that are marked with &name, and use fewer references (*name).',
      cause,
    })
  }
}

/** Returns a hint that shows the line with its value quoted, e.g. `url: '{{vars.base}}/x'`. */
function quotesFor(line: string): string {
  const [, field = '', value = ''] = /^\s*((?:- )?(?:[\w$.-]+: )?)(.*\S)\s*$/.exec(line) ?? []
  return value === '' || /^["'{[|>]($|[^{])/.test(value)
    ? 'Put the whole value in quotes.'
    : `${IN_QUOTES}: ${field}'${value.replaceAll("'", "''")}'`
}
