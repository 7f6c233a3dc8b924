import { renameSync, rmSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { PossibleMove, RestorePlan } from '../../shared/contract/project.ts'
import { objectFields, type Fields } from '../../shared/environments/task-urls.ts'
import { AppError } from '../../shared/errors.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { mapScripts } from '../../shared/task/code-parts.ts'
import { maskProblems, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { hasScript } from '../../shared/task/steps/steps.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import { Changes, conflictPath } from './changes.ts'
import { EarlierTexts } from './earlier-texts.ts'
import { inside, isFree, isPrivate, numberedPath, readInside, statOf } from './folder-files.ts'
import type { BinnedFile } from './folder-record.ts'
import { FileBin, newFileId } from './file-bin.ts'
import { FolderIndex, type Entry } from './folder-index.ts'
import type { ProjectMemory } from './project-memory.ts'
import { openFile, parsedSource, pathFrom, requireInside, type OpenedFile, type Reading } from './read-file.ts'
import { planRestore } from './restored-files.ts'
import type { OtherTask } from './shared-bodies.ts'
import { writeEditedScript, writeNewScript } from './write-script.ts'
import {
  shownText,
  writeEditedTask,
  writeNewTask,
  writeText,
  type Hidden,
  type Writing,
  type Written,
} from './write-task.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { MAX_FILE_BYTES, type ScriptSpec } from '../../shared/task/script.ts'
import type { ResolvedConflict, TaskEdit } from '../../shared/contract/contract.ts'
import { nullIf } from '../../shared/null-if.ts'
import { isSame } from '../../shared/plain-input.ts'
import { readYaml } from '../../shared/task-text/read-yaml.ts'
import { EarlierSecrets } from '../api/earlier-secrets.ts'
import { joinedSecrets, NO_SECRETS, type TaskSecrets } from './task-secrets.ts'
import { invalidTask } from '../api/task-commands.ts'
import { filesNamedBy } from './find-files.ts'
import { defaultTaskSpec } from '../../shared/task/schema/task-schema.ts'
import { portableTask } from './portable-task.ts'
import { plainSecretsIn } from './plain-secrets.ts'
import type { Message } from '../../shared/messages/message.ts'
import { mainRequest } from '../../shared/task/steps/main-request.ts'

export interface FileTask {
  entry: Entry
  file: OpenedFile
  version: string
}

export type Copies = Omit<ResolvedConflict, 'task'>

/** How many opened tasks are kept in memory. */
const MAX_OPENED = 20
/** How many secrets a warning names. */
const MAX_NAMED = 10

/** The tasks of one open folder. Calls must not overlap. */
export class TaskFolder {
  readonly index: FolderIndex
  readonly reading: Reading
  readonly bin: FileBin
  readonly #memory: ProjectMemory
  readonly #changed: (id: string) => void
  readonly #warn: (text: Message) => void
  /** The last valid state of recent tasks. It has the values behind an editor's masks, even if the file is gone. */
  readonly #opened = new Map<string, FileTask>()
  /** New tasks that were saved before they had a name. Until their first run, the file is named after the task. */
  readonly unnamed = new Set<string>()
  readonly #earlier = new EarlierTexts()
  readonly #secrets = new EarlierSecrets<Hidden>()
  /** By task, the files that a restore has promised to leave alone, until a save has detached the task from them. */
  readonly #kept = new Map<string, string[]>()

  constructor(reading: Reading, memory: ProjectMemory, changed: (id: string) => void, warn: (text: Message) => void) {
    this.#changed = changed
    this.#warn = warn
    this.reading = reading
    this.#memory = memory
    this.bin = new FileBin(reading, memory)
    this.index = new FolderIndex(reading, memory, changed)
  }

  /** Reads a task from its files. Throws AppError `not-found`, or `bad-input` for a broken file. */
  async open(id: string): Promise<FileTask> {
    const entry = await this.#entry(id)
    if (entry.listed instanceof AppError) throw entry.listed
    const source = await parsedSource(this.reading.root, entry.source!)
    return this.#keep(entry, await openFile(this.reading, source, this.#memory.secretsOf(id)))
  }

  /** The task as it was last opened or saved, unless its files have changed. */
  async current(id: string): Promise<FileTask> {
    const known = this.#opened.get(id)
    return known !== undefined && this.index.isCurrent(known.entry) ? known : this.open(id)
  }

  /** Gives the masks of an edit their values. */
  unmasked(id: string, { spec, secretsOf }: TaskEdit, file: OpenedFile | null): unknown {
    return this.#secrets.unmasked(id, spec, file?.spec ?? null, secretsOf)
  }

  /** Validates a task from a screen. @param path of its file. */
  parsed(input: unknown, path = 'task.yaml'): TaskSpec {
    const result = this.reading.parse(input)
    const problems = result.ok ? maskProblems(result.value) : result.problems
    if (!result.ok || problems.length > 0) throw invalidTask(problems)
    requireInside(this.reading.root, path, { ...result.value })
    return result.value
  }

  shownText(file: OpenedFile): { text?: string } {
    return isScriptName(file.path) ? {} : { text: shownText(file) }
  }

  /** Adds the files of the folder that a script names, but does not contain yet. */
  withNamedFiles<Script extends Pick<ScriptSpec, 'modules' | 'files'>>(script: Script): Script {
    const { root } = this.reading
    const [modules, files] = [{ ...script.modules }, { ...script.files }]
    for (const path of filesNamedBy(root, script.modules))
      if (isScriptName(path)) modules[path] = decodeText(readInside(root, path)!, path)
      else if (statOf(inside(root, path))!.size <= MAX_FILE_BYTES)
        files[path] ??= readInside(root, path)!.toString('base64')
    return { ...script, modules, files }
  }

  create(spec: TaskSpec, id: string): Promise<FileTask> {
    this.#noteUnnamed(spec, id)
    return this.#write(id, spec, (writing) => writeNew(writing, spec))
  }

  /** Writes a stored task, with all files that it needs. */
  adopt(stored: TaskSpec, id: string): Promise<FileTask> {
    if (hasScript(stored)) return this.create(this.parsed(stored), id)
    this.#noteUnnamed(stored, id)
    return this.#write(id, stored, async (writing) => {
      const path = writing.changes.freePath(fileOf(stored))
      return writeNewTask(writing, path, this.parsed(await portableTask(writing.changes, path, stored)))
    })
  }

  #noteUnnamed(spec: TaskSpec, id: string): void {
    const { url } = mainRequest(spec)
    // A recording is named after its host.
    if (spec.name === defaultTaskSpec(url).name || spec.name === URL.parse(url)?.host) this.unnamed.add(id)
  }

  /** Writes a changed copy beside the file of a task, with its comments. */
  copy({ file }: FileTask, spec: TaskSpec, id: string, pathOf = (path: string) => path): Promise<FileTask> {
    return this.#write(id, spec, (writing) => {
      if (hasScript(spec)) return writeNewScript(writing, spec, pathOf(file.script ?? spec.script.file))
      if (file.script !== null) return writeNew(writing, spec)
      const path = writing.changes.freePath(pathOf(file.path))
      // The files that the original names may be gone.
      return writeEditedTask(writing, file, spec, path).catch(() => writeNewTask(writing, path, spec))
    })
  }

  /** @param version if the task has another one, nothing is written, and AppError `conflict` is thrown. */
  async save(id: string, edit: TaskEdit, version?: string): Promise<FileTask> {
    const now = await this.#entry(id).catch(nullIf('not-found'))
    if (version !== undefined && (now && this.#memory.versionOf(now)) !== version) throw conflict(now)
    const before = await this.current(id)
    const { file, entry } = { ...before, ...(now && { entry: now }) }
    const saved =
      edit.text === undefined
        ? await this.#saveTask(entry, file, this.unmasked(id, edit, file))
        : await this.#write(id, null, this.#textWriter(id, edit.text, file, edit.secretsOf), entry)
    const { spec } = saved.file
    this.#secrets.noteEdit(id, before.version, spec)
    const isNamed = edit.text === undefined && !hasScript(spec) && spec.name !== file.spec.name
    return this.unnamed.has(id) && isNamed ? this.#rename(saved) : saved
  }

  /** Throws AppError `bad-input` for a script, which is edited as a part of its task. */
  #textWriter(
    id: string,
    text: string,
    file: OpenedFile,
    secretsOf?: string,
  ): (to: Writing, path?: string) => Promise<Written> {
    if (isScriptName(file.path)) throw new AppError('bad-input', msg('project.noText', { path: file.path }))
    const hidden = this.#secrets.find(id, secretsOf)?.more ?? { ...file, secrets: this.#memory.secretsOf(id) }
    return (writing, path = file.path) => writeText(writing, { ...file, path }, text, hidden)
  }

  async #saveTask(entry: Entry, file: OpenedFile, input: unknown): Promise<FileTask> {
    const [{ id, path }, { reading }] = [entry, this]
    const spec = this.parsed(input, path)
    const earlier = await this.#earlier.find(reading, id, file, spec, this.#memory.secretsOf(id))
    const content = readInside(reading.root, path)
    const write = async (writing: Writing): Promise<Written> => {
      const written = await writeEdited(writing, earlier ?? file, spec)
      // The edit that is undone may have changed the encoding.
      if (earlier !== null && writing.changes.pending(path) === earlier.text)
        writing.changes.replace(path, earlier.content)
      return written
    }
    const saved = await this.#write(id, spec, write, entry)
    if (content !== null && saved.file.path === path && !isScriptName(path))
      this.#earlier.add(reading.root, id, { ...file, content }, spec, saved.file.text)
    return saved
  }

  /** Prepares the saving of a run's task, and adds its files of code. @param id none for a deleted task. */
  async planRestore(id: string | undefined, shown: TaskSpec): Promise<RestorePlan> {
    const file = id === undefined ? null : (await this.current(id)).file
    const filled = unmasked(shown, file?.spec ?? null) as TaskSpec
    const changes = new Changes(this.reading.root)
    try {
      const plan = await planRestore(changes, file, shown, filled)
      changes.commit()
      if (id !== undefined) this.#kept.set(id, plan.left)
      return plan
    } finally {
      changes.takeBack()
    }
  }

  async #rename({ entry: { id, path }, file }: FileTask): Promise<FileTask> {
    const { root } = this.reading
    const named = numberedPath(
      posix.join(posix.dirname(path), fileOf(file.spec)),
      (one) => one === path || isFree(root, one),
    )
    renameSync(inside(root, path), inside(root, named))
    this.#memory.assign(named, id)
    await this.index.read(named)
    await this.index.read(path)
    return this.open(id)
  }

  /** Saves an edit over the changes of others, after copying their files and their secrets. */
  async overwrite(id: string, edit: TaskEdit): Promise<FileTask & { kept: Copies }> {
    const { file: known } = this.#opened.get(id) ?? (await this.open(id))
    const { entry, file } = await this.open(id)
    const spec = edit.text === undefined ? this.parsed(this.unmasked(id, edit, known), file.path) : null
    const secrets = this.#memory.secretsOf(id)
    let copies = new Map<string, string>()
    const write = async (writing: Writing): Promise<Written> => {
      const written = await (spec === null
        ? this.#textWriter(id, edit.text!, file, edit.secretsOf)(writing)
        : writeEdited(writing, file, spec))
      copies = writing.changes.keepCopies(isSame(this.#own(written.secrets), secrets) ? [] : [file.path])
      return written
    }
    const saved = await this.#write(id, spec, write, entry)
    const copyId = copies.has(file.path) ? this.#memory.idOf(copies.get(file.path)!) : undefined
    if (copyId !== undefined) await this.#memory.keepSecrets(copyId, secrets)
    await this.index.scan()
    return { ...saved, kept: { copies: [...copies.values()], ...(copyId !== undefined && { copyId }) } }
  }

  /** Saves an edit as a new task, and leaves the file as it is. */
  async setAside(id: string, edit: TaskEdit, newId: string): Promise<FileTask> {
    const known = this.#opened.get(id) ?? (await this.open(id).catch(() => null))
    if (edit.text !== undefined && known !== null) {
      const write = this.#textWriter(id, edit.text, known.file, edit.secretsOf)
      return this.#write(newId, null, (to) => write(to, to.changes.freePath(conflictPath(known.file.path))))
    }
    const input = edit.text === undefined ? edit : { ...edit, spec: await readYaml(edit.text, id) }
    const spec = this.parsed(this.unmasked(id, input, known?.file ?? null), known?.file.path)
    return known === null ? this.create(spec, newId) : this.copy(known, spec, newId, conflictPath)
  }

  /** Moves only the task's own file to the bin, because other tasks may use its data and modules. */
  async delete(id: string): Promise<void> {
    const { root } = this.reading
    const { path, listed } = await this.#entry(id)
    const name = listed instanceof AppError ? path : listed.name
    const binned = await this.bin.add({ id, name, path }, readInside(root, path)!)
    try {
      rmSync(inside(root, path))
    } catch (error) {
      await this.bin.remove(binned)
      throw error
    }
    await this.index.read(path)
  }

  /** If another file has its path or its id by now, the task gets a new one. */
  async restore(id: string): Promise<FileTask> {
    const binned = this.bin.find(id)
    if (binned === undefined) return this.open(id)
    await this.index.scan()
    const path = new Changes(this.reading.root).add(binned.path, this.bin.contentOf(binned))
    const isTaken = this.index.find(id) !== undefined
    // A file with the same content can be back already, for example with another branch.
    const present = this.index.entries().find((one) => one.path === path)?.id
    const own = present ?? (isTaken ? newFileId() : id)
    const recent = present === undefined ? NO_SECRETS : this.#memory.secretsOf(own)
    await this.#memory.keepSecrets(own, joinedSecrets(this.#memory.secretsOf(binned.key), recent))
    this.#memory.assign(path, own)
    await this.bin.remove(binned)
    await this.index.read(path)
    return this.open(own)
  }

  /** Removes a task from the bin for good. Resolves with whether no file has its id any more. */
  async erase(binned: BinnedFile): Promise<boolean> {
    const isGone = this.index.find(binned.id) === undefined
    if (isGone) await this.#memory.keepSecrets(binned.id, NO_SECRETS)
    await this.bin.remove(binned)
    this.#changed(binned.id)
    return isGone
  }

  /** Throws AppError `not-found` unless this move is offered. */
  async link({ from, to }: PossibleMove, isSameTask: boolean): Promise<void> {
    const { moves } = this.index
    if (!moves.offers.some((one) => one.from === from && one.to === to))
      throw new AppError('not-found', msg('project.notOffered', { path: from }))
    await moves.answer({ from, to }, isSameTask)
    this.index.invalidate()
    await this.index.scan()
  }

  async #entry(id: string): Promise<Entry> {
    const known = this.index.find(id)
    if (known !== undefined && this.index.isCurrent(known)) return known
    await this.index.scan()
    const entry = this.index.find(id)
    if (entry === undefined) throw new AppError('not-found', msg('project.gone'))
    if (entry.unreadable !== undefined) throw entry.unreadable
    return entry
  }

  async #write(
    id: string,
    spec: TaskSpec | null,
    write: (writing: Writing) => Promise<Written>,
    former?: Entry,
  ): Promise<FileTask> {
    const changes = new Changes(this.reading.root)
    try {
      const othersUsing = (file: string): OtherTask[] => this.#othersUsing(id, file)
      const { path, secrets } = await write({ ...this.reading, changes, kept: this.#kept.get(id), othersUsing })
      await this.#commit(id, changes, this.#own(secrets), former)
      if (this.#memory.idOf(path) !== id) this.#memory.assign(path, id)
      if (former !== undefined && former.path !== path) await this.index.read(former.path)
      const entry = await this.index.read(path)
      const before = this.#opened.get(id)
      // Saving does not execute a script: it may be half typed.
      const saved =
        spec !== null && hasScript(spec) && entry?.source?.script != null
          ? this.#keep(entry, { ...(await parsedSource(this.reading.root, entry.source)), spec })
          : await this.open(id)
      const kept = this.#kept.get(id)?.filter((one) => saved.file.uses.includes(one))
      if (kept !== undefined) this.#kept.set(id, kept)
      this.#warnOfNewSecrets(saved.file, before?.file)
      return saved
    } finally {
      changes.takeBack()
    }
  }

  #othersUsing(own: string, file: string): OtherTask[] {
    return this.index
      .entries()
      .flatMap(({ id, source }) =>
        id !== own && source?.uses.includes(file) === true ? { source, secrets: this.#memory.secretsOf(id) } : [],
      )
  }

  /** Values of the machine's own variables are not stored, so that they can change. */
  #own(secrets: TaskSecrets): TaskSecrets {
    const { variables } = this.reading
    const env = Object.entries(secrets.env).filter(([name, value]) => value !== '' && value !== variables[name])
    return { ...secrets, env: Object.fromEntries(env) }
  }

  /** Writes the secrets and the files of a task, or neither. */
  async #commit(id: string, changes: Changes, secrets: TaskSecrets, former?: Entry): Promise<void> {
    const before = this.#memory.secretsOf(id)
    await this.#memory.keepSecrets(id, secrets)
    try {
      if (former !== undefined && !this.index.isCurrent(former)) throw conflict(former)
      changes.commit()
    } catch (error) {
      await this.#memory.keepSecrets(id, before)
      throw error
    }
    if (former !== undefined && !isSame(before, secrets)) this.#changed(id)
  }

  #warnOfNewSecrets({ path, spec }: OpenedFile, before?: OpenedFile): void {
    const { root } = this.reading
    const isIgnored = ({ file }: Fields): boolean =>
      typeof file === 'string' &&
      isReallyWithin(join(root, pathFrom(root, path, file)), root) &&
      isPrivate(root, pathFrom(root, path, file))
    const found = plainSecretsIn(mapScripts(spec, (code) => (isIgnored(objectFields(code)) ? '' : code)))
    if (found.length === 0) return
    const known = new Set(before && plainSecretsIn(before.spec))
    const names = found.filter((name) => !known.has(name))
    if (names.length > 0) this.#warn(msg('project.plainSecrets', { path, names: names.slice(0, MAX_NAMED).join(', ') }))
  }

  #keep(entry: Entry, file: OpenedFile): FileTask {
    const [{ id }, version] = [entry, this.#memory.versionOf(entry)]
    this.#secrets.note({ id, version, spec: file.spec }, { written: file.written, secrets: this.#memory.secretsOf(id) })
    this.#opened.delete(id)
    this.#opened.set(id, { entry, file, version })
    if (this.#opened.size > MAX_OPENED) this.#opened.delete(this.#opened.keys().next().value!)
    return { entry, file, version }
  }
}

function fileOf({ name }: TaskSpec): string {
  return `${fileNameOf(name).toLowerCase()}.yaml`
}

function writeNew(writing: Writing, spec: TaskSpec): Promise<Written> {
  if (hasScript(spec)) return writeNewScript(writing, spec)
  return writeNewTask(writing, writing.changes.freePath(fileOf(spec)), spec)
}

/** If an import has turned requests into a script or the reverse, the task gets a new file, and the old one stays. */
function writeEdited(writing: Writing, file: OpenedFile, spec: TaskSpec): Promise<Written> {
  if (hasScript(spec) !== hasScript(file.spec)) return writeNew(writing, spec)
  return hasScript(spec) && file.script !== null
    ? writeEditedScript(writing, file, spec)
    : writeEditedTask(writing, file, spec)
}

function conflict(entry: Entry | null): AppError {
  return new AppError('conflict', entry === null ? msg('project.gone') : msg('project.changed', { path: entry.path }))
}
