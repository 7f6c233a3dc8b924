import type { Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/api.ts'
import type { Api, Events, NodeRow, Notice } from '../../shared/contract/contract.ts'
import { decorated } from '../../shared/decorated.ts'
import type { Task } from '../../shared/task/task.ts'
import { sharesLoad } from '../../shared/cluster/load-nodes.ts'
import { ConfirmedNodes } from '../../shared/cluster/membership.ts'
import type { ClusterState } from '../backend/cluster-state.ts'
import type { LiveRuns } from '../backend/live-runs.ts'
import type { TaskHint, TaskStore } from '../backend/task-store.ts'
import type { EventHub } from './events.ts'
import { liveView, maskedView } from './run-commands.ts'
import { nullIfUnavailable } from '../../shared/null-if.ts'

/** Pause before points are read again while the cluster cannot be reached, ms. Nodes report such an outage. */
const RETRY_MS = 500

/** Feeds turn changes in this process and in the cluster into events. Each returns a function that stops the feed. */

/**
 * Emits events whenever a run changes: first each new point, once and in order, then the view of the run. So a listener
 * has received all points by the time it sees the run end. Returns a function that stops the feed.
 */
export function feedRuns(live: Pick<LiveRuns, 'view' | 'summary' | 'points' | 'watch'>, hub: EventHub): () => void {
  const published = new Map<string, { atMs: number; events: number }>()
  const queues = new Map<string, Promise<void>>()
  const retries = new Map<string, NodeJS.Timeout>()
  let isStopped = false

  const publish = async (runId: string): Promise<void> => {
    const view = liveView(live, runId)
    const { atMs, events } = published.get(runId) ?? { atMs: 0, events: 0 }
    const news = await live.points(runId, atMs)
    let fresh = news?.events.slice(events) ?? []
    for (const point of news?.points ?? []) {
      hub.emit('run:point', { runId, point, events: fresh })
      fresh = []
      published.set(runId, { atMs: point.atMs, events: news?.events.length ?? events })
    }
    if (view !== null) hub.emit('run:changed', maskedView(view))
  }

  // The next change of a run would bring the points too, but a run that has ended has none.
  const retry = (runId: string): void => {
    clearTimeout(retries.get(runId))
    if (!isStopped) retries.set(runId, setTimeout(() => queue(runId), RETRY_MS).unref())
  }

  const queue = (runId: string): void => {
    clearTimeout(retries.get(runId))
    retries.delete(runId)
    const next = (queues.get(runId) ?? Promise.resolve())
      .then(() => publish(runId))
      .catch((error: unknown) => nullIfUnavailable(error) ?? retry(runId))
      .catch((error: unknown) => process.emitWarning(error as Error))
    queues.set(runId, next)
    void next.then(() => {
      if (queues.get(runId) !== next) return
      queues.delete(runId)
      if (live.view(runId) === null) published.delete(runId)
    })
  }

  const stop = live.watch(queue)
  return () => {
    isStopped = true
    stop()
    retries.forEach((timer) => clearTimeout(timer))
  }
}

/**
 * Wraps a task store and calls `changed` after each stored change of a task, whether a user's command or the master
 * made it.
 */
export function withChangeListener(store: TaskStore, changed: (taskId: string) => void): TaskStore {
  const announced = async <T extends { id: string }>(change: Promise<T>): Promise<T> => {
    const task = await change
    changed(task.id)
    return task
  }
  return decorated(store, {
    create: (spec) => announced(store.create(spec)),
    update: (id, spec, versions) => announced(store.update(id, spec, versions)),
    restore: (id) => announced(store.restore(id)),
    change: (id, event) => announced(store.change(id, event)),
    putBack: (task) => store.putBack(task).then(() => changed(task.id)),
    erase: (id) => store.erase(id).then(() => changed(id)),
    delete: (id) => store.delete(id).then(() => changed(id)),
  })
}

/** How often the tasks are read to find changes, ms. A notification from the cluster triggers a read sooner. */
const READ_TASKS_EVERY_MS = 2000

/**
 * Emits an event for each task that another node has changed, whether by a user's command or as the master. Reads the
 * tasks only while there are listeners. Returns a function that stops the feed.
 * @param hint limits the tasks that are followed.
 */
export function feedTasks(
  tasks: Pick<TaskStore, 'tasks'>,
  cluster: Pick<ClusterState, 'watch'>,
  hub: EventHub,
  hint?: TaskHint,
): () => void {
  let known: ReadonlyMap<string, string> | null = null
  let looking = false
  const look = async (): Promise<void> => {
    if (looking || (!hub.hasListeners('task:changed') && (known !== null || hint !== undefined))) return
    looking = true
    const now = revisionsOf(await tasks.tasks(hint).finally(() => (looking = false)))
    for (const id of known === null ? [] : changedTasks(known, now)) hub.emit('task:changed', { id })
    known = now
  }
  // Errors are ignored, because the next read will find the change.
  const attempt = (): void => void look().catch(() => undefined)
  const timer = setInterval(attempt, READ_TASKS_EVERY_MS).unref()
  const unwatch = cluster.watch('intents', attempt)
  // An app reads them before a screen connects, or it would miss the changes that follow the screen's first read.
  if (hint === undefined) attempt()
  return () => {
    clearInterval(timer)
    unwatch()
  }
}

/** With the versions, because the two sides of a combined store count their revisions separately. */
export function revisionsOf(tasks: readonly Task[]): ReadonlyMap<string, string> {
  return new Map(tasks.map(({ id, revision, version }) => [id, `${revision} ${version}`]))
}

/** Ids of the tasks that were changed, added or removed. */
export function changedTasks(before: ReadonlyMap<string, string>, now: ReadonlyMap<string, string>): string[] {
  return [...new Set([...before.keys(), ...now.keys()])].filter((id) => before.get(id) !== now.get(id))
}

/** Nodes send a heartbeat every second. */
const READ_NODES_EVERY_MS = 1000
/** The interval while there is no cluster and no active run, ms. The Nodes screen requests the state itself. */
const REST_MS = 5000

type ClusterEvent = 'node:changed' | 'cluster:changed'

/**
 * Emits the state of the nodes and the master, and notices about lost nodes. The state is read as soon as a node joins
 * or leaves, and otherwise every second (every 5 s while `isAtRest`). Nothing is read while there are no listeners.
 */
export function feedCluster(
  cluster: Pick<ClusterState, 'watch'>,
  api: Pick<Api, 'node.list' | 'cluster.get'>,
  hub: EventHub,
  isAtRest: () => boolean,
): () => void {
  let rested = 0
  const lost = new LostNodes()
  const sent = new Map<ClusterEvent, string>()
  const emitChange = <F extends ClusterEvent>(fact: F, news: Events[F], alike = JSON.stringify(news)): void => {
    if (sent.get(fact) !== alike) hub.emit(fact, news)
    sent.set(fact, alike)
  }
  const look = async (): Promise<void> => {
    if (!hub.hasListeners('node:changed') && !hub.hasListeners('cluster:changed')) return
    const [listing, view] = [api['node.list']({}), await api['cluster.get']({})]
    // The list waits for a Redis that pauses.
    if (!view.connected) emitChange('cluster:changed', view)
    const rows = await listing
    for (const notice of lost.news(rows)) hub.emit('notice', notice)
    emitChange('node:changed', rows)
    if (view.connected) emitChange('cluster:changed', view)
  }
  const lookNow = (): void => void look().catch((error: unknown) => process.emitWarning(error as Error))
  const tick = (): void => {
    rested = isAtRest() ? (rested + READ_NODES_EVERY_MS) % REST_MS : 0
    if (rested === 0) lookNow()
  }
  const timer = setInterval(tick, READ_NODES_EVERY_MS).unref()
  const unwatch = cluster.watch('nodes', lookNow)
  return () => {
    clearInterval(timer)
    unwatch()
  }
}

/** A notice names at most this many nodes, and only counts the rest. */
const MAX_NAMED = 3

/**
 * Reports each worker once when it is lost, and once when it is back. A node is reported only if this process has seen
 * it alive, because nodes that died earlier stay registered for a while.
 */
export class LostNodes {
  readonly #proven = new ConfirmedNodes()
  readonly #lost = new Set<string>()

  news(rows: readonly NodeRow[]): Notice[] {
    const workers = rows.filter(({ info, isThis }) => sharesLoad(info) && !isThis)
    this.#proven.read(workers.map(({ info }) => info))
    const lost = workers.filter(
      ({ info: { id }, state }) => state === 'lost' && this.#proven.has(id) && !this.#lost.has(id),
    )
    const back = workers.filter((row) => row.state !== 'lost' && this.#lost.has(row.info.id))
    for (const { info } of lost) this.#lost.add(info.id)
    for (const { info } of back) this.#lost.delete(info.id)
    const key = lost.some(({ info }) => info.work.length > 0) ? 'node.lostTakenOver' : 'node.lostIdle'
    return [
      ...(lost.length === 0 ? [] : [noticeOf(lost, 'warn', msg(key, { names: namesOf(lost) }))]),
      ...(back.length === 0 ? [] : [noticeOf(back, 'info', msg('node.back', { names: namesOf(back) }))]),
    ]
  }
}

/** It is brief, because the list of nodes shows how they are now. A later notice about its first node replaces it. */
function noticeOf(rows: readonly NodeRow[], level: Notice['level'], text: Text): Notice {
  return { id: `node-${rows[0]!.info.id}`, level, sentence: msg('notice.text', { text }), isBrief: true }
}

function namesOf(rows: readonly NodeRow[]): Text {
  const more = rows.length - MAX_NAMED
  const names = rows
    .slice(0, MAX_NAMED)
    .map(({ info }) => info.name)
    .join(', ')
  return more > 0 ? msg('node.namesAndMore', { names, count: more }) : names
}
