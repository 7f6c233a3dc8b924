import { expect, test } from 'vitest'
import { reactive } from 'vue'
import {
  attachFiles,
  canDecode,
  canReread,
  reread,
  rewrite,
} from '../../../../src/renderer/src/editor/data/attached-files.ts'
import {
  dataInput,
  dataRows,
  previewRows,
  readFileRow,
  type DataRow,
} from '../../../../src/renderer/src/editor/data/data-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text)
/** 中文 in GBK: the column 名 with the value 张. */
const GBK = new Uint8Array([0xc3, 0xfb, 0x2c, 0x69, 0x64, 0x0a, 0xd5, 0xc5, 0xb0, 0xa1, 0x2c, 0x31, 0x0a])

function rowOf(file: string, text: string | Uint8Array) {
  const read = readFileRow(file, typeof text === 'string' ? bytesOf(text) : text, ['users'])
  if (!read.ok) throw new Error(read.problem.message)
  return read.row
}

test('replaces the rows by an edited text, and keeps them while it is invalid', () => {
  const row = { ...rowOf('u.csv', 'name;password\nada;old\n'), secret: ['password'] }
  expect(rewrite(row, 'name;password\nada;old\nbob;new\n')).toBeNull()
  expect(row).toMatchObject({ columns: ['name', 'password'], rows: 2, delimiter: ';', secret: ['password'] })
  expect(previewRows(row, 5)).toEqual([
    ['ada', '•••'],
    ['bob', '•••'],
  ])
  expect(rewrite(row, '')).toMatchObject({ message: expect.any(String) })
  expect(row.rows).toBe(2)
})

test('detects format, delimiter, columns and rows of a file, and gives it a free name', () => {
  expect(rowOf('users.csv', 'id;name\r\n1;"Ada; L"\r\n2;Bo\r\n')).toMatchObject({
    name: 'users_2',
    format: 'csv',
    delimiter: ';',
    encoding: 'utf-8',
    columns: ['id', 'name'],
    rows: 2,
  })
  expect(rowOf('my words.jsonl', '{"text":"a","n":1}\n{"text":"b"}\n')).toMatchObject({
    name: 'my_words',
    format: 'jsonl',
    delimiter: null,
    columns: ['text', 'n'],
    rows: 2,
  })
  expect(rowOf('2024.csv', '\ufeff名,id\n张,1\n')).toMatchObject({
    name: '_2024',
    encoding: 'utf-8',
    columns: ['名', 'id'],
  })
})

test('shows the first rows as iterations use them', () => {
  expect(previewRows(rowOf('u.csv', 'id,name\n1,"a\nb"\n2,c\n3,d\n'), 2)).toEqual([
    ['1', 'a\nb'],
    ['2', 'c'],
  ])
  expect(previewRows(rowOf('u.jsonl', '{"id":1,"o":{"x":null}}\n{"o":"t"}\n'), 5)).toEqual([
    ['1', '{"x":null}'],
    ['', 't'],
  ])
})

test('rejects a broken file and names the row', () => {
  const read = readFileRow('u.csv', bytesOf('id,name\n1\n'), [])
  expect(read).toMatchObject({
    ok: false,
    problem: { message: 'Row 2 has the wrong number of values: 1 instead of 2.' },
  })
})

test('stores the content of an attached file in the task', () => {
  const row = { ...rowOf('u.csv', 'id\n1\n2\n'), mode: 'unique' as const }
  const spec = requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    request: { url: 'http://h/{{u.id}}' },
    data: dataInput([row]),
  })
  expect(spec.data).toMatchObject({
    u: { csv: 'u.csv', mode: 'unique', columns: ['id'], rows: 2, content: 'id\n1\n2\n' },
  })
})

const texts = { t: (key: string) => key, messageText: ({ message }: { message: string }) => message }

test('replaces an attached file of the same name, and keeps its settings', async () => {
  const rows: DataRow[] = []
  expect(await attachFiles(rows, [new File(['id\n1\n'], 'u.csv')], texts)).toEqual([])
  Object.assign(rows[0]!, { name: 'users', mode: 'random' })
  expect(await attachFiles(rows, [new File(['id\n1\n2\n'], 'u.csv'), new File(['a,b\n1\n'], 'b.csv')], texts)).toEqual([
    { file: 'b.csv', text: expect.stringContaining('Row 2') },
  ])
  expect(rows).toMatchObject([{ name: 'users', mode: 'random', rows: 2 }])
})

test('a file that is not UTF-8 waits for its encoding, which can be changed later', async () => {
  const rows: DataRow[] = []
  expect(await attachFiles(rows, [new File([GBK], 'names.csv')], texts)).toEqual([])
  const [row] = rows
  expect([row.content, row.waiting.problem.message]).toEqual([null, 'Line 1 of names.csv is not text in UTF-8.'])
  expect(reread(row, { encoding: 'windows-1252' })).toBeNull()
  expect(row).toMatchObject({ name: 'names', encoding: 'windows-1252', columns: ['Ãû', 'id'] })
  expect(reread(row, { encoding: 'gbk' })).toBeNull()
  expect(reread(row, { encoding: 'utf-8' })).toMatchObject({ message: expect.stringContaining('not text in UTF-8') })
  expect(row).toMatchObject({ encoding: 'gbk', content: '名,id\n张啊,1\n' })
})

test('an imported plan keeps its way to read a file while the encoding is chosen', async () => {
  const loose = { delimiter: ',', quotes: false }
  const rows = dataRows({ n: { csv: 'data/n.csv', columns: ['name'], header: true, loose, mode: 'random' } })
  await attachFiles(rows, [new File([GBK], 'n.csv')], texts)
  for (const encoding of ['windows-1252', 'gbk']) expect(reread(rows[0], { encoding })).toBeNull()
  expect(rows).toMatchObject([{ name: 'n', mode: 'random', content: 'name\n张啊\n' }])
})

test('reads the text of a stored task again with another delimiter, and keeps the row if that fails', () => {
  const stored = rowOf('n.csv', 'id,a;b\n1,2;3\n')
  expect([canReread(stored), canDecode(stored)]).toEqual([false, false])
  expect([reread(stored, { delimiter: ';' }), stored.columns]).toEqual([null, ['id,a', 'b']])
  const ragged = rowOf('n.csv', 'a;b,c\n1,2\n')
  expect([reread(ragged, { delimiter: ';' })?.message, ragged.delimiter]).toEqual([
    expect.stringContaining('Row 2'),
    ',',
  ])
})

test('a chosen file completes the data of an imported plan, and keeps its column names', async () => {
  const data = {
    users: { csv: 'data/users.csv', columns: ['name', 'pin'], header: false, mode: 'sequential' as const },
  }
  const rows = dataRows(data)
  const text = { t: String, messageText: String } as never
  expect(await attachFiles(rows, [new File(['Ada,1\nBo,2\n'], 'users.csv')], text)).toEqual([])
  expect(rows).toMatchObject([{ name: 'users', columns: ['name', 'pin'], rows: 2, content: 'name,pin\nAda,1\nBo,2\n' }])
})

test('does not read the file that was attached to another task under the same name', async () => {
  const rows = reactive<DataRow[]>([])
  await attachFiles(rows, [new File(['name\nAda\n'], 'people.csv')], texts)
  expect(canReread(rows[0]!)).toBe(true)
  const other = rowOf('people.csv', 'name\nBo\n')
  expect([reread(other, { delimiter: ';' }), other.content]).toEqual([null, 'name\nBo\n'])
})

test('a file whose spaces may be part of its values waits until the user has chosen', async () => {
  const rows: Parameters<typeof attachFiles>[0] = []
  await attachFiles(rows, [new File(['id,name\n1, Ada\n'], 'users.csv')], { t: String, messageText: String })
  expect(rows[0]!.waiting).toBeDefined()
  expect(reread(rows[0]!, { trim: true })).toBeNull()
  expect(rows[0]).toMatchObject({ waiting: undefined, content: 'id,name\n1,Ada\n' })
})
