import { expect, test } from 'vitest'
import { defaultTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { lightSpec } from '../../../src/shared/task/stored/large-texts.ts'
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

test('a stored task keeps the types in a form whose large file is stored apart', () => {
  const task = defaultTaskSpec('http://127.0.0.1/')
  const multipart = [
    { name: 'about', value: '[{{json a.n}},{{json step.id}}]' },
    { name: 'photo', base64: 'AAAA'.repeat(20_000) },
  ]
  const steps = [
    { name: 'page', request: task.request, extract: { id: 'header x-id' } },
    { name: 'upload', request: { ...task.request, multipart } },
  ]
  const data = { a: { csv: 'a.csv', mode: 'sequential', columns: ['n'], rows: 1, content: 'n\n1\n' } }
  expect(upgradeTask(lightSpec({ ...task, steps, data }, () => 'hash'))).toMatchObject({
    data: { a: { cast: true } },
    steps: [{ extract: { id: 'header x-id as json' } }, {}],
  })
})
