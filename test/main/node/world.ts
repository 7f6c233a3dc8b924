import { english } from '../../../src/shared/messages/message.ts'
import type { ClusterState, Topic } from '../../../src/main/backend/cluster-state.ts'
import { followLiveRuns, type LiveRuns } from '../../../src/main/backend/live-runs.ts'
import { MemoryClusterState } from '../../../src/main/backend/memory/cluster-state.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import type { NodeNotice } from '../../../src/main/node/common/driver.ts'
import { startNode, type NodeOptions, type RunningNode } from '../../../src/main/node/node.ts'
import type { RunView } from '../../../src/shared/results/run.ts'
import type { RunEvent } from '../../../src/shared/results/summary.ts'
import type { Task, TaskEvent, TaskSpec, TaskStatus } from '../../../src/shared/task/task.ts'
import { specOf } from '../../contract/fixtures.ts'
import { ScriptedEngine } from './scripted-engine.ts'
import { BORN, VirtualTime, type VirtualProcess } from './virtual-time.ts'

interface Member {
  process: VirtualProcess
  node: RunningNode
}

/**
 * Nodes that share one cluster state in memory, each with an engine that the test controls. They run in virtual time,
 * which moves only while the test waits, and their requests take no time. A world replaces the global timers, so only
 * one can exist at a time.
 */
export class World {
  readonly time = new VirtualTime()
  /** The clock of the cluster state and of the store, ms since the epoch. */
  readonly now = (): number => BORN + this.time.now
  readonly cluster = new MemoryClusterState({ now: this.now })
  readonly live: LiveRuns & { close(): void }
  readonly notices: NodeNotice[] = []
  /** Every status that a task has had, in order. */
  readonly states: TaskStatus[] = []
  /** While this is set, every write to the store throws it. */
  storeFailure: Error | null = null
  readonly store: TaskStore
  /** Includes the former processes of restarted nodes. */
  readonly #members: Member[] = []
  readonly #cut = new Set<string>()
  #runs = 0

  constructor() {
    this.store = this.#watched(openSqliteTaskStore(':memory:', { now: this.now }))
    this.time.install()
    const screen = this.time.process('screen')
    this.live = this.time.run(screen, () => followLiveRuns(this.#linkOf(screen)))
  }

  node(
    id: string,
    options: Partial<NodeOptions> & { role?: 'auto' | 'worker'; priority?: number; boot?: string } = {},
  ): ScriptedEngine {
    const engine = new ScriptedEngine()
    const { role = 'auto', priority = 1, boot = `${id}-boot`, ...rest } = options
    const { time } = this
    const process = time.process(id)
    const node = time.run(process, () =>
      startNode({
        cluster: this.#linkOf(process),
        tasks: this.store,
        engine,
        vitals: async () => ({ cpuPercent: 10, memoryPercent: 10, memoryBytes: 8 * 2 ** 30, cores: 4, loopLagMs: 0 }),
        identity: { id, name: `${id}-name`, boot, role, priority, version: '0.1.0' },
        onNotice: (notice) => this.notices.push({ ...notice, text: english(notice.text) }),
        drivers: { strategy: 'even' },
        now: this.now,
        monotonic: () => time.monotonic(process),
        wall: () => time.wall(process),
        uptime: () => time.uptime(process),
        ...rest,
      }),
    )
    this.#members.push({ process, node })
    return engine
  }

  /** The latest process with this id, and its node. */
  member(id: string): Member {
    const member = this.#members.findLast(({ process }) => process.id === id)
    if (member === undefined) throw new Error(`there is no node ${id}`)
    return member
  }

  /** Ends a node as `kill -9` does. */
  kill(id: string): void {
    const { process, node } = this.member(id)
    process.dead = true
    this.cluster.setConnected(node.info.boot, false)
  }

  /** Disconnects the node from the cluster state: its requests fail, and it receives no notifications. */
  cut(id: string): void {
    this.#cut.add(id)
  }

  mend(id: string): void {
    this.#cut.delete(id)
  }

  /** Shuts a node down gracefully, as a user would. This takes time, so wait for it with `time.finish`. */
  leave(id: string, hurry?: AbortSignal): Promise<void> {
    const { process, node } = this.member(id)
    return this.time.run(process, () => node.close(hurry))
  }

  pass(ms: number): Promise<void> {
    return this.time.passTo(this.time.now + ms)
  }

  until<T>(look: () => T | Promise<T>): Promise<NonNullable<T>> {
    return this.time.until(look)
  }

  /** Waits until the task has this status. */
  async isIn(taskId: string, status: TaskStatus): Promise<void> {
    await this.until(async () => (await this.store.task(taskId))?.status === status)
  }

  async ended(runId: string): Promise<void> {
    await this.until(() => this.live.view(runId)?.run.endedAt)
  }

  async events(runId: string): Promise<RunEvent[]> {
    return (await this.live.points(runId, 0))?.events ?? []
  }

  /** Waits for the first event of this kind. */
  event(runId: string, kind: RunEvent['kind']): Promise<RunEvent> {
    return this.until(async () => (await this.events(runId)).find((each) => each.kind === kind))
  }

  async start(changes: Partial<TaskSpec> = {}): Promise<{ taskId: string; runId: string }> {
    const { id } = await this.store.create(specOf(changes))
    const runId = `run-${++this.#runs}`
    await this.command(id, { type: 'start', runId })
    return { taskId: id, runId }
  }

  /** Executes a command of a user, as the API does. */
  async command(taskId: string, event: TaskEvent): Promise<Task> {
    const task = await this.store.change(taskId, event)
    await this.cluster.request({ id: 'look', op: 'look' })
    return task
  }

  view(runId: string): RunView {
    const view = this.live.view(runId)
    if (view === null) throw new Error(`nothing is known of ${runId}`)
    return view
  }

  async close(): Promise<void> {
    this.#cut.clear()
    const closed = this.#members.map(({ process, node }) =>
      this.time.run(process, () => node.close(AbortSignal.abort())),
    )
    try {
      await this.time.finish(Promise.all(closed.filter((_, index) => !this.#members[index]!.process.dead)))
    } finally {
      this.live.close()
      this.time.uninstall()
      await this.store.close()
    }
  }

  /** The cluster state, or a part of it, as one process sees it. */
  #linkOf<T extends object = ClusterState>(process: VirtualProcess, part: object = this.cluster): T {
    const isCut = (): boolean => process.dead || this.#cut.has(process.id)
    return new Proxy(part as T, {
      get: (target, name) => {
        const value: unknown = Reflect.get(target, name, target)
        if (typeof value === 'object' && value !== null) return this.#linkOf(process, value)
        if (typeof value !== 'function') return value
        if (name === 'watch')
          return (topic: Topic, listener: () => void) =>
            this.cluster.watch(topic, () => isCut() || this.time.after(0, listener, process))
        return (...input: unknown[]) => {
          if (isCut()) return Promise.reject(new Error('Command timed out'))
          return (value as (...input: unknown[]) => unknown).apply(target, input)
        }
      },
    })
  }

  /** Returns the store, with its status changes recorded and, if requested, with failing writes. */
  #watched(store: TaskStore): TaskStore {
    const writes: ReadonlySet<PropertyKey> = new Set(['appendPoints', 'openRun', 'closeRun', 'change'])
    return new Proxy(store, {
      get:
        (target, name) =>
        async (...input: unknown[]) => {
          if (this.storeFailure !== null && writes.has(name)) throw this.storeFailure
          const result = await (Reflect.get(target, name, target) as (...input: unknown[]) => Promise<unknown>).apply(
            target,
            input,
          )
          if (name === 'change') this.#note(result as Task)
          return result
        },
    })
  }

  #note({ status }: Task): void {
    if (this.states.at(-1) !== status) this.states.push(status)
  }
}
