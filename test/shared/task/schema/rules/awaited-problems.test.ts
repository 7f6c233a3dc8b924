import { expect, test } from 'vitest'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const [USERS, RATE] = [
  { users: 2, duration: '1s' },
  { rate: 2, duration: '1s' },
]
const extracts = { name: 'a', request, extract: { id: '$.id' } }
const needing = { headers: { 'x-id': '{{step.id}}' }, auth: { type: 'bearer', token: '{{step.id}}' } }

function warningsOf(task: object): Record<string, string> {
  const parsed = parseTaskSpec(task)
  expect(parsed).toMatchObject({ ok: true })
  return Object.fromEntries(parsed.warnings.map(({ path, message, hint }) => [path, `${message} ${hint}`]))
}

function problemsOf(task: object): Record<string, string> {
  return Object.fromEntries((parseTaskSpec(task).problems ?? []).map(({ path, message }) => [path, message]))
}

test('accepts those for which each step has its own', () => {
  const own = { ...extracts, request: { ...request, headers: { 'x-id': '1' } }, auth: { type: 'bearer', token: '1' } }
  expect(problemsOf({ ...needing, load: RATE, steps: [own] })).toEqual({})
})

test('refuses a header and auth that no request can get', () => {
  const never = { 'headers.x-id': expect.stringContaining('never sent'), auth: expect.stringContaining('never sent') }
  const inLogout = [{ request }, { ...extracts, once: 'leave' }]
  expect(problemsOf({ ...needing, load: RATE, steps: [extracts] })).toEqual(never)
  expect(problemsOf({ ...needing, load: USERS, steps: inLogout })).toEqual(never)
  expect(problemsOf({ ...needing, load: USERS, steps: [extracts] })).toEqual({})
})

test('one scenario that sends those of the task is enough, but not for those of another scenario', () => {
  const sends = { load: RATE, steps: [extracts, { request }] }
  const other = { load: RATE, headers: { own: '{{step.id}}' }, request }
  expect(Object.keys(problemsOf({ ...needing, scenarios: { sends, other } }))).toEqual(['scenarios.other.headers.own'])
})

test('names the form of draw for a header that the flow makes after the login', () => {
  const task = (value: string) => ({
    load: USERS,
    headers: needing.headers,
    steps: [
      { request, once: 'user', extract: { token: '$.token' } },
      { name: 'b', request },
    ],
    flow: [{ if: 'step.id not exists', do: [{ set: 'id', value }] }, 'b'],
  })
  expect(warningsOf(task('{{uuid}}'))).toEqual({ 'headers.x-id': expect.stringContaining('once: user }') })
  expect(warningsOf(task('Bearer {{step.token}}'))).toEqual({})
})
