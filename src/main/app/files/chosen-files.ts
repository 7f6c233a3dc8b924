import { dirname, posix } from 'node:path'
import type { Imported, ImportInput } from '../../../shared/contract/contract.ts'
import { objectFields } from '../../../shared/environments/task-urls.ts'
import { AppError, inputError, type Problem } from '../../../shared/errors.ts'
import { isScriptName } from '../../../shared/imports/k6-script.ts'
import { readYaml } from '../../../shared/task-text/read-yaml.ts'
import { decodeText } from '../../../shared/text-encoding.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { TASK_SCHEMA } from '../../../shared/task/task.ts'
import { importInThread } from '../../imports/in-thread.ts'
import { filesNamedBy, looksLikeTask } from '../../project/find-files.ts'
import { foldersOf, readScriptFile, RefusedRead } from '../../script/load/script-folders.ts'
import { readRequestFiles } from '../../task-files/fields/request.ts'
import { requireFiles } from '../../task-files/scripts/local-scripts.ts'
import { readScript } from '../../task-files/scripts/read-script.ts'
import { fieldsOfFiles } from '../../task-files/scripts/script-files.ts'
import { readScriptTask } from '../../task-files/scripts/script.ts'
import type { RawTask } from '../../task-files/sources/task-source.ts'
import { importScript } from '../../task-files/scripts/import-script.ts'
import { isRecord } from '../../../shared/records.ts'
import { withDataBeside } from '../../task-files/sources/imported.ts'
import { unreadScriptTask } from '../../../shared/task/schema/unread-script.ts'
import { withRowFiles } from '../../data/read-row-files.ts'

/**
 * Imports a file that the user has chosen in the desktop app. Unlike a browser, the app knows the path, so it reads the
 * modules, data and bodies that the file names, as `stampede run` does. Both functions throw AppError `bad-input`.
 */

interface Reading {
  /** Entry files of the thread for imports, and of the process for the init code of scripts. */
  importer: URL
  process: URL
  dataDir: string
}

/** Imports a task file, or a file of another tool. */
export async function importChosenFile(input: ImportInput, path: string, reading: Reading): Promise<Imported> {
  if (!looksLikeTask(path, input.text)) return importInThread(reading.importer, { ...input, path })
  const written = objectFields(await readYaml(input.text.replace(/\r\n?/g, '\n'), path))
  const task: RawTask = { schema: TASK_SCHEMA, ...(await withFiles(written, path, reading)) }
  if (isRecord(task['data'])) task['data'] = await withDataBeside(task['data'], dirname(path), input)
  const imported = await importInThread(reading.importer, { ...input, text: JSON.stringify(task) })
  // What is missing can be added in the editor. A start says what it is.
  return { ...imported, spec: await withRowFiles(imported.spec, { folder: dirname(path) }).catch(() => imported.spec) }
}

async function withFiles(written: RawTask, path: string, { process, dataDir }: Reading): Promise<RawTask> {
  const folder = dirname(path)
  const task =
    typeof written['script'] === 'string'
      ? (await readScriptTask(written, { folder, process, dataDir, current: folder }, [])).raw
      : written
  const problems: Problem[] = []
  await readRequestFiles(task, folder, problems)
  if (problems[0] !== undefined) throw inputError([problems[0], ...problems.slice(1)])
  return task
}

/**
 * A script with errors is imported too, because the editor shows them beside its source.
 * @param given the script, and the files that the user has chosen with it. They fill in for those that are not found.
 */
export async function importChosenScript(given: ScriptSpec, path: string, reading: Reading): Promise<Imported> {
  const found = await readScript(path, { ...reading, current: dirname(path), env: {}, environment: {} }).then(
    ({ script }) => script,
    () => withoutExecuting(path),
  )
  requireFiles({ script: found })
  const names = Object.keys({ ...found.modules, ...found.files }).map((one) => posix.basename(one))
  const others = (entries: Record<string, string> = {}): Record<string, string> =>
    Object.fromEntries(Object.entries(entries).filter(([name]) => !names.includes(name)))
  const script = {
    file: found.file,
    modules: { ...found.modules, ...others(given.modules) },
    files: { ...found.files, ...others(given.files) },
  }
  return importScript(reading.process, script).catch((error: unknown) => {
    if (!(error instanceof AppError) || error.problems.length === 0) throw error
    return { spec: unreadScriptTask(script), whole: true, taken: [], skipped: [] }
  })
}

/** For a script whose init code fails, for example without a variable: reads the files that it names literally. */
export function withoutExecuting(path: string): ScriptSpec {
  const { folders, file } = foldersOf(path, dirname(path))
  const modules = { [file]: decodeText(readScriptFile(folders, file), file) }
  const files: Record<string, Uint8Array> = {}
  for (const named of filesNamedBy(folders.root, modules, folders.project ?? folders.root))
    try {
      const bytes = readScriptFile(folders, named)
      if (isScriptName(named)) modules[named] = decodeText(bytes, named)
      else files[named] = bytes
    } catch (error) {
      if (!(error instanceof RefusedRead)) throw error // the editor names it as missing
    }
  return { file, modules, ...fieldsOfFiles(files) }
}
