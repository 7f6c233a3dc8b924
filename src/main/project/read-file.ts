import { dirname, join, posix, relative, sep } from 'node:path'
import { AppError, problem, type Problem } from '../../shared/errors.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { isRecord } from '../../shared/records.ts'
import { decodeText, isEncodingProblem } from '../../shared/text-encoding.ts'
import type { ParseResult, TaskSpec } from '../../shared/task/task.ts'
import { fileForMasks, missingSecretFile, readData } from '../data/read-data.ts'
import { resolveWritten } from '../data/written-path.ts'
import { readProto, type ReadProto } from '../proto/read-proto.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import { readRequestFiles } from '../task-files/fields/request.ts'
import { type Fields } from '../task-files/sources/task-source.ts'
import { environmentValue } from '../task-files/sources/windows.ts'
import { filesNamedBy } from './find-files.ts'
import { readInside, statOf } from './folder-files.ts'
import { objectsInList, only, usedEnvNames } from './task-parts.ts'
import { withStoredKeys, type TaskSecrets } from './task-secrets.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { readYaml } from '../../shared/task-text/read-yaml.ts'
import { UNKNOWN_LOAD } from '../../shared/task/schema/unread-script.ts'
import { mapScripts, scriptsIn, textOfCode, unreadFileOf } from '../../shared/task/code-parts.ts'
import { isRowPath } from '../../shared/task/data/uploads.ts'
import { mapRequests, requestsOf } from '../../shared/task/parts.ts'

/** Reads a task for the list and the editor, only from the files of the folder. Runs use `written-file.ts`. */

export interface Reading {
  root: string
  /** Entry of the process that executes a script's init code. */
  process: URL
  dataDir: string
  /** The environment variables that tasks may read. */
  variables: NodeJS.ProcessEnv
  parse: (input: unknown) => ParseResult<TaskSpec>
  /** What the result of `parse` depends on, besides its input. */
  parsedWith?: () => unknown
}

/** A task file or a script. All paths are relative to the project folder, with `/`. */
export interface Source {
  path: string
  text: string
  /** The fields as they are written. */
  written: Fields
  script: string | null
  /** The other files that the task consists of. */
  uses: string[]
}

/** The list may know a task file without having parsed it (`kept-list.ts`). */
export type ListedSource = Source | Omit<Source, 'written'>

export async function parsedSource(root: string, source: ListedSource): Promise<Source> {
  return 'written' in source ? source : projectFileSource(root, source.path, source.text)
}

export interface OpenedFile extends Source {
  spec: TaskSpec
}

/** Throws AppError `bad-input` for wrong syntax, and for paths that lead out of the folder. */
export async function projectFileSource(root: string, path: string, text: string): Promise<Source> {
  const written = isScriptName(path)
    ? { script: posix.basename(path) }
    : await readYaml(text.replace(/\r\n?/g, '\n'), path)
  if (!isRecord(written)) throw invalid(path, [])
  const uses = requireInside(root, path, written)
  if (typeof written['script'] !== 'string') return { path, text, written, script: null, uses: [...new Set(uses)] }
  const script = pathFrom(root, path, written['script'])
  const named = filesNamedBy(root, { [script]: String(readInside(root, script)) })
  return { path, text, written, script, uses: [...uses, ...named].filter((one) => one !== path) }
}

/** Returns the files that a task names. Throws AppError `bad-input` if one is outside of the folder. */
export function requireInside(root: string, path: string, task: Fields): string[] {
  const data = Object.values(objectFields(task['data'])).map(objectFields)
  // The files of rows are checked when they are read.
  const fixed = (name: unknown): unknown => (isRowPath(name) ? null : name)
  const names = [
    ...data.flatMap((one) => Object.values(objectFields(one['files'])).map((file) => objectFields(file)['path'])),
    task['script'],
    ...scriptsIn(task).map(({ code }) => unreadFileOf(code)),
    ...data.flatMap((one) => (one['content'] === undefined ? [one['csv'], one['jsonl']] : [])),
    ...requestsOf(task).flatMap((request) => [
      fixed(request['bodyFile']),
      request['descriptor'] === undefined ? request['proto'] : null,
      ...[request, ...objectsInList(request['multipart'])].flatMap((one) => [
        fixed(one['file']),
        objectFields(one['upload'])['path'],
      ]),
    ]),
  ].filter((name) => typeof name === 'string')
  const problems = [...names, ...data.flatMap((one) => fileForMasks(one) ?? [])]
    .filter((name) => !isReallyWithin(resolveWritten(dirname(join(root, path)), name), root))
    .map((name) => problem('', msg('project.outside', { path: name }), msg('project.copyInside')))
  if (problems.length > 0) throw invalid(path, problems)
  return names.map((name) => pathFrom(root, path, name))
}

/** Resolves a path that is written in the file at `path`. */
export function pathFrom(root: string, path: string, written: string): string {
  return relative(root, resolveWritten(dirname(join(root, path)), written)).replaceAll(sep, '/')
}

/** The task for the list. Reads no data file, and executes no script. */
export async function listedSpec(reading: Reading, source: Source, secrets: TaskSecrets): Promise<TaskSpec> {
  requireFiles(reading.root, source)
  const task = source.script === null ? await withRequestFiles(reading.root, source) : unreadScript(source, () => '//')
  return parsed(reading, source, task, secrets)
}

/** The whole task. Executes the init code of its script, in a restricted process. */
export async function openFile(reading: Reading, source: Source, secrets: TaskSecrets): Promise<OpenedFile> {
  if (source.script === null) return openTaskFile(reading, source, secrets)
  requireFiles(reading.root, source)
  return openScript(reading, source, secrets)
}

type Parsing = Pick<Reading, 'root' | 'variables' | 'parse'>

/** For a task without a script. */
export async function openTaskFile(reading: Parsing, source: Source, secrets: TaskSecrets): Promise<OpenedFile> {
  requireFiles(reading.root, source)
  // A text that is written in the task runs instead of its `file`, so the editor does not show that name.
  const written = mapScripts(source.written, (code) => textOfCode(code) ?? code)
  const task = await withRequestFiles(reading.root, { ...source, written })
  const problems: Problem[] = []
  if (isRecord(task['data']))
    task['data'] = await readData(task['data'], dirname(join(reading.root, source.path)), problems)
  // A file in another encoding stays unread, so that the user can choose that in the editor.
  if (!problems.every(isEncodingProblem)) throw invalid(source.path, problems)
  return { ...source, spec: parsed(reading, source, task, secrets) }
}

async function openScript(reading: Reading, source: Source, secrets: TaskSecrets): Promise<OpenedFile> {
  const { root, dataDir, process, variables } = reading
  const { readScriptTask } = await import('../task-files/scripts/script.ts')
  const files = { folder: dirname(join(root, source.path)), confined: { root, variables }, scriptEnv: secrets.env }
  try {
    const { raw } = await readScriptTask(source.written, { ...files, process, dataDir }, [])
    return { ...source, spec: parsed(reading, source, raw, secrets) }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    // It can be edited nevertheless, and may only lack the variables of an environment.
    return openWithoutExecuting(reading, source, secrets)
  }
}

/** A script with its modules, but without its options. */
function openWithoutExecuting(reading: Reading, source: Source, secrets: TaskSecrets): OpenedFile {
  const task = unreadScript(
    source,
    (path) => decodeText(readInside(reading.root, path) ?? Buffer.of(), path),
    secrets.env,
  )
  return { ...source, spec: parsed(reading, source, task, secrets) }
}

function unreadScript({ written, script, uses }: Source, read: (path: string) => string, env = {}): Fields {
  const modules = Object.fromEntries([script!, ...uses.filter(isScriptName)].map((path) => [path, read(path)]))
  return {
    name: posix.basename(script!),
    ...(written['scenarios'] === undefined && { load: UNKNOWN_LOAD }),
    ...written,
    script: { file: script, modules, env },
  }
}

/** The written fields, with the contents of the files that their requests and their code name. */
export async function withRequestFiles(root: string, { path, written, uses }: Source): Promise<Fields> {
  const task = mapRequests(written, (request) => ({ ...request }))
  if (uses.length === 0) return task
  const folder = dirname(join(root, path))
  const protos = new Map<string, ReadProto>()
  for (const request of requestsOf(task)) {
    const { proto, protoPath, descriptor } = request
    if (typeof proto !== 'string' || descriptor !== undefined) continue
    const folders = [protoPath].flat().flatMap((one) => (typeof one === 'string' ? resolveWritten(folder, one) : []))
    const key = JSON.stringify([proto, folders])
    const read =
      protos.get(key) ?? (await readProto(resolveWritten(folder, proto), folders, (one) => isReallyWithin(one, root)))
    protos.set(key, read)
    if (!read.ok) throw invalid(path, [read.problem])
    delete request['protoPath']
    Object.assign(request, { proto: posix.basename(proto), descriptor: read.descriptor })
  }
  const problems: Problem[] = []
  await readRequestFiles(task, folder, problems)
  if (problems.length > 0) throw invalid(path, problems)
  return task
}

function requireFiles(root: string, { path, uses, written }: Source): void {
  const missing = uses.filter((one) => statOf(join(root, one))?.isFile() !== true)
  if (missing.length === 0) return
  const data = Object.entries(objectFields(written['data'])).map(([name, one]) => [name, objectFields(one)] as const)
  const problemOf = (file: string): Problem => {
    const entry = data.find(([, { csv, jsonl = csv }]) => pathFrom(root, path, String(jsonl)) === file)
    const ofSecrets = entry && missingSecretFile(...entry, join(root, file))
    return ofSecrets ?? problem('', msg('project.notFile', { path: file }))
  }
  throw invalid(path, missing.map(problemOf))
}

/** A secret without a value is empty, so that the task opens and the user can enter it. */
function parsed({ parse, variables }: Parsing, { path, script }: Source, task: Fields, secrets: TaskSecrets): TaskSpec {
  const names = [...usedEnvNames(task), ...((script === null && secrets.unset) || [])]
  const named = names.map((name): [string, string] => [name, environmentValue(name, variables) ?? ''])
  // The other values of a script are its `__ENV`.
  const stored = script === null ? secrets.env : only(secrets.env, ...usedEnvNames(task))
  const env = { ...Object.fromEntries(named), ...stored, ...objectFields(task['env']) }
  const result = parse({ ...withStoredKeys(task, secrets), env })
  if (!result.ok) throw invalid(path, result.problems)
  return result.value
}

export function invalid(path: string, problems: readonly Problem[]): AppError {
  return new AppError('bad-input', msg('project.invalid', { path }), { problems })
}
