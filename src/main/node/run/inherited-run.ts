import type { Assignment, Manifest } from '../../../shared/cluster/cluster.ts'
import { isSame } from '../../../shared/cluster/share.ts'
import { reportsProgress, mergeProgress, progressAfterLoss } from '../../../shared/cluster/user-progress.ts'
import type { RunEvent } from '../../../shared/results/summary.ts'
import { bootKey, type Boot } from '../common/process.ts'
import { firstAssignment, fromManifest, isBefore, mayExecute, type Stamp } from '../shares/assignments.ts'
import {
  asReturning,
  commandOf,
  elapsedOf,
  hasBegun,
  joiningParticipantOf,
  startEvent,
  type ActiveRunState,
  type WritableRunState,
} from './active-run-state.ts'
import { changeEvent } from '../../../shared/task/workload/changed-load.ts'
import { awaitsStart } from '../../../shared/task/load/waiting-load.ts'

type WrittenAssignment = Assignment & Boot & { stamp: Stamp }

/** The new master. */
interface NewMaster {
  /** Cluster clock, ms. */
  now: number
  /** Name of its node. */
  node: string
  epoch: number
}

/**
 * Returns the state from which a new master continues a run. It starts from what the previous master saved at
 * `savedAt`. Where the manifests differ, they win, because the nodes follow them. A change that was saved but never
 * reached the manifests is decided again.
 */
export function inheritRun(
  saved: ActiveRunState,
  savedAt: number,
  manifests: readonly Manifest[],
  { now, node, epoch }: NewMaster,
): ActiveRunState {
  const active: WritableRunState = {
    ...saved,
    participants: saved.participants.map((participant) => ({ ...participant })),
  }
  followManifests(active, manifests, now)
  const wasHeld = awaitsStart(saved.load) || saved.staged.some(({ kind }) => kind === 'scenario-started')
  if (wasHeld && !awaitsStart(active.load)) active.events = [...active.events, startEvent(active)]
  // Joining nodes may only now receive their manifest, so their time to get ready starts again.
  for (const participant of active.participants) if (participant.status === 'joining') participant.invitedAt = now
  if (!hasBegun(active)) active.lostMasterBeforeStart = true
  const atMs = elapsedOf(active, now)
  const detail = { node, epoch, afterMs: Math.max(0, Math.round(now - savedAt)) }
  return { ...active, masterSinceMs: atMs, events: [...active.events, { atMs, kind: 'master-changed', detail }] }
}

function followManifests(active: WritableRunState, manifests: readonly Manifest[], now: number): void {
  const written = manifests.flatMap(({ nodeId, boot, epoch, revision, assignments }) =>
    assignments
      .filter(({ runId }) => runId === active.run.id)
      .map((assignment): WrittenAssignment => ({ ...assignment, nodeId, boot, stamp: { epoch, revision } })),
  )
  inheritChanges(active, written[0])
  if (active.command !== null) active.command = { ...active.command, revision: null }
  for (const participant of active.participants) {
    if (isJoinUnwritten(participant)) participant.status = 'joining'
    participant.shareAssignments = participant.shareAssignments.filter((assignment) => assignment.writtenIn !== null)
  }
  if (written.length === 0) return wasNeverWritten(active) ? backToPreparation(active) : undefined
  const known = new Map(active.participants.map((participant) => [bootKey(participant), participant]))
  inheritCommands(active, written, known)
  for (const each of written) inheritParticipant(active, each, known.get(bootKey(each)), now)
  if (hasBegun(active)) inheritDepartures(active, manifests)
}

type Participant = WritableRunState['participants'][number]

/**
 * Whether a joining node has its first share in the saved state, while the manifests still show it as getting ready.
 */
function isJoinUnwritten({ status, shareAssignments }: Participant): boolean {
  return (
    status === 'in' &&
    shareAssignments.length > 0 &&
    shareAssignments.every(({ writtenIn, fromMs }) => writtenIn === null && fromMs > 0)
  )
}

/**
 * Marks nodes as leaving if their manifest no longer contains the run. The previous master had received their final
 * sample, but could not save that fact.
 */
function inheritDepartures(active: WritableRunState, manifests: readonly Manifest[]): void {
  const silent = new Map(
    manifests
      .filter(({ assignments }) => assignments.every(({ runId }) => runId !== active.run.id))
      .map((manifest) => [bootKey(manifest), manifest]),
  )
  for (const participant of active.participants) {
    const [manifest, writtenIn] = [
      silent.get(bootKey(participant)),
      participant.shareAssignments.at(-1)?.writtenIn ?? null,
    ]
    if (
      (participant.status !== 'in' && participant.status !== 'leaving') ||
      manifest === undefined ||
      writtenIn === null ||
      isBefore(manifest, writtenIn)
    )
      continue
    update(participant, {
      status: 'leaving',
      goal: null,
      shareAssignments: [
        { share: [], fromMs: 0, confirmedMs: 0, writtenIn: { epoch: manifest.epoch, revision: manifest.revision } },
      ],
    })
  }
}

/**
 * Keeps a saved change of the load profile only if the manifests contain it. Changes are saved before the manifests are
 * written.
 */
function inheritChanges(active: WritableRunState, newest: WrittenAssignment | undefined): void {
  const hasAll = JSON.stringify(newest?.load) === JSON.stringify(active.load)
  const writtenUntilMs = hasAll ? Infinity : (newest?.load.change?.atMs ?? -Infinity)
  active.changes = active.changes.flatMap((change) => {
    const writtenIn = change.writtenIn ?? (change.atMs <= writtenUntilMs ? newest?.stamp : undefined)
    return writtenIn === undefined ? [] : [{ ...change, writtenIn }]
  })
  const events = active.staged.filter(({ kind }) => kind === 'rate-changed' || kind === 'users-changed')
  active.events = [...active.events, ...events.filter(({ atMs }) => atMs <= writtenUntilMs)]
  active.staged = []
}

/** A run whose nodes were all lost has no manifests either, but their reports show that it had some. */
function wasNeverWritten(active: WritableRunState): boolean {
  return active.participants.every(
    ({ shareAssignments, report }) => shareAssignments.length === 0 && (report === null || !hasBegun(active)),
  )
}

/** Goes back to before the start, because no manifest of this run was ever written. */
function backToPreparation(active: WritableRunState): void {
  for (const participant of active.participants)
    if (participant.status === 'in' || participant.status === 'joining')
      update(participant, { status: 'in', shareAssignments: firstAssignment(participant.plannedShare) })
  if (active.phase === 'run')
    update(active, { phase: 'prepare', startAt: 0, command: { kind: 'start', revision: null } })
}

function inheritCommands(
  active: WritableRunState,
  written: readonly WrittenAssignment[],
  known: ReadonlyMap<string, Participant>,
): void {
  const executed = written.filter(
    (each) => (known.get(bootKey(each))?.status ?? 'joining') === 'in' && (active.phase === 'stop' || !isLeaving(each)),
  )
  const { orderNo, load } = written[0]!
  const phases = new Set(executed.map(({ phase }) => phase))
  const phase = phases.has('run')
    ? 'run'
    : phases.has('prepare')
      ? 'prepare'
      : phases.has('stop')
        ? 'stop'
        : active.phase
  const before: ActiveRunState = { ...active }
  update(active, {
    orderNo,
    load,
    phase,
    startAt: phase === 'prepare' ? 0 : Math.max(...written.map(({ startAt }) => startAt)),
  })
  active.stopAtMs = phase === 'stop' ? (executed[0]?.stopAtMs ?? active.stopAtMs) : null
  if (phase === 'stop') active.run = { ...active.run, status: 'stopping' }
  else if (active.run.status === 'stopping') active.run = { ...active.run, status: 'running' }
  addUnsavedCommands(active, before, written[0]!.stamp)
}

/** Whether a node has to stop because its share was taken away. That is not a stop of the run. */
function isLeaving({ phase, share }: Assignment): boolean {
  return phase === 'stop' && share.length === 0
}

/** Adds commands that were written to the manifests, but not saved by the previous master. */
function addUnsavedCommands(active: WritableRunState, before: ActiveRunState, writtenIn: Stamp): void {
  if (active.phase === 'prepare') active.command = { kind: 'start', revision: null }
  else if (active.phase === 'stop') active.command = { kind: 'stop', revision: null }
  else if (active.command?.kind === 'stop') active.command = null
  if (active.phase === 'stop' && before.phase !== 'stop') addEvent(active, active.stopAtMs ?? 0, 'stop-requested', {})
  const isNewer = active.orderNo > before.orderNo && JSON.stringify(active.load) !== JSON.stringify(before.load)
  const change = active.phase === 'run' && isNewer ? active.load.change : undefined
  if (change === undefined) return
  const event = changeEvent(before.load, { ...active.load, change })
  active.command ??= commandOf(event)
  active.wantedRate = change.rate ?? null
  if (before.load.model === 'open')
    active.changes = [...active.changes, { atMs: change.atMs, before: before.load.profile, writtenIn }]
  if (event !== null) active.events = [...active.events, event]
}

function addEvent(active: WritableRunState, atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail']): void {
  active.events = [...active.events, { atMs, kind, detail }]
}

function inheritParticipant(
  active: WritableRunState,
  written: WrittenAssignment,
  known: Participant | undefined,
  now: number,
): void {
  const participant: Participant =
    known ??
    joiningParticipantOf(
      active,
      { id: written.nodeId, boot: written.boot, name: written.nodeId },
      written.share,
      null,
      active.openedAt,
    )
  if (known === undefined) active.participants.push(participant)
  if (!hasBegun(active)) {
    if (participant.status === 'in') participant.shareAssignments = firstAssignment(written.share, written.stamp)
    return
  }
  if (written.returned !== undefined && written.returned.times > (participant.returned?.times ?? 0))
    update(participant, { ...asReturning(written.returned), plannedShare: written.share })
  if (written.phase === 'prepare') return
  if (participant.status === 'joining') update(participant, { status: 'in', fromMs: written.shareFromMs })
  if (participant.status === 'in' && written.phase === 'stop' && active.phase === 'run') participant.status = 'leaving'
  if (written.users === undefined) delete participant.assignedProgress
  else participant.assignedProgress = written.users
  if (isKnown(participant, written)) return
  if (wasGivenUp(written)) skipUsersAhead(active, participant, now)
  participant.shareAssignments = fromManifest(written.share, written.former ?? [], written.shareFromMs, written.stamp)
}

/**
 * Whether the previous master has declared this node lost. Its manifest then has neither a current share nor a former one
 * that the node still has to hand over.
 */
function wasGivenUp({ phase, share, former }: Assignment): boolean {
  return phase === 'run' && share.length === 0 && former === undefined
}

/**
 * The virtual users of a lost node may have got further than its last report says. They continue with iteration numbers
 * that cannot have been used.
 */
function skipUsersAhead(active: WritableRunState, participant: Participant, now: number): void {
  if (!reportsProgress(active.load)) return
  const reportedMs = participant.lastHeartbeatMs ?? 0
  const skipped = progressAfterLoss(
    active.load,
    mayExecute(participant, reportedMs),
    Math.max(reportedMs, elapsedOf(active, now)),
    participant,
  )
  participant.progress = mergeProgress([...(participant.progress ?? []), ...skipped])
}

/**
 * Whether the saved state already contains the share of this manifest. If so, the saved state is kept, because only it
 * says whether the node still executes an older share.
 */
function isKnown({ shareAssignments }: Participant, { share, shareFromMs, stamp }: WrittenAssignment): boolean {
  const last = shareAssignments.at(-1)
  return (
    last !== undefined &&
    last.writtenIn !== null &&
    !isBefore(stamp, last.writtenIn) &&
    last.fromMs === shareFromMs &&
    isSame(last.share, share)
  )
}

/** Like `Object.assign`, but the names and types of the fields are checked. */
function update<T extends object>(target: T, changes: Partial<NoInfer<T>>): void {
  Object.assign(target, changes)
}
