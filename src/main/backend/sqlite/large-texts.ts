import { hashesIn, lightSpec, withLargeTexts } from '../../../shared/task/stored/large-texts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { hashOf, RecentTexts } from '../large-texts.ts'
import type { SqliteDatabase } from './database.ts'
import { DamagedRecord } from './errors.ts'
import { isWholeText } from './rows.ts'

/** Stores each large text of a database's tasks and runs only once, and records which tasks and runs use it. */
export class SqliteLargeTexts {
  readonly #database: SqliteDatabase
  readonly #recent = new RecentTexts()

  constructor(database: SqliteDatabase) {
    this.#database = database
  }

  /**
   * Stores the task's large texts, and returns the task in the form to write. Call it in the same transaction as that
   * write.
   * @param owner id of the task or run.
   */
  keep(spec: TaskSpec, owner: string): TaskSpec {
    const light = lightSpec(spec, (text) => {
      const hash = hashOf(text)
      if (this.#database.get('SELECT 1 FROM large_texts WHERE hash = ?', hash) === undefined)
        this.#database.run('INSERT INTO large_texts (hash, text) VALUES (?, ?)', hash, text)
      this.#recent.add(hash, text)
      return hash
    })
    for (const hash of hashesIn(light))
      this.#database.run(
        'INSERT INTO large_text_owners (owner, hash) VALUES (?, ?) ON CONFLICT DO NOTHING',
        owner,
        hash,
      )
    return light
  }

  whole(spec: TaskSpec): TaskSpec {
    return withLargeTexts(spec, (hash) => this.#recent.get(hash) ?? this.#read(hash))
  }

  /** Records that a task no longer uses the large texts it has now. */
  release(owner: string): void {
    this.#database.run('DELETE FROM large_text_owners WHERE owner = ?', owner)
  }

  /** Deletes the texts that no task or run uses any more. */
  tidy(): void {
    this.#database.run(
      'DELETE FROM large_text_owners WHERE owner NOT IN (SELECT id FROM tasks) AND owner NOT IN (SELECT id FROM runs)',
    )
    this.#database.run('DELETE FROM large_texts WHERE hash NOT IN (SELECT hash FROM large_text_owners)')
  }

  /** Total size of all large texts. */
  bytes(): number {
    return Number(this.#database.get('SELECT total(octet_length(text)) AS bytes FROM large_texts')!['bytes'])
  }

  #read(hash: string): string | null {
    const [text = null] = this.#database.map(
      'SELECT * FROM large_texts WHERE hash = ?',
      (row) => {
        if (!isWholeText(row)) throw new DamagedRecord()
        return row['text'] as string
      },
      hash,
    )
    if (text !== null) this.#recent.add(hash, text)
    return text
  }
}
