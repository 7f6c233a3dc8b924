import { describe, expect, test } from 'vitest'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

const load = { connections: 1, duration: '1s' }
const OFF = { disabled: true }
const LOGIN = { extract: { token: '$.token' } }
const step = (name: string, more: object = {}): object => ({
  name,
  request: { url: `http://localhost/${name}` },
  ...more,
})

function executed(task: object): TaskSpec {
  const spec = requireTaskSpec(task)
  expect(requireTaskSpec(spec)).toEqual(spec)
  expect(JSON.stringify(spec)).toContain('disabled')
  expect(JSON.stringify(enabledSpec(spec))).not.toContain('disabled')
  return requireTaskSpec(enabledSpec(spec))
}

describe('disabled parts of a task', () => {
  test('are left out with their thresholds, and with blocks that become empty', () => {
    const spec = executed({
      load,
      steps: [step('a', OFF), step('b'), step('c')],
      flow: [{ transaction: 'first', do: [{ parallel: ['a'] }] }, 'b', { repeat: 2, do: ['b', 'c'], ...OFF }],
      thresholds: ['a: p95<1s', 'first: p95<1s', 'c: p95<1s', 'b: errors<1%'],
    })
    expect(spec).toMatchObject({ steps: [{ name: 'b' }], flow: ['b'], thresholds: ['b: errors<1%'] })
  })

  test('do not change when the other branches are taken', () => {
    const flowWith = (parts: string[]): unknown[] => [
      'a',
      { if: 'step.token exists', do: parts, else: ['a'] },
      { choose: [{ weight: 9, do: parts }, { do: ['a'] }] },
    ]
    expect(executed({ load, steps: [step('a', LOGIN), step('b', OFF)], flow: flowWith(['b']) }).flow).toEqual(
      flowWith([]),
    )
  })

  test('can be the only scenario that logs in', () => {
    const spec = executed({
      auth: { type: 'bearer', token: '{{step.token}}' },
      thresholds: ['buy: p95<1s'],
      scenarios: {
        buy: { load, steps: [step('a', LOGIN), step('b')], ...OFF },
        browse: { load: { rate: 5, duration: '2s' }, steps: [step('c')] },
      },
    })
    expect([Object.keys(spec.scenarios!), spec.load.rate, spec.thresholds, spec.auth]).toEqual([
      ['browse'],
      5,
      [],
      undefined,
    ])
  })

  const uses = { request: { url: 'http://localhost/{{step.token}}' } }
  test.each([
    [[], { load, steps: [step('a'), step('b', { ...uses, ...OFF })] }],
    [['steps[1].request.url'], { load, steps: [step('a', { ...LOGIN, ...OFF }), step('b', uses)] }],
    [
      ['scenarios.x.flow[2].if'],
      {
        scenarios: {
          x: {
            load,
            steps: [step('a', { ...LOGIN, ...OFF }), step('b')],
            flow: ['a', 'b', { if: 'step.token exists', do: ['b'] }],
          },
        },
      },
    ],
    [['steps'], { load, steps: [step('a', OFF)] }],
    [['scenarios'], { scenarios: { x: { load, steps: [step('a')], ...OFF } } }],
    [['steps[1].name'], { load, steps: [step('a', OFF), step('a')] }],
    [['flow[0].disabled'], { load, steps: [step('a')], flow: [{ repeat: 2, do: ['a'], disabled: 'yes' }] }],
  ])('give problems where the fields are written: %j', (paths, task) => {
    const parsed = parseTaskSpec(task)
    expect(parsed.ok ? [] : parsed.problems.map(({ path }) => path)).toEqual(paths)
  })
})
