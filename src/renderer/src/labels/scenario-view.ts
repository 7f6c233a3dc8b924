import type { Run, RunView, ScenarioView } from '../../../shared/results/run.ts'
import { reachedUsers } from '../../../shared/results/views/reached-level.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { scenarioNamed } from '../../../shared/task/parts.ts'

/** Returns a scenario in the form of a run, so that the cards for a run can show its results. */
export function viewOfScenario({ run, nodes, events }: RunView, scenario: ScenarioView): RunView {
  const { name, status, verdict = null, ending, ...results } = scenario
  const spec = workloadsIn(run.spec).find((one) => one.name === name)?.spec ?? run.spec
  const endedAt = run.endedAt ?? (hasEnded(status) ? run.startedAt + results.elapsedMs : null)
  const sentence = endedAt === null ? null : results.sentence
  const { ending: _, ...whole } = run
  const own = { spec, status, endedAt, verdict, sentence, ...(ending === undefined ? {} : { ending }) }
  return { ...results, run: { ...whole, ...own }, nodes, events: eventsOfScenario(events, name) }
}

/** As the run of the scenario has them: without those of other scenarios, and without its own name. */
function eventsOfScenario(events: RunView['events'], name: string): RunView['events'] {
  return events.flatMap(({ detail: { scenario = name, ...detail }, ...event }) =>
    scenario === name ? { ...event, detail } : [],
  )
}

export function hasEnded(status: Run['status']): boolean {
  return status === 'finished' || status === 'aborted' || status === 'failed'
}

/** Returns the current number of virtual users, summed over all scenarios. After the run, returns the peak number. */
export function usersOf(view: RunView): number {
  return reachedUsers(view.run.spec, view, view.run.endedAt === null)?.amount ?? 0
}

/** The start of a delayed scenario, ms since the start of the run. Null if it has already begun. */
export function beginsAt({
  plan,
  users = plan,
  elapsedMs,
}: Pick<RunView, 'plan' | 'users' | 'elapsedMs'>): number | null {
  const first = users.findIndex(([, load]) => load > 0)
  const [ms] = users[Math.max(first - 1, 0)] ?? [0]
  return first > 0 && ms > elapsedMs ? ms : null
}

/** The scenarios for whose end a scenario still waits. */
export function awaitedNow({ run, scenarios = [] }: RunView, name: string | undefined): string[] {
  const after = scenarioNamed(run.spec, name)?.load.after ?? []
  return after.filter((other) => scenarios.some((one) => one.name === other && !hasEnded(one.status)))
}
