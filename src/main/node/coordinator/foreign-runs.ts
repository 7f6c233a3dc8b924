import { NEXT_HEARTBEAT_MS } from '../../../shared/cluster/timings.ts'
import { resultSoFar } from '../../../shared/diagnosis/result-so-far.ts'
import { interruptionOf } from '../../../shared/results/interruptions.ts'
import { parseRunState } from '../../../shared/results/verdict/run-state.ts'
import { endedRun, viewOfEnded } from '../../../shared/results/views/run-view.ts'
import { partIds, parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { Snapshot } from '../../backend/cluster-state.ts'
import { latestEvents } from '../run/live-view.ts'
import type { RestoreDeps } from './restore.ts'

type Deps = Pick<RestoreDeps, 'cluster' | 'tasks' | 'lease'> & { name: string }
type Saved = NonNullable<Snapshot['foreign']>[number]

/**
 * Ends the runs that a change of the cluster's release has cut off, with what was counted: those of another release, and
 * our own whose task a master of another release has given up meanwhile. Returns the state from which the term starts,
 * in which they have ended, or null if the term has to end.
 */
export async function endForeignRuns(snapshot: Snapshot, deps: Deps): Promise<Snapshot | null> {
  const { aggregates, manifests, foreign = [], ended = [] } = snapshot
  const isNoScenario = ({ runId }: Saved): boolean => parentOfPart(runId) === null
  const cutOff = foreign.filter(isNoScenario)
  // A master of another release has replaced the manifests with its own.
  const assigned = new Set(
    manifests.flatMap(({ assignments }) => assignments.map(({ runId }) => parentOfPart(runId)?.id ?? runId)),
  )
  const unassigned =
    manifests.length === 0 ? [] : aggregates.filter((own) => isNoScenario(own) && !assigned.has(own.runId))
  for (const own of unassigned)
    if (snapshot.wasLedBlindly === true || (await wasGivenUp(own.runId, deps))) cutOff.push(own)
  if (cutOff.length === 0) return snapshot
  for (const saved of cutOff) if (!(await end(saved, deps))) return null
  const isCutOff = ({ runId }: Saved): boolean => cutOff.some((one) => one.runId === (parentOfPart(runId)?.id ?? runId))
  for (const part of [...foreign, ...aggregates])
    if (isCutOff(part) && !isNoScenario(part)) await deps.cluster.forget(part.runId)
  // The first manifests of this term remove the stops, so their nodes get time to read them.
  await new Promise((resolve) => setTimeout(resolve, NEXT_HEARTBEAT_MS))
  return {
    ...snapshot,
    aggregates: aggregates.filter((saved) => !isCutOff(saved)),
    ended: [...ended, ...cutOff.map(({ runId }) => ({ runId, agoMs: 0 }))],
  }
}

/**
 * A master that cannot read a run aborts its task, and leaves the stored run open. Runs continue without their store, so
 * its errors are ignored.
 */
async function wasGivenUp(runId: string, { tasks }: Deps): Promise<boolean> {
  const task = await taskOf(runId, tasks).catch(() => undefined)
  return task?.status === 'aborted' && (await tasks.run(runId))?.endedAt === null
}

async function taskOf(runId: string, tasks: Deps['tasks']): Promise<Task | undefined> {
  return (await tasks.tasks({ runId })).find((task) => task.runId === runId)
}

/** Stops the nodes of a run, and commits its result, which `EndedRuns` then stores. False if that was refused. */
async function end({ runId, revision }: Saved, { cluster, tasks, lease, name }: Deps): Promise<boolean> {
  const live = await cluster.live(runId, 0)
  if (live === null || live.summary !== null) return true
  const { run } = live.view
  const task = await taskOf(runId, tasks)
  for (const taskId of task === undefined ? [] : partIds(task.id, run.spec))
    await cluster.stop({ taskId, orderNo: task!.revision + 1 })
  const text = await cluster.savedState(run)
  const state = text === null ? null : { ...parseRunState(text), events: live.events }
  const summary = resultSoFar(run, state, live.points, { cause: 'release-changed', machine: name })
  const committed = await cluster.commitAggregate(lease, {
    runId,
    expectRevision: revision,
    revision: revision + 1,
    cursor: '',
    state: '{}',
    points: [],
    events: summary.events.filter((event) => interruptionOf(event)?.cause === 'release-changed'),
    view: { ...viewOfEnded(endedRun(run, summary), summary), events: latestEvents(summary.events).events },
    summary: { ...summary, points: [] },
  })
  return committed.ok && committed.value === 'done'
}
