import { RunAggregate } from '../counting/aggregate.ts'
import type { RunState } from '../verdict/run-state.ts'
import { viewOfEnded, viewWithoutResults } from '../views/run-view.ts'
import { planOf } from '../views/shown-plan.ts'
import type { Run, RunView } from '../run.ts'
import { judgeLive, resultsSoFar } from '../verdict/summarize.ts'
import { ScenarioResults } from './scenario-results.ts'
import { viewOfScenarios } from './scenario-view.ts'
import { restoreScenario, type ScenariosState } from './scenarios-state.ts'
import { onlyWorkload } from '../../task/workload.ts'

/**
 * The view of an active run, with or without scenarios, from the state that its process saves each second. Throws
 * AppError `bad-input` if that state is damaged.
 */
export function viewOfSaved(stored: Run, saved: RunState | ScenariosState): RunView {
  const run = { ...stored, status: saved.run.status, startedAt: saved.run.startedAt }
  if (!('scenarios' in saved))
    return viewOfOne(run, saved, RunAggregate.restore(onlyWorkload(run.spec), saved.load, saved.aggregate))
  const scenarios = saved.scenarios.map((scenario) => ({ ...scenario, ...restoreScenario(scenario) }))
  const views = scenarios.map(({ name, state, summary, aggregate }) => ({
    name,
    view: summary === undefined ? viewOfOne(state.run, state, aggregate) : viewOfEnded(state.run, summary),
  }))
  return viewOfScenarios(run, new ScenarioResults(run.spec, scenarios, saved.aggregate), views, saved.events)
}

function viewOfOne(run: Run, { load, lane, nodes, events }: RunState, aggregate: RunAggregate): RunView {
  if (aggregate.atMs === 0) return viewWithoutResults(run)
  return {
    run,
    ...planOf(load),
    elapsedMs: aggregate.atMs,
    lane: { lane, reason: '' },
    ...judgeLive(aggregate, { nodes, events }, 0),
    ...resultsSoFar(aggregate, run.scenarioOf !== undefined),
    pending: null,
    events,
    nodes: nodes.map((node) => ({ ...node, phase: 'run', lostAtMs: null })),
    deficitPerSecond: 0,
  }
}
