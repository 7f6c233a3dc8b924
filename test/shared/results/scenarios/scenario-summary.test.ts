import { describe, expect, it } from 'vitest'
import { BUNDLE_SCHEMA, parseRunBundle } from '../../../../src/shared/result-files/run-bundle.ts'
import { endedRun, newRun, viewOfEnded } from '../../../../src/shared/results/views/run-view.ts'
import { summaryOfDeadRun } from '../../../../src/shared/results/scenarios/scenarios-state.ts'
import { parseSummary } from '../../../../src/shared/result-files/summary-schema.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import { times } from '../../samples.ts'
import { ScenarioRun, steady } from '../../scenario-run.ts'
import { endingText } from '../ending-text.ts'

const load = { rate: 100, duration: '10s' }
const summaryOf = (cases: ConstructorParameters<typeof ScenarioRun>[0], thresholds: string[] = []) =>
  new ScenarioRun(cases, thresholds).until(10).end()

describe('the summary of a run with scenarios', () => {
  it('contains the totals, and the result of each scenario', () => {
    const summary = summaryOf(
      {
        browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
        buy: { load: { rate: 10, duration: '10s' }, each: steady(10, 500) },
      },
      ['errors<1%'],
    )
    expect(summary).toMatchObject({
      status: 'finished',
      verdict: 'passed',
      reason: 'All 2 thresholds are met.',
      imbalance: null,
      ledger: { planned: 1100, started: 1100, completed: 1100, lost: 0 },
      rate: { target: 110, achieved: 110 },
      responseTime: { p50: 10, max: 500 },
      steps: [
        { name: 'browse', requests: 1000 },
        { name: 'buy', requests: 100 },
      ],
      thresholds: [{ expression: 'errors<1%' }],
      nodes: [{ id: 'a', name: 'desk', share: 1, started: 1100 }],
      scenarios: [
        { name: 'browse', verdict: 'passed', ledger: { planned: 1000 }, thresholds: [{ expression: 'p99<20ms' }] },
        { name: 'buy', verdict: 'no-thresholds', ledger: { planned: 100 }, responseTime: { p50: 500 } },
      ],
    })
    expect(summary.points).toHaveLength(10)
    expect(parseSummary(JSON.stringify(summary), 'run.json')).toEqual(JSON.parse(JSON.stringify(summary)))
  })

  it('fails if a threshold of a scenario fails, and names the scenario', () => {
    const summary = summaryOf(
      {
        browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
        buy: { load: { rate: 10, duration: '10s' }, thresholds: ['p95<100ms'], each: steady(10, 500) },
      },
      ['p50<20ms'],
    )
    expect(summary).toMatchObject({
      verdict: 'failed',
      reason: 'buy: p95 was 500 ms, the threshold is buy: p95<100ms.',
    })
  })

  it('is not trustworthy if that holds for a scenario, unless another one fails', () => {
    const lost = { load, thresholds: ['p99<20ms'], each: (s: number) => (s < 5 ? steady(100, 10)() : null) }
    const many = { load: { rate: 10_000, duration: '10s' }, each: steady(10_000, 10) }
    expect(summaryOf({ many, lost })).toMatchObject({
      verdict: 'not-trustworthy',
      reason: 'lost: Not trustworthy: 50% of the load, 500 iterations, is missing.',
    })
    expect(summaryOf({ many: { ...many, thresholds: ['p99<5ms'] }, lost })).toMatchObject({
      verdict: 'failed',
      reason: 'many: p99 was 10.0 ms, the threshold is many: p99<5ms.',
    })
  })

  it('reports a scenario without any response, although the others have thresholds that are met', () => {
    const refused = { kind: 'refused' as const, status: 0, message: 'connect ECONNREFUSED', count: 10 }
    const summary = summaryOf({
      browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
      buy: {
        load: { rate: 10, duration: '10s' },
        thresholds: ['p99<20ms'],
        each: () => ({ response: times(10, 1000), errors: [refused], statuses: {}, checks: [] }),
      },
    })
    expect(summary).toMatchObject({
      verdict: 'failed',
      reason: 'buy: None of the 100 requests got a response: connect ECONNREFUSED. Is the server running?',
    })
  })

  it('does not mention a stop of all scenarios that had not ended', () => {
    const browse = { load, stopAtMs: 8000, each: (s: number) => (s < 8 ? steady(100, 10)() : null) }
    const each = (s: number) => (s < 4 ? steady(100, 10)() : null)
    const buy = { load: { rate: 100, duration: '4s' }, endedAtMs: 4010, each }
    expect(endingText(summaryOf({ browse, buy }))).not.toContain('stopped')
  })

  it('mentions a scenario that was stopped, and fails if one could not be executed', () => {
    const browse = { load, thresholds: ['p99<20ms'], each: steady(100, 10) }
    const stopped = { load, stopAtMs: 4000, each: (s: number) => (s < 4 ? steady(100, 10)() : null) }
    expect(endingText(summaryOf({ browse, buy: stopped }))).toBe(
      'The threshold browse: p99<20ms is met. buy: The run was stopped at 00:04, before its planned end.',
    )
    expect(summaryOf({ browse, buy: { load, failure: 'users.csv is missing.', each: () => null } })).toMatchObject({
      status: 'failed',
      reason: 'The run could not be executed: buy: users.csv is missing.',
      ledger: { completed: 1000 },
    })
  })

  it('can be exported with its task and opened again', () => {
    const request = { url: 'http://127.0.0.1:8080/' }
    const task = requireTaskSpec({ name: 'shop', scenarios: { browse: { load, request }, buy: { load, request } } })
    const summary = summaryOf({ browse: { load, each: steady(100, 10) }, buy: { load, each: steady(100, 20) } })
    const run = endedRun(newRun({ id: 'T1', spec: task }, 'R1', 0), summary)
    const read = parseRunBundle(JSON.stringify({ schema: BUNDLE_SCHEMA, run, summary }))
    expect(read.run.spec).toEqual(task)
    expect(read.summary.scenarios).toMatchObject([{ name: 'browse' }, { name: 'buy', responseTime: { p50: 20 } }])
    const damaged = { ...summary, scenarios: [{ name: 'browse' }] }
    expect(() => parseRunBundle(JSON.stringify({ schema: BUNDLE_SCHEMA, run, summary: damaged }))).toThrow(
      'This file does not contain a Stampede run.',
    )
  })

  it('opens again if its task has a threshold or a header that a run now refuses', () => {
    const request = { url: 'http://127.0.0.1:8080/' }
    const steps = [{ request, extract: { id: '$.id' } }]
    const valid = requireTaskSpec({
      name: 'shop',
      scenarios: { browse: { load, steps }, buy: { load, steps } },
      transport: { follow: true },
    })
    const spec = { ...valid, thresholds: ['requests{status:302} < 1'], headers: { 'x-id': '{{step.id}}' } }
    expect(() => requireTaskSpec(spec)).toThrow('more')
    const summary = summaryOf({ browse: { load, each: steady(100, 10) }, buy: { load, each: steady(100, 20) } })
    const run = endedRun(newRun({ id: 'T1', spec }, 'R1', 0), summary)
    expect(parseRunBundle(JSON.stringify({ schema: BUNDLE_SCHEMA, run, summary })).run.spec).toEqual(spec)
  })

  it('becomes the view of the ended run with a view of each scenario', () => {
    const run = new ScenarioRun({
      browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
      buy: { load: { rate: 10, duration: '10s' }, each: steady(10, 500) },
    }).until(10)
    const view = viewOfEnded(run.run, run.end())
    expect(view).toMatchObject({
      plan: [
        [0, 110],
        [10_000, 110],
      ],
      plannedMs: 10_000,
      totals: { completed: 1100 },
      steps: [{ name: 'browse' }, { name: 'buy' }],
      scenarios: [
        {
          name: 'browse',
          status: 'finished',
          tone: 'ok',
          totals: { completed: 1000 },
          plan: [
            [0, 100],
            [10_000, 100],
          ],
        },
        { name: 'buy', status: 'finished', tone: 'plain', totals: { completed: 100 }, steps: [] },
      ],
    })
  })
})

describe('summaryOfDeadRun', () => {
  it('contains everything that was saved of each scenario', () => {
    const run = new ScenarioRun({
      browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
      buy: { load: { rate: 10, duration: '10s' }, each: steady(10, 500) },
    }).until(4)
    const { load: fallback } = taskLoad(run.run.spec)
    const saved = JSON.parse(
      JSON.stringify({
        ...run.states[0]!.state,
        run: run.run,
        aggregate: run.results.save().toJSON(),
        scenarios: run.states.map(({ name, state, aggregate }) => ({
          name,
          state: { ...state, aggregate: aggregate.serialize() },
        })),
      }),
    )
    expect(summaryOfDeadRun(run.run, saved, run.points, fallback)).toMatchObject({
      status: 'aborted',
      run: { id: 'R1', durationMs: 4000 },
      ledger: { started: 440, completed: 440 },
      responseTime: { p50: 10, max: 500 },
      scenarios: [
        { name: 'browse', status: 'aborted', ledger: { completed: 400 } },
        { name: 'buy', ledger: { completed: 40 } },
      ],
    })
    expect(summaryOfDeadRun(run.run, null, [], fallback)).toMatchObject({
      status: 'aborted',
      ledger: { completed: 0 },
      scenarios: [{ name: 'browse' }, { name: 'buy' }],
    })
  })
})
