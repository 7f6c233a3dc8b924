import { expect, test } from 'vitest'
import { hashesIn, lightSpec, withLargeTexts } from '../../../../src/shared/task/stored/large-texts.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../contract/fixtures.ts'

const users = { csv: 'users.csv', mode: 'unique' as const, columns: ['id'], rows: 30, content: 'id\n1\n' }
const spec: TaskSpec = specOf({
  request: { method: 'POST', url: 'http://127.0.0.1:9/', headers: {}, body: `{{users.id}}${'x'.repeat(100_000)}` },
  data: { users },
})

test('a task with separately stored texts has the same load, and can be restored', () => {
  const texts: string[] = []
  const reduced = lightSpec(spec, (text) => `hash-${texts.push(text) - 1}`)
  expect(JSON.stringify(reduced).length).toBeLessThan(2000)
  expect(taskLoad(reduced)).toEqual(taskLoad(spec))
  expect(taskLoad(reduced).endsWith).toEqual({ name: 'users', rows: 30, iterations: 30 })
  expect(lightSpec(reduced, () => 'another')).toEqual(reduced)
  expect(withLargeTexts(reduced, (hash) => texts[Number(hash.slice(5))] ?? null)).toEqual(spec)
})

test('the scenarios of a reduced task have the same load, and can be restored one by one', () => {
  const { request, load } = spec
  const other = { ...request, body: 'y'.repeat(100_000) }
  const whole = { ...spec, scenarios: { 'a.b': { request, load }, c: { request: other, load }, d: { request, load } } }
  const texts: string[] = []
  const reduced = lightSpec(whole, (text) => `hash-${texts.push(text) - 1}`)
  const read = (hash: string): string | null => texts[Number(hash.slice(5))] ?? null
  expect(JSON.stringify(reduced).length).toBeLessThan(4000)
  expect(withLargeTexts(reduced, read)).toEqual(whole)
  const scenarios = workloadsIn(whole).map((scenario) => scenario.spec)
  expect(workloadsIn(reduced).map((scenario) => withLargeTexts(scenario.spec, read))).toEqual(scenarios)
  expect(workloadsIn(reduced).map((scenario) => taskLoad(scenario.spec))).toEqual(scenarios.map((one) => taskLoad(one)))
  expect(taskLoad(scenarios[1]!).endsWith).toBeNull()
  expect(lightSpec(reduced, () => 'another')).toEqual(reduced)
})

test('the descriptor that gRPC steps share is stored once', () => {
  const request = { method: 'POST', url: 'grpc://a.test:1/shop.Cart/Add', headers: {}, descriptor: 'A'.repeat(20_000) }
  const whole = specOf({ request, steps: Array.from({ length: 10 }, (_, i) => ({ name: `call ${i}`, request })) })
  const reduced = lightSpec(whole, (text) => String(text.length))
  expect(JSON.stringify(reduced).length).toBeLessThan(4000)
  expect(hashesIn(reduced)).toHaveLength(1)
  expect(withLargeTexts(reduced, () => JSON.stringify(request.descriptor))).toEqual(whole)
})

test('a task is not restored if one of its texts is missing', () => {
  const reduced = lightSpec(spec, () => 'gone')
  expect(withLargeTexts(reduced, () => null)).toEqual(reduced)
  expect(hashesIn(reduced)).toEqual(['gone'])
})

test('a task without large texts stays unchanged', () => {
  const small = specOf()
  expect([lightSpec(small, () => ''), withLargeTexts(small, () => null)]).toEqual([small, small])
})
