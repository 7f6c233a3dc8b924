import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { fractionOf, hasProblem, type ActiveRunState, type Participant } from './active-run-state.ts'

/**
 * The scenarios in `Starter.together` pass values through the memory of one node, their home. Before the start, all nodes
 * prepare them, and one that accepts them all gets the whole load. It never moves, because the values would stay behind.
 */
export function needsHome({ starter, run }: Pick<ActiveRunState, 'starter' | 'run'>): boolean {
  return starter?.together?.scenarios.includes(run.scenarioOf?.name ?? '') === true
}

/** Whether a node has the load of such a run, or had it when it was lost. */
export function isHome({ participants }: ActiveRunState, { id, boot }: NodeInfo): boolean {
  return participants.some((one) => one.nodeId === id && one.boot === boot && hasHadLoad(one))
}

/**
 * Chooses the home of a run that has not begun. One that another scenario has stays it.
 * @param runs all of this master.
 * @param nodes the usable ones, the best first.
 */
export function homeOf(
  state: ActiveRunState,
  runs: readonly ActiveRunState[],
  nodes: NodeInfo[],
): NodeInfo | undefined {
  const wholeId = ({ run }: ActiveRunState): string => run.scenarioOf?.runId ?? run.id
  const group = runs.filter((one) => wholeId(one) === wholeId(state) && needsHome(one))
  const unable = group.flatMap(({ participants }) =>
    participants.filter((one) => one.status !== 'in' || hasProblem(one.report)),
  )
  const able = nodes.filter(
    ({ id, boot }) =>
      (state.starter!.together!.isForTeardown ? id === state.starter!.nodeId : true) &&
      !unable.some((one) => one.nodeId === id && one.boot === boot),
  )
  return group.flatMap((one) => able.filter((node) => isHome(one, node)))[0] ?? able[0]
}

function hasHadLoad(participant: Participant): boolean {
  return fractionOf(participant) > 0 || participant.vacated !== undefined
}
