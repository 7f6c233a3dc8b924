import { mkdirSync, readdirSync, rmSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { isAlive, type Owner } from '../owner.ts'
import { isLockError } from './errors.ts'

/** Minimum age of a file before it is removed, ms. The process that has just created it may not have locked it yet. */
const MIN_AGE_MS = 60_000

/**
 * Shows whether the process that owns a run is alive. Process ids are not enough when containers share a data folder,
 * because each container has its own ids. So each owner locks an empty file, and the system unlocks it when the process
 * ends. SQLite does the locking, because Node has no function for it.
 *
 * A process that shows the runs of another one changes the time of its file. A row in the store would wake all others.
 */
export class OwnerLocks {
  readonly #folder: string
  /** The owner whose file is to be locked; null: none. */
  readonly #own: Owner | null
  #lock: DatabaseSync | null = null
  /** The time of the own file when it was locked. */
  #lockedAt: number | null = null

  constructor(storePath: string, own: Owner | null) {
    this.#folder = `${storePath}-locks`
    this.#own = own
  }

  /** Locks the file of this process, unless it is locked already. */
  acquire(): void {
    if (this.#own === null || this.#lock !== null) return
    try {
      mkdirSync(this.#folder, { recursive: true })
      this.#lock = new DatabaseSync(this.#fileOf(this.#own))
      this.#lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
      this.#lockedAt = timeOf(this.#fileOf(this.#own))
    } catch {
      // Without the file, other processes check the process id.
      this.release()
    }
  }

  release(): void {
    if (this.#own === null || this.#lock === null) return
    this.#lock.close()
    this.#lock = null
    try {
      rmSync(this.#fileOf(this.#own))
    } catch {
      // An unlocked file does no harm, and is removed later.
    }
  }

  /** If the owner could not create its file, only its process id can be checked. */
  isAlive(owner: Owner, now: number): boolean {
    return isLocked(this.#fileOf(owner)) ?? isAlive(owner, now)
  }

  follow(owner: Owner | null): void {
    try {
      if (owner !== null) utimesSync(this.#fileOf(owner), new Date(), new Date())
    } catch {
      // An owner without a file counts as followed.
    }
  }

  /** True from the first time that another process has followed this one, and if none could say so. */
  isFollowed(): boolean {
    return this.#own !== null && (this.#lockedAt === null || timeOf(this.#fileOf(this.#own)) !== this.#lockedAt)
  }

  /** Removes the files of processes that were killed. */
  removeStale(now: number): void {
    try {
      for (const name of readdirSync(this.#folder)) {
        const file = join(this.#folder, name)
        if (now - statSync(file).mtimeMs > MIN_AGE_MS && isLocked(file) === false) rmSync(file)
      }
    } catch {
      // The folder does not exist yet, or another process is removing the same files.
    }
  }

  #fileOf({ pid, at }: Owner): string {
    return join(this.#folder, `${pid}-${at}`)
  }
}

function timeOf(file: string): number | null {
  try {
    return statSync(file).mtimeMs
  } catch {
    return null
  }
}

/** Null if the file cannot be read. */
function isLocked(file: string): boolean | null {
  let database: DatabaseSync | undefined
  try {
    database = new DatabaseSync(file, { readOnly: true })
    database.exec('PRAGMA user_version')
    return false
  } catch (error) {
    return isLockError(error) ? true : null
  } finally {
    database?.close()
  }
}
