import * as fc from 'fast-check'
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { openData } from '../../../src/main/data/open-data.ts'
import { readData } from '../../../src/main/data/read-data.ts'
import { RowScanner, type FoundRow } from '../../../src/main/data/row-scanner.ts'
import { RowTable } from '../../../src/main/data/row-table.ts'
import { parseCsv } from '../../../src/shared/csv.ts'
import { lineAt } from '../../../src/shared/text-encoding.ts'
import { AppError } from '../../../src/shared/errors.ts'
import type { Problem } from '../../../src/shared/errors.ts'
import { plannedTotal } from '../../../src/shared/task/load/load.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { DataSpec } from '../../../src/shared/task/task.ts'

const folder = mkdtempSync(join(tmpdir(), 'stampede-data-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

function file(name: string, bytes: string | Uint8Array): string {
  writeFileSync(join(folder, name), bytes)
  return name
}

async function read(entry: Record<string, unknown>): Promise<{ spec: DataSpec; problems: Problem[] }> {
  const problems: Problem[] = []
  const { users } = await readData({ users: entry }, folder, problems)
  return { spec: users as DataSpec, problems }
}

async function tableOf(spec: DataSpec): Promise<RowTable> {
  const [shared] = await openData({ data: { users: spec } })
  return new RowTable(shared!)
}

/** Opens the file in both ways: with its content in the task, and read from disk. */
async function openBothWays(entry: Record<string, unknown>): Promise<RowTable[]> {
  const { spec } = await read(entry)
  const { content, ...outside } = spec
  expect(content).toBeDefined()
  return [
    await tableOf(spec),
    await tableOf({
      ...outside,
      ...(spec.csv === undefined ? { jsonl: join(folder, spec.jsonl!) } : { csv: join(folder, spec.csv) }),
    }),
  ]
}

const NAMES = '姓名,城市\n张三,北京\n李四,上海\n'
/** `NAMES` in the encoding GBK. */
const GBK = Uint8Array.from([
  0xd0, 0xd5, 0xc3, 0xfb, 0x2c, 0xb3, 0xc7, 0xca, 0xd0, 10, 0xd5, 0xc5, 0xc8, 0xfd, 0x2c, 0xb1, 0xb1, 0xbe, 0xa9, 10,
  0xc0, 0xee, 0xcb, 0xc4, 0x2c, 0xc9, 0xcf, 0xba, 0xa3, 10,
])

describe('a data file', () => {
  it.each<[string, string | Uint8Array, string, string?]>([
    ['UTF-8', NAMES, 'utf-8'],
    ['UTF-8 with a byte order mark', `\ufeff${NAMES}`, 'utf-8'],
    ['UTF-16 (little-endian) with a byte order mark', Buffer.from(`\ufeff${NAMES}`, 'utf16le'), 'utf-16le'],
    ['UTF-16 (big-endian) with a byte order mark', Buffer.from(`\ufeff${NAMES}`, 'utf16le').swap16(), 'utf-16be'],
    ['GBK, as the task states', GBK, 'gbk', 'gbk'],
    ['UTF-16 without a byte order mark, as the task states', Buffer.from(NAMES, 'utf16le'), 'utf-16le', 'utf-16le'],
    ['UTF-8 with a byte order mark, whatever the task states', `\ufeff${NAMES}`, 'utf-8', 'gbk'],
  ])('in %s is read', async (_, bytes, encoding, stated) => {
    const { spec, problems } = await read({ csv: file('names.csv', bytes), encoding: stated })
    expect(problems).toEqual([])
    expect(spec).toMatchObject({
      encoding,
      columns: ['姓名', '城市'],
      rows: 2,
      content: NAMES,
      hash: expect.stringMatching(/^[\da-f]{64}$/),
    })
  })

  it.each<[string, Uint8Array, number]>([
    ['windows-1250', Buffer.from('id;city\n1;Rome\n2;\xa3\xf3d\x9f\n', 'latin1'), 3],
    ['GBK', GBK, 1],
    ['UTF-16 without a byte order mark', Buffer.from('id;name\n1;Ada\n', 'utf16le'), 1],
    ['UTF-8, but cut within a character', Buffer.from('id;name\n1;张').subarray(0, -1), 2],
  ])('in %s is refused, with its line and the field to set', async (_, bytes, line) => {
    expect((await read({ csv: file('other.csv', bytes) })).problems).toMatchObject([
      {
        path: 'data.users',
        message: `Line ${line} of other.csv is not text in UTF-8.`,
        hint: expect.stringContaining('encoding: '),
      },
    ])
  })

  it.each<[string, string, string[]]>([
    [
      'rows of different lengths',
      'a,b\n1,2\n3\n4,5,6\n',
      [
        'Row 3 has the wrong number of values: 1 instead of 2.',
        'Row 4 has the wrong number of values: 3 instead of 2.',
      ],
    ],
    ['no content', '', ['The file is empty.']],
    ['only a header', 'a,b\n', ['There is a header but no rows.']],
    ['duplicate column names', 'a,a\n1,2\n', ['Two columns are called "a".']],
    ['a column without a name', 'a,\n1,2\n', ['Column 2 has no name.']],
    ['unclosed quotes', 'a,b\n1,"2\n', ['The quotes opened in row 2 are not closed.']],
  ])('with %s is refused, with the row number', async (_, text, messages) => {
    const { problems } = await read({ csv: file('bad.csv', text) })
    expect(problems.map(({ message }) => message)).toEqual(messages)
    expect(problems.every(({ path, hint }) => path === 'data.users' && hint !== undefined)).toBe(true)
  })

  it('that does not exist is reported with its full path', async () => {
    const { problems } = await read({ csv: 'none.csv' })
    expect(problems).toMatchObject([
      {
        path: 'data.users',
        message: 'none.csv cannot be read: the file does not exist.',
        hint: `Paths are relative to the task file: ${join(folder, 'none.csv')}.`,
      },
    ])
  })

  it('with JSON lines returns its values as text', async () => {
    const tables = await openBothWays({
      jsonl: file(
        'users.jsonl',
        '{"id":1,"name":"Ada","tags":["a"],"x":null}\n\n   \n{"name":"Bob","id":2,"__proto__":{"y":1}}\r\n',
      ),
    })
    for (const table of tables)
      expect([table.row(0), table.row(1)]).toEqual([
        ['1', 'Ada', '["a"]', ''],
        ['2', 'Bob', '', ''],
      ])
    expect(
      (await read({ jsonl: file('bad.jsonl', '{"id":1}\n[2]\n{"id":\n') })).problems.map(({ message }) => message),
    ).toEqual(['Row 2 is not a JSON object.', 'Row 3 is not a JSON object.'])
  })

  it('names the limit for a JSON line that is nested too deeply', async () => {
    const { problems } = await read({ jsonl: file('deep.jsonl', `{"a":${'['.repeat(9000)}${']'.repeat(9000)}}`) })
    expect(problems).toMatchObject([{ hint: expect.stringContaining('at most 1,000 levels') }])
  })

  it('returns any row by its number, from the task content and from disk', async () => {
    const text = `id,text\n${Array.from({ length: 1000 }, (_, i) => `${i},"row ""${i}""\nü ${'x'.repeat(i % 50)}"`).join('\n')}\n`
    for (const table of await openBothWays({ csv: file('many.csv', text) })) {
      for (const i of [0, 999, 31, 32, 500, 33, 0])
        expect(table.row(i)).toEqual([String(i), `row "${i}"\nü ${'x'.repeat(i % 50)}`])
    }
  })

  it('is refused if it was changed or deleted after the task was made', async () => {
    const { spec } = await read({ csv: file('changing.csv', 'id\n1\n2\n') })
    const { content: _, ...outside } = { ...spec, csv: join(folder, 'changing.csv') }
    file('changing.csv', 'id\n1\n3\n')
    await expect(openData({ data: { users: outside } })).rejects.toThrow('has changed since the task was created')
    file('changing.csv', 'id\n1\n2\n3\n')
    await expect(openData({ data: { users: outside } })).rejects.toThrow('it has 9 bytes instead of 7')
    rmSync(join(folder, 'changing.csv'))
    await expect(openData({ data: { users: outside } })).rejects.toThrow('There is no file')
  })

  it('is not opened if the task lacks the facts recorded when it was read', async () => {
    await expect(openData({ data: { users: { csv: '/etc/passwd', mode: 'sequential' } } })).rejects.toThrow(AppError)
  })

  it('too large for the task is read from disk, with an index of every 32nd row', async () => {
    const handle = openSync(join(folder, 'large.csv'), 'w')
    const rows = 400_000
    for (let i = 0; i < rows; i += 1000)
      writeSync(
        handle,
        `${i === 0 ? 'id,text\n' : ''}${Array.from({ length: 1000 }, (_unused, j) => `${i + j},"some text, with a number: ${i + j}"\n`).join('')}`,
      )
    closeSync(handle)
    const { spec, problems } = await read({ csv: 'large.csv' })
    expect(problems).toEqual([])
    expect(spec).toMatchObject({ csv: join(folder, 'large.csv'), rows, columns: ['id', 'text'] })
    expect(spec.content).toBeUndefined()
    const [shared] = await openData({ data: { users: spec } })
    expect(shared!.starts.length).toBeLessThan(rows / 31)
    const table = new RowTable(shared!)
    for (const i of [0, 399_999, 31, 32, 123_456])
      expect(table.row(i)).toEqual([String(i), `some text, with a number: ${i}`])
  })
})

describe('RowScanner', () => {
  it('finds the same rows as parseCsv, wherever the input is split', async () => {
    const piece = fc.oneof(
      fc.constantFrom('"', '""', ',', '\n', '\r\n', '\r', ' ', 'a', 'ü'),
      fc.string({ maxLength: 3 }),
    )
    await fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 40 }).map((pieces) => pieces.join('')),
        fc.integer({ min: 1, max: 7 }),
        (text, size) => {
          const bytes = Buffer.from(text, 'utf8')
          const found: FoundRow[] = []
          const scanner = new RowScanner((row) => void found.push(row), { delimiter: ',', from: 0, encoding: 'utf-8' })
          for (let at = 0; at < bytes.length; at += size) scanner.push(bytes.subarray(at, at + size))
          const unclosed = scanner.end()
          const { rows, starts, unclosed: place } = parseCsv(bytes.toString('utf8'), ',')
          expect(unclosed).toBe(place < 0 ? 0 : lineAt(text, place))
          expect(found.map(({ line }) => line)).toEqual(starts.map((start) => lineAt(text, start)))
          expect(found.map(({ cells }) => cells)).toEqual(rows.map(({ length }) => length))
          const again = found.map(
            ({ start }, i) => parseCsv(bytes.toString('utf8', start, found[i + 1]?.start), ',').rows[0],
          )
          expect(again).toEqual(rows)
        },
      ),
      { numRuns: 500 },
    )
  })
})

describe('data of a task', () => {
  const base = { load: { rate: 500, duration: '10s' }, request: { url: 'https://a.example/{{users.id}}' } }

  it('given as text gets its columns and row count, and parsing it again changes nothing', () => {
    const spec = requireTaskSpec({ ...base, data: { users: { csv: 'users.csv', content: 'id;name\n1;a\n2;b\n' } } })
    expect(spec.data).toEqual({
      users: { csv: 'users.csv', content: 'id;name\n1;a\n2;b\n', columns: ['id', 'name'], rows: 2, delimiter: ';' },
    })
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it('matches column names without regard to case, but prefers an exact match', () => {
    const columnsOf = (url: string, header: string): string[] | undefined =>
      requireTaskSpec({ ...base, request: { url }, data: { users: { csv: 'u', content: `${header}\n1,a\n` } } }).data?.[
        'users'
      ]?.columns
    expect(columnsOf('http://h/{{users.id}}', 'ID,Name')).toEqual(['id', 'Name'])
    expect(columnsOf('http://h/{{users.id}}', 'ID,id')).toEqual(['ID', 'id'])
    expect(() => columnsOf('http://h/{{users.id}}', 'ID,Id')).toThrow('has no column "id"')
  })

  it('is suggested when a variable has an unknown data name', () => {
    const parsed = parseTaskSpec({
      ...base,
      request: { url: 'https://a.example/{{usr.id}}/{{users.nme}}' },
      data: { users: { csv: 'users.csv', content: 'id,name\n1,a\n' } },
    })
    expect(parsed.ok ? [] : parsed.problems).toMatchObject([
      { path: 'request.url', message: 'There is no data named usr.', hint: 'Did you mean {{users.id}}?' },
    ])
  })

  it.each<[object, string, string]>([
    [{ users: {} }, 'data.users', 'For example, write users: { csv: users.csv'],
    [{ users: { csv: 'a', jsonl: 'b' } }, 'data.users', 'cannot be used together'],
    [{ users: { csv: 'a', mode: 'uniqe' } }, 'data.users.mode', 'Did you mean "unique"?'],
    [{ users: { csv: 'a', delimiter: 'tabs' } }, 'data.users.delimiter', 'Did you mean "tab"?'],
    [{ users: { csvs: 'a' } }, 'data.users.csvs', 'Did you mean "csv"?'],
    [{ env: { csv: 'a' } }, 'data.env', 'cannot be used as a data name'],
    [{ users: { csv: 'a', content: 'id,name\n1\n' } }, 'data.users', 'Row 2 has the wrong number'],
    [{ users: { csv: 'a', content: 'x'.repeat(3e6) }, more: { csv: 'a', content: 'x'.repeat(3e6) } }, 'data', '4 MiB'],
  ])('is refused with the field and a hint: %#', (data, path, words) => {
    const parsed = parseTaskSpec({ ...base, request: { url: 'https://a.example/' }, data })
    const found = parsed.ok ? [] : parsed.problems.filter((problem) => problem.path === path)
    expect(found.map(({ message, hint }) => `${message} ${hint}`).join()).toContain(words)
  })

  it('in the mode "unique" ends the run after the last row, with a warning', () => {
    const data = { users: { csv: 'users.csv', mode: 'unique', content: `id\n${'x\n'.repeat(1000)}` } }
    const parsed = parseTaskSpec({ ...base, data })
    expect(parsed.warnings).toMatchObject([
      {
        path: 'data.users',
        message: 'users has only 1,000 rows, each used once; they will last 2s. The run ends after the last row.',
        hint: 'Add rows, or use mode: sequential.',
      },
    ])
    const { load, endsWith } = taskLoad(requireTaskSpec({ ...base, data }))
    expect(endsWith).toEqual({ name: 'users', rows: 1000, iterations: 1000 })
    expect(load.model === 'open' && plannedTotal(load.profile)).toBe(1000)
    expect(taskLoad(requireTaskSpec({ ...base, load: { connections: 5, duration: '1m' }, data })).load).toMatchObject({
      requests: 1000,
    })
    expect(taskLoad(requireTaskSpec({ ...base, load: { rate: 100, duration: '10s' }, data })).endsWith).toBeNull()
    expect(taskLoad(requireTaskSpec({ ...base, request: { url: 'https://a.example/' }, data })).endsWith).toBeNull()
  })
})
