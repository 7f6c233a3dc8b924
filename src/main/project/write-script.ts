import { posix } from 'node:path'
import { stringify } from 'yaml'
import { AppError } from '../../shared/errors.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { isSame } from '../../shared/plain-input.ts'
import { editedText } from './edit-text.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import type { ScriptSpec } from '../../shared/task/script.ts'
import { isPasswordName } from '../../shared/task/secret-names.ts'
import { TASK_SCHEMA, type TaskSpec } from '../../shared/task/task.ts'
import { isRemote } from '../script/api/find-module.ts'
import { taskOfOptions } from '../task-files/scripts/script-task.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import { looksLikeTask } from './find-files.ts'
import { inside, readInside } from './folder-files.ts'
import { encodedLike } from './file-encoding.ts'
import { listedSpec, projectFileSource, type OpenedFile } from './read-file.ts'
import { only, usedEnvNames, without, withoutRepeats } from './task-parts.ts'
import { splitSecrets } from './task-secrets.ts'
import { formatOf, write, type Writing, type Written } from './write-task.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { UNKNOWN_LOAD } from '../../shared/task/schema/unread-script.ts'

/** A script is saved as its own files. Settings that differ from its options go into a task file beside it. */

export type ScriptTask = TaskSpec & { script: ScriptSpec }

/** @param wanted path of the script. It gets a folder of its own if its other files do not fit beside it. */
export async function writeNewScript(writing: Writing, spec: ScriptTask, wanted?: string): Promise<Written> {
  const { changes } = writing
  const { script } = spec
  const folders = posix
    .dirname(script.file)
    .split('/')
    .filter((name) => /[^.]/.test(name))
  const name = fileNameOf(posix.basename(script.file))
  const own = wanted ?? posix.join(...folders.map(fileNameOf), isScriptName(name) ? name : `${name}.js`)
  const beside = changes.freePath(own)
  const fits = filesOf(script, beside).every(
    ({ path, content }) => !path.startsWith('../') && changes.accepts(path, content),
  )
  const main = fits ? beside : posix.join(changes.freePath(posix.parse(own).name), own)
  for (const { path, content } of filesOf(script, main)) addFile(writing, path, content)
  return writeSettings(writing, spec, main, null)
}

export async function writeEditedScript(writing: Writing, file: OpenedFile, spec: ScriptTask): Promise<Written> {
  for (const { path, content, isNew } of editedFiles(writing.root, file, spec))
    if (isNew) addFile(writing, path, content)
    else writing.changes.replace(path, content)
  return writeSettings(writing, spec, file.script!, file)
}

/** The files that saving this script would overwrite. */
export function replacedFiles(root: string, file: OpenedFile, spec: ScriptTask): string[] {
  return editedFiles(root, file, spec)
    .filter(({ path, content, isNew }) => !isNew && readInside(root, path)?.equals(content) === false)
    .map(({ path }) => path)
}

function editedFiles(
  root: string,
  file: OpenedFile,
  spec: ScriptTask,
): { path: string; content: Buffer; isNew: boolean }[] {
  const before = new Map(filesOf(file.spec.script!, file.script!).map(({ path, content }) => [path, content]))
  return filesOf(spec.script, file.script!).flatMap(({ path, content, isModule }) => {
    if (before.get(path)?.equals(content) === true) return []
    const former = readInside(root, path)
    if (former !== null && isModule && decodeText(former, path) === content.toString()) return []
    const isNew = !before.has(path) && !file.uses.includes(path)
    return { path, content: isModule && !isNew ? encodedLike(former, content.toString()) : content, isNew }
  })
}

/** The files of a script, placed so that the script itself is at `main`. */
function filesOf(
  { file, modules, files = {} }: ScriptSpec,
  main: string,
): { path: string; content: Buffer; isModule: boolean }[] {
  return Object.keys({ ...modules, ...files })
    .filter((key) => !isRemote(key))
    .map((key) => ({
      path: key === file ? main : posix.join(posix.dirname(main), posix.relative(posix.dirname(file), key)),
      content: key in modules ? Buffer.from(modules[key]!) : Buffer.from(files[key]!, 'base64'),
      isModule: key in modules,
    }))
}

function addFile({ root, changes }: Writing, path: string, content: Buffer): void {
  inside(root, path)
  if (!changes.accepts(path, content)) throw new AppError('bad-input', msg('project.exists', { path }))
  const isSecret =
    /(?:^|\/)\.env\b/.test(path) ||
    content.includes('PRIVATE KEY-----') ||
    isPasswordName(content.toString('utf8', 0, 1000))
  changes.add(path, content, isSecret && !isScriptName(path))
}

async function writeSettings(
  writing: Writing,
  spec: ScriptTask,
  main: string,
  file: OpenedFile | null,
): Promise<Written> {
  const { scenario } = spec.script
  if (scenario !== undefined)
    throw new AppError('bad-input', msg('project.oneScenario', { scenario }), { hint: msg('project.allScenarios') })
  const { written = {} } = file ?? {}
  const [own, after] = [settingsOfOptions(writing, spec.script), settingsOf(spec)]
  const before = file === null ? own : settingsOf(file.spec)
  const transport = objectFields(after['transport'])
  const changed = only(after, ...changedKeys(after, before, own, written))
  const ofTransport = changedKeys(transport, before['transport'], own['transport'], written['transport'])
  if (ofTransport.length === 0) delete changed['transport']
  else changed['transport'] = only(transport, ...ofTransport, ...Object.keys(objectFields(written['transport'])))
  const { task: settings, secrets } = splitSecrets(changed, written)
  const used = Object.entries(spec.env ?? {}).filter(
    ([name, value]) => value !== '' && usedEnvNames(after).includes(name),
  )
  secrets.env = { ...Object.fromEntries(used), ...spec.script.env, ...secrets.env }
  const hasTaskFile = file !== null && file.path !== main
  const isListed = file !== null || looksLikeTask(main, spec.script.modules[spec.script.file] ?? '')
  if (Object.keys(settings).length === 0 && isListed)
    return hasTaskFile ? write(writing, file.path, file.text, secrets) : { path: main, secrets }
  const path = hasTaskFile ? file.path : writing.changes.freePath(main.replace(/\.\w+$/, '.yaml'))
  const former = { ...only(before, ...Object.keys(written)), ...only(written, 'transport') }
  const text = hasTaskFile
    ? editedText(file.text, formatOf(path), former, { ...former, ...settings })
    : stringify({ schema: TASK_SCHEMA, script: posix.basename(main), ...settings })
  await listedSpec(writing, await projectFileSource(writing.root, path, text), secrets)
  return write(writing, path, text, secrets)
}

/** The fields that the user has changed, unlike those that only follow the script's `own` options. */
function changedKeys(after: Fields, before: unknown, own: unknown, written: unknown): string[] {
  const differs = (key: string, other: unknown): boolean => !isSame(after[key], objectFields(other)[key])
  return Object.keys(after).filter((key) => differs(key, before) && (key in objectFields(written) || differs(key, own)))
}

function settingsOf(spec: TaskSpec): Fields {
  return {
    abortOnFail: false,
    tolerances: [],
    monitors: [],
    tracing: false,
    ...without(withoutRepeats(spec), 'schema', 'script', 'env'),
  }
}

/** What the options say that the editor has last read from the script. Executes nothing. */
function settingsOfOptions({ parse }: Writing, script: ScriptSpec): Fields {
  const unread = { name: posix.basename(script.file), script, load: UNKNOWN_LOAD }
  const parsed = parse(script.options === undefined ? unread : taskOfOptions(script).task)
  return parsed.ok ? settingsOf(parsed.value) : {}
}
