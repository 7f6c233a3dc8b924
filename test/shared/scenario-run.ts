import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import { resultOf, type RunState } from '../../src/shared/results/verdict/run-state.ts'
import { newRun } from '../../src/shared/results/views/run-view.ts'
import type { Run } from '../../src/shared/results/run.ts'
import { ScenarioResults } from '../../src/shared/results/scenarios/scenario-results.ts'
import { summarizeScenarios } from '../../src/shared/results/scenarios/scenario-summary.ts'
import type { Point, RunEvent, Summary } from '../../src/shared/results/summary.ts'
import { workloadsIn } from '../../src/shared/task/scenarios/scenarios.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import type { ScenarioSpec, TaskSpec } from '../../src/shared/task/task.ts'
import { sample, spec, times, type Counts } from './samples.ts'
import { withWholeWindows } from '../../src/shared/task/scenarios/scenario-parts.ts'

export interface ScenarioCase extends ScenarioSpec {
  /** The counts of each second, or null if no sample arrives. */
  each: (second: number) => Counts | null
  /** The run is ordered to stop at this time, ms. */
  stopAtMs?: number
  /** When it ended, ms. Default: with the whole run. */
  endedAtMs?: number
  /** The reason why it could not be executed. */
  failure?: string
}

/** A run with several scenarios as the master executes it, on one node. */
export class ScenarioRun {
  readonly run: Run
  readonly results: ScenarioResults
  readonly points: Point[] = []
  readonly states: { name: string; state: Omit<RunState, 'aggregate'>; aggregate: RunAggregate }[]
  readonly events: RunEvent[] = []
  readonly #cases: Record<string, ScenarioCase>

  constructor(cases: Record<string, ScenarioCase>, thresholds: string[] = [], shared: Partial<TaskSpec> = {}) {
    const scenarios = Object.fromEntries(
      Object.entries(cases).map(([name, { each: _, stopAtMs: __, endedAtMs: ___, failure: ____, ...scenario }]) => [
        name,
        scenario,
      ]),
    )
    const first = Object.values(scenarios)[0]!
    const task: TaskSpec = { ...spec(first.load, thresholds), ...shared, scenarios }
    this.#cases = cases
    this.run = newRun({ id: 'T1', spec: task }, 'R1', 1_700_000_000_000)
    this.states = workloadsIn(task).map(({ name, spec: own }, i) => {
      const { load } = taskLoad(own)
      const run = newRun({ id: `T1.${i + 1}`, spec: own }, `R1.${i + 1}`, this.run.startedAt)
      const nodes = [{ id: 'a', name: 'desk', share: 1 }]
      return {
        name,
        state: { version: '1.0.0', run, load, lane: 'http1', nodes, events: [] },
        aggregate: new RunAggregate(withWholeWindows(own, task), load),
      }
    })
    this.results = new ScenarioResults(task, this.states)
  }

  /** Measures and closes the seconds before this one. */
  until(second: number): this {
    for (let now = this.points.length; now < second; now++) {
      for (const { name, aggregate } of this.states) {
        const counts = this.#cases[name]!.each(now)
        if (counts !== null) aggregate.add('a', sample(now, counts))
        aggregate.closeSecond(now)
      }
      this.points.push(...this.results.closeSeconds())
      this.events.push(...this.results.takeEvents())
    }
    return this
  }

  end(): Summary {
    const seconds = this.points.length
    const ended = this.states.map(({ name, state, aggregate }) => {
      const { stopAtMs, endedAtMs = seconds * 1000, failure } = this.#cases[name]!
      if (stopAtMs !== undefined) aggregate.stop(stopAtMs)
      aggregate.end(endedAtMs)
      const ending = failure === undefined ? { status: 'finished' as const } : { status: 'failed' as const, failure }
      const run = { ...state.run, scenarioOf: { runId: this.run.id, name } }
      return { name, summary: resultOf({ ...state, run }, aggregate, [], ending) }
    })
    const { run, points, events } = this
    return summarizeScenarios(this.results, { version: '1.0.0', run, points, events }, ended)
  }
}

/** `n` responses a second, each after this many ms. */
export const steady = (n: number, ms: number) => (): Counts => ({ response: times(n, ms * 1000) })
