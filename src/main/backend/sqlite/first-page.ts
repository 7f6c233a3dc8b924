import { closeSync, openSync, readSync, statSync, writeSync } from 'node:fs'
import { opened } from './connection.ts'

/**
 * SQLite reads nothing of a file whose first page is damaged, because that has the header and the list of tables.
 * These functions put a usable one in its place. The format: https://www.sqlite.org/fileformat2.html
 */

const PAGE = 4096
/** The bytes of the header that are the same in all stores: name and sizes, then schema format to text encoding. */
const FIXED = [
  [0, 24],
  [44, 60],
] as const
/** With 0 here, SQLite takes the number of pages from the size of the file. */
const PAGE_COUNT = [28, 32] as const

/** Rewrites the fixed bytes of the header. This does no harm to a process that has the file open. */
export function mendHeader(path: string): void {
  if (statSync(path).size < PAGE) return
  const page = pageOfFirstVersion()
  withFile(path, (file) => {
    for (const [from, to] of [...FIXED, PAGE_COUNT]) writeSync(file, page, from, to - from, from)
  })
}

/**
 * Calls `read` while the file has the list of tables of version 1. Those begin on the same pages in all stores. No other
 * process may have the file open.
 */
export function withFirstTables<T>(path: string, read: () => T): T {
  if (statSync(path).size < PAGE) return read()
  const damaged = Buffer.alloc(PAGE)
  withFile(path, (file) => {
    readSync(file, damaged, 0, PAGE, 0)
    writeSync(file, pageOfFirstVersion(), 0, PAGE, 0)
  })
  try {
    return read()
  } finally {
    withFile(path, (file) => writeSync(file, damaged, 0, PAGE, 0))
  }
}

function pageOfFirstVersion(): Uint8Array {
  using database = opened(':memory:', 'WAL', 1)
  // Bytes 18 and 19 say that the file has a log, which a database in memory has not.
  return database
    .serialize()
    .subarray(0, PAGE)
    .fill(2, 18, 20)
    .fill(0, ...PAGE_COUNT)
}

function withFile(path: string, use: (file: number) => unknown): void {
  const file = openSync(path, 'r+')
  try {
    use(file)
  } finally {
    closeSync(file)
  }
}
