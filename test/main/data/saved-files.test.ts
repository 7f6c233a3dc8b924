import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, test } from 'vitest'
import { FileCache } from '../../../src/main/data/file-cache.ts'
import { hasContent } from '../../../src/main/data/upload-files.ts'
import { openData } from '../../../src/main/data/open-data.ts'
import { readDataFiles } from '../../../src/main/task-files/fields/values.ts'
import { readData } from '../../../src/main/data/read-data.ts'
import { RowTable } from '../../../src/main/data/row-table.ts'
import type { Problem } from '../../../src/shared/errors.ts'
import { maskColumns } from '../../../src/shared/task/secrets/secret-columns.ts'
import type { DataSpec } from '../../../src/shared/task/task.ts'

const folder = mkdtempSync(join(tmpdir(), 'stampede-saved-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

interface Read {
  spec: DataSpec
  /** Values by column name. If the table has more than ten rows, only the first and the last are included. */
  rows: Record<string, string>[]
  messages: string[]
}

/** Reads a file as the command line does for a run. */
async function read(bytes: string | Uint8Array, options: Record<string, unknown> = {}, name = 'd.csv'): Promise<Read> {
  writeFileSync(join(folder, name), bytes)
  const [problems, notes]: [Problem[], Problem[]] = [[], []]
  const data = (await readData(
    { d: { [name.endsWith('l') ? 'jsonl' : 'csv']: name, ...options } },
    folder,
    problems,
    notes,
  )) as Record<string, DataSpec>
  const messages = [...problems, ...notes].map(({ message }) => message)
  if (problems.length > 0) return { spec: data['d']!, rows: [], messages }
  const [shared] = await openData({ data })
  const table = new RowTable(shared!)
  const numbers = shared!.rows > 10 ? [0, shared!.rows - 1] : Array.from({ length: shared!.rows }, (_, i) => i)
  return {
    spec: data['d']!,
    rows: numbers.map((n) => Object.fromEntries(shared!.columns.map((column, i) => [column, table.row(n)[i]!]))),
    messages,
  }
}

const latin1 = (text: string): Uint8Array => Buffer.from(text, 'latin1')
const SPACES = 'Each delimiter is followed by a space, which could be a part of the value.'
const ADA = { id: '1', name: 'Ada' }
const BOB = { id: '2', name: 'Bob' }

describe('a CSV file', () => {
  it.each<[string, string | Uint8Array, Record<string, string>[], string[]]>([
    ['with a separator line of Excel', 'sep=;\r\nid;name\r\n1;Ada\r\n2;Bob\r\n', [ADA, BOB], []],
    [
      'with spaces around names and values, and a line of spaces',
      '\ufeffid, name \n1, Ada \n   \n2, "Bob" \n',
      [ADA, BOB],
      [],
    ],
    ['that ends with Ctrl-Z', 'id,name\r\n1,Ada\r\n2,Bob\r\n\x1a', [ADA, BOB], []],
    ['that was joined from two files', '\ufeff"id","name"\n1,Ada\n\ufeff"id","name"\n2,Bob\nid,name\n', [ADA, BOB], []],
    ['with one column and a value like its name', 'user\nadmin\nuser\n', [{ user: 'admin' }, { user: 'user' }], []],
    ['with a last row that only begins like a total', 'id,name\n1,Ada\nTotal,Paris\n', [ADA, { id: 'Total' }], []],
    ['with spaces that belong to values', 'id,name\n 1, Ada \n2, \n', [{ id: ' 1', name: ' Ada ' }, { name: ' ' }], []],
    ['with a stray space in the header', 'id,name \n1,Ada \n', [{ id: '1', name: 'Ada ' }], []],
    ['with spaces before quoted values', 'id,name\n1, "Ada"\n2, "Bob"\n', [ADA, BOB], []],
    [
      'with backslashes before quotes',
      'id,name\n1,"{\\"a\\":1,\\"b\\":\\"c\\\\\\"}"\n',
      [{ id: '1', name: '{"a":1,"b":"c\\"}' }],
      [],
    ],
    ['with a Windows folder in quotes', 'id,name\n1,"C:\\\\a\\"\n', [{ id: '1', name: 'C:\\\\a\\' }], []],
    [
      'with one column whose values contain delimiters',
      'agent\nMozilla/5.0 (X11; Linux) (KHTML, like Gecko)\nMozilla/5.0 (iPad; CPU OS)\n',
      [{ agent: 'Mozilla/5.0 (X11; Linux) (KHTML, like Gecko)' }, { agent: 'Mozilla/5.0 (iPad; CPU OS)' }],
      [],
    ],
    ['with a title of one word', 'Users\nid,name\n1,Ada\n2,Bob\n', [ADA, BOB], []],
    ['with an empty last column', 'id,name,\n1,Ada,\n2,Bob,\n', [ADA, BOB], []],
    ['with empty rows at the end', 'id,name\n1,Ada\n2,Bob\n,\n,\n', [ADA, BOB], []],
    [
      'with a title above the header',
      'Test users for staging,,\n,,\nid,name,city\n1,Ada,Rome\n',
      [{ ...ADA, city: 'Rome' }],
      [],
    ],
    ['with a first row that lacks a number', 'item,price\nsoap,\ntea,4\njam,3\n', [{ item: 'soap' }, {}, {}], []],
    ['with a space in a column name', 'id,First Name\n1,Ada\n', [{ id: '1', First_Name: 'Ada' }], []],
  ])('%s is read correctly', async (_, bytes, rows, messages) => {
    expect(await read(bytes)).toMatchObject({ rows, messages })
  })

  it.each<[string, string | Uint8Array, string[]]>([
    [
      'a single word above the header, which could be a column name',
      'text\nHello, world\nBye, all\n',
      [
        'Row 2 has the wrong number of values: 2 instead of 1.',
        'Row 3 has the wrong number of values: 2 instead of 1.',
      ],
    ],
    [
      'quotes that are closed only in a later row',
      'id,name\n1,"Ada\n2,Bob\n3,"Cleo"\n',
      ['The quotes opened in row 2 are not closed.'],
    ],
    ['a row of totals', 'id,name\n1,Ada\nTotal,1\n', ['Row 3 looks like a total.']],
    ['a row of units', 'item,price\n,EUR\ntea,4.50\njam,3.20\n', ['Row 2 looks like the units of the columns.']],
    ['a header that lacks a name', 'id\n1,Ada\n', ['Row 2 has the wrong number of values: 2 instead of 1.']],
    ['a space after each delimiter but those of the header', 'id,name\n1, Ada\n2, Bob\n', [SPACES]],
    ['the fence of Markdown', '```csv\nid,name\n1,Ada\n```\n', ['The file has the fence of a Markdown block (```).']],
    [
      'another encoding than UTF-8',
      Uint8Array.from([...Buffer.from('id,name\n1,'), 0xcf, 0xf0, 0xe8, 0xe2, 0xe5, 0xf2, 10]),
      ['Line 2 of d.csv is not text in UTF-8.'],
    ],
  ])('with %s is refused', async (_, bytes, messages) => {
    expect(await read(bytes)).toMatchObject({ rows: [], messages })
  })

  test.each([
    [true, 'Ada'],
    [false, ' Ada'],
  ])('with trim: %s has the value %j', async (trim, name) => {
    expect((await read('id,name\n1, Ada\n', { trim })).rows).toEqual([{ id: '1', name }])
  })

  test('in UTF-8 is refused under a code page, unless it is ASCII', async () => {
    const options = { encoding: 'windows-1252' }
    expect((await read('name\nJörg\n', options)).messages).toEqual([
      'd.csv is text in UTF-8, but its encoding is given as windows-1252.',
    ])
    expect((await read('id,name\n1,Ada\n', options)).rows).toEqual([ADA])
  })

  test('is read in the encoding that the task names', async () => {
    const bytes = Uint8Array.from([...Buffer.from('id,name\n1,'), 0xcf, 0xf0, 0xe8, 0xe2, 0xe5, 0xf2, 10])
    expect(await read(bytes, { encoding: 'windows-1251' })).toMatchObject({
      rows: [{ id: '1', name: 'Привет' }],
      messages: [],
    })
  })
})

describe('column names in the task', () => {
  test('are used for a file without a header', async () => {
    expect(await read('ada,pw1\nbob,pw2\n', { columns: ['user', 'password'] })).toMatchObject({
      rows: [
        { user: 'ada', password: 'pw1' },
        { user: 'bob', password: 'pw2' },
      ],
      messages: [],
    })
  })

  test('replace the names in the header of the file', async () => {
    expect((await read('User , Password\nada,pw1\n', { columns: ['user', 'password'] })).rows).toEqual([
      { user: 'ada', password: 'pw1' },
    ])
    expect((await read('login,pin\nada,pw1\n', { columns: ['user', 'password'], header: true })).rows).toEqual([
      { user: 'ada', password: 'pw1' },
    ])
  })

  test('take no row for a title', async () => {
    expect((await read('admin\nuser\nbob\n', { columns: ['user'] })).spec.rows).toBe(3)
    expect((await read('1,Ada\nid,name\n2,Bob\n', { columns: ['id', 'name'] })).rows).toEqual([ADA, BOB])
  })

  test('must be as many as the columns of the file', async () => {
    expect(await read('ada,pw1\n', { columns: ['user'] })).toMatchObject({
      messages: ['Row 1 has the wrong number of values: 2 instead of 1.'],
    })
  })
})

test('a JSON list is accepted as JSON lines', async () => {
  expect(
    await read('[\n  { "id": 1, "name": "Ada" },\n  { "id": 2, "name": "Bob" }\n]\n', {}, 'd.jsonl'),
  ).toMatchObject({ rows: [ADA, BOB], messages: [] })
})

describe('a file that is too large for the task', () => {
  const FILLER = 'x'.repeat(100)
  const many = (rowOf: (i: number) => string): string => Array.from({ length: 50_000 }, (_, i) => rowOf(i)).join('\n')
  const [first, last] = [
    { id: '0', name: FILLER },
    { id: '49999', name: FILLER },
  ]

  test.each<[string, string | Uint8Array, object, string[]]>([
    ['a title', `List of all our users,,\n\nid, name,\n${many((i) => `${i}, ${FILLER} ,`)}\n`, {}, []],
    ['no header', many((i) => `${i},${FILLER}`), { columns: ['id', 'name'] }, []],
    ['UTF-16', Buffer.from(`\ufeffid\tname\r\n${many((i) => `${i}\t${FILLER}`)}`, 'utf16le'), {}, []],
    ['a byte order mark that counts', `\ufeffid,name\n${many((i) => `${i},${FILLER}`)}`, { encoding: 'utf-16be' }, []],
  ])('is read like a small one: %s', async (_, bytes, options, messages) => {
    const found = await read(bytes, options)
    expect(found.spec.content).toBeUndefined()
    expect(found).toMatchObject({ rows: [first, last], messages })

    // A worker recognizes it by the hash in the task, which is not always that of its bytes.
    const file = { path: join(folder, 'd.csv'), hash: found.spec.hash!, bytes: found.spec.bytes! }
    const cache = new FileCache(join(folder, 'cache'))
    const [incoming] = await cache.receive([file])
    await incoming!.append(Buffer.from(bytes))
    expect([await hasContent(file), await cache.has(file)]).toEqual([true, true])
  })

  test('gives no broken rows if it is overwritten during the run', async () => {
    const { spec } = await read(`id,name\n${many((i) => `${i},${FILLER}`)}`)
    const table = new RowTable((await openData({ data: { d: spec } }))[0]!)
    expect(table.row(0)).toEqual(['0', FILLER])
    writeFileSync(join(folder, 'd.csv'), `id,name\n${many((i) => `${i},new${FILLER}`)}`)
    expect(() => table.row(30_000)).toThrow('d.csv was changed during the run')
    table.close()
  })

  test('is refused for unclosed quotes, with the row in which they open', async () => {
    const text = many((i) => (i === 30_000 ? `${i},"${FILLER}` : `${i},${FILLER}`))
    expect((await read(`id,name\n${text}\n`)).messages).toEqual(['The quotes opened in row 30,002 are not closed.'])
    expect((await read(`id,name\n${text}\n7,"Bob"\n`)).messages).toEqual([
      'The quotes opened in row 30,002 are not closed.',
    ])
  })

  const POLISH = latin1(`id,name\n${many((i) => `${i},${FILLER}`)}\n1,\xa3\xf3d\x9f\n`)

  test('is refused if it is not UTF-8 far from its start, and read in the encoding that the task names', async () => {
    expect((await read(POLISH)).messages).toEqual(['Line 50,002 of d.csv is not text in UTF-8.'])
    expect((await read(POLISH, { encoding: 'windows-1250' })).rows).toEqual([first, { id: '1', name: 'Łódź' }])
  })

  test('is refused if it ends within a character', async () => {
    const bytes = Buffer.from(`id,name\n${many((i) => `${i},${FILLER}`)}\n1,张`).subarray(0, -1)
    expect((await read(bytes)).messages).toEqual(['Line 50,002 of d.csv is not text in UTF-8.'])
  })

  test('is read again in the encoding that its stored task has', async () => {
    const { spec } = await read(POLISH, { encoding: 'windows-1252' })
    expect((await read(POLISH, { ...spec })).rows.at(-1)).toEqual({ id: '1', name: '£ódŸ' })
  })

  const ROWS = many((i) => `${FILLER},${i}`)

  test('keeps the spaces of its values, also on a node that reads it anew', async () => {
    const text = `name,id\n ada ,1\n${ROWS}`
    const { spec, rows } = await read(text)
    writeFileSync(join(folder, 'copy.csv'), text)
    const table = new RowTable((await openData({ data: { d: { ...spec, csv: join(folder, 'copy.csv') } } }))[0]!)
    expect([rows[0].name, table.row(0)[0]]).toEqual([' ada ', ' ada '])
    table.close()
  })

  test.each([
    ['units', `name,id\n,No.\n${ROWS}`, {}, 'Row 2 looks like the units of the columns.'],
    ['a total', `name,id\n${ROWS}\nTotal,7\n`, {}, 'Row 50,002 looks like a total.'],
    ['a second header', `name,id\n${ROWS}\nname,id\nada,1`, {}, 'Row 50,002 repeats the header.'],
    ['backslashes before quotes', `name,id\n"a\\"b",1\n${ROWS}`, {}, 'The file writes quotes as \\"'],
    ['UTF-8 under a code page', `name,id\n${ROWS}\nJörg,1`, { encoding: 'gbk' }, 'd.csv is text in UTF-8'],
  ])('is refused for %s', async (_, text, options, message) => {
    expect((await read(text, options)).messages).toEqual([expect.stringContaining(message)])
  })
})

describe('JSON lines', () => {
  it.each([1, 60_000])('include a key that first appears after %i rows', async (count) => {
    const text = `${`{"id":"${'1'.repeat(80)}"}\n`.repeat(count)}{"id":2,"name":"Bob","{}":1}\n`
    const { spec, rows } = await read(text, {}, 'd.jsonl')
    expect([spec.content === undefined, rows[0].name, rows.at(-1)]).toEqual([count > 1, '', BOB])
  })

  it.each([1, 100_000])('can have spaces in their keys, in %i rows', async (count) => {
    const { rows } = await read('{"First Name":"Ada","id":12345678901234567891}\n'.repeat(count), {}, 'd.jsonl')
    expect(rows[0]).toEqual({ First_Name: 'Ada', id: '12345678901234567891' })
  })
})

it.skipIf(process.platform === 'win32').each([
  ['is read', 1, []],
  ['of more than 4 MiB is refused', 800_000, ['Data from a pipe is limited to 4 MiB.']],
])('a pipe %s', async (_, count, messages) => {
  const path = join(folder, `pipe-${count}`)
  execFileSync('mkfifo', [path])
  const written = writeFile(path, `id,name\n${'1,Ada\n'.repeat(count)}`).catch(() => {})
  const problems = []
  const { d } = await readData({ d: { csv: path } }, folder, problems)
  await written
  expect(problems.map(({ message }) => message)).toEqual(messages)
  expect(d.content).toBe(count === 1 ? 'id,name\n1,Ada\n' : undefined)
})

test.each([
  ['d.csv', 'id,Card PIN\n1,4711\n'],
  ['d.jsonl', '{"id":1,"Card PIN":"4711"}\n'],
])('a secret column of %s is masked by the name that variables use', async (name, text) => {
  const { spec } = await read(text, { secret: ['Card_PIN'] }, name)
  expect(maskColumns(spec).content).toBe(text.replace('4711', '•••'))
})

test('the file beside an exported task with masked rows is read in the encoding of that task', async () => {
  const { spec } = await read(Buffer.from('name,pin\nJürgen,1\n', 'latin1'), {
    encoding: 'windows-1252',
    secret: ['pin'],
  })
  const problems: Problem[] = []
  const data = await readData({ d: maskColumns(spec) }, folder, problems, problems)
  expect([problems, data]).toMatchObject([[], { d: { content: 'name,pin\nJürgen,1\n' } }])
})

test('the file beside an exported task with masked rows is trimmed as that task says', async () => {
  const { spec } = await read(Buffer.from('name,pin\nAda, 1\n'), { trim: true, secret: ['pin'] })
  const problems: Problem[] = []
  const data = await readData({ d: { ...maskColumns(spec), trim: true } }, folder, problems, problems)
  expect([problems, data]).toMatchObject([[], { d: { content: 'name,pin\nAda,1\n' } }])
})

test('a file that --csv puts in the place of another is trimmed as the task says', async () => {
  const { spec } = await read(Buffer.from('name,pin\nAda, 1\n'), { trim: true })
  const raw = { data: { d: { csv: 'other.csv', trim: false } } }
  const problems: Problem[] = []
  await readDataFiles(raw, folder, { csv: [`d=${join(folder, spec.csv!)}`] }, problems, problems)
  expect([problems, raw.data]).toMatchObject([[], { d: { content: 'name,pin\nAda," 1"\n' } }])
})
