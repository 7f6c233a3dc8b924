import { editedTask } from './edit-task.ts'
import { isSame } from '../../shared/plain-input.ts'
import { editedText } from './edit-text.ts'
import { taskYaml } from '../../shared/task-text/task-yaml.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { mapScripts, unreadFileOf } from '../../shared/task/code-parts.ts'
import { leftMasks } from '../../shared/task/secrets/left-masks.ts'
import { maskProblems } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { assignDefined, type Fields } from '../task-files/sources/task-source.ts'
import type { Changes } from './changes.ts'
import { readInside } from './folder-files.ts'
import { encodedLike } from './file-encoding.ts'
import { LinkedFiles } from './linked-files.ts'
import { invalid, openFile, pathFrom, projectFileSource, type OpenedFile, type Reading } from './read-file.ts'
import { withoutSecretVars, withSecretVars } from './secret-vars.ts'
import { harmsOthers, type BodyEdit, type OtherTask } from './shared-bodies.ts'
import { without } from './task-parts.ts'
import { joinedSecrets, withMasks, withoutMasks, splitSecrets, type TaskSecrets } from './task-secrets.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { mapRequests } from '../../shared/task/parts.ts'

/** Turns tasks into the texts of their files. Each text is read again before it is written, to be sure that it is valid. */

export interface Writing extends Reading {
  changes: Changes
  /** Body files that this save must not replace. */
  kept?: readonly string[] | undefined
  /** The other tasks of the folder that use a file. */
  othersUsing?: (path: string) => OtherTask[]
}

export interface Written {
  path: string
  secrets: TaskSecrets
}

/** What the text of a version does not show: the fields behind its masks, and the values of its references. */
export interface Hidden {
  written: Fields
  secrets: TaskSecrets
}

export function formatOf(path: string): 'yaml' | 'json' {
  return /\.json$/i.test(path) ? 'json' : 'yaml'
}

/** @param origin a task of this folder whose bodies and .proto files the new one names too. */
export async function writeNewTask(
  writing: Writing,
  path: string,
  spec: TaskSpec,
  origin: OpenedFile | null = null,
): Promise<Written> {
  const { task, secrets } = splitSecrets(
    (await LinkedFiles.of(writing.changes, path, origin)).withPaths(withSecretVars(spec)),
  )
  const text = taskYaml(task as unknown as TaskSpec)
  await readAgain(writing, path, text, secrets)
  return write(writing, path, text, secrets)
}

/** Writes only the differences. @param path another path in the same folder makes a copy. */
export async function writeEditedTask(
  writing: Writing,
  file: OpenedFile,
  spec: TaskSpec,
  path = file.path,
): Promise<Written> {
  const linked = await LinkedFiles.of(writing.changes, path, file)
  const { kept = [], othersUsing } = writing
  const mustStay = async (edit: BodyEdit): Promise<boolean> =>
    kept.includes(edit.path) || harmsOthers(writing, othersUsing?.(edit.path) ?? [], edit, [file.spec, spec])
  if (path === file.path) await linked.saveBodies(file.spec, spec, mustStay)
  const before = splitSecrets(linked.withPaths(file.spec), file.written).task
  if (path === file.path) linked.saveCode(spec)
  const { task: after, secrets } = splitSecrets(linked.withPaths(withSecretVars(spec, file.written)), file.written)
  const orderOf = (task: Fields): string[] => Object.keys(objectFields(task['scenarios']))
  if (isSame([before, orderOf(before)], [after, orderOf(after)])) return write(writing, path, file.text, secrets)
  const text = editedTask(file.text, formatOf(path), before as unknown as TaskSpec, after as unknown as TaskSpec)
  await readAgain(writing, path, text, secrets)
  return write(writing, path, text, secrets)
}

/** The text of a file for the screens, with masks in place of the secrets that are written in it. */
export function shownText({ path, text, written }: OpenedFile): string {
  const shown = withMasks(written)
  return isSame(written, shown) ? text : editedText(text, formatOf(path), written, shown)
}

/** Writes a text that the user has typed. Only its masks and new secrets are replaced. */
export async function writeText(
  writing: Writing,
  file: OpenedFile,
  typed: string,
  { written: former, secrets: stored }: Hidden,
): Promise<Written> {
  const { path } = file
  if (typed === shownText(file) && isSame(former, file.written)) return write(writing, path, file.text, stored)
  const { written } = await projectFileSource(writing.root, path, typed)
  const read = async (fields: Fields): Promise<{ text: string; secrets: TaskSecrets; spec: TaskSpec }> => {
    const { task, secrets: added } = splitSecrets(fields, former)
    const secrets = joinedSecrets(stored, added)
    const text = editedText(typed, formatOf(path), written, task)
    return { text, secrets, spec: (await readAgain(writing, path, text, secrets)).spec }
  }
  const fields = withoutMasks(written, former)
  // Once they are moved to `env`, their problems would name another line.
  const left = leftMasks(fields)
  if (left.length > 0) throw invalid(path, left)
  // Only the whole task shows whether code reads a variable.
  const first = await read(fields)
  const moved = withoutSecretVars(fields, first.spec, former)
  const { text, secrets, spec } = moved === fields ? first : await read(moved)
  const problems = maskProblems(spec)
  if (problems.length > 0) throw invalid(path, problems)
  return write(writing, path, text, secrets)
}

/** Reads the task as it will be when its data, body and code files are replaced too. */
async function readAgain(writing: Writing, path: string, text: string, secrets: TaskSecrets): Promise<OpenedFile> {
  const source = await projectFileSource(writing.root, path, text)
  const pending = (name: unknown): string | undefined =>
    typeof name === 'string' ? writing.changes.pending(pathFrom(writing.root, path, name)) : undefined
  const withCode = mapScripts(source.written, (code) => {
    const edited = pending(unreadFileOf(code))
    return edited === undefined ? code : { ...objectFields(code), text: edited }
  })
  const written = mapRequests(withCode, (request) => {
    const body = pending(request['bodyFile'])
    return body === undefined ? request : { ...without(request, 'bodyFile'), body }
  })
  for (const data of Object.values(objectFields(written['data'])).map(objectFields))
    assignDefined(data, { content: pending(data['csv'] ?? data['jsonl']) })
  return openFile(writing, { ...source, written }, secrets)
}

export function write({ root, changes }: Writing, path: string, text: string, secrets: TaskSecrets): Written {
  const former = readInside(root, path)
  if (former === null || decodeText(former, path) !== text) changes.replace(path, encodedLike(former, text))
  return { path, secrets }
}
