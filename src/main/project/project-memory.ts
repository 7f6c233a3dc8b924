import { createHmac, randomUUID } from 'node:crypto'
import { mkdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { isSame, sortedJson } from '../../shared/plain-input.ts'
import type { SecretStore } from '../api/parts.ts'
import { FILE_ID_PREFIX, fileIds, PROJECTS_FILE, readKnownProjects, type KnownProjects } from './file-ids.ts'
import { writeAtomically } from './folder-files.ts'
import { readRecord, recordPath, type FolderRecord, type SeenFile } from './folder-record.ts'
import { joinedSecrets, NO_SECRETS, type TaskSecrets } from './task-secrets.ts'

const secretsById = z.record(
  z.string(),
  z.object({
    env: z.record(z.string(), z.string()),
    transport: z.record(z.string(), z.record(z.string(), z.unknown())),
  }),
)

const MAX_RECENT = 6

type FileId = Pick<SeenFile, 'id' | 'path'>

/** What this machine knows about project folders. It is in the data folder, so nothing of it gets into git. */
export class ProjectMemory {
  readonly #dataDir: string
  readonly #store: SecretStore
  #known: KnownProjects = { open: null, folders: [], recent: [], paths: {} }
  #idOf = fileIds({})
  #secrets: Record<string, TaskSecrets> = {}
  #root = ''
  #versionKey: string = randomUUID()

  constructor(dataDir: string, store: SecretStore) {
    this.#dataDir = dataDir
    this.#store = store
    this.#load()
  }

  get lastFolder(): string | null {
    return this.#known.open
  }

  set lastFolder(folder: string | null) {
    this.#change(() => {
      const { open, recent } = this.#known
      const all = [folder, open, ...recent].filter((path) => path !== null)
      Object.assign(this.#known, { open: folder, recent: [...new Set(all)].slice(0, MAX_RECENT) })
    })
  }

  /** The folders that the user has chosen in the desktop app, the latest first. */
  get recentFolders(): readonly string[] {
    return this.#known.recent
  }

  /** The folders that have been opened. */
  get folders(): readonly string[] {
    return this.#known.folders
  }

  /** Sets the folder to which paths and secrets belong. */
  async enter(root: string): Promise<void> {
    this.#root = root
    this.#load()
    await this.#loadSecrets()
  }

  /** Adds the folder to {@link folders}. */
  register(): void {
    if (!this.folders.includes(this.#root)) this.#change(() => this.#known.folders.push(this.#root))
    this.#versionKey = this.changeRecord(({ versionKey = this.#versionKey }) => ({ versionKey })).versionKey!
  }

  recordOf(folder: string): FolderRecord {
    return readRecord(this.#dataDir, folder)
  }

  changeRecord(change: (record: FolderRecord) => Partial<FolderRecord>, folder = this.#root): FolderRecord {
    this.#load()
    const before = this.recordOf(folder)
    const after = { ...before, ...change(before) }
    if (!isSame(before, after)) this.#write(recordPath(folder), after)
    return after
  }

  /**
   * Gives the folder the tasks and secrets that it had at its former path. The secrets keep their names, because the
   * desktop app and the console each have a store that the other cannot change.
   * @param paths further files that have come along.
   */
  async takeOver(former: string, paths: readonly string[] = []): Promise<void> {
    const { files, secretScopes, bin } = this.recordOf(former)
    this.changeRecord((own) => ({ secretScopes: [...new Set([...own.secretScopes, ...secretScopes])] }))
    const known = new Set(files.map(({ path }) => path))
    const further = paths.filter((path) => !known.has(path) && this.idOf(path).startsWith(FILE_ID_PREFIX))
    // Of two records with the same path, the first is the newer.
    await this.link([...further.map((path) => ({ path, id: this.#idOf(join(former, path)) })), ...files.toReversed()])
    this.changeRecord((own) => ({ files, bin: [...own.bin, ...bin] }))
    // Another project may be put at the former path.
    this.changeRecord(() => ({ identity: '', files: [], bin: [], secretScopes: [randomUUID()] }), former)
    this.#change(() => (this.#known.folders = this.folders.filter((path) => path !== former)))
  }

  /** Gives files their former ids. Secrets that were entered in the meantime stay. */
  async link(files: readonly FileId[]): Promise<void> {
    await this.#loadSecrets()
    for (const { path, id } of files)
      await this.keepSecrets(id, joinedSecrets(this.secretsOf(id), this.secretsOf(this.idOf(path))))
    this.assignAll(files)
  }

  idOf(path: string): string {
    return this.#idOf(join(this.#root, path))
  }

  assign(path: string, id: string): void {
    this.assignAll([{ path, id }])
  }

  assignAll(files: readonly FileId[]): void {
    this.#change(() => {
      for (const { path, id } of files) {
        delete this.#known.paths[id]
        this.#known.paths[id] = join(this.#root, path)
      }
    })
  }

  /** Whether a task belongs to a file, in whichever folder. The store has only a copy of it. */
  isOfFile(id: string): boolean {
    return id.startsWith(FILE_ID_PREFIX) || Object.hasOwn(this.#known.paths, id)
  }

  secretsOf(id: string): TaskSecrets {
    return this.#secrets[id] ?? NO_SECRETS
  }

  /** The version of a task, which follows from that of its files and from its secrets. */
  versionOf({ id, version }: Pick<SeenFile, 'id' | 'version'>): string {
    const state = version + sortedJson(this.secretsOf(id))
    return createHmac('sha256', this.#versionKey).update(state).digest('base64url').slice(0, 22)
  }

  async keepSecrets(id: string, secrets: TaskSecrets): Promise<void> {
    if (isSame(secrets, this.secretsOf(id))) return
    await this.#loadSecrets()
    const { [id]: _, ...others } = this.#secrets
    const all = isSame(secrets, NO_SECRETS) ? others : { ...others, [id]: secrets }
    const [own, ...former] = this.recordOf(this.#root).secretScopes
    await this.#store.set(`project:${own}`, JSON.stringify(all))
    this.#secrets = all
    for (const scope of former) await this.#store.set(`project:${scope}`, null)
  }

  async #loadSecrets(): Promise<void> {
    const all: Record<string, TaskSecrets> = {}
    for (const scope of this.recordOf(this.#root).secretScopes.toReversed())
      Object.assign(all, secretsById.catch({}).parse(JSON.parse((await this.#store.get(`project:${scope}`)) ?? '{}')))
    this.#secrets = all
  }

  #load(): void {
    this.#known = readKnownProjects(this.#dataDir)
    this.#idOf = fileIds(this.#known.paths)
  }

  /** Reads the file first, because other processes can use the same data folder. */
  #change(change: () => void): void {
    this.#load()
    change()
    this.#write(PROJECTS_FILE, this.#known)
    this.#load()
  }

  #write(path: string, content: object): void {
    mkdirSync(this.#dataDir, { recursive: true })
    writeAtomically(realpathSync.native(this.#dataDir), path, JSON.stringify(content))
  }
}
