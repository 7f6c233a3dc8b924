import { listedTask, type ListedTask } from '../../shared/task/lists/listed-task.ts'
import { dirname, join } from 'node:path'
import { ulid } from 'ulid'
import type { Api, Input, ResolvedConflict, TaskRow } from '../../shared/contract/contract.ts'
import type { MovedTask } from '../../shared/contract/project.ts'
import type { DeletedTask } from '../../shared/contract/bin.ts'
import { msg as storeMsg } from '../../shared/messages/en/store.ts'
import type { Message } from '../../shared/messages/message.ts'
import { nullIf } from '../../shared/null-if.ts'
import { AppError } from '../../shared/errors.ts'
import { isSame } from '../../shared/plain-input.ts'
import { foreignCodeError } from '../../shared/task/running/foreign-code.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { maskSpec } from '../../shared/task/secrets/mask-spec.ts'
import type { Task, TaskSpec, UploadSpec } from '../../shared/task/task.ts'
import { withStoredSecrets } from '../api/monitor-commands.ts'
import { existing, shownPreview } from '../api/task-commands.ts'
import { createConflictCopy } from '../../shared/task/stored/conflict-copy.ts'
import { idleTask } from '../../shared/task/running/may-write.ts'
import { BIN_MS, type TaskStore } from '../backend/task-store.ts'
import type { Entry } from './folder-index.ts'
import type { ProjectMemory } from './project-memory.ts'
import type { Copies, FileTask, TaskFolder } from './task-folder.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { nextName } from '../../shared/task/next-name.ts'
import type { PreparedTask, Purpose, WrittenTask } from '../../shared/task/running/prepared-task.ts'
import type { EnvironmentStore } from '../api/environment-commands.ts'
import type { ApiParts, Runner } from '../api/parts.ts'
import { eraseCopy, replaceCopy, storeCopy } from './stored-copy.ts'
import { requireEnabled } from '../../shared/task/scenarios/enabled-spec.ts'
import { MAX_BODY_BYTES } from '../../shared/task/schema/parts/body-schema.ts'
import { unreadScriptTask } from '../../shared/task/schema/unread-script.ts'
import { describeUpload } from '../data/upload-files.ts'
import { inside, statOf } from './folder-files.ts'
import { namedScenarios } from '../../shared/task/parts.ts'

export interface Folders {
  readonly root: string | null
  readonly memory: ProjectMemory
  /** The task files that are known so far. */
  entries(): Entry[]
  /** Resolves once all files of the open folder are known. */
  scanned(): Promise<void>
  warn(text: Message): void
  /** Works on the open folder after all earlier work. Throws AppError `not-found` if there is none, or `store-unavailable`. */
  use<T>(work: (folder: TaskFolder) => Promise<T>): Promise<T>
}

export type ProjectParts = Pick<ApiParts, 'tasks' | 'environmentStore' | 'barsCode' | 'markCopy'> & {
  isOfOthers: (id: string) => Promise<boolean>
}

/** The task commands for files. */
export class ProjectCommands {
  readonly #project: Folders
  readonly #stored: Api
  readonly #runner: Runner
  readonly #tasks: TaskStore
  readonly #environments: EnvironmentStore
  readonly #origins: Omit<ProjectParts, 'tasks' | 'environmentStore'>

  constructor(project: Folders, stored: Api, runner: Runner, { tasks, environmentStore, ...origins }: ProjectParts) {
    this.#origins = origins
    this.#environments = environmentStore
    this.#project = project
    this.#stored = stored
    this.#runner = runner
    this.#tasks = tasks
  }

  all(): Partial<Api> {
    const [project, stored] = [this.#project, this.#stored]
    const ofFile =
      <I extends { id: string }>(
        command: (input: I) => Promise<Task>,
        work: (folder: TaskFolder, input: I) => Promise<FileTask>,
      ) =>
      (input: I): Promise<Task> =>
        project.memory.isOfFile(input.id) ? this.#task((folder) => work(folder, input)) : command(input)
    const whole = (): Promise<TaskRow<Task>[]> => this.#list(stored['task.list'], (task) => task)
    return {
      'task.list': () => project.scanned().then(whole),
      'task.rows': () => project.scanned().then(() => this.#list(stored['task.rows'], listedTask)),
      'project.preview': async () => (project.root === null ? [] : whole()),
      'task.get': ofFile(stored['task.get'], (folder, { id }) => folder.open(id)),
      'task.create': ({ spec }) =>
        project.root === null
          ? stored['task.create']({ spec })
          : this.#task((folder) => folder.create(folder.parsed(spec), ulid())),
      'task.update': ofFile(stored['task.update'], (folder, { id, version, ...edit }) =>
        folder.save(id, edit, version),
      ),
      'task.resolve': (input) =>
        project.memory.isOfFile(input.id) ? this.#resolve(input) : stored['task.resolve'](input),
      'task.clone': async (input) => this.#intoFolder(await ofFile(stored['task.clone'], clone)(input)),
      ...this.#binCommands(),
      'task.restore': ofFile(stored['task.restore'], (folder, { id }) => folder.restore(id)),
      'task.prepare': async (input) =>
        project.memory.isOfFile(input.id)
          ? shownPreview(await this.#runner.place(await this.#prepare(input, 'explain')), input)
          : stored['task.prepare'](input),
      'task.start': async (input) =>
        project.memory.isOfFile(input.id)
          ? this.#runner.start(input.id, await this.#runnable(input))
          : stored['task.start'](input),
      'capacity.start': async (input) =>
        project.memory.isOfFile(input.id)
          ? this.#runner.search(input, await this.#runnable(input))
          : stored['capacity.start'](input),
      'task.tryOnce': (input) => this.#tryOnce(input),
      'monitor.test': (input) => this.#testMonitor(input),
      'import.script': (input) => this.#importScript(input),
      'record.save': async (input) => {
        const task = await stored['record.save'](input)
        return input.into === undefined ? this.#intoFolder(task) : task
      },
      'project.describeUpload': ({ path }) => uploadInside(project.root, path),
      'project.planRestore': async ({ id, spec }) =>
        (id === undefined ? project.root !== null : project.memory.isOfFile(id))
          ? project.use((folder) => folder.planRestore(id, spec))
          : stored['project.planRestore']({ spec }),
      'project.planMove': async ({ ids }) => {
        const ofOthers = await Promise.all(ids.map(this.#origins.isOfOthers))
        return { ofOthers: ids.filter((_, index) => ofOthers[index]) }
      },
      'project.move': (input) => this.#moveWithEnvironments(input),
    }
  }

  async #list<T extends Task | ListedTask>(
    ofStore: (input: Record<string, never>) => Promise<TaskRow<T>[]>,
    shown: (task: Task) => T,
  ): Promise<TaskRow<T>[]> {
    const entries = this.#project.entries()
    const all = await ofStore({})
    const stored = new Map(all.map((row) => [row.task.id, row]))
    const files = entries.flatMap((entry): TaskRow<T>[] => {
      const [row, { listed }] = [stored.get(entry.id), entry]
      if (listed instanceof AppError) return []
      stored.delete(entry.id)
      const task = shown(taskOf(entry, this.#project.memory.versionOf(entry), listed, row?.task))
      const isRunning = row !== undefined && isLive(row.task.status)
      return [{ task: isRunning ? { ...task, spec: row.task.spec } : task, recent: row?.recent ?? [] }]
    })
    // A running task can always be seen and stopped, whatever has happened to its file.
    const others = [...stored.values()].filter(
      ({ task }) => isLive(task.status) || !this.#project.memory.isOfFile(task.id),
    )
    return files.length === 0 && others.length === all.length ? all : [...files, ...others]
  }

  #task(work: (folder: TaskFolder) => Promise<FileTask>): Promise<Task> {
    return this.#project.use(async (folder) => {
      const { entry, file, version } = await work(folder)
      const stored = await existing(this.#tasks, entry.id).catch(() => undefined)
      const unset = Object.entries(file.spec.env ?? {}).filter(([, value]) => value === '')
      const shown = maskSpec(file.spec)
      if (unset.length > 0) shown.env = { ...shown.env, ...Object.fromEntries(unset) }
      const task = taskOf(entry, version, shown, stored)
      return { ...task, file: { ...task.file!, ...folder.shownText(file) } }
    })
  }

  #binCommands(): Pick<Api, `task.${'delete' | 'bin' | 'erase'}`> {
    const [{ memory }, stored] = [this.#project, this.#stored]
    return {
      'task.delete': ({ id }) => (memory.isOfFile(id) ? this.#delete(id) : stored['task.delete']({ id })),
      'task.bin': async () => {
        const due = Date.now() - BIN_MS
        const files = await this.#erase(({ deletedAt }) => deletedAt < due).catch(nullIf('store-unavailable'))
        const others = (await stored['task.bin']({})).filter(({ id }) => !memory.isOfFile(id))
        return [...(files ?? []), ...others].sort((one, other) => other.deletedAt - one.deletedAt)
      },
      'task.erase': async ({ ids }) => {
        if (ids.some((id) => memory.isOfFile(id))) await this.#erase(({ id }) => ids.includes(id))
        return stored['task.erase']({ ids })
      },
    }
  }

  /** Erases some files of the bin, and returns the others. */
  async #erase(isErased: (task: DeletedTask) => boolean): Promise<DeletedTask[]> {
    if (this.#project.root === null) return []
    await this.#project.scanned()
    return this.#project.use(async (folder) => {
      for (const binned of folder.bin.list().filter(isErased))
        if (await folder.erase(binned)) await eraseCopy(this.#tasks, binned.id)
      return folder.bin.list().map(({ key: _, ...task }) => task)
    })
  }

  async #delete(id: string): Promise<Record<string, never>> {
    const stored = await this.#tasks.task(id)
    if (stored !== null) idleTask(stored, 'deleted')
    await this.#project.use((folder) => folder.delete(id))
    return {}
  }

  async #intoFolder(task: Task): Promise<Task> {
    return this.#project.root === null || task.file !== undefined ? task : this.#move(task.id)
  }

  #move(id: string): Promise<Task> {
    return this.#task(async (folder) => {
      if (this.#project.memory.isOfFile(id)) return folder.open(id)
      const stored = idleTask(await existing(this.#tasks, id), 'changed')
      const moved = await folder.adopt(stored.spec, id)
      // If this fails, the stored task still counts as edited, and the first run keeps it.
      await replaceCopy(this.#tasks, stored, stored.spec).catch(nullIf('conflict', 'not-found', 'store-unavailable'))
      return moved
    })
  }

  /** The environments come first, because a task can be valid only with their variables. */
  async #moveWithEnvironments({ id, environment }: Input<'project.move'>): Promise<MovedTask> {
    const { memory, root } = this.#project
    if (root === null) throw new AppError('not-found', msg('project.notOpen'))
    const stored = memory.isOfFile(id) ? null : idleTask(await existing(this.#tasks, id), 'changed')
    // The code of a file is executed, and the init code of a script even when it is opened.
    if (stored !== null && (await this.#origins.barsCode?.(stored)) === true) throw foreignCodeError()
    const ofMachine = await this.#environments.copyToFolder()
    const task = await this.#move(id)
    const { needsOf } = await import('./task-needs.ts')
    const { file } = await this.#project.use((folder) => folder.current(id))
    const { environments } = await this.#environments.list()
    return { ...task, ...ofMachine, needs: needsOf(root, file, memory.secretsOf(id), environments, environment) }
  }

  async #resolve({ id, keep, ...edit }: Input<'task.resolve'>): Promise<ResolvedConflict> {
    let kept: Copies = { copies: [] }
    const task = await this.#task(async (folder) => {
      if (keep === 'edit') return ({ kept } = await folder.overwrite(id, edit))
      const copy = await folder.setAside(id, edit, ulid())
      kept = { copies: [copy.entry.path], copyId: copy.entry.id }
      return folder.open(id).catch(() => copy)
    })
    return { task, ...kept }
  }

  async #tryOnce({ id, ...input }: Input<'task.tryOnce'>): ReturnType<Api['task.tryOnce']> {
    const project = this.#project
    if (id === undefined ? project.root === null : !project.memory.isOfFile(id))
      return this.#stored['task.tryOnce']({ ...input, ...(id !== undefined && { id }) })
    const task = await project.use(async (folder) => {
      const file = id === undefined ? null : (await folder.current(id)).file
      const spec = folder.parsed(id === undefined ? input.spec : folder.unmasked(id, input, file), file?.path)
      requireEnabled(spec, input.scenario)
      const { root } = folder.reading
      const uploads = { root, folder: file === null ? root : dirname(join(root, file.path)) }
      return file !== null && sendsTheSame(spec, file.spec)
        ? this.#written(folder, id!)
        : { fields: withoutUnset(spec, file?.written ?? objectFields(input.spec)), uploads }
    })
    return this.#runner.tryOnce(await this.#runner.prepare(task, input.environment, undefined, 'try'), input)
  }

  async #written(folder: TaskFolder, id: string): Promise<WrittenTask> {
    const { writtenFile } = await import('./written-file.ts')
    return writtenFile(folder.reading, (await folder.current(id)).file, this.#project.memory.secretsOf(id))
  }

  /** The folder is not held meanwhile, because the init code of a script can take long. */
  async #prepare(
    { id, environment, profile, scale, duration, onThisMachine }: Input<'task.start'>,
    purpose?: Purpose,
  ): Promise<PreparedTask> {
    const written = await this.#project.use((folder) => this.#written(folder, id))
    const prepared = await this.#runner.prepare(written, environment, { profile, scale, duration }, purpose)
    return { ...prepared, ...(onThisMachine && { onThisMachine }) }
  }

  async #runnable(input: Input<'task.start'>): Promise<PreparedTask> {
    const prepared = await this.#prepare(input)
    await this.#store(input.id, (folder, id) => {
      folder.unnamed.delete(id)
      return folder.current(id)
    })
    return prepared
  }

  async #testMonitor(given: Input<'monitor.test'>): ReturnType<Api['monitor.test']> {
    const { id, ...input } = given
    if (id === undefined || !this.#project.memory.isOfFile(id)) return this.#stored['monitor.test'](given)
    const { file } = await this.#project.use((folder) => folder.current(id))
    return this.#stored['monitor.test'](withStoredSecrets(input, file.spec))
  }

  /** An edited script can import and open further files of the folder. */
  async #importScript(input: Input<'import.script'>): ReturnType<Api['import.script']> {
    let { script } = input
    let isSaved = false
    await this.#store(input.id, async (folder, id) => {
      script = folder.withNamedFiles(script)
      const task = await folder.current(id)
      isSaved = isSame(script.modules, task.file.spec.script?.modules)
      return task
    })
    return this.#stored['import.script']({ ...input, script }).catch(async (error: unknown) => {
      const { id, environment } = input
      if (!isSaved || id === undefined || environment === undefined) throw error
      // The variables of the environment can choose files, which only the folder has.
      await this.#prepare({ id, environment })
      return { spec: unreadScriptTask(script), whole: true, taken: [], skipped: [] }
    })
  }

  /** Copies the task of a file to the store. Does nothing for other tasks. */
  async #store(id: string | undefined, read: (folder: TaskFolder, id: string) => Promise<FileTask>): Promise<void> {
    if (id === undefined || !this.#project.memory.isOfFile(id)) return
    await this.#project.use(async (folder) => {
      const { file } = await read(folder, id)
      await storeCopy(this.#tasks, id, withoutUnset(file.spec, file.written), async (edited) => {
        const copy = await createConflictCopy(this.#tasks, edited.spec)
        await this.#origins.markCopy?.(copy.id, edited)
        this.#project.warn(storeMsg('store.otherVersionKept', { name: file.spec.name, copy: copy.spec.name }))
      })
    })
  }
}

/** The editor reads a script in its own way, so the fields that only result from reading it are not compared. */
function sendsTheSame(edited: TaskSpec, saved: TaskSpec): boolean {
  const sent = (task: TaskSpec): unknown => [
    task.script?.modules,
    task.script?.env ?? {},
    task.transport,
    Object.fromEntries(namedScenarios(task)),
  ]
  return edited.script === undefined ? isSame(edited, saved) : isSame(sent(edited), sent(saved))
}

async function clone(folder: TaskFolder, { id }: { id: string }): Promise<FileTask> {
  const task = await folder.open(id)
  const { spec, path, script } = task.file
  const names = folder.index.entries().flatMap(({ listed }) => (listed instanceof AppError ? [] : listed.name))
  // A script has the name of its file.
  return folder.copy(task, path === script ? spec : { ...spec, name: nextName(spec.name, names) }, ulid())
}

/** Removes the secrets that have no value. Then the task runs only in an environment that has them. */
function withoutUnset({ env = {}, ...spec }: TaskSpec, written: Record<string, unknown>): TaskSpec {
  const set = Object.entries(env).filter(([name, value]) => value !== '' || name in objectFields(written['env']))
  return set.length === 0 ? spec : { ...spec, env: Object.fromEntries(set) }
}

function taskOf({ id, path, changedAt }: Entry, version: string, spec: TaskSpec, stored?: Omit<Task, 'spec'>): Task {
  const unused = {
    status: 'draft',
    revision: 1,
    runId: null,
    wantedRate: null,
    reason: null,
    createdAt: changedAt,
  } as const
  return { id, ...(stored ?? unused), spec, version, updatedAt: changedAt, file: { path, version } }
}

/** Describes a large file of the folder, so that a task can send it. Throws AppError `bad-input` for any other path. */
async function uploadInside(root: string | null, path: string): Promise<UploadSpec> {
  if (root === null) throw new AppError('not-found', msg('project.notOpen'))
  const absolute = inside(root, path.replaceAll('\\', '/'))
  const stats = statOf(absolute)
  if (stats?.isFile() !== true)
    throw new AppError('bad-input', msg('project.notFile', { path }), { hint: msg('project.copyInside') })
  if (stats.size <= MAX_BODY_BYTES) throw new AppError('bad-input', msg('project.smallFile', { path }))
  return describeUpload(absolute)
}
