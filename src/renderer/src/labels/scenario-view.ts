import { plannedUsersAt } from '../../../shared/charts/plan-line.ts'
import type { Run, RunView, ScenarioView } from '../../../shared/results/run.ts'
import { scenarioTasks } from '../../../shared/task/scenarios/scenarios.ts'
import { plannedUsers } from '../../../shared/results/views/planned-users.ts'
import { writtenUsers } from '../../../shared/task/load/load.ts'

/** Returns a scenario in the form of a run, so that the cards for a run can show its results. */
export function viewOfScenario({ run, nodes, events }: RunView, scenario: ScenarioView): RunView {
  const { name, status, verdict = null, ending, ...results } = scenario
  const spec = scenarioTasks(run.spec).find((one) => one.name === name)?.spec ?? run.spec
  const endedAt = run.endedAt ?? (hasEnded(status) ? run.startedAt + results.elapsedMs : null)
  const sentence = endedAt === null ? null : results.sentence
  const { ending: _, ...whole } = run
  const own = { spec, status, endedAt, verdict, sentence, ...(ending === undefined ? {} : { ending }) }
  return { ...results, run: { ...whole, ...own }, nodes, events }
}

export function hasEnded(status: Run['status']): boolean {
  return status === 'finished' || status === 'aborted' || status === 'failed'
}

/** Returns the current number of virtual users, summed over all scenarios. After the run, returns the peak number. */
export function usersOf(view: RunView): number {
  const { users, run, elapsedMs, scenarios } = view
  if (scenarios !== undefined && run.endedAt !== null)
    return Math.round(Math.max(0, ...plannedUsers(run.spec, undefined, scenarios, view).map(([, count]) => count)))
  if (scenarios !== undefined)
    return scenarios
      .filter(({ plan, status }) => plan.length === 0 && !hasEnded(status))
      .reduce((sum, scenario) => sum + usersOf(viewOfScenario(view, scenario)), 0)
  if (users === undefined) return writtenUsers(run.spec.load) ?? 0
  return run.endedAt === null ? plannedUsersAt(users, elapsedMs) : Math.max(...users.map(([, count]) => count))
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
  const after = name === undefined ? [] : (run.spec.scenarios?.[name]?.load.after ?? [])
  return after.filter((other) => scenarios.some((one) => one.name === other && !hasEnded(one.status)))
}
