import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ulid } from 'ulid'
import { replaceFile } from '../system/replace-file.ts'
import { FILE_ID_PREFIX } from './file-ids.ts'
import type { BinnedFile } from './folder-record.ts'
import type { ProjectMemory } from './project-memory.ts'
import { NO_SECRETS } from './task-secrets.ts'

/**
 * The deleted task files of a project. They are in the data folder, so that they stay out of git. Each has a copy of its
 * secrets, because a new file at the same path gets the same id.
 */
export class FileBin {
  readonly #root: string
  readonly #folder: string
  readonly #memory: ProjectMemory

  constructor({ root, dataDir }: { root: string; dataDir: string }, memory: ProjectMemory) {
    this.#root = root
    this.#folder = join(dataDir, 'projects', 'bin')
    this.#memory = memory
  }

  list(): BinnedFile[] {
    return this.#memory.recordOf(this.#root).bin
  }

  find(id: string): BinnedFile | undefined {
    return this.list().find((one) => one.id === id)
  }

  async add(task: Pick<BinnedFile, 'id' | 'name' | 'path'>, content: Buffer): Promise<BinnedFile> {
    const added = { ...task, key: `bin-${ulid()}`, deletedAt: Date.now() }
    mkdirSync(this.#folder, { recursive: true })
    // Secrets can be written in the file.
    replaceFile(join(this.#folder, added.key), content, 0o600)
    await this.#memory.keepSecrets(added.key, this.#memory.secretsOf(task.id))
    this.#memory.changeRecord(({ bin }) => ({
      bin: [added, ...bin.map((one) => (one.id === task.id ? { ...one, id: newFileId() } : one))],
    }))
    return added
  }

  contentOf({ key }: BinnedFile): Buffer {
    return readFileSync(join(this.#folder, key))
  }

  async remove({ key }: BinnedFile): Promise<void> {
    await this.#memory.keepSecrets(key, NO_SECRETS)
    this.#memory.changeRecord(({ bin }) => ({ bin: bin.filter((one) => one.key !== key) }))
    rmSync(join(this.#folder, key), { force: true })
  }
}

/** For a deleted task whose id another file has taken. */
export function newFileId(): string {
  return FILE_ID_PREFIX + ulid()
}
