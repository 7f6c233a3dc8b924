import { join } from 'node:path'
import { changingResult, problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/start.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import type { Task } from '../../shared/task/task.ts'
import type { WrittenTask } from '../../shared/task/running/prepared-task.ts'
import { FILE_ID_PREFIX, fileIds, readKnownProjects } from './file-ids.ts'
import { candidatesIn } from './find-files.ts'
import { readInside } from './folder-files.ts'
import { projectFileSource, type Source } from './read-file.ts'
import { splitSecrets } from './task-secrets.ts'
import { writtenFile } from './written-file.ts'

/**
 * A stored task as it is written now. The store has only an earlier copy of a project's task, so its file is read. The
 * copy provides the secrets that were entered in the app, whose keychain a command cannot read.
 */
export async function writtenTaskOf(
  { id, spec }: Task,
  dataDir: string,
): Promise<WrittenTask & { file?: string; origin?: { root: string; source: Source } }> {
  const { folders, paths } = readKnownProjects(dataDir)
  if (!id.startsWith(FILE_ID_PREFIX) && !Object.hasOwn(paths, id)) return { fields: spec }
  const idOf = fileIds(paths)
  // The outermost folder first, in which a task can read most.
  for (const root of folders.toSorted()) {
    const path = (await candidatesIn(root)).find((one) => idOf(join(root, one)) === id)
    if (path === undefined) continue
    const source = await projectFileSource(root, path, decodeText(readInside(root, path) ?? Buffer.of(), path))
    const stored = { ...spec.env, ...spec.script?.env }
    const { transport } = splitSecrets({ ...spec }, source.written).secrets
    const written = await writtenFile({ root, variables: process.env }, source, { env: stored, transport })
    return { ...written, file: join(root, path), origin: { root, source } }
  }
  return { fields: spec, warnings: [changingResult(problem('', msg('start.onlyCopy')))] }
}
