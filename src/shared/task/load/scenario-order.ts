import { startingAt } from './waiting-load.ts'
import { compileLoad, durationInMs, AWAITED_START_MS } from './load.ts'
import { sendingEndMs } from './run-rates.ts'
import type { LoadSpec, TaskSpec } from '../task.ts'
import { mapScenarios } from '../parts.ts'

/** The order that `load.after` gives to the scenarios of a task. */

interface Scenario {
  name: string
  spec: { load: LoadSpec }
}

/** What the loads of a run need of a `RunEvent`. */
export interface LoadEvent<Kind = string> {
  atMs: number
  kind: Kind
  detail: Record<string, string | number | boolean | null>
}

/** The scenarios that must end before one begins, also through others. */
export function awaitedBy(name: string, afterOf: (name: string) => readonly string[] | undefined): Set<string> {
  const awaited = new Set(afterOf(name))
  for (const one of awaited) for (const earlier of afterOf(one) ?? []) awaited.add(earlier)
  return awaited
}

/** For each scenario, those that end before it begins. */
export function earlierScenarios(scenarios: readonly Scenario[]): Map<string, Set<string>> {
  const afters = new Map(scenarios.map(({ name, spec }) => [name, spec.load.after]))
  return new Map(scenarios.map(({ name }) => [name, awaitedBy(name, (one) => afters.get(one))]))
}

/**
 * When each scenario begins if all end as planned, ms of the run. Infinity if it follows one whose end depends on the
 * responses.
 */
export function plannedStarts(scenarios: readonly Scenario[]): Map<string, number> {
  const earlier = earlierScenarios(scenarios)
  const [starts, ends] = [new Map<string, number>(), new Map<string, number>()]
  for (const { name, spec } of scenarios.toSorted((a, b) => earlier.get(a.name)!.size - earlier.get(b.name)!.size)) {
    const fromMs = Math.max(0, ...(spec.load.after ?? []).map((other) => ends.get(other) ?? 0))
    starts.set(name, fromMs + durationInMs(spec.load.startAfter))
    ends.set(name, fromMs + sendingEndMs(compileLoad(spec.load), null))
  }
  return starts
}

/** Gives each scenario its planned start as `startAfter`. Those whose start cannot be planned keep their `after`. */
export function atPlannedStarts<T extends Scenario>(scenarios: readonly T[]): readonly T[] {
  if (!hasOrder(scenarios)) return scenarios
  const starts = plannedStarts(scenarios)
  return scenarios.map((one) => {
    const startMs = starts.get(one.name)!
    return startMs === Infinity ? one : { ...one, spec: startingAt(one.spec, Math.round(startMs)) }
  })
}

/** Groups of scenarios whose loads may add up. Scenarios that run at the same time are together in some group. */
export function groupsAtOnce<T extends Scenario>(scenarios: readonly T[]): (readonly T[])[] {
  if (!hasOrder(scenarios)) return [scenarios]
  const [earlier, planned] = [earlierScenarios(scenarios), atPlannedStarts(scenarios)]
  const areApart = (a: T, b: T): boolean => earlier.get(a.name)!.has(b.name) || earlier.get(b.name)!.has(a.name)
  const groups = planned.map((one) => planned.filter((other) => !areApart(one, other)))
  return [...new Map(groups.map((group) => [JSON.stringify(group.map(({ name }) => name)), group])).values()]
}

function hasOrder(scenarios: readonly Scenario[]): boolean {
  return scenarios.some(({ spec }) => spec.load.after !== undefined)
}

/** A scenario with the start that the events of its run record. If they have none, its load is held. */
export function asStarted<Spec extends { load: LoadSpec }>(spec: Spec, events: readonly LoadEvent[]): Spec {
  if (spec.load.after === undefined) return spec
  const atMs = events.find(({ kind }) => kind === 'scenario-started')?.atMs ?? AWAITED_START_MS
  return startingAt(spec, atMs + durationInMs(spec.load.startAfter))
}

/** {@link asStarted} for all scenarios of a task. @param events those of the whole run. */
export function allAsStarted(task: TaskSpec, events: readonly LoadEvent[]): TaskSpec {
  return mapScenarios(task, (scenario, name) =>
    asStarted(
      scenario,
      events.filter(({ detail }) => detail['scenario'] === name),
    ),
  )
}
