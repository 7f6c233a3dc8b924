import { expect, test } from 'vitest'
import { upgradeSummary } from '../../../src/shared/upgrade/run.ts'
import { compareWithBaseline, whyNotCompared } from '../../../src/shared/compare/baseline.ts'
import { compareRuns, type ComparableRun } from '../../../src/shared/compare/compare.ts'
import type { RunEvent, Summary } from '../../../src/shared/results/summary.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { specOf } from '../../contract/fixtures.ts'
import { runOfSteps, stepsOf } from './simulated-steps.ts'

const [FAST, SLOW] = [20, 200].map((medianMs) => runOfSteps(stepsOf(1, { medianMs }), medianMs, 60)) as [
  Summary,
  Summary,
]

/** @param corners seconds and users in turn. */
function users(summary: Summary, ...corners: number[]): ComparableRun {
  const plan = corners.flatMap((second, i): [number, number][] => (i % 2 ? [] : [[second * 1000, corners[i + 1]!]]))
  const run = { ...summary.run, model: 'closed' as const, users: Math.max(...plan.map(([, count]) => count)), plan }
  return { summary: { ...summary, run, rate: { ...summary.rate, target: null } }, spec: null }
}

function changed(
  { summary, spec }: ComparableRun,
  run: Partial<Summary['run']>,
  events: RunEvent[] = [],
): ComparableRun {
  return { summary: { ...summary, run: { ...summary.run, ...run }, events }, spec }
}

const STEADY = users(FAST, 0, 20, 60, 20)
const reason = (run: ComparableRun, base = STEADY): string | undefined => whyNotCompared(base, run)?.key

test('a ramp to 70 users has no changes against a baseline of 20 users, only the reason', () => {
  const comparison = compareWithBaseline(STEADY, users(SLOW, 0, 0, 60, 70))
  expect(comparison).toMatchObject({ verdict: 'not-comparable', comparable: false })
  expect(comparison.warnings).toMatchObject([{ key: 'compare.users', params: { one: '20', other: '70' } }])
  expect(new Set(comparison.metrics.flatMap(({ figures }) => figures.map(({ change }) => change)))).toEqual(
    new Set([null]),
  )
})

test('the same load is compared, also if it lasts longer or begins with a short ramp', () => {
  expect(compareWithBaseline(STEADY, users(SLOW, 0, 20, 60, 20)).verdict).toBe('worse')
  expect(reason(changed(users(SLOW, 0, 20, 600, 20), { durationMs: 600_000 }))).toBeUndefined()
  expect(reason(users(SLOW, 0, 0, 5, 20, 60, 20))).toBeUndefined()
})

test('users whom the maximum rate of a machine has held back are another load', () => {
  const { summary } = STEADY
  const ending = { ...summary.ending, warnings: [{ kind: 'users-held-back', text: '' }] }
  const held = { summary: { ...summary, ending }, spec: null }
  expect([reason(held), reason(STEADY, held), reason(held, held)]).toEqual([
    'compare.heldBack',
    'compare.heldBack',
    undefined,
  ])
})

test('other stages with the same peak are another load, which an explicit comparison still rates', () => {
  const ramp = users(SLOW, 0, 0, 60, 20)
  expect(reason(ramp)).toBe('compare.stages')
  expect(compareRuns([STEADY, ramp])).toMatchObject({ verdict: 'worse', warnings: [{ key: 'compare.stages' }] })
  expect(reason(changed(ramp, { durationMs: 30_000 }), ramp)).toBe('compare.stages')
})

test('a profile, and a change during the run, are another load', () => {
  expect(reason(changed(STEADY, { profile: 'soak' }))).toBe('compare.profiles')
  const event: RunEvent = { atMs: 55_000, kind: 'users-changed', detail: { from: 20, to: 10 } }
  expect(reason(changed(STEADY, {}, [event]))).toBe('compare.changed')
})

test('the stages of each scenario must be the same', () => {
  const whole = (writing: ComparableRun): ComparableRun => {
    const scenarios = [
      { ...STEADY.summary, name: 'browsing' },
      { ...writing.summary, name: 'writing' },
    ]
    return changed({ summary: { ...STEADY.summary, scenarios }, spec: null }, { plan: undefined, users: 40 })
  }
  expect(reason(whole(STEADY), whole(STEADY))).toBeUndefined()
  expect(whyNotCompared(whole(STEADY), whole(users(FAST, 0, 0, 60, 20)))).toMatchObject({ params: { name: 'writing' } })
})

test('the load of an older run is taken from its task, and counts as the same if that is unknown', () => {
  const older = (fields: Partial<TaskSpec>): ComparableRun => ({
    summary: upgradeSummary(changed(STEADY, { plan: undefined }).summary, specOf(fields)),
    spec: specOf(fields),
  })
  const load = { connections: 20, duration: '1m' }
  expect(reason(older({ load }))).toBeUndefined()
  expect(reason(older({ load: { stages: [{ users: 20, duration: '1m' }] } }))).toBe('compare.stages')
  expect(reason(older({ load, pacing: '5s' }), older({ load }))).toBe('compare.pacing')
  expect(reason(changed(users(FAST, 0, 0, 60, 20), { plan: undefined }))).toBeUndefined()
})
