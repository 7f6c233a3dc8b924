import { mkdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { isSame } from '../../shared/plain-input.ts'
import type { SecretStore } from '../api/parts.ts'
import { FILE_ID_PREFIX, fileIds, PROJECTS_FILE, readKnownProjects, type KnownProjects } from './file-ids.ts'
import { writeAtomically } from './folder-files.ts'
import { NO_SECRETS, type TaskSecrets } from './task-secrets.ts'

const secretsById = z.record(
  z.string(),
  z.object({
    env: z.record(z.string(), z.string()),
    transport: z.record(z.string(), z.record(z.string(), z.unknown())),
  }),
)

/** What this machine knows about project folders. It is in the data folder, so nothing of it gets into git. */
export class ProjectMemory {
  readonly #dataDir: string
  readonly #store: SecretStore
  #known: KnownProjects = { open: null, folders: [], paths: {} }
  #idOf = fileIds({})
  #secrets: Record<string, TaskSecrets> = {}
  #root = ''

  constructor(dataDir: string, store: SecretStore) {
    this.#dataDir = dataDir
    this.#store = store
    this.#load()
  }

  get lastFolder(): string | null {
    return this.#known.open
  }

  set lastFolder(folder: string | null) {
    this.#change(() => (this.#known.open = folder))
  }

  /** Sets the folder to which paths and secrets belong. */
  async enter(root: string): Promise<void> {
    this.#root = root
    this.#load()
    if (!this.#known.folders.includes(root)) this.#change(() => this.#known.folders.push(root))
    this.#secrets = secretsById.catch({}).parse(JSON.parse((await this.#store.get(`project:${root}`)) ?? '{}'))
  }

  idOf(path: string): string {
    return this.#idOf(join(this.#root, path))
  }

  assign(path: string, id: string): void {
    this.#change(() => {
      delete this.#known.paths[id]
      this.#known.paths[id] = join(this.#root, path)
    })
  }

  /** Whether a task belongs to a file, in whichever folder. The store has only a copy of it. */
  isOfFile(id: string): boolean {
    return id.startsWith(FILE_ID_PREFIX) || Object.hasOwn(this.#known.paths, id)
  }

  secretsOf(id: string): TaskSecrets {
    return this.#secrets[id] ?? NO_SECRETS
  }

  async keepSecrets(id: string, secrets: TaskSecrets): Promise<void> {
    if (isSame(secrets, this.secretsOf(id))) return
    await this.enter(this.#root)
    const all = { ...this.#secrets, [id]: secrets }
    await this.#store.set(`project:${this.#root}`, JSON.stringify(all))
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
    mkdirSync(this.#dataDir, { recursive: true })
    writeAtomically(realpathSync.native(this.#dataDir), PROJECTS_FILE, JSON.stringify(this.#known))
    this.#load()
  }
}
