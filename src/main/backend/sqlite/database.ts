import { accessSync, constants, existsSync, mkdirSync, statfsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import { errorReason, type AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { opened, openedToRead } from './connection.ts'
import { asAppError, fullDisk, isDamage, isOfStore, isRefusedWrite, readOnlyFile } from './errors.ts'
import { markAsDamaged, needsRepair, repair } from './repair.ts'
import type { Row } from './rows.ts'
import { workingCopyOf } from './working-copy.ts'

/** With less free space than this, not even the start of a run is sure to be stored. */
const MIN_FREE_BYTES = 2 ** 20

/** The repairs of this process, by path. A command opens its store several times, and only once shows its notices. */
const repairs = new Map<string, Text[]>()

/**
 * An open SQLite file with the current tables. If a statement meets damage, the file is repaired and the statement is
 * repeated. A file that cannot be written is opened to be read.
 */
export class SqliteDatabase {
  readonly path: string
  readonly #now: () => number
  readonly #notices: Text[] = []
  readonly #statements = new Map<string, StatementSync>()
  #database!: DatabaseSync
  /** Why the file is opened only to be read. */
  #refusal: unknown = null
  #isInMemory: boolean
  #isDamaged = false
  #mayRepair = true
  #isInStatement = false

  /**
   * Throws AppError `store-unavailable` if the file cannot be opened, `cannot-start` if a newer version created it.
   */
  constructor(path: string, now: () => number) {
    this.path = path
    this.#now = now
    this.#isInMemory = path === ':memory:'
    try {
      if (!this.#isInMemory) mkdirSync(dirname(path), { recursive: true })
      this.#open()
    } catch (error) {
      throw asAppError(error, path)
    }
  }

  get notices(): Text[] {
    const waiting = this.#isDamaged ? [msg('store.damaged', { path: this.path })] : []
    return [...(repairs.get(this.path) ?? []), ...waiting, ...this.#notices]
  }

  get isWritableFile(): boolean {
    return !this.#isInMemory && this.#refusal === null
  }

  /** Damage was found, and is not repaired yet. */
  get isDamaged(): boolean {
    return this.#isDamaged
  }

  all(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.#guarded(() => this.#statement(sql).all(...values))
  }

  /** Converts row by row, so that only one raw row is in memory at a time. */
  map<T>(sql: string, read: (row: Row) => T, ...values: SQLInputValue[]): T[] {
    return this.first(Infinity, sql, read, ...values)
  }

  /** Like {@link map}, but leaves out null, and reads no further than it needs for `count` results. */
  first<T>(count: number, sql: string, read: (row: Row) => T | null, ...values: SQLInputValue[]): T[] {
    return this.#guarded(() =>
      this.#statement(sql)
        .iterate(...values)
        .map(read)
        .filter((one) => one !== null)
        .take(count)
        .toArray(),
    )
  }

  get(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.#guarded(() => this.#statement(sql).get(...values))
  }

  /** Returns the number of rows changed. */
  run(sql: string, ...values: SQLInputValue[]): number {
    return this.#guarded(() => Number(this.#statement(sql).run(...values).changes))
  }

  /** Stores the checksum of a text, and returns the text. Call it in the transaction that writes the text. */
  checked(owner: string, part: string | number, text: string): string {
    this.run('INSERT OR REPLACE INTO checksums (owner, part, sum) VALUES (?, ?, ?)', owner, part, crc32(text))
    return text
  }

  /** Runs all statements of `step` or none, without writes of others in between. After a repair, it runs again. */
  transaction<T>(step: () => T): T {
    return this.#guarded(() => {
      this.#database.exec('BEGIN IMMEDIATE')
      try {
        const value = step()
        this.#database.exec('COMMIT')
        return value
      } catch (error) {
        // After some errors SQLite has rolled back already.
        if (this.#database.isTransaction) this.#database.exec('ROLLBACK')
        throw error
      }
    })
  }

  /** Like {@link transaction}, for deleting much that is not secret. Its pages are freed without being overwritten. */
  bulkTransaction<T>(step: () => T): T {
    this.#guarded(() => this.#database.exec('PRAGMA secure_delete = FAST'))
    try {
      return this.transaction(step)
    } finally {
      this.#guarded(() => this.#database.exec('PRAGMA secure_delete = ON'))
    }
  }

  /** Moves the log into the file and empties it, so that neither keeps what was deleted. */
  emptyLog(): void {
    if (this.isWritableFile) this.get('PRAGMA wal_checkpoint(TRUNCATE)')
  }

  /** Runs `step`, and once more after a repair if it meets damage. Turns errors of the store into AppErrors. */
  #guarded<T>(step: () => T): T {
    if (this.#isInStatement) return step()
    this.#isInStatement = true
    try {
      try {
        return step()
      } catch (error) {
        if (!isDamage(error) || !this.#repairsNow()) throw error
        return step()
      }
    } catch (error) {
      if (!isOfStore(error)) throw error
      // If the store is only read, the reason for that explains more than "read-only".
      throw asAppError(isRefusedWrite(error) ? (this.#refusal ?? error) : error, this.path)
    } finally {
      this.#isInStatement = false
    }
  }

  /** Leaves repairs to the next start. They block this thread for seconds, in which a run would lose its master. */
  postponeRepairs(): void {
    this.#mayRepair = false
  }

  /** Damage that `step` meets is only marked. */
  withoutRepair(step: () => void): void {
    const mayRepair = this.#mayRepair
    this.#mayRepair = false
    try {
      step()
    } finally {
      this.#mayRepair = mayRepair
    }
  }

  /** If the file cannot be written, goes on with a copy in memory, which has its limits, tasks and baselines. */
  moveToMemoryIfUnwritable(): void {
    if (this.#isInMemory) return
    const refusal = this.#refusal ?? refusalOf(this.path)
    if (refusal === null) return
    const copy = this.#guarded(() => workingCopyOf(this.#database))
    this.close()
    ;[this.#database, this.#isInMemory, this.#refusal] = [copy, true, null]
    this.#notices.push(msg('store.sessionNotStored', { problem: errorReason(asAppError(refusal, this.path)) }))
  }

  close(): void {
    this.#statements.clear()
    if (this.#database.isOpen) this.#database.close()
  }

  #statement(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql))
  }

  #open(mayTryAgain = true): void {
    const { path } = this
    if (!this.#isInMemory) this.#prepareFile()
    try {
      this.#database = opened(path)
    } catch (error) {
      if (isDamage(error) && mayTryAgain) {
        markAsDamaged(path)
        return this.#open(false)
      }
      if (!isRefusedWrite(error) || !existsSync(path)) throw error
      this.#database = openedToRead(path)
      this.#refusal = error
    }
  }

  #prepareFile(): void {
    const { path } = this
    this.#isDamaged = needsRepair(path)
    if (!this.#isDamaged) return
    const message = repair(path, this.#now())
    if (message !== null) repairs.getOrInsert(path, []).push(message)
    this.#isDamaged = needsRepair(path)
  }

  /** Returns whether the file is whole again. */
  #repairsNow(): boolean {
    if (!this.isWritableFile) return false
    markAsDamaged(this.path)
    this.#isDamaged = true
    if (!this.#mayRepair) return false
    this.close()
    this.#open()
    // A repair that is not possible now is not tried for each statement.
    this.#mayRepair = !this.#isDamaged
    return !this.#isDamaged
  }
}

/** SQLite opens a file that it cannot write, and fails only at the first write. */
function refusalOf(path: string): AppError | null {
  try {
    accessSync(path, constants.W_OK)
  } catch {
    return readOnlyFile(path)
  }
  return isFull(dirname(path)) ? fullDisk(path) : null
}

function isFull(folder: string): boolean {
  const { blocks, bavail, bfree, bsize } = statfsSync(folder)
  // Some file systems report no size at all. Root may also use the blocks that are reserved for it.
  return blocks > 0 && (process.getuid?.() === 0 ? bfree : bavail) * bsize < MIN_FREE_BYTES
}
