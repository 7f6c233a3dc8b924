import { readFile, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { HandOverApi } from '../../shared/contract/hand-over.ts'
import type { Environment } from '../../shared/environments/environment.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import type { Language } from '../../shared/messages/message.ts'
import { existing } from '../api/task-commands.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { dataDirOf } from '../config/sources.ts'
import { isFree, numberedPath } from '../project/folder-files.ts'
import { copyFromBundle, notWritten, secretFilesOf, withBundle } from '../project/hand-over.ts'
import type { Bundle, TaskToHandOver } from '../project/hand-over.ts'
import { replaceFile } from '../system/replace-file.ts'
import type { AppOptions, SaveDialogs } from './app-context.ts'

/** The answer of a command is one text in memory. */
const MAX_DOWNLOAD_MIB = 200

/**
 * Files with secrets are written only by this process, to a place that the user chooses in a dialog of the system. So
 * neither a screen nor the HTTP API gets them.
 */
export function handOverCommands(
  { project, saveDialogs, entries, dataDir }: AppOptions,
  tasks: TaskStore,
  environments: () => Promise<Environment[]>,
): HandOverApi {
  const taskOf = async (id: string): Promise<TaskToHandOver> => {
    if (project?.memory.isOfFile(id) !== true) return { spec: (await existing(tasks, id)).spec }
    return project.use(async (folder) => {
      const { file } = await folder.current(id)
      return { spec: file.spec, origin: { root: folder.reading.root, source: file } }
    })
  }
  const bundled = async <T>(
    { id, ...choice }: { id: string; environment?: string | undefined; language?: Language | undefined },
    use: (bundle: Bundle) => Promise<T>,
  ): Promise<T> => {
    const reading = { process: entries.process, dataDir: dataDirOf(dataDir) }
    return withBundle(await taskOf(id), { ...choice, ...reading, environments: await environments() }, use)
  }
  const dialogs = (): SaveDialogs => {
    if (saveDialogs === undefined) throw new AppError('conflict', msg('handOver.noDisk'))
    return saveDialogs
  }
  return {
    'handover.plan': (input) =>
      bundled(input, async ({ name, files, needs }) => ({ name, files, needs, canWrite: saveDialogs !== undefined })),
    'handover.files': (input) => bundled(input, async (bundle) => ({ files: await contentsOf(bundle, input.id) })),
    'handover.write': async (input) => {
      const parent = await dialogs().chooseParent()
      return { path: parent === null ? null : await bundled(input, (bundle) => writeInto(parent, bundle)) }
    },
    'handover.saveSecretFile': async ({ id, path }) => {
      const { choosePath } = dialogs()
      const content = await bundled({ id }, async (bundle) => {
        if (!secretFilesOf(bundle).includes(path)) throw new AppError('not-found', msg('project.notFile', { path }))
        return readFile(join(bundle.root, path))
      })
      const chosen = await choosePath(basename(path))
      try {
        if (chosen !== null) replaceFile(chosen, content, 0o600)
      } catch (cause) {
        throw notWritten(chosen!, cause)
      }
      return { path: chosen }
    },
  }
}

/** The folder is always a new one. */
async function writeInto(parent: string, bundle: Bundle): Promise<string> {
  const numbered = numberedPath(`${bundle.name}.folder`, (one) => isFree(parent, basename(one, '.folder')))
  const folder = join(parent, basename(numbered, '.folder'))
  await copyFromBundle(bundle, bundle.files, folder)
  return folder
}

async function contentsOf({ root, files }: Bundle, id: string): Promise<{ path: string; base64: string }[]> {
  const sizes = await Promise.all(files.map(async (path) => (await stat(join(root, path))).size))
  if (sizes.reduce((sum, size) => sum + size, 0) > MAX_DOWNLOAD_MIB * 2 ** 20)
    throw new AppError('bad-input', msg('handOver.tooLarge', { most: MAX_DOWNLOAD_MIB }), {
      hint: msg('handOver.useCommand', { id }),
    })
  return Promise.all(files.map(async (path) => ({ path, base64: await readFile(join(root, path), 'base64') })))
}
