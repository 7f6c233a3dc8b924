import { existsSync, rmSync } from 'node:fs'
import type { DatabaseSync, SQLInputValue } from 'node:sqlite'
import { OF_COMMAND } from '../../../shared/task/running/command-task.ts'
import { isComplete, markAsComplete, opened, spareCopyOf } from './connection.ts'
import type { SqliteDatabase } from './database.ts'
import { insertInto, isIntact, isWholeText, type Row } from './rows.ts'

/** What a task has only while it runs. It can hold the tokens of a setup. */
const AT_REST = { status: 'draft', run_id: null, wanted_rate: null, wanted_rates: null, executed: null, owner: null }

/** The task of a command is left out. Its file has it too, and copying its data files would delay each run. */
const OF_USER = `version NOT GLOB '${OF_COMMAND}*'`

/**
 * A second SQLite file with the tasks and settings, which cannot be measured again. A repair takes from it what it
 * cannot read. It follows each edit, because a backup from time to time would keep secrets that the user has removed.
 */
export class SpareCopy {
  readonly #store: SqliteDatabase

  constructor(store: SqliteDatabase) {
    this.#store = store
  }

  /** Makes the copy if it is missing, as after an upgrade. */
  complete(): void {
    if (existsSync(spareCopyOf(this.#store.path))) return
    if (
      this.#store.get(
        `SELECT 1 FROM settings WHERE key NOT GLOB 'sync/*' UNION ALL SELECT 1 FROM tasks WHERE ${OF_USER}`,
      ) !== undefined
    )
      this.#write(() => {})
  }

  /** To be called after tasks were created, edited, deleted or erased. */
  followTasks(ids: readonly string[]): void {
    const isOfCommand = `SELECT 1 FROM tasks WHERE id = ? AND NOT ${OF_USER}`
    if (ids.every((id) => this.#store.get(isOfCommand, id) !== undefined)) return
    this.#write((copy) => ids.forEach((id) => this.#copyTask(copy, id)))
  }

  followSetting(key: string): void {
    this.#write((copy) => this.#copySetting(copy, key))
  }

  /** A copy that cannot follow is removed, and made again later. The edit itself is stored, so it does not fail. */
  #write(change: (copy: DatabaseSync) => void): void {
    const { path, isWritableFile } = this.#store
    if (!isWritableFile) return
    try {
      this.#store.withoutRepair(() => {
        using copy = opened(spareCopyOf(path), 'DELETE')
        copy.exec('BEGIN IMMEDIATE')
        change(copy)
        if (!isComplete(copy) || !this.#hasAllTasks(copy)) this.#copyAll(copy)
        copy.exec('DELETE FROM large_texts WHERE hash NOT IN (SELECT hash FROM large_text_owners); COMMIT')
      })
    } catch {
      // A damaged store needs its copy, even one that lacks the last edit.
      if (!this.#store.isDamaged) this.#discard()
    }
  }

  #discard(): void {
    try {
      for (const part of ['', '-journal']) rmSync(spareCopyOf(this.#store.path) + part, { force: true })
    } catch {
      // The next edit tries again.
    }
  }

  /** False if the copy or the store comes from a backup. */
  #hasAllTasks(copy: DatabaseSync): boolean {
    const ids = `SELECT group_concat(id ORDER BY id) AS ids FROM tasks WHERE ${OF_USER}`
    return copy.prepare(ids).get()!['ids'] === this.#store.get(ids)!['ids']
  }

  #copyAll(copy: DatabaseSync): void {
    const tasks = [...this.#store.all('SELECT id FROM tasks'), ...copy.prepare('SELECT id FROM tasks').all()]
    for (const id of new Set(tasks.map((row) => row['id'] as string))) this.#copyTask(copy, id)
    for (const { key } of this.#store.all("SELECT key FROM settings WHERE key NOT GLOB 'sync/*'"))
      this.#copySetting(copy, key as string)
    markAsComplete(copy)
  }

  #copyTask(copy: DatabaseSync, id: string): void {
    const row = this.#store.get(`SELECT * FROM checked_tasks WHERE id = ? AND ${OF_USER}`, id)
    if (row !== undefined && !isIntact(row, 'spec')) return
    copy.prepare('DELETE FROM tasks WHERE id = ?').run(id)
    for (const table of ['large_text_owners', 'checksums']) copy.prepare(`DELETE FROM ${table} WHERE owner = ?`).run(id)
    if (row === undefined) return
    const { spec_sum: sum, ...task } = row
    put(copy, 'tasks', { ...task, ...AT_REST })
    if (sum !== null) put(copy, 'checksums', { owner: id, part: 'spec', sum })
    for (const { hash } of this.#store.all('SELECT hash FROM large_text_owners WHERE owner = ?', id)) {
      put(copy, 'large_text_owners', { owner: id, hash })
      if (copy.prepare('SELECT 1 FROM large_texts WHERE hash = ?').get(hash as string) !== undefined) continue
      const text = this.#store.get('SELECT * FROM large_texts WHERE hash = ?', hash as string)
      if (text !== undefined && isWholeText(text)) put(copy, 'large_texts', text)
    }
  }

  #copySetting(copy: DatabaseSync, key: string): void {
    const row = this.#store.get('SELECT * FROM checked_settings WHERE key = ?', key)
    if (row === undefined || !isIntact(row, 'value')) return
    const { value_sum: sum, ...setting } = row
    put(copy, 'settings', setting)
    if (sum !== null) put(copy, 'checksums', { owner: key, part: 'value', sum })
  }
}

function put(copy: DatabaseSync, table: string, row: Row): void {
  copy.prepare(insertInto(table, row, 'REPLACE')).run(...(Object.values(row) as SQLInputValue[]))
}
