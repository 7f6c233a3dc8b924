import { expect, test } from 'vitest'
import { dataRows, previewRows, type DataRow } from '../../../../src/renderer/src/editor/data/data-form.ts'
import { addAccounts, appendRow } from '../../../../src/renderer/src/editor/data/typed-rows.ts'

test.each([',', '\t'])('accounts with %j between their values give each user a row, and hide passwords', (between) => {
  const data: DataRow[] = []
  expect(addAccounts(data, 'name,password\n')).not.toBeNull()
  for (let i = 0; i < 2; i++) addAccounts(data, `name,password\nada${between}1\nbob${between}2`)
  expect(data).toMatchObject([
    { name: 'users', mode: 'user', rows: 2, columns: ['name', 'password'], secret: ['password'] },
    { name: 'users_2', file: 'users_2.csv' },
  ])
})

test.each([
  { csv: 'a.csv', content: 'a,b\r\n1,2' },
  { jsonl: 'a.jsonl', content: '{"a":1,"b":2}\n' },
])('adds a row to %j and keeps its settings', (file) => {
  const row = dataRows({ a: { ...file, mode: 'user', reuse: true, columns: ['a', 'b'] } })[0]!
  expect(appendRow(row, { a: 'x, "y"' })).toBeNull()
  expect(previewRows(row, 5)).toEqual([
    ['1', '2'],
    ['x, "y"', ''],
  ])
  expect(row).toMatchObject({ mode: 'user', reuse: true, rows: 2 })
})
