import { joinLanes } from '../../../shared/results/lane-names.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Participant } from './active-run-state.ts'

/** The protocols that the nodes of a run use. Null until a node is ready. */
export function laneOfRun(participants: readonly Pick<Participant, 'report' | 'lanes'>[]): RunView['lane'] {
  const chosen = participants.flatMap(({ report }) => report?.lane ?? [])
  if (chosen.length === 0) return null
  const used = participants.flatMap(({ lanes }) => lanes ?? [])
  // What a node names before the start is only a guess for a script.
  return { ...chosen[0]!, lane: joinLanes((used.length > 0 ? used : chosen.map(({ lane }) => lane)).sort()) }
}
