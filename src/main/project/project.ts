import { realpathSync } from 'node:fs'
import type { Api } from '../../shared/contract/contract.ts'
import type { ProjectView } from '../../shared/contract/project.ts'
import type { Environment } from '../../shared/environments/environment.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import type { Message } from '../../shared/messages/message.ts'
import { isSame } from '../../shared/plain-input.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'
import type { Runner, SecretStore } from '../api/parts.ts'
import { isFolder, requireFolder } from './folder-files.ts'
import { ProjectCommands, type Folders, type ProjectParts } from './project-commands.ts'
import { ProjectMemory } from './project-memory.ts'
import type { TaskFolder } from './task-folder.ts'
import type { EventHub } from '../api/events.ts'
import type { Entry } from './folder-index.ts'

export interface ProjectOptions {
  dataDir: string
  secrets: SecretStore
  /** Entry of the process that executes a script's init code. */
  process: URL
  /** Asks the user for a folder. Without it, the folder cannot be changed through the API. */
  choose?: () => Promise<string | null>
}

/** The folder is polled, because network drives and the volumes of containers do not report changes. */
const MIN_PAUSE_MS = 1000
const MAX_PAUSE_MS = 5000
/** Within these limits, the pause is this many times as long as a scan. */
const PAUSE_PER_SCAN = 30
/** Anybody who can edit a task could read a variable, so tasks get only those that are meant for them. */
const VARIABLE_PREFIX = 'STAMPEDE_VAR_'

/** The project folder of an app or a console. It stays open when the app joins or leaves a cluster. */
export class Project implements Folders {
  readonly memory: ProjectMemory
  readonly #options: ProjectOptions
  readonly #queue = new SerialQueue()
  #folder: TaskFolder | null = null
  #timer: NodeJS.Timeout | undefined
  #firstScan: Promise<unknown> | null = null
  #environments: readonly Environment[] = []
  #commands: Api | null = null
  #hub: EventHub | null = null
  #wasMissing = false

  constructor(options: ProjectOptions) {
    this.#options = options
    this.memory = new ProjectMemory(options.dataDir, options.secrets)
  }

  /** The real path of the open folder. */
  get root(): string | null {
    return this.#folder?.reading.root ?? null
  }

  /** Returns the commands that replace those of the stored tasks. */
  commands(commands: Api, runner: Runner, parts: ProjectParts, hub: EventHub): Partial<Api> {
    this.#commands = commands
    this.#hub = hub
    void this.scanned()
    return { ...new ProjectCommands(this, commands, runner, parts).all(), ...this.#folderCommands() }
  }

  /** Throws AppError `bad-input` unless the path is a folder. */
  async open(path: string): Promise<void> {
    if (!isFolder(path)) throw new AppError('bad-input', msg('project.notFolder', { path }))
    const { TaskFolder } = await import('./task-folder.ts')
    const root = realpathSync.native(path)
    const own = Object.entries(process.env).filter(([name]) => name.startsWith(VARIABLE_PREFIX))
    const variables = Object.fromEntries(own.map(([name, value]) => [name.slice(VARIABLE_PREFIX.length), value]))
    await this.#queue.run(async () => {
      this.close()
      await this.memory.enter(root)
      const folder = new TaskFolder(
        {
          ...this.#options,
          root,
          variables,
          parse: (input) => parseWrittenTask(input, this.#environments),
          parsedWith: () => this.#environments,
        },
        this.memory,
        // The first scan finds all tasks; one event is enough for that.
        (id) => this.#timer !== undefined && this.#hub?.emit('task:changed', { id }),
        (sentence) => this.warn(sentence),
      )
      await folder.index.enter()
      this.#folder = folder
    })
  }

  /** Opens the folder that the user chose last, if it is still there. */
  async reopen(): Promise<void> {
    const { lastFolder } = this.memory
    if (lastFolder !== null && isFolder(lastFolder)) await this.open(lastFolder)
  }

  close(): void {
    clearTimeout(this.#timer)
    ;[this.#folder, this.#firstScan, this.#timer] = [null, null, undefined]
  }

  warn(sentence: Message): void {
    this.#hub?.emit('notice', { id: sentence.text, level: 'warn', sentence, isOnce: true })
  }

  entries(): Entry[] {
    return this.#folder?.index.entries() ?? []
  }

  async scanned(): Promise<void> {
    if (this.#folder !== null) await (this.#firstScan ??= this.#scan(0))
  }

  use<T>(work: (folder: TaskFolder) => Promise<T>): Promise<T> {
    return this.#queue.run(async () => {
      const folder = this.#folder
      if (folder === null) throw new AppError('not-found', msg('project.notOpen'))
      requireFolder(folder.reading.root)
      // Whether a task is valid depends on the variables of the environments.
      const { environments } = await this.#commands!['environment.list']({})
      if (!isSame(environments, this.#environments)) {
        this.#environments = environments
        this.#hub?.emit('environment:changed', {})
        folder.index.invalidate()
        await folder.index.scan()
      }
      return work(folder)
    })
  }

  async #scan(pausePerScan = PAUSE_PER_SCAN): Promise<void> {
    const [folder, start] = [this.#folder, performance.now()]
    // A scan that fails, as during a change of the cluster, is made up for by the next one.
    await this.use(({ index }) => index.scan()).catch(() => undefined)
    if (folder !== this.#folder) return
    const isMissing = this.#isMissing()
    if (isMissing !== this.#wasMissing) this.#announce()
    this.#wasMissing = isMissing
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, (performance.now() - start) * pausePerScan))
    this.#timer = setTimeout(() => void this.#scan(), pauseMs).unref()
  }

  #isMissing(): boolean {
    return this.root !== null && !isFolder(this.root)
  }

  #announce(): void {
    this.#hub?.emit('task:changed', { id: 'project' })
    this.#hub?.emit('environment:changed', {})
  }

  #recentFolders(): string[] {
    return this.memory.recentFolders.filter((path) => path !== this.root && isFolder(path))
  }

  #folderCommands(): Partial<Api> {
    const { choose } = this.#options
    const view = async (): Promise<ProjectView> => {
      await this.scanned()
      const broken = this.entries().flatMap(({ id, path, listed }) =>
        listed instanceof AppError ? [{ id, path, error: listed.toJSON() }] : [],
      )
      const moves = this.#folder?.index.moves.offers ?? []
      const recent = choose === undefined ? [] : this.#recentFolders()
      return {
        folder: this.root,
        ...(this.#isMissing() && { isMissing: true }),
        canChoose: choose !== undefined,
        broken,
        ...(moves.length > 0 && { moves }),
        ...(recent.length > 0 && { recent }),
      }
    }
    const announce = (): Promise<ProjectView> => {
      this.#announce()
      return view()
    }
    const change = async (path: string | null): Promise<ProjectView> => {
      await (path === null ? this.#queue.run(async () => this.close()) : this.open(path))
      this.memory.lastFolder = this.root
      return announce()
    }
    const always: Partial<Api> = {
      'project.get': view,
      'project.link': (move) => this.use((folder) => folder.link(move, move.isSame)).then(announce),
    }
    if (choose === undefined) return always
    return {
      ...always,
      'project.open': async ({ recent }) => {
        // A screen cannot name a folder that the user has never chosen.
        if (recent !== undefined && !this.memory.recentFolders.includes(recent))
          throw new AppError('not-found', msg('project.notRecent', { path: recent }))
        const path = recent ?? (await choose())
        return path === null ? view() : change(path)
      },
      'project.close': () => change(null),
    }
  }
}
