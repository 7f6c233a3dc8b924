import { taskLoad } from '../../task/workload/task-load.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import type { Text } from '../../messages/message.ts'
import { RunAggregate } from '../counting/aggregate.ts'
import type { Interruption } from '../interruptions.ts'
import type { Run } from '../run.ts'
import { newRun } from '../views/run-view.ts'
import { eventsUntil, resultOf, summaryOfOrphan, type RunState } from '../verdict/run-state.ts'
import type { Point, Summary } from '../summary.ts'
import { ScenarioResults, type MeasuredScenario } from './scenario-results.ts'
import { summarizeScenarios } from './scenario-summary.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { hasScenarios } from '../../task/parts.ts'
import { onlyWorkload } from '../../task/workload.ts'

/**
 * Saved state of a run with several scenarios. Its field `aggregate` is written by {@link ScenarioResults.save}.
 */
export interface ScenariosState extends RunState {
  /** In the order of the task. */
  scenarios: ScenarioState[]
}

export interface ScenarioState {
  name: string
  /** The saved state of the scenario run, with its results. */
  state: RunState
  /** The result of the scenario run, if it has ended. */
  summary?: Summary
}

/** The results of a scenario run, which may have ended, from its saved state. Throws AppError `bad-input` if it is damaged. */
export function restoreScenario({ name, state }: ScenarioState): MeasuredScenario {
  return { name, aggregate: RunAggregate.restore(onlyWorkload(state.run.spec), state.load, state.aggregate) }
}

/**
 * The summary of a run whose process died, from its last saved state. Without one, the summary is empty. Unlike
 * `summaryOfOrphan`, it also accepts runs with several scenarios.
 */
export function summaryOfDeadRun(
  run: Run,
  saved: RunState | ScenariosState | null,
  points: readonly Point[],
  fallback: LoadPlan,
  interruption?: Omit<Interruption, 'atMs'>,
): Summary {
  if (!hasScenarios(run.spec)) return summaryOfOrphan(run, saved, points, fallback, interruption)
  const known = saved !== null && 'scenarios' in saved ? saved : null
  const scenarios = known?.scenarios.map((scenario) => ({ ...scenario, ...restoreScenario(scenario) })) ?? notBegun(run)
  const results = new ScenarioResults(run.spec, scenarios, known?.aggregate)
  const ended = scenarios.map(({ name, aggregate, state, summary }) => {
    aggregate.end(aggregate.atMs)
    const events = eventsUntil(state.events, aggregate.atMs, interruption)
    return { name, summary: summary ?? resultOf({ ...state, events }, aggregate, [], { status: 'aborted' }) }
  })
  const events = eventsUntil(saved?.events ?? [], results.figures.atMs, interruption)
  return summarizeScenarios(results, { version: saved?.version ?? '', run, events, points }, ended)
}

/** The summary of a run that has failed before it began. */
export function summaryOfUnstarted(run: Run, version: string, failure: Text): Summary {
  const failed = (state: Omit<RunState, 'aggregate'>, aggregate: RunAggregate): Summary => {
    aggregate.end(0)
    return resultOf({ ...state, version }, aggregate, [], { status: 'failed', failure })
  }
  if (!hasScenarios(run.spec)) {
    const { load } = taskLoad(run.spec)
    return failed(
      { version, run, load, lane: '', nodes: [], events: [] },
      new RunAggregate(onlyWorkload(run.spec), load),
    )
  }
  const scenarios = notBegun(run)
  const results = new ScenarioResults(run.spec, scenarios)
  const ended = scenarios.map(({ name, aggregate, state }) => ({ name, summary: failed(state, aggregate) }))
  return summarizeScenarios(results, { version, run, events: [], points: [] }, ended)
}

function notBegun({ id, taskId, spec, startedAt }: Run) {
  return workloadsIn(spec).map(({ name, spec: own }, i) => {
    const { load } = taskLoad(own)
    const run = newRun({ id: `${taskId}.${i + 1}`, spec: own }, `${id}.${i + 1}`, startedAt)
    const state = { version: '', run, load, lane: '', nodes: [], events: [] }
    return { name, aggregate: new RunAggregate(own, load), state, summary: undefined }
  })
}
