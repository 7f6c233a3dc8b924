import { gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { readDataBytes } from '../../../../src/shared/task/data/data-text.ts'

it.each([
  ['Windows PowerShell', '#TYPE Selected.System.String\r\n"name"\r\n"Ada"\r\n', 'name\nAda\n'],
  ['pandas', ',name\n0,Ada\n', 'column_1,name\n0,Ada\n'],
  ['R', '"","name"\n"1","Ada"\n', 'column_1,name\n1,Ada\n'],
])('reads a CSV file of %s', (_, text, content) => {
  expect(readDataBytes('csv', Buffer.from(text), 'data.users', { file: 'users.csv' })).toMatchObject({
    ok: true,
    content,
  })
})

it.each([
  ['.xlsx', Buffer.from('504b030414000000', 'hex')],
  ['.xls', Buffer.from('d0cf11e0a1b11ae1', 'hex')],
  ['.gz', gzipSync('name\nAda\n')],
])('says that a %s file is not text', (_, bytes) => {
  expect(readDataBytes('csv', bytes, 'data.users', { file: 'users.csv' })).toMatchObject({
    problems: [{ message: 'The file is a workbook or an archive, not text.' }],
  })
})
