import { expect, test } from 'vitest'
import { ref, shallowRef } from 'vue'
import { createRunCharts } from '../../../src/renderer/src/charts/run-charts.ts'
import { joinedLoad } from '../../../src/shared/task/lists/joined-load.ts'
import { plannedNow, ratePlan, sliderScale } from '../../../src/renderer/src/run/rates/rate-plan.ts'
import { runState } from '../../../src/renderer/src/labels/run-state.ts'
import { beginsAt, usersOf, viewOfScenario } from '../../../src/renderer/src/labels/scenario-view.ts'
import { SCENARIO_SPEC, withScenarioPoints, withScenarios } from '../scenario-scenes.ts'
import { points, runView } from '../synthetic-run.ts'

const view = withScenarios(runView(1_000_000))
const [browse, buy, later, support] = view.scenarios!

test('shows a scenario like a run of its own', () => {
  const shown = viewOfScenario(view, buy!)
  expect(shown.run).toMatchObject({ id: 'r1', status: 'running', endedAt: null })
  expect(shown.run.spec.steps).toHaveLength(3)
  expect(shown.recent).toBe(buy!.recent)
  expect(shown.scenarios).toBeUndefined()
  expect(viewOfScenario(view, { ...buy!, status: 'finished', elapsedMs: 60_000 }).run.endedAt).toBe(
    view.run.startedAt + 60_000,
  )
})

test('a scenario that has ended has its own verdict, not that of the whole run', () => {
  const ending = { outcome: 'failed', cause: 'threshold-failed', warnings: [] }
  const failed = { ...view, run: { ...view.run, status: 'finished', verdict: 'failed', ending, endedAt: 1 } }
  const labelOf = (whole, outcome) =>
    runState(viewOfScenario(whole, { ...buy!, status: 'finished', ending: { ...ending, outcome } }).run).key
  expect(labelOf(failed, 'passed')).toBe('outcome.passed')
  expect(labelOf(failed, 'no-response')).toBe('outcome.no-response')
  expect(labelOf(view, 'failed')).toBe('outcome.failed')
  expect(viewOfScenario(view, buy!).run.verdict).toBeNull()
})

test('shows when a scenario that starts later begins', () => {
  expect(beginsAt(later!)).toBe(240_000)
  expect(beginsAt({ ...later!, elapsedMs: 240_000 })).toBeNull()
  expect([browse, support].map((scenario) => beginsAt(scenario!))).toEqual([null, null])
})

test('the charts of a scenario have its own target rate and its own totals for the zoomed range', () => {
  const charts = createRunCharts(shallowRef(withScenarioPoints(points(192))), ref(view))
  charts.step.value = 1
  charts.zoom.value = { fromMs: 50_000, toMs: 60_000 }
  expect(charts.inView.value.map(({ target }) => target)).toEqual(Array.from({ length: 10 }, () => 1600))
  expect(charts.stretch.value).toMatchObject({ targetRate: 1600, completed: expect.closeTo(16_000, -3) })
})

test('a slider leaves room to double the rate, in round numbers', () => {
  expect([0.5, 20, 45, 200, 12_000].map((rate) => sliderScale(rate).max)).toEqual([2, 40, 100, 400, 30_000])
  for (const rate of [0.5, 7, 45, 999, 12_000, 1e6]) {
    const { max, step } = sliderScale(rate)
    expect(max).toBeGreaterThanOrEqual(2 * rate)
    expect(max / step).toBeLessThanOrEqual(1000)
  }
})

test('adds up the loads of scenarios at the same time', () => {
  const at = (load: object) => ({ load, request: SCENARIO_SPEC.request })
  const sum = (...loads: object[]) =>
    joinedLoad({
      ...SCENARIO_SPEC,
      scenarios: Object.fromEntries(loads.map((load, i) => [`s${i}`, at(load)])),
    } as never)
  expect(sum({ rate: 20, duration: '10s' }, { rate: 50, duration: '30s' })).toEqual({
    rate: 70,
    users: 0,
    durationMs: 30_000,
  })
  expect(sum({ rate: 20, duration: '10s' }, { connections: 5, requests: 100 })).toEqual({
    rate: 20,
    users: 5,
    durationMs: null,
  })
  expect(
    sum(
      { stages: [{ duration: '10s', target: 100 }] },
      {
        stages: [
          { duration: '0s', target: 80 },
          { duration: '10s', target: 0 },
        ],
      },
    ),
  ).toMatchObject({ rate: 100 })
})

test('the rate of a run in which only some scenarios have one is their sum', () => {
  const mixed = { ...view, plan: [] }
  expect(plannedNow(mixed)).toBe(11_760)
  expect(plannedNow({ ...mixed, elapsedMs: 250_000 })).toBe(11_800)
  expect(ratePlan({ plan: [], scenarios: [support!] })).toEqual([])
  expect(usersOf(mixed)).toBe(25)
})

test('marks only the events of the selected scenario and of the whole run', () => {
  const event = (scenario?: string) => ({
    atMs: 1000,
    kind: 'rate-changed' as const,
    detail: { to: 5, ...(scenario && { scenario }) },
  })
  const charts = createRunCharts(
    shallowRef(points(10)),
    ref({ ...view, events: [event(), event('browse'), event('buy')] }),
  )
  expect(charts.flags.value.map(({ number }) => number)).toEqual([1, 2, 3])
  charts.step.value = 1
  expect(charts.flags.value.map(({ number }) => number)).toEqual([1, 3])
})
