import { beforeEach, describe, expect, test } from 'vitest'
import { SqliteDatabase } from '../../../../src/main/backend/sqlite/database.ts'

describe('SqliteDatabase', () => {
  let database: SqliteDatabase
  beforeEach(() => {
    database = new SqliteDatabase(':memory:', Date.now)
  })

  const put = (key: string, value: string): number =>
    database.run('INSERT INTO settings (key, value) VALUES (?, ?)', key, value)
  const keys = (): unknown[] => database.all('SELECT key FROM settings ORDER BY key').map((row) => row['key'])

  test('applies a transaction completely or not at all', () => {
    expect(() =>
      database.transaction(() => {
        put('a', '1')
        throw new Error('changed my mind')
      }),
    ).toThrow('changed my mind')
    expect(keys()).toEqual([])
    database.transaction(() => put('b', '2'))
    expect(keys()).toEqual(['b'])
  })

  test('reads a column that was added since the same query last ran', () => {
    put('a', '1')
    const read = (): unknown[] => database.all('SELECT * FROM settings')
    expect(read()).toEqual([{ key: 'a', value: '1' }])
    database.run("ALTER TABLE settings ADD COLUMN note TEXT DEFAULT 'new'")
    expect(read()).toEqual([{ key: 'a', value: '1', note: 'new' }])
  })

  test('reports a full disk, keeps its data, and continues when there is space again', () => {
    const grow = (): void => {
      for (let i = 0; i < 100; i++) put(`key ${i}`, 'x'.repeat(4000))
    }
    put('before', '')
    database.get('PRAGMA max_page_count = 40') // at this limit SQLite returns the error code of a full disk
    const full = expect.objectContaining({
      code: 'store-unavailable',
      message: expect.stringContaining('the disk is full'),
      hint: expect.any(String),
    })
    expect(() => database.transaction(grow)).toThrow(full)
    expect(keys()).toEqual(['before'])
    database.get('PRAGMA max_page_count = 4000')
    database.transaction(grow)
    expect(keys()).toHaveLength(101)
  })

  test('reports that the database is read-only, and can still read it', () => {
    put('before', '')
    database.get('PRAGMA query_only = 1')
    expect(() => put('after', '')).toThrow(
      expect.objectContaining({ code: 'store-unavailable', message: expect.stringContaining('read-only') }),
    )
    expect(keys()).toEqual(['before'])
  })
})
