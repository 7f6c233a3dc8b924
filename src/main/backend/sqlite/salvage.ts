import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite'
import { isRefusedWrite } from './errors.ts'
import { insertInto, isIntact, isWholeText, jsonOfColumn, unlessDamaged, type Row } from './rows.ts'

/** How the rows of a table are found. */
interface Table {
  name: string
  /** The columns by which SQLite orders the rows in the file. */
  order: string[]
  /** A column with an index, and the query for its values. They lead to the rows between two damaged pages. */
  key?: { column: string; from: string }
  /** The columns with a checksum, and the column that names its owner. */
  checked?: { columns: string[]; owner: string }
}

const RUN_IDS = 'SELECT id FROM runs'

/** Checksums come first, because they decide which of the other rows are whole. */
const TABLES: readonly Table[] = [
  { name: 'checksums', order: ['owner', 'part'] },
  { name: 'settings', order: ['key'], checked: { columns: ['value'], owner: 'key' } },
  {
    name: 'tasks',
    order: ['rowid'],
    key: { column: 'id', from: 'SELECT id FROM tasks' },
    checked: { columns: ['spec'], owner: 'id' },
  },
  { name: 'large_texts', order: ['rowid'], key: { column: 'hash', from: 'SELECT hash FROM large_texts' } },
  { name: 'large_text_owners', order: ['owner', 'hash'] },
  {
    name: 'runs',
    order: ['rowid'],
    key: { column: 'id', from: RUN_IDS },
    checked: { columns: ['run', 'summary'], owner: 'id' },
  },
  { name: 'points', order: ['run_id', 'at_ms'], key: { column: 'run_id', from: RUN_IDS } },
  { name: 'events', order: ['rowid'], key: { column: 'run_id', from: RUN_IDS } },
  { name: 'state_changes', order: ['rowid'] },
]

/** The columns that must hold JSON. */
const JSON_COLUMNS = ['spec', 'run', 'summary', 'executed', 'wanted_rates']

/** What could not be read of a table. */
export interface Gaps {
  /** The values of its key of which a row is missing. */
  keys: Set<string>
  /** Further rows can be missing, whose keys are not known. */
  hasUnknown: boolean
}

/**
 * Adds to `to` each row of `from` that can be read, is whole, and is not there yet. SQLite ends a query at the first
 * damaged page, so a table is read from both ends, and then key by key. Returns the gaps by table.
 */
export function salvage(from: DatabaseSync, to: DatabaseSync): Map<string, Gaps> {
  const present = to.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all()
  const tables = TABLES.filter((table) => present.some(({ name }) => name === table.name))
  using sums = new DatabaseSync(':memory:')
  sums.exec(
    'CREATE TABLE checksums (owner TEXT, part ANY, sum INTEGER, PRIMARY KEY (owner, part)) STRICT, WITHOUT ROWID',
  )
  const [writer, waiting] = [new Writer(to), new Writer(sums)]
  const hasSums = tables.some(({ name }) => name === 'checksums')
  const sumOf = sums.prepare('SELECT * FROM checksums WHERE owner = ? AND part = ?')

  /** A checksum is carried over only with its text, because another source can have an earlier text. */
  function add({ name, checked }: Table, row: Row): boolean {
    if (name === 'checksums') return waiting.add(name, row) !== null
    const parts = name === 'points' ? [['point', row['run_id'], row['at_ms']]] : []
    for (const column of checked?.columns ?? [])
      if (row[column] !== null) parts.push([column, row[checked!.owner], column])
    const found = parts.map(([, ...key]) => sumOf.get(...(key as SQLInputValue[])))
    const isWhole =
      parts.every(([column], i) =>
        isIntact({ ...row, [`${column as string}_sum`]: found[i]?.['sum'] }, column as string),
      ) && hasWholeTexts(name, row)
    const isAdded = isWhole ? writer.add(name, row) : null
    if (isAdded && hasSums) for (const sum of found) if (sum !== undefined) writer.add('checksums', sum)
    return isAdded !== null
  }

  to.exec('BEGIN')
  const gaps = new Map(tables.map((table) => [table.name, readTable(from, table, (row) => add(table, row))]))
  to.exec('COMMIT')
  return gaps
}

function hasWholeTexts(table: string, row: Row): boolean {
  if (table === 'large_texts') return isWholeText(row)
  // The records of synchronization have no checksum.
  const columns = table === 'settings' && String(row['key']).startsWith('sync/') ? ['value'] : JSON_COLUMNS
  return columns.every((column) => row[column] == null || unlessDamaged(() => jsonOfColumn(row, column)) !== null)
}

/** @param add returns false for a damaged row. */
function readTable(from: DatabaseSync, { name, order, key }: Table, add: (row: Row) => boolean): Gaps {
  const gaps: Gaps = { keys: new Set(), hasUnknown: false }
  const take = (row: Row): void => {
    if (add(row)) return
    const value = key && row[key.column]
    if (typeof value === 'string') gaps.keys.add(value)
    else gaps.hasUnknown = true
  }
  // The changes of a state have no key but their rowid, which also gives their order.
  const all = `SELECT ${name === 'state_changes' ? 'rowid, ' : ''}* FROM ${name}`
  const readFromBothEnds = (where: string, ...values: SQLInputValue[]): boolean =>
    ['ASC', 'DESC'].some((way) =>
      readRows(from, `${all} ${where} ORDER BY ${order.map((column) => `${column} ${way}`).join(', ')}`, values, take),
    )
  if (readFromBothEnds('')) return gaps
  const found: unknown[] = []
  const hasEnded = key !== undefined && readRows(from, key.from, [], (row) => found.push(Object.values(row)[0]))
  // The entries of a page that is cut off read as null, without an error.
  const keys = found.filter((one) => typeof one === 'string')
  if (!hasEnded || keys.length < found.length) gaps.hasUnknown = true
  for (const one of keys) if (!readFromBothEnds(`WHERE ${key!.column} = ?`, one)) gaps.keys.add(one)
  // Something could not be read, even if no key has shown what.
  gaps.hasUnknown ||= gaps.keys.size === 0
  return gaps
}

/** Returns whether the query has reached its end. Errors of `take` are thrown. */
function readRows(from: DatabaseSync, sql: string, values: SQLInputValue[], take: (row: Row) => void): boolean {
  let isTaking = false
  try {
    for (const row of from.prepare(sql).iterate(...values)) {
      isTaking = true
      take(row)
      isTaking = false
    }
    return true
  } catch (error) {
    if (isTaking) throw error
    return false
  }
}

class Writer {
  readonly #database: DatabaseSync
  readonly #statements = new Map<string, StatementSync>()

  constructor(database: DatabaseSync) {
    this.#database = database
  }

  /** False if the table has that row already, null if the row does not fit it. Throws if the disk is full. */
  add(table: string, row: Row): boolean | null {
    try {
      const sql = `${insertInto(table, row)} ON CONFLICT DO NOTHING`
      const statement = this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql))
      return statement.run(...(Object.values(row) as SQLInputValue[])).changes > 0
    } catch (error) {
      if (isRefusedWrite(error)) throw error
      return null
    }
  }
}
