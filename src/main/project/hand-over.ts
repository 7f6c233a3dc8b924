import { constants, readdirSync, realpathSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { stringify } from 'yaml'
import type { TaskNeeds } from '../../shared/contract/hand-over.ts'
import { documentOf } from '../../shared/environments/environment-schema.ts'
import { ENVIRONMENTS_FILE, type Environment } from '../../shared/environments/environment.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { AppError } from '../../shared/errors.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { msg } from '../../shared/messages/en/project.ts'
import type { Language } from '../../shared/messages/message.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { MAX_BODY_BYTES } from '../../shared/task/schema/parts/body-schema.ts'
import { hasScript } from '../../shared/task/steps/steps.ts'
import { withRowFiles } from '../data/read-row-files.ts'
import { resolveWritten } from '../data/written-path.ts'
import { readProto } from '../proto/read-proto.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import { Changes } from './changes.ts'
import { inside, isFree, isPrivate, readInside, statOf, writeAtomically } from './folder-files.ts'
import { readmeOf } from './hand-over-readme.ts'
import { secretNamesIn, withoutPlainSecrets } from './plain-secrets.ts'
import { portableTask } from './portable-task.ts'
import { openFile, pathFrom, projectFileSource, requireInside, type Reading, type Source } from './read-file.ts'
import { needsOf } from './task-needs.ts'
import { only } from './task-parts.ts'
import { writeNewScript } from './write-script.ts'
import { writeNewTask, type Writing, type Written } from './write-task.ts'
import { mapParts, mapRequests, requestsOf } from '../../shared/task/parts.ts'

/** A task is handed over as a small project: it is saved into an empty folder, and all that git would get is passed on. */

export interface TaskToHandOver {
  spec: TaskSpec
  /** For a task of a project: its folder and its file. */
  origin?: { root: string; source: Source } | undefined
}

export interface HandOverOptions extends Pick<Reading, 'process' | 'dataDir'> {
  environments: readonly Environment[]
  environment?: string | undefined
  language?: Language | undefined
}

/** A temporary folder that only this user can read. It also has the files with secrets. */
export interface Bundle {
  name: string
  root: string
  /** The files to pass on. */
  files: string[]
  needs: TaskNeeds
}

/** The bundle exists until `use` has ended. Throws AppError `bad-input` if a file of the task is missing. */
export async function withBundle<T>(
  task: TaskToHandOver,
  options: HandOverOptions,
  use: (bundle: Bundle) => Promise<T>,
): Promise<T> {
  const root = realpathSync.native(await mkdtemp(join(tmpdir(), 'stampede-hand-over-')))
  try {
    return await use(await bundleIn(root, task, options))
  } finally {
    await rm(root, { recursive: true, force: true })
  }
}

/** Copies files of a bundle into a folder. Replaces nothing: throws AppError `bad-input` if one of them exists there. */
export async function copyFromBundle({ root }: Bundle, paths: readonly string[], folder: string): Promise<void> {
  const taken = paths.find((path) => !isFree(folder, path))
  if (taken !== undefined)
    throw new AppError('bad-input', msg('handOver.exists', { path: join(folder, taken) }), {
      hint: msg('handOver.otherFolder'),
    })
  for (const path of paths)
    try {
      await mkdir(dirname(join(folder, path)), { recursive: true })
      await copyFile(join(root, path), join(folder, path), constants.COPYFILE_EXCL)
    } catch (cause) {
      throw notWritten(join(folder, path), cause)
    }
}

export function notWritten(path: string, cause: unknown): AppError {
  const reason = String((cause as NodeJS.ErrnoException).code)
  return new AppError('bad-input', msg('project.notWritten', { path, reason }), {
    hint: msg('handOver.otherFolder'),
    cause,
  })
}

/** The files of a bundle that have secrets. */
export function secretFilesOf({ needs }: Bundle): string[] {
  return needs.files.filter(({ kind }) => kind !== 'key').map(({ path }) => path)
}

async function bundleIn(root: string, task: TaskToHandOver, options: HandOverOptions): Promise<Bundle> {
  const environments = options.environments.map((one) => withoutPlainSecrets(one).environment)
  const writing: Writing = {
    ...options,
    root,
    variables: {},
    parse: (input) => parseWrittenTask(input, environments),
    changes: new Changes(root),
  }
  const { path, secrets } = await writeTask(writing, task)
  writing.changes.commit()
  const source = await projectFileSource(root, path, String(readInside(root, path)))
  const { spec } = task
  // A script is not executed for this.
  const file = hasScript(spec) ? { ...source, spec } : await openFile(writing, source, secrets)
  const uses = filesIn(root)
  const needs = needsOf(root, { ...file, uses }, secrets, environments, options.environment)
  if (environments.length > 0) writeAtomically(root, ENVIRONMENTS_FILE, stringify(documentOf(environments)))
  writing.changes.add('README.md', Buffer.from(readmeOf(spec.name, needs, options.language ?? 'en')))
  const isNeeded = (one: string): boolean => needs.files.some((needed) => needed.path === one)
  return { name: fileNameOf(spec.name), root, files: filesIn(root).filter((one) => !isNeeded(one)), needs }
}

async function writeTask(writing: Writing, { spec, origin }: TaskToHandOver): Promise<Written> {
  if (spec.script?.withheldFiles !== undefined)
    throw new AppError('bad-input', msg('handOver.largeScript'), { hint: msg('handOver.copyScript') })
  if (hasScript(spec)) return writeNewScript(writing, spec)
  const { changes } = writing
  if (origin === undefined) {
    const path = `${fileNameOf(spec.name)}.yaml`
    return writeNewTask(writing, path, await portableTask(changes, path, await withRowFiles(spec)))
  }
  const { root, source } = origin
  const from = { folder: dirname(join(root, source.path)), mayRead: (one: string) => isReallyWithin(one, root) }
  const path = source.path.replace(/\.json$/i, '.yaml')
  await copyRequestFiles(changes, root, source)
  const inBundle = withPathsIn(changes.root, root, await withRowFiles(spec, from))
  const portable = await portableTask(changes, path, inBundle)
  // Only its requests are kept as they are written. The rest of the file can have secrets.
  const written = onlyRequests(source.written)
  return writeNewTask(writing, path, portable, { ...source, written, spec: { ...spec, data: {} } })
}

/** Bodies, uploads and .proto files keep their paths. */
async function copyRequestFiles(changes: Changes, root: string, { path, written }: Source): Promise<void> {
  const paths = new Set(requireInside(root, path, onlyRequests(written)))
  const folder = dirname(join(root, path))
  for (const { proto, protoPath, descriptor } of requestsOf(written)) {
    if (typeof proto !== 'string' || descriptor !== undefined) continue
    const folders = [protoPath].flat().flatMap((one) => (typeof one === 'string' ? resolveWritten(folder, one) : []))
    await readProto(resolveWritten(folder, proto), folders, (imported) => {
      const isInside = isReallyWithin(imported, root)
      if (isInside && statOf(imported)?.isFile() === true) paths.add(pathFrom(root, path, imported))
      return isInside
    })
  }
  for (const one of paths) {
    const text = statOf(inside(root, one))!.size > MAX_BODY_BYTES ? '' : String(readInside(root, one))
    const hasSecrets = !/\.proto(?:set)?$/.test(one) && secretNamesIn(text).length > 0
    await changes.copy(one, inside(root, one), hasSecrets || isPrivate(root, one))
  }
}

/** Large uploads have absolute paths. Those of a project's requests are in the bundle already. */
function withPathsIn(bundle: string, root: string, spec: TaskSpec): TaskSpec {
  const moved = (holder: Record<string, unknown>): Record<string, unknown> => {
    const { upload, multipart } = holder
    const path = join(bundle, relative(root, String(objectFields(upload)['path'])))
    return {
      ...holder,
      ...(upload !== undefined && { upload: { ...upload, path } }),
      ...(Array.isArray(multipart) && { multipart: multipart.map(objectFields).map(moved) }),
    }
  }
  return mapRequests(spec, moved) as unknown as TaskSpec
}

function onlyRequests(written: Record<string, unknown>): Record<string, unknown> {
  return mapParts(written, (part) => only(part, 'request', 'steps', 'scenarios'))
}

function filesIn(root: string): string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)).replaceAll(sep, '/'))
    .sort()
}
