import { readFile, stat } from 'node:fs/promises'
import { inputError, problem, type AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/data.ts'
import { msg as projectMsg } from '../../shared/messages/en/project.ts'
import type { Text } from '../../shared/messages/message.ts'
import { isInRow, type CertificatePart } from '../../shared/task/data/certificate-rows.ts'
import { dataPath } from '../../shared/task/data/data-text.ts'
import { baseNameOf, MAX_ROW_FILES, type RowPath, rowPathsIn } from '../../shared/task/data/uploads.ts'
import { MAX_BODY_BYTES } from '../../shared/task/schema/parts/body-schema.ts'
import { storedUploadBytes } from '../../shared/task/schema/parts/data-schema.ts'
import type { DataSpec, TaskSpec, UploadSpec } from '../../shared/task/task.ts'
import { openData } from './open-data.ts'
import { RowTable } from './row-table.ts'
import { describeUpload } from './upload-files.ts'
import { resolveWritten } from './written-path.ts'

const MAX_CERTIFICATE_BYTES = 262_144

export interface UploadFolder {
  /** The base of relative paths. */
  folder: string
  /** Default: any file. */
  mayRead?: ((path: string) => boolean) | undefined
}

/**
 * Gives the data of a task the files that its rows name for uploads and certificates. Up to 4 MiB of uploads become part
 * of the task; the others are read when they are needed, so that no task holds a key. Throws AppError `bad-input`.
 * @param from without it, the task must already contain all files.
 */
export async function withRowFiles(spec: TaskSpec, from?: UploadFolder): Promise<TaskSpec> {
  const data = { ...spec.data }
  let room = MAX_BODY_BYTES - storedUploadBytes(Object.values(data))
  for (const [name, templates] of Map.groupBy(rowPathsIn(spec), (path) => path.data)) {
    if (data[name] === undefined) continue
    const paths = await pathsIn(name, data[name], templates)
    const files = storedFiles([...paths.keys()], data[name])
    for (const [path, { row, part }] of paths) {
      if (part === undefined ? files.has(path) : typeof files.get(path) === 'object') continue
      const named = { path, row }
      const file = await (part === undefined ? readOne(name, named, from, room) : describeOne(name, part, named, from))
      if (Buffer.isBuffer(file)) room -= file.length
      files.set(path, Buffer.isBuffer(file) ? file.toString('base64') : file)
    }
    data[name] = { ...data[name], files: Object.fromEntries(files) }
  }
  return spec.data === undefined ? spec : { ...spec, data }
}

interface Named {
  /** The number of the first row with this path. */
  row: number
  part: RowPath['part']
}

async function pathsIn(
  name: string,
  { files: _, ...file }: DataSpec,
  templates: readonly RowPath[],
): Promise<Map<string, Named>> {
  const table = new RowTable((await openData({ data: { [name]: file } }))[0]!)
  const paths = new Map<string, Named>()
  for (let i = 0; i < table.shared.rows && paths.size <= MAX_ROW_FILES; i++)
    for (const template of templates) {
      const path = template.pathIn(table.row(i), table.shared.columns)
      const { part } = template
      if (!paths.has(path) && !(part && isInRow(part, path))) paths.set(path, { row: i + 1, part })
    }
  table.close()
  if (paths.size > MAX_ROW_FILES)
    throw refused(name, msg('upload.tooMany', { most: MAX_ROW_FILES.toLocaleString('en') }), msg('upload.fewerFiles'))
  return paths
}

/** A browser tells only the name of a chosen file. That is enough, unless two paths end with it. */
function storedFiles(paths: readonly string[], { files = {} }: DataSpec): Map<string, string | UploadSpec> {
  const stored = new Map(Object.entries(files))
  const byName = Map.groupBy(paths, baseNameOf)
  return new Map(
    paths.flatMap((path) => {
      const name = baseNameOf(path)
      const file = stored.get(path) ?? (byName.get(name)!.length === 1 ? stored.get(name) : undefined)
      return file === undefined ? [] : [[path, file]]
    }),
  )
}

/** @param room a larger file is only described, bytes. */
async function readOne(
  name: string,
  named: { path: string; row: number },
  from: UploadFolder | undefined,
  room: number,
): Promise<Buffer | UploadSpec> {
  if (from === undefined) throw refused(name, msg('upload.rowNotAdded', named), msg('upload.addFiles'))
  const path = resolveWritten(from.folder, named.path)
  if (from.mayRead?.(path) === false)
    throw refused(name, projectMsg('project.outside', { path: named.path }), projectMsg('project.copyInside'))
  const file = await stat(path)
    .then(async (found) => (!found.isFile() ? null : found.size <= room ? readFile(path) : describeUpload(path)))
    .catch(() => null)
  if (file === null) throw refused(name, msg('upload.rowUnreadable', named), msg('data.relativePath', { path }))
  return file
}

/** A value that does not look like a path is not shown, because it may be a damaged key. */
async function describeOne(
  name: string,
  part: CertificatePart,
  { path, row }: { path: string; row: number },
  from: UploadFolder | undefined,
): Promise<UploadSpec> {
  const file = await readOne(name, { path, row }, from, -1).catch(() => null)
  if (file !== null && !Buffer.isBuffer(file) && file.bytes <= MAX_CERTIFICATE_BYTES) return file
  const value = /^.{1,255}\.\w{1,4}$/.test(path) ? JSON.stringify(path) : '…'
  throw refused(name, msg('certificate.rowUnreadable', { row, part, value }), msg('certificate.writeInRow'))
}

function refused(name: string, message: Text, hint: Text): AppError {
  return inputError([problem(dataPath(name), message, hint)])
}
