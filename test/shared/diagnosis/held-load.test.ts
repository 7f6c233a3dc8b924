import { describe, expect, it } from 'vitest'
import { diagnosisRows } from '../../../src/main/cli/output/target-rows.ts'
import { withDiagnosis } from '../../../src/shared/diagnosis/diagnose.ts'
import { timesOf } from '../../../src/shared/results/counting/totals/open-second.ts'
import { summaryOfDeadRun } from '../../../src/shared/results/scenarios/scenarios-state.ts'
import { markdownOf } from '../../../src/main/report/markdown.ts'
import { heatOf } from '../../../src/shared/results/heat.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import { inScenario, writeSteps } from '../../../src/shared/results/more-steps.ts'
import type { Run } from '../../../src/shared/results/run.ts'
import { parseSummary } from '../../../src/shared/result-files/summary-schema.ts'
import type { Point, Summary } from '../../../src/shared/results/summary.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { specOf } from '../../contract/fixtures.ts'
import { measuredPoints, repeated } from '../../support/measured-points.ts'
import { randomOf } from '../../main/node/virtual-time.ts'

const SECONDS = 280
const histogram = new Histogram()

function responses(count: number, ms: number | (() => number), failed = 0) {
  histogram.clear()
  for (let i = 0; i < count; i++) histogram.record(1000 * (typeof ms === 'number' ? ms : ms()))
  return { completed: count, failed, ...timesOf(histogram, histogram, histogram), heat: heatOf(histogram) }
}

const goal = (expression: string, ok = false) => ({ expression, ok, value: 1, unit: 'ms', failingSinceMs: null })

/** A ramp to 70, one more every four seconds. */
function ramp(
  thresholds: object[],
  secondAt: (load: number, second: number) => Partial<Point>,
  change: (summary: Summary) => object = () => ({}),
  of: 'users' | 'target' = 'users',
): Summary {
  const spec = specOf({ load: { stages: [{ [of]: 70, duration: `${SECONDS}s` }] } })
  const points = repeated(measuredPoints(1, 0), 0, SECONDS).map((point, i) => {
    const load = Math.round((i + 0.5) / 4)
    return { ...point, target: load, ...secondAt(load, i) }
  })
  const run = { id: 'run', taskId: 'task', taskName: 'shop', spec, startedAt: 0 } as Run
  const dead = summaryOfDeadRun(run, null, points, taskLoad(spec).load)
  const summary = {
    ...dead,
    verdict: 'failed',
    thresholds,
    run: { ...dead.run, durationMs: SECONDS * 1000 },
  } as Summary
  return withDiagnosis({ ...summary, ...change(summary) }, spec)
}

const heldIn = (...args: Parameters<typeof ramp>) => ramp(...args).diagnosis?.held
const slowFrom = (limit: number) => (load: number) => responses(5, load >= limit ? 900 : 100)
const withSave = ({ steps: [step] }: Summary) => ({
  steps: [
    { ...step, name: 'list' },
    { ...step, name: 'Save', transaction: true },
  ],
})

describe('the load up to which the thresholds held', () => {
  it('is where they stay missed, not the knee or a passing peak', () => {
    const summary = ramp([goal('p95<800ms'), goal('checks>99%', true)], (users) =>
      responses(5, users === 22 || users >= 36 ? 850 : users >= 13 ? 770 : 100),
    )
    const text = 'The thresholds held up to 35 users. From 36 users'
    expect(parseSummary(JSON.stringify(summary), 'result.json').diagnosis).toMatchObject({
      curve: { knee: { load: 13 } },
      held: { load: 35, missed: { load: 36, expression: 'p95<800ms' }, notJudged: [{ expression: 'checks>99%' }] },
    })
    expect(diagnosisRows(summary.diagnosis, 'en', (_, line) => line).join()).toContain(text)
    expect(markdownOf(summary, null, 'en')).toContain(text)
  })

  it('is unknown if a missed threshold has no response at any load', () => {
    const thresholds = [goal('p95<800ms', true), goal('Save: errors<1%')]
    expect(heldIn(thresholds, slowFrom(Infinity), withSave)).toBeUndefined()
  })

  it('is no higher than the rate that the target handled', () => {
    const backlog = (rate: number) => responses(Math.min(rate, 40), rate > 40 ? 100 * (rate - 38) : 100)
    expect(heldIn([goal('p95<10s', true)], backlog, undefined, 'target')).toMatchObject({ load: 40, missed: null })
  })

  it.each([1, 2, 3, 4, 5])('is within 15 percent with three scattered responses per second (seed %i)', (seed) => {
    const random = randomOf(seed)
    // Exponential times, whose true p95 reaches 1 s at 40 users.
    const held = heldIn([goal('p95<1s')], (users) =>
      responses(3, () => -334 * (users / 40) ** 3 * Math.log(1 - random())),
    )
    expect(Math.abs(held!.load! - 40)).toBeLessThanOrEqual(6)
  })

  it.each(['mean<500ms', 'max<500ms', 'p50<500ms'])('is found for %s on a ramp of a rate', (expression) => {
    expect(heldIn([goal(expression)], slowFrom(50), undefined, 'target')?.load).toBe(49)
  })

  it('is that of the first goal to be missed, also if the whole run meets it', () => {
    const held = heldIn([goal('p95<500ms', true), goal('errors<5%', true)], (users) =>
      responses(5, users >= 69 ? 900 : 100, users >= 66 ? 1 : 0),
    )
    expect(held).toMatchObject({ load: 65, missed: { expression: 'errors<5%' } })
  })

  it.each(['Save', 'each transaction'])('follows a rare transaction with a goal for %s, also in a scenario', (name) => {
    const goals = [goal(`${name}: p95<500ms`)]
    const steps = (users: number, i: number) => [
      responses(5, 900),
      responses(Number(i % 8 === 0), users > 40 ? 900 : 100),
    ]
    const missed = { load: 42, expression: 'Save: p95<500ms' }
    expect(heldIn(goals, (users, i) => ({ steps: steps(users, i) }), withSave)).toMatchObject({ load: 40, missed })
    const held = heldIn(
      [],
      (users, i) => ({ moreSteps: inScenario(writeSteps(steps(users, i)), 1) }),
      (one) => ({
        scenarios: [
          { ...one, name: 'read' },
          { ...one, ...withSave(one), name: 'write', thresholds: goals },
        ],
      }),
    )
    expect(held).toMatchObject({ load: 40, missed: { ...missed, scenario: 'write' } })
  })

  it('is no limit if only the last response was slow, and null if all were', () => {
    const held = heldIn([goal('p95<500ms', true)], (_, i) => responses(1, i === SECONDS - 1 ? 900 : 100))
    expect(held).toMatchObject({ load: 70, missed: null })
    expect(heldIn([goal('p95<500ms')], slowFrom(0))).toMatchObject({ load: null, missed: { load: 1 } })
  })

  it('is not named after a passing outage', () => {
    expect(heldIn([goal('errors<1%')], (users) => responses(20, 100, users === 30 ? 20 : 0))).toBeUndefined()
  })

  it('is no limit if the generator was slow', () => {
    const held = heldIn([goal('p95<500ms')], (users) => ({ ...slowFrom(50)(users), loopLagMs: users >= 50 ? 800 : 1 }))
    expect(held).toMatchObject({ load: 49, missed: null })
  })

  it('is rough if a visit takes longer than the ramp stayed near it', () => {
    const metrics = [{ name: 'iteration_duration', type: 'trend', p50: 120_000 }]
    expect(heldIn([goal('p95<500ms')], slowFrom(50), () => ({ metrics }))?.rough).toBe(true)
  })
})

it('the curve of long visits counts requests, and has no level without throughput', () => {
  let due = 0
  const { diagnosis } = ramp(
    [],
    (users) => {
      // Each user sends a request every ten seconds, and no visit ends.
      const step = responses(-Math.floor(due) + Math.floor((due += users / 10)), 100)
      return { ...step, completed: 0, inFlight: users, steps: [step] }
    },
    withSave,
  )
  expect(diagnosis?.curve?.counts).toBe('requests')
  for (const { load, throughput } of diagnosis!.curve!.levels) expect(throughput / (load / 10)).toBeCloseTo(1, 0)
})
