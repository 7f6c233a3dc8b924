import { expect, it } from 'vitest'
import { searchPlan } from '../../../../src/shared/task/running/search-plan.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { groupsAtOnce } from '../../../../src/shared/task/load/scenario-order.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { giversFirst, giversOf } from '../../../../src/shared/task/steps/with-others.ts'
import { planText } from '../../../../src/shared/task/variants/plan-text.ts'
import { profileLoads } from '../../../../src/shared/task/variants/profiles.ts'
import { english } from '../../../../src/shared/messages/message.ts'

const timed = (after?: unknown, more = {}) => ({ load: { rate: 5, duration: '1m', after, ...more } })
const written = (scenarios: object) => ({ name: 't', request: { url: 'http://shop.test/' }, scenarios })
const task = (scenarios: object) => requireTaskSpec(written(scenarios))
const ROW = { c: timed('b', { startAfter: '10s' }), b: timed('a'), a: timed() }

it.each([
  [{ a: timed(), b: timed('c') }, 'There is no scenario "c".'],
  [{ a: timed(), b: timed('30s') }, 'For a time, use startAfter.'],
  [{ a: timed(), b: timed('b') }, 'would wait for its own end'],
  [{ b: timed('a'), a: timed(['b']) }, 'would wait for its own end'],
  [{ a: timed(), b: timed([]) }, 'is not the name of a scenario'],
])('refuses %j', (scenarios, text) => {
  const { problems = [] } = parseTaskSpec(written(scenarios)) as { problems?: object[] }
  expect(problems[0]).toMatchObject({ path: 'scenarios.b.load.after' })
  expect(JSON.stringify(problems[0]).replaceAll('\\', '')).toContain(text)
})

it('waits for what a disabled scenario would have waited for', () => {
  const afters = (off: string[]) => {
    const scenarios = Object.entries(ROW).map(([name, one]) => [name, { ...one, disabled: off.includes(name) }])
    return enabledSpec(task(Object.fromEntries(scenarios))).scenarios!['c']!.load.after
  }
  expect([afters([]), afters(['b']), afters(['a', 'b'])]).toEqual([['b'], ['a'], undefined])
})

it('describes the order before the run, with the whole length only if that is known', () => {
  const [title, ...lines] = planText(task(ROW)).map(english)
  expect([title, lines[0]]).toEqual([
    expect.stringContaining('3m10s'),
    expect.stringContaining('after the end of b, wait 10s'),
  ])
  expect(planText(task({ ...ROW, a: { load: { users: 2, iterations: 8 } } })).map(english)[0]).not.toMatch(/\d/)
})

it('tries scenarios in their order', () => {
  const scenarios = workloadsIn(task({ ...ROW, other: timed() }))
  expect(giversFirst(scenarios).map(({ name }) => name)).toEqual(['a', 'b', 'c', 'other'])
  expect(giversOf(scenarios, 'c').map(({ name }) => name)).toEqual(['t: a', 't: b'])
})

it('does not add up the loads of scenarios that follow each other', () => {
  const groups = groupsAtOnce(workloadsIn(task({ a: timed(), b: timed(), c: timed(['a', 'b']) })))
  expect(groups.map((group) => group.map(({ name }) => name))).toEqual([['a', 'b'], ['c']])
})

it.each(['smoke', 'stress', 'soak'] as const)('keeps the order in a %s test', (name) => {
  const workloads = workloadsIn(task(ROW)).map(({ spec: { load } }) => ({ load, visitMs: 1 }))
  const loads = profileLoads(workloads, { name, scale: 1, durationMs: null })
  expect(loads.map(({ after, startAfter }) => [after, startAfter])).toEqual([
    [['b'], '10s'],
    [['a'], undefined],
    [undefined, undefined],
  ])
})

it('runs all scenarios together in a capacity search', () => {
  expect(JSON.stringify(searchPlan(task(ROW), 'rate').spec)).not.toMatch(/after/i)
})
