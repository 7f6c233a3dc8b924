import type { Assignment, Manifest } from '../../../shared/cluster/cluster.ts'
import { isSame } from '../../../shared/cluster/share.ts'
import { isCounted, mergeProgress, unknownProgress } from '../../../shared/cluster/user-progress.ts'
import type { RunEvent } from '../../../shared/results/summary.ts'
import { profileDuration, rateAt } from '../../../shared/task/load.ts'
import { bootKey, type Boot } from '../common/process.ts'
import { firstAssignment, fromManifest, isBefore, mayExecute, type Stamp } from '../shares/assignments.ts'
import { elapsedOf, hasBegun, joinerOf, type ActiveRunState, type Draft } from './active-run-state.ts'

type WrittenAssignment = Assignment & Boot & { stamp: Stamp }

/** The new master. */
interface Successor {
  /** Cluster clock, ms. */
  now: number
  /** Name of its node. */
  node: string
  epoch: number
}

/**
 * The state from which a new master continues a run: as the previous master saved it at `savedAt`, corrected by the
 * manifests, because nodes follow those. The manifests may be newer than the saved state. They may also be older, if a
 * change was saved but never written; such changes are decided again.
 */
export function inheritRun(
  saved: ActiveRunState,
  savedAt: number,
  manifests: readonly Manifest[],
  { now, node, epoch }: Successor,
): ActiveRunState {
  const active: Draft = { ...saved, parts: saved.parts.map((part) => ({ ...part })) }
  followManifests(active, manifests, now)
  // The node may receive the request only now, so its time to get ready starts again.
  for (const part of active.parts) if (part.standing === 'joining') part.askedAt = now
  const atMs = elapsedOf(active, now)
  const detail = { node, epoch, afterMs: Math.max(0, Math.round(now - savedAt)) }
  return { ...active, ledSinceMs: atMs, events: [...active.events, { atMs, kind: 'master-changed', detail }] }
}

function followManifests(active: Draft, manifests: readonly Manifest[], now: number): void {
  const written = manifests.flatMap(({ nodeId, boot, epoch, revision, assignments }) =>
    assignments
      .filter(({ runId }) => runId === active.run.id)
      .map((assignment): WrittenAssignment => ({ ...assignment, nodeId, boot, stamp: { epoch, revision } })),
  )
  inheritChanges(active, written[0])
  if (active.order !== null) active.order = { ...active.order, revision: null }
  for (const part of active.parts) {
    if (joinsUnwritten(part)) part.standing = 'joining'
    part.shareAssignments = part.shareAssignments.filter((assignment) => assignment.writtenIn !== null)
  }
  if (written.length === 0)
    return active.parts.every(({ shareAssignments }) => shareAssignments.length === 0)
      ? backToPreparation(active)
      : undefined
  const known = new Map(active.parts.map((part) => [bootKey(part), part]))
  inheritCommands(active, written, known)
  for (const each of written) inheritPart(active, each, known.get(bootKey(each)), now)
  if (hasBegun(active)) inheritLeavings(active, manifests)
}

type Part = Draft['parts'][number]

/** Whether a joining node has its first share only in the saved state. In the manifests it is still getting ready. */
function joinsUnwritten({ standing, shareAssignments }: Part): boolean {
  return (
    standing === 'in' &&
    shareAssignments.length > 0 &&
    shareAssignments.every(({ writtenIn, fromMs }) => writtenIn === null && fromMs > 0)
  )
}

/**
 * Handles nodes whose manifest no longer contains the run: the previous master had their final sample, but could not
 * save that.
 */
function inheritLeavings(active: Draft, manifests: readonly Manifest[]): void {
  const silent = new Map(
    manifests
      .filter(({ assignments }) => assignments.every(({ runId }) => runId !== active.run.id))
      .map((manifest) => [bootKey(manifest), manifest]),
  )
  for (const part of active.parts) {
    const [manifest, writtenIn] = [silent.get(bootKey(part)), part.shareAssignments.at(-1)?.writtenIn ?? null]
    if (
      (part.standing !== 'in' && part.standing !== 'leaving') ||
      manifest === undefined ||
      writtenIn === null ||
      isBefore(manifest, writtenIn)
    )
      continue
    Object.assign(part, {
      standing: 'leaving',
      goal: null,
      shareAssignments: [
        { share: [], fromMs: 0, confirmedMs: 0, writtenIn: { epoch: manifest.epoch, revision: manifest.revision } },
      ],
    })
  }
}

/**
 * A change of the load profile is saved before the manifests are written. Keeps it only if the manifests contain it.
 */
function inheritChanges(active: Draft, newest: WrittenAssignment | undefined): void {
  const isWritten = newest !== undefined && JSON.stringify(newest.load) === JSON.stringify(active.load)
  if (isWritten) {
    active.changes = active.changes.map((change) => ({ ...change, writtenIn: change.writtenIn ?? newest.stamp }))
    active.events = [...active.events, ...active.staged.filter(({ kind }) => kind === 'rate-changed')]
  }
  active.staged = []
  active.changes = active.changes.filter(({ writtenIn }) => writtenIn !== null)
}

/** Goes back to before the start, because no manifest of this run was ever written. */
function backToPreparation(active: Draft): void {
  for (const part of active.parts)
    if (part.standing === 'in' || part.standing === 'joining')
      Object.assign(part, { standing: 'in', shareAssignments: firstAssignment(part.asked) })
  if (active.phase === 'run')
    Object.assign(active, { phase: 'prepare', startAt: 0, order: { kind: 'start', revision: null } })
}

function inheritCommands(active: Draft, written: readonly WrittenAssignment[], known: ReadonlyMap<string, Part>): void {
  const executed = written.filter(
    (each) =>
      (known.get(bootKey(each))?.standing ?? 'joining') === 'in' && (active.phase === 'stop' || !isLeaving(each)),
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
  Object.assign(active, {
    orderNo,
    load,
    phase,
    startAt: phase === 'prepare' ? 0 : Math.max(...written.map(({ startAt }) => startAt)),
  })
  active.stopAtMs = phase === 'stop' ? (executed[0]?.stopAtMs ?? active.stopAtMs) : null
  if (phase === 'stop') active.run = { ...active.run, status: 'stopping' }
  else if (active.run.status === 'stopping') active.run = { ...active.run, status: 'running' }
  noteUnsaved(active, before, written[0]!.stamp)
}

/** Whether a node has to stop because its share was taken away. That is not a stop of the run. */
function isLeaving({ phase, share }: Assignment): boolean {
  return phase === 'stop' && share.length === 0
}

/** Adds commands that were written to the manifests, but not saved by the previous master. */
function noteUnsaved(active: Draft, before: ActiveRunState, writtenIn: Stamp): void {
  if (active.phase === 'prepare') active.order = { kind: 'start', revision: null }
  else if (active.phase === 'stop') active.order = { kind: 'stop', revision: null }
  else if (active.order?.kind === 'stop') active.order = null
  if (active.phase === 'stop' && before.phase !== 'stop') addEvent(active, active.stopAtMs ?? 0, 'stop-requested', {})
  if (
    active.load.model === 'closed' ||
    before.load.model === 'closed' ||
    JSON.stringify(active.load) === JSON.stringify(before.load)
  )
    return
  const [from, to] = [before.load.profile, active.load.profile].map((profile) =>
    rateAt(profile, profileDuration(profile) - 1),
  )
  if (active.phase !== 'run' || from === undefined || to === undefined || active.orderNo <= before.orderNo) return
  active.order ??= { kind: 'rate', toRate: to, revision: null }
  active.wantedRate = to
  const atMs = profileDuration(active.load.profile) - (active.load.profile.pieces.at(-1)?.durationMs ?? 0)
  active.changes = [...active.changes, { atMs, before: before.load.profile, writtenIn }]
  addEvent(active, atMs, 'rate-changed', { from, to })
}

function addEvent(active: Draft, atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail']): void {
  active.events = [...active.events, { atMs, kind, detail }]
}

function inheritPart(active: Draft, written: WrittenAssignment, known: Part | undefined, now: number): void {
  const part: Part =
    known ??
    joinerOf(
      active,
      { id: written.nodeId, boot: written.boot, name: written.nodeId },
      written.share,
      null,
      active.openedAt,
    )
  if (known === undefined) active.parts.push(part)
  if (!hasBegun(active)) {
    if (part.standing === 'in') part.shareAssignments = firstAssignment(written.share, written.stamp)
    return
  }
  if (written.phase === 'prepare') return
  if (part.standing === 'joining') Object.assign(part, { standing: 'in', fromMs: written.shareFromMs })
  if (part.standing === 'in' && written.phase === 'stop' && active.phase === 'run') part.standing = 'leaving'
  if (written.users === undefined) delete part.assignedProgress
  else part.assignedProgress = written.users
  if (isKnown(part, written)) return
  if (wasGivenUp(written)) skipUsersAhead(active, part, now)
  part.shareAssignments = fromManifest(written.share, written.former ?? [], written.shareFromMs, written.stamp)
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
function skipUsersAhead(active: Draft, part: Part, now: number): void {
  if (!isCounted(active.load)) return
  const reportedMs = part.lastHeartbeatMs ?? 0
  const skipped = unknownProgress(
    active.load,
    mayExecute(part, reportedMs),
    Math.max(reportedMs, elapsedOf(active, now)),
  )
  part.progress = mergeProgress([...(part.progress ?? []), ...skipped])
}

/**
 * Whether the saved state contains the share of this manifest. It is then kept, because it also says whether the node still
 * executes an older share.
 */
function isKnown({ shareAssignments }: Part, { share, shareFromMs, stamp }: WrittenAssignment): boolean {
  const last = shareAssignments.at(-1)
  return (
    last !== undefined &&
    last.writtenIn !== null &&
    !isBefore(stamp, last.writtenIn) &&
    last.fromMs === shareFromMs &&
    isSame(last.share, share)
  )
}
