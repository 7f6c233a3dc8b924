import { expect, test } from 'vitest'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, duration: '1s' }
const request = { url: 'http://127.0.0.1:1/' }
const steps = ['list', 'item'].map((name) => ({ name, request }))
const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' } }
const thresholds = ['p95<1s', 'http_req_failed: rate<0.01']

test.each([
  ['one request', { load, request, thresholds }, []],
  ['steps', { load, steps, thresholds }, ['thresholds[1]']],
  ['a pair of YAML', { load, steps, thresholds: [{ http_req_failed: 'rate<0.01' }] }, ['thresholds[0]']],
  ['the name of a step', { load, steps, thresholds: ['http_req_failed{name:list}: rate<0.01'] }, []],
  [
    'a disabled step',
    { load, steps: [...steps, { name: 'c', request, disabled: true }], thresholds },
    ['thresholds[1]'],
  ],
  ['a script', { load, script, thresholds }, ['thresholds[1]']],
  ['the options of a script', { load, script, thresholds: ['"http_req_failed": rate<0.01'] }, []],
  [
    'scenarios',
    { scenarios: { one: { load, request, thresholds }, many: { load, steps, thresholds } }, thresholds },
    ['thresholds[1]', 'scenarios.many.thresholds[1]'],
  ],
])('http_req_failed gets a warning where it would count iterations instead of requests: %s', (_, task, paths) => {
  const { ok, warnings } = parseTaskSpec(task)
  expect(ok).toBe(true)
  expect(warnings.map(({ path, changesResult, message }) => [path, changesResult, message])).toEqual(
    paths.map((path) => [path, true, expect.stringContaining('failed iterations')]),
  )
})
