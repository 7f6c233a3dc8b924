import { expect, test } from 'vitest'
import { archivedSpec } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

const load = { rate: 1, duration: '1s' }
const url = 'http://127.0.0.1/'

function specOf(task: object): TaskSpec {
  const parsed = parseTaskSpec(task)
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return parsed.value
}

test.each<[string, object]>([
  ['headers and parameters', { load, request: { url: `${url}?token=hidden`, headers: { cookie: 'a=hidden' } } }],
  ['variables', { load, request: { url }, vars: { apiKey: 'hidden' }, env: { A: 'hidden' } }],
  ['steps', { load, steps: [{ name: 'a', request: { url, method: 'POST', form: { password: 'hidden' } } }] }],
  ['scenarios', { scenarios: { a: { load, request: { url, method: 'POST', body: '{"token":"hidden"}' } } } }],
  ['binary metadata', { load, request: { url: 'grpc://127.0.0.1:5/a.B/C', headers: { 'token-bin': 'hiddenAA' } } }],
])('an archived task has no secrets in its %s, and is still valid', (_, task) => {
  const archived = archivedSpec(specOf(task))
  expect(JSON.stringify(archived)).not.toContain('hidden')
  expect(parseTaskSpec(archived).ok).toBe(true)
})

test('an archived task keeps the values that use variables', () => {
  const request = {
    url: `${url}?token={{vars.a}}`,
    method: 'POST',
    headers: { authorization: 'Bearer {{vars.a}}' },
    body: '{"password":"{{vars.a}}"}',
  }
  const spec = specOf({ load, request, vars: { a: '1' } })
  expect(archivedSpec(spec)).toEqual(spec)
})
