import { dirname, isAbsolute, join, posix } from 'node:path'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { defined, ofEach, mapStrings } from '../../shared/records.ts'
import { mapScripts, textOfCode, withCodeFields } from '../../shared/task/code-parts.ts'
import { withAuthColumns } from '../../shared/task/secrets/auth-columns.ts'
import { secretLiterals } from '../../shared/task/secrets/code-secrets.ts'
import { hasSecretColumns, withNamedSecrets } from '../../shared/task/secrets/secret-columns.ts'
import type { DataSpec, TaskSpec, UploadSpec } from '../../shared/task/task.ts'
import { mentionsOf } from '../../shared/task/code/code-mentions.ts'
import { baseNameOf, rowPathsIn } from '../../shared/task/data/uploads.ts'
import { withRowFiles } from '../data/read-row-files.ts'
import { verifyUploads } from '../data/upload-files.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import type { Changes } from './changes.ts'
import { isForeignFolder } from './file-ids.ts'
import { isFree } from './folder-files.ts'
import { pathFrom } from './read-file.ts'
import { withSecretVars } from './secret-vars.ts'
import { objectsInList, usedEnvNames, without } from './task-parts.ts'
import { mapParts, mapRequests, requestsOf } from '../../shared/task/parts.ts'

/**
 * Makes a task independent of this machine, before it is moved to a project or handed over. Its files are put into the
 * folder, and its secrets where the writer of task files keeps them out of git.
 * @param path of the future task file.
 */
export async function portableTask(changes: Changes, path: string, spec: TaskSpec): Promise<TaskSpec> {
  // What the setup of the last run has extracted is often a token.
  const bare = mapParts(spec, (part) => without(part, 'values')) as unknown as TaskSpec
  const task = withAuthColumns(withDeclaredEnv(withSecretVars(bare)))
  if (task.data !== undefined) task.data = ofEach(task.data, withNamedSecrets)
  const place = { changes, path }
  return withLargeFiles(place, await withoutRowFiles(place, withCodeFiles(place, task)))
}

interface Place {
  changes: Changes
  path: string
}

/** A run takes only those variables from its machine that the task file names. So it must name those of code too. */
function withDeclaredEnv(spec: TaskSpec): TaskSpec {
  const [{ names, readsAnyVariable }, used] = [mentionsOf(spec), usedEnvNames({ ...spec })]
  const ofCode = Object.entries(spec.env ?? {})
    .filter(([name, value]) => value !== '' && !used.includes(name) && (readsAnyVariable || names.has(name)))
    .map(([name]) => [name, `{{env.${name}}}`] as const)
  if (ofCode.length === 0) return spec
  return withCodeFields(spec, ({ variables }) => ({
    variables: { ...variables, environment: { ...Object.fromEntries(ofCode), ...variables?.environment } },
  }))
}

/** Code from a file gets that file back. No variable can stand for a secret in code, so such code gets a private file. */
function withCodeFiles(place: Place, spec: TaskSpec): TaskSpec {
  return mapScripts(spec, (code) => {
    const [text, { file }] = [textOfCode(code), objectFields(code)]
    if (text === undefined) return code
    const isSecret = secretLiterals(text).length > 0
    if (typeof file !== 'string' && !isSecret) return code
    const wanted = pathFor(place, typeof file === 'string' ? file : 'secret-code.js')
    return { file: writtenAs(place, place.changes.add(wanted, Buffer.from(text), isSecret)), text }
  })
}

/** The files that rows name for uploads are put at these paths. Those for which that is not possible stay in the task. */
async function withoutRowFiles(place: Place, spec: TaskSpec): Promise<TaskSpec> {
  const { changes } = place
  const { root } = changes
  const from = { folder: dirname(join(root, place.path)), mayRead: (one: string) => isReallyWithin(one, root) }
  // A start says what is missing.
  const complete = await withRowFiles(spec, from).catch(() => null)
  if (complete?.data === undefined) return spec
  const data = { ...complete.data }
  const withKeys = rowPathsIn(complete).flatMap((one) => (one.part === undefined ? [] : one.data))
  for (const [name, { files = {}, ...rest }] of Object.entries(data)) {
    const kept: NonNullable<DataSpec['files']> = {}
    for (const [named, file] of Object.entries(files)) {
      const path = ownPath(place, named)
      if (path === null) kept[named] = file
      else if (typeof file === 'string') {
        const content = Buffer.from(file, 'base64')
        if (changes.accepts(path, content)) changes.add(path, content)
        else kept[named] = file
      } else if (isFree(root, path)) await copied(changes, file, path, withKeys.includes(name))
      else if (join(root, path) !== file.path) kept[named] = file
    }
    data[name] = Object.keys(kept).length === 0 ? rest : { ...rest, files: kept }
  }
  return { ...spec, data }
}

/** Uploads and data that are too large to be part of a task are named by their paths on this machine. */
async function withLargeFiles(place: Place, spec: TaskSpec): Promise<TaskSpec> {
  const { changes } = place
  const paths = new Map<string, string>()
  const bring = async (file: UploadSpec, isSecret = false): Promise<string> => {
    const path =
      paths.get(file.path) ??
      (isReallyWithin(file.path, changes.root)
        ? pathFrom(changes.root, place.path, file.path)
        : await copied(changes, file, changes.freePath(pathFor(place, file.path)), isSecret))
    paths.set(file.path, path)
    return path
  }
  const data = { ...spec.data }
  for (const [name, one] of Object.entries(data)) {
    const { csv, jsonl: path = csv!, content, bytes, hash } = one
    if (content !== undefined || bytes === undefined || hash === undefined || !isAbsolute(path)) continue
    const written = writtenAs(place, await bring({ path, bytes, hash }, hasSecretColumns(one)))
    data[name] = { ...one, [csv === undefined ? 'jsonl' : 'csv']: written }
  }
  for (const { upload } of requestsOf(spec).flatMap((one) => [one, ...objectsInList(one['multipart'])]))
    if (upload !== undefined) await bring(upload as UploadSpec)
  const moved = (holder: Fields): Fields =>
    ofEach(holder, (value, field) => {
      if (field === 'multipart') return objectsInList(value).map(moved)
      if (field !== 'upload') return value
      return mapStrings(value, (text, name) => (name === 'path' ? join(changes.root, paths.get(text)!) : text))
    })
  return defined<TaskSpec>({ ...(mapRequests(spec, moved) as unknown as TaskSpec), data: spec.data && data })
}

/** Anybody who edits a task can write a path into it, so only a file whose content the task knows is copied. */
async function copied(changes: Changes, file: UploadSpec, path: string, isSecret = false): Promise<string> {
  await verifyUploads([file])
  await changes.copy(path, file.path, isSecret)
  return path
}

/** The path in the folder for one that the task has; null if that cannot be written. */
function ownPath({ changes, path }: Place, written: string): string | null {
  if (/^(?:[/\\]|[a-z]:)/i.test(written)) return null
  const own = pathFrom(changes.root, path, written)
  // `..` begins with a dot too.
  return own.split('/').some(isForeignFolder) ? null : own
}

function pathFor(place: Place, written: string): string {
  const { name, ext } = posix.parse(baseNameOf(written))
  return ownPath(place, written) ?? posix.join(posix.dirname(place.path), fileNameOf(name) + ext)
}

function writtenAs({ path }: Place, file: string): string {
  return posix.relative(posix.dirname(path), file)
}
