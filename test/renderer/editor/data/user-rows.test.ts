import { expect, test } from 'vitest'
import { dataInput, dataRows, readFileRow } from '../../../../src/renderer/src/editor/data/data-form.ts'
import { loadForm, loadInput } from '../../../../src/renderer/src/editor/load/load-form.ts'

test('the editor keeps rows per user and the pool of users', () => {
  const data = { users: { csv: 'users.csv', mode: 'user', reuse: true } } as const
  expect(dataInput(dataRows(data))).toEqual(data)
  expect(loadInput(loadForm({ rate: 5, duration: '1m', userPool: 20 }))).toMatchObject({ userPool: '20' })
})

test('the editor writes no mode for a new file', () => {
  const read = readFileRow('users.csv', Buffer.from('name\nAda\n'), [])
  expect(Object.keys(dataInput(read.ok ? [read.row] : [])!['users']!)).not.toContain('mode')
})
