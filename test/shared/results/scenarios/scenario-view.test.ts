import { describe, expect, it } from 'vitest'
import { planOf } from '../../../../src/shared/results/views/shown-plan.ts'
import { viewOfScenarios } from '../../../../src/shared/results/scenarios/scenario-view.ts'
import { judgeLive, metricsOf } from '../../../../src/shared/results/verdict/summarize.ts'
import { ScenarioRun, steady } from '../../scenario-run.ts'

const load = { rate: 100, duration: '10s' }

/** The views of the scenario runs, as the master creates them. */
const viewsOf = ({ states, points }: ScenarioRun, more: Record<string, object> = {}) =>
  states.map(({ name, state, aggregate }) => ({
    name,
    view: {
      run: { ...state.run, status: 'running' as const },
      ...planOf(state.load),
      elapsedMs: points.length * 1000 + 500,
      lane: { lane: 'http1', reason: '' },
      ...judgeLive(aggregate, { nodes: state.nodes, events: [] }, 0),
      thresholds: aggregate.figures.thresholds(),
      totals: aggregate.figures.totals(),
      recent: aggregate.figures.recent(),
      errors: [],
      statusCodes: {},
      checks: [],
      steps: [],
      ...metricsOf(aggregate.figures),
      pending: null,
      events: [],
      nodes: [{ id: 'a', name: 'desk', share: 0.5, phase: 'run' as const, lostAtMs: null }],
      deficitPerSecond: 2,
      ...more[name],
    },
  }))

describe('viewOfScenarios', () => {
  it('shows the totals of all scenarios, and each scenario', () => {
    const run = new ScenarioRun({
      browse: { load, thresholds: ['p99<20ms'], each: steady(100, 10) },
      buy: { load: { rate: 10, duration: '10s' }, thresholds: ['p99<1s'], each: steady(10, 500) },
    }).until(3)
    expect(viewOfScenarios(run.run, run.results, viewsOf(run), [])).toMatchObject({
      sentence: { key: 'live.passing', params: { n: 2 } },
      tone: 'ok',
      elapsedMs: 3500,
      recent: { targetRate: 110, achievedRate: 110, p50: 10, max: 500 },
      totals: { completed: 330 },
      nodes: [{ id: 'a', share: 0.5, phase: 'run' }],
      deficitPerSecond: 4,
      scenarios: [
        { name: 'browse', status: 'running', totals: { completed: 300 } },
        { name: 'buy', status: 'running', totals: { completed: 30 } },
      ],
    })
  })

  it('names the scenario whose threshold fails', () => {
    const run = new ScenarioRun(
      {
        browse: { load, each: steady(100, 10) },
        buy: { load: { rate: 10, duration: '10s' }, thresholds: ['p99<100ms'], each: steady(10, 500) },
      },
      ['p50<20ms'],
    ).until(3)
    const view = viewOfScenarios(run.run, run.results, viewsOf(run), [])
    expect(view).toMatchObject({
      tone: 'bad',
      sentence: { text: expect.stringMatching(/^buy: p99<100ms has not been met/) },
    })
  })

  it('names no time for a threshold that failed only when its scenario ended', () => {
    const run = new ScenarioRun({
      browse: { load, each: steady(100, 10) },
      buy: { load: { rate: 10, duration: '3s' }, thresholds: ['requests>1000'], each: steady(10, 5) },
    }).until(3)
    run.states[1]!.aggregate.end(3000)
    expect(viewOfScenarios(run.run, run.results, viewsOf(run), [])).toMatchObject({
      tone: 'bad',
      sentence: { text: 'buy: The number of requests was 30, the threshold is buy: requests>1000.' },
    })
  })

  it('joins the commands that the scenarios have not confirmed yet', () => {
    const run = new ScenarioRun({
      browse: { load, each: steady(100, 10) },
      buy: { load: { rate: 10, duration: '10s' }, each: steady(10, 500) },
    }).until(3)
    const pending = { order: 'rate', waitingFor: ['desk'], of: 2, toRate: 200 }
    expect(viewOfScenarios(run.run, run.results, viewsOf(run, { browse: { pending } }), []).pending).toEqual({
      ...pending,
      toRate: 210,
    })
  })
})
