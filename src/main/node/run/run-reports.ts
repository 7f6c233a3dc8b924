import { messageOfField } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { OWN_PAUSE_MS } from '../../../shared/cluster/timings.ts'
import { isBefore } from '../shares/assignments.ts'
import {
  activeParticipants,
  hasBegun,
  isDone,
  mayFollowOldManifest,
  type ActiveRunState,
  type Participant,
} from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'
import type { Round } from './round.ts'

/**
 * Reads the nodes' reports on a run, and gives up nodes that are gone or no longer follow the manifests. Silent nodes
 * that may still be sending load are handled by `Distributor`, which removes them from the cluster first.
 */
export class RunReports {
  readonly #lostAfterMs: number
  /** Since when a node has not acknowledged its newest manifest, monotonic ms. */
  readonly #unacknowledgedSince = new Map<Participant, number>()
  /** When the nodes were last checked, monotonic ms. Waiting times start again after a pause of this process. */
  #readAt = -Infinity

  constructor(lostAfterMs: number) {
    this.#lostAfterMs = lostAfterMs
  }

  read(run: ActiveRun, round: Round): void {
    // Use the time when the member list was last read, because nothing newer is known about the nodes.
    const at = round.nodes.readAt
    if (at - this.#readAt > OWN_PAUSE_MS) this.#unacknowledgedSince.clear()
    this.#readAt = at
    run.addNodes(round.executingUnlisted(run.state), round.now)
    for (const participant of run.state.participants) this.#readParticipant(run, participant, round)
  }

  #readParticipant(run: ActiveRun, participant: Participant, round: Round): void {
    const { state } = run
    const node = round.nodes.find(participant.nodeId, participant.boot)
    const report = node?.work.find(({ runId }) => runId === state.run.id)
    if (report !== undefined) {
      if (participant.report === null || isBefore(participant.report, report))
        this.#unacknowledgedSince.delete(participant)
      run.receiveReport(participant, report, round.now)
    }
    const presence = round.nodes.presenceOf(participant.nodeId, participant.boot)
    if (participant.status === 'out' || participant.hasFinalSample) {
      if (hasBegun(state) && mayFollowOldManifest(participant) && presence === 'gone')
        run.giveUp(participant, round.now)
      return
    }
    const problem = report?.problem
    if (hasBegun(state) && problem !== undefined && canContinueWithout(state, participant, round))
      return run.giveUp(participant, round.now, messageOfField(problem, 'message'))
    if (isDone(state, participant) && participant.status !== 'joining') return
    run.noteGone(participant, presence === 'gone')
    if (presence !== 'alive') this.#unacknowledgedSince.delete(participant)
    if (presence === 'gone' || (presence === 'lost' && canDoWithout(state, participant)))
      run.giveUp(participant, round.now)
    else if (presence === 'alive' && this.#ignoresManifests(participant, round))
      run.giveUp(participant, round.now, msg('node.ignoresCommands'))
  }

  /**
   * Whether a node sends heartbeats but has not acknowledged a manifest for a long time. Then the replies do not reach
   * it, so its lease has ended and it sends no load.
   */
  #ignoresManifests(participant: Participant, { stamp }: Round): boolean {
    if (participant.report === null || !isBefore(participant.report, stamp)) {
      this.#unacknowledgedSince.delete(participant)
      return false
    }
    const since = this.#unacknowledgedSince.getOrInsert(participant, this.#readAt)
    return this.#readAt - since > this.#lostAfterMs
  }
}

/** Whether the run can do without this node. The master waits for a run's only node, because it may still come back. */
function canDoWithout(state: ActiveRunState, participant: Participant): boolean {
  return (
    participant.status === 'joining' ||
    (!hasBegun(state) && activeParticipants(state).some((other) => other !== participant))
  )
}

/** Whether other nodes execute the run, or could. */
function canContinueWithout(state: ActiveRunState, participant: Participant, round: Round): boolean {
  return (
    activeParticipants(state).some((other) => other !== participant && other.report?.problem === undefined) ||
    round.newFor(state).length > 0
  )
}
