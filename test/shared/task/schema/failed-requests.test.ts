import { expect, test } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, duration: '1s' }
const request = { url: 'http://127.0.0.1:1/' }
const steps = ['list', 'item'].map((name) => ({ name, request }))
const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' } }
const thresholds = ['http_req_failed: rate<0.07']
const OF_REQUESTS = '"http_req_failed": rate<0.07'

test.each([
  ['one request', { request }, 'errors<7%'],
  ['one step', { steps: [steps[0]] }, 'errors<7%'],
  ['one step that a flow repeats', { steps: [steps[0]], flow: [{ repeat: 3, do: ['list'] }] }, OF_REQUESTS],
  ['one step with the files of its page', { steps: [{ request, embedded: true }] }, OF_REQUESTS],
  ['steps', { steps }, OF_REQUESTS],
  ['a pair of YAML', { steps, thresholds: [{ http_req_failed: 'rate<0.07' }] }, OF_REQUESTS],
  ['a tiny limit', { steps, thresholds: ['http_req_failed: rate<0.0000001'] }, '"http_req_failed": rate<0.0000001'],
  ['the name of a step', { steps, thresholds: ['http_req_failed{name:list}: rate<0.07'] }, 'list: errors<7%'],
  ['a disabled step', { steps: [...steps, { name: 'c', request, disabled: true }] }, OF_REQUESTS],
  ['a script', { script }, OF_REQUESTS],
])('http_req_failed counts requests, not iterations: %s', (_, task, expected) => {
  const spec = requireTaskSpec({ load, thresholds, ...task })
  expect(spec.thresholds).toEqual([expected])
  expect(parseTaskSpec(spec)).toMatchObject({ ok: true, value: { thresholds: [expected] }, warnings: [] })
})

test('each scenario decides for its own thresholds', () => {
  const scenarios = { one: { load, request, thresholds }, many: { load, steps, thresholds } }
  expect(requireTaskSpec({ scenarios, thresholds })).toMatchObject({
    thresholds: [OF_REQUESTS],
    scenarios: { one: { thresholds: ['errors<7%'] }, many: { thresholds: [OF_REQUESTS] } },
  })
})
