import { expect, test } from 'vitest'
import { defaultTaskSpec, parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../../src/shared/upgrade/task.ts'

const task = defaultTaskSpec('http://127.0.0.1/{{seq}}')
const { request } = task

test('variables in the names and tags of a stored task lose a pair of braces, also where they are referred to', () => {
  const written = (order, buy, region) => ({
    ...task,
    name: `Shop ${region}`,
    vars: { region: 'eu' },
    tags: { region },
    steps: [order, 'Order {seq}', 'GET /a/{{seq}}'].map((name) => ({ name, request })),
    flow: ['Order {seq}', { transaction: buy, do: [{ choose: [{ do: [order] }, { do: ['GET /a/{{seq}}'] }] }] }],
    thresholds: [`"${order}": p95 < 1s`, `"${buy}": p95 < 2s`],
  })
  const upgraded = upgradeTask(written('Order {{seq}}', 'Buy {{vars.region}}', '{{vars.region}}'))
  expect(upgraded).toStrictEqual(written('Order {seq} 2', 'Buy {vars.region}', '{vars.region}'))
  expect(parseTaskSpec(upgraded)).toMatchObject({ ok: true })
})

test('so do those of a scenario', () => {
  const steps = [
    { name: 'find', request, extract: { id: '$.id' } },
    { name: 'show {{step.id}}', request },
  ]
  const scenario = { load: task.load, request, checks: [], steps }
  const upgraded = upgradeTask({ ...task, scenarios: { a: scenario, b: scenario } })
  expect(upgraded.scenarios.b.steps[1].name).toBe('show {step.id}')
  expect(parseTaskSpec(upgraded)).toMatchObject({ ok: true })
})
