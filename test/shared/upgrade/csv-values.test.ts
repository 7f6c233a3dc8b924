import { expect, test } from 'vitest'
import { defaultTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../../src/shared/upgrade/task.ts'

test('a stored task keeps the types and the trimmed values of its CSV files', () => {
  const small = { csv: 'a.csv', mode: 'sequential', columns: ['n'], rows: 1, content: 'n\n1\n' }
  const large = { csv: '/data/b.csv', mode: 'sequential', columns: ['n'], rows: 9, hash: 'a'.repeat(64) }
  const task = defaultTaskSpec('http://127.0.0.1/')
  const request = { ...task.request, body: '[{{json a.n}},{{b.n}},{{json c}}]' }
  expect(upgradeTask({ ...task, request, data: { a: small, b: large, c: small } }).data).toStrictEqual({
    a: { ...small, cast: true },
    b: { ...large, trim: true },
    c: small,
  })
})
