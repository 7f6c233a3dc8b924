import { partId, parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { Snapshot } from '../../backend/cluster-state.ts'
import type { MasterDeps } from '../common/driver.ts'
import { RunManager } from '../run/run-manager.ts'
import { endedScenario, isParentState, savedScenario, ParentRun } from '../run/parent-run.ts'

/** The runs that a master finds at the beginning of its term. */
export interface InheritedRuns {
  /** Runs that nodes execute, by id. */
  active: Map<string, RunManager>
  /** Runs of tasks with several scenarios, by id. */
  wholes: Map<string, ParentRun>
  /** Ids of runs that have ended. */
  ended: string[]
  /** Ids of runs that cannot be continued, because a scenario run or the parent run of the same task is missing. */
  lost: string[]
}

/** Continues the runs that the previous master committed. `onChange`: called when a run has something to save. */
export function inheritRuns(deps: MasterDeps, onChange: () => void): InheritedRuns {
  const { aggregates, ended = [] } = deps.term.snapshot
  const inherited: InheritedRuns = {
    active: new Map(),
    wholes: new Map(),
    ended: ended.map(({ runId }) => runId),
    lost: [],
  }
  for (const saved of aggregates.filter(({ state }) => !isParentState(state))) {
    const manager = RunManager.restore(saved, deps, onChange)
    if (manager === null) inherited.ended.push(saved.runId)
    else inherited.active.set(saved.runId, manager)
  }
  for (const saved of aggregates.filter(({ state }) => isParentState(state))) inheritWhole(saved, inherited, deps)
  return withoutOrphanedScenarios(inherited)
}

/** Marks the runs of scenarios as lost if their parent run is missing or cannot be continued. */
function withoutOrphanedScenarios({ active, wholes, ended, lost }: InheritedRuns): InheritedRuns {
  const isOrphaned = (runId: string): boolean => {
    const whole = parentOfPart(runId)
    return whole !== null && !wholes.has(whole.id) && !ended.includes(whole.id)
  }
  return {
    active: new Map([...active].filter(([runId]) => !isOrphaned(runId))),
    wholes,
    ended: ended.filter((runId) => !isOrphaned(runId)),
    lost: [...lost, ...[...active.keys(), ...ended].filter(isOrphaned)],
  }
}

function inheritWhole(
  saved: Snapshot['aggregates'][number],
  { active, wholes, ended, lost }: InheritedRuns,
  deps: MasterDeps,
): void {
  const states = new Map(deps.term.snapshot.aggregates.map(({ runId, state }) => [runId, state]))
  const whole = ParentRun.restore(
    saved,
    (name, index) => {
      const runId = partId(saved.runId, index)
      const state = states.get(runId)
      return active.get(runId) ?? (state === undefined ? null : endedScenario(savedScenario(name, state)))
    },
    deps,
  )
  if (whole === null) lost.push(saved.runId)
  else if (whole.run.endedAt !== null) ended.push(saved.runId)
  else wholes.set(saved.runId, whole)
}
