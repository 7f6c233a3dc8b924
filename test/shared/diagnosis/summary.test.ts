import { describe, expect, it } from 'vitest'
import { withDiagnosis } from '../../../src/shared/diagnosis/diagnose.ts'
import { inScenario, writeSteps } from '../../../src/shared/results/more-steps.ts'
import type { Run } from '../../../src/shared/results/run.ts'
import { summaryOfDeadRun } from '../../../src/shared/results/scenarios/scenarios-state.ts'
import { parseSummary } from '../../../src/shared/result-files/summary-schema.ts'
import type { Point, StepPoint, Summary } from '../../../src/shared/results/summary.ts'
import { viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { specOf } from '../../contract/fixtures.ts'
import { measuredPoints, repeated } from '../../support/measured-points.ts'

const spec = specOf({
  load: {
    stages: [
      { users: 10, duration: '0s' },
      { users: 50, duration: '20s' },
    ],
  },
})
const run = { id: 'run', taskId: 'task', taskName: 'shop', spec, startedAt: 0 } as Run
const [point] = measuredPoints(1, 0) as [Point]
const step = (ms: number): StepPoint => ({ ...point, p50: ms, p95: ms, serviceP99: ms, heat: [] })

/** A run that gets slow after 10 of 20 seconds. */
function summaryOf(change: (ms: number) => Partial<Point>): Summary {
  const points = repeated([point], 0, 20).map((one, i) => ({ ...one, ...change(i < 10 ? 50 : 900) }))
  const summary = summaryOfDeadRun(run, null, points, taskLoad(spec).load)
  return { ...summary, run: { ...summary.run, durationMs: 20_000 } }
}

describe('the diagnosis of a summary', () => {
  const summary = summaryOf((ms) => ({ p50: ms, serviceP50: ms, heat: [] }))

  it('is over the planned virtual users, and changes nothing else', () => {
    const { diagnosis, ...rest } = withDiagnosis(summary, spec)
    expect(diagnosis?.curve).toMatchObject({ unit: 'users', knee: { load: 31, atMs: 11_000 } })
    expect(rest).toEqual(summary)
  })

  it('is in the view of a stored run, and is checked in a result file', () => {
    const stored = parseSummary(JSON.stringify(withDiagnosis(summary, spec)), 'result.json')
    expect(viewOfEnded(run, stored).diagnosis?.findings).toMatchObject([{ rule: 'unknown' }])
    expect(() => parseSummary(JSON.stringify({ ...stored, diagnosis: { findings: 1 } }), 'result.json')).toThrow(
      /findings/,
    )
  })

  it('follows a change of the users during the run', () => {
    const events: Summary['events'] = [{ kind: 'users-changed', atMs: 10_000, detail: { from: 30, to: 90 } }]
    const { diagnosis } = withDiagnosis({ ...summary, events }, specOf({ load: { connections: 30, duration: '20s' } }))
    expect(diagnosis?.curve).toMatchObject({ levels: [{ load: 30 }, { load: 90 }], knee: { load: 90 } })
  })

  it('ignores the seconds after a stop', () => {
    const stopped: Summary = { ...summary, events: [{ kind: 'stop-requested', atMs: 10_500, detail: {} }] }
    expect(withDiagnosis(stopped, spec).diagnosis?.findings).toEqual([])
  })

  it('is over the rate if that of a scenario rose too, and that scenario got slow', () => {
    const whole = summaryOf((ms) => ({ steps: [step(5), step(ms)] }))
    const points = whole.points.map((one, i) => ({
      ...one,
      steps: [one.steps![0]!, { ...one.steps![1]!, planned: 5 * (i + 1) }],
    }))
    const unitWith = (model: 'open' | 'closed'): string | undefined => {
      const scenarios = [
        { ...summary, name: 'people' },
        { ...summary, name: 'api', run: { ...summary.run, model } },
      ]
      return withDiagnosis({ ...whole, points, scenarios }, spec).diagnosis?.curve?.unit
    }
    expect([unitWith('open'), unitWith('closed')]).toEqual(['req/s', 'users'])
  })

  it('names a step with its scenario', () => {
    const whole = summaryOf((ms) => ({
      steps: [step(5), step(ms)],
      moreSteps: inScenario(writeSteps([step(5), step(ms)]), 1),
    }))
    const steps = ['cart', 'pay'].map((name) => ({ ...summary.steps[0]!, name }))
    const scenarios = [
      { ...summary, name: 'browse' },
      { ...summary, name: 'buy', steps },
    ]
    expect(withDiagnosis({ ...whole, scenarios }, spec).diagnosis?.findings[0]?.text).toContain('first in "buy › pay"')
  })
})
