import type { ClusterState, Topic } from '../../src/main/backend/cluster-state.ts'
import { MemoryClusterState } from '../../src/main/backend/memory/cluster-state.ts'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import { BORN, type VirtualTime } from '../main/node/virtual-time.ts'
import { MemoryTaskStore } from './memory-task-store.ts'

/** A call that the state has executed. */
interface Step {
  of: 'cluster' | 'sentinels'
  method: string
  input: unknown[]
  /** Time on the cluster clock. */
  at: number
}

type Method = (...input: unknown[]) => Promise<unknown>

/**
 * Simulates a Redis server with the cluster state and the task store. Its clock can be wrong, and a restart can keep
 * all data, lose the latest changes, or lose everything.
 */
export class SimulatedRedis {
  readonly cluster: ClusterState
  readonly tasks: TaskStore
  /** While true, connections are refused. */
  down = false
  /** Error of its clock, ms. */
  clockOffMs = 0
  /** At least once, Redis has lost all data (`lost`) or its latest changes (`rolledBack`). */
  lost = false
  rolledBack = false
  /** Called when a call arrives, and again when it is executed but not yet answered. */
  onCall: ((call: { name: string; input: unknown[]; isExecuted: boolean }) => void) | null = null
  readonly #time: VirtualTime
  /** Weakens the rules of the state, to verify that the checks detect it. */
  readonly #modify: (state: ClusterState) => ClusterState
  readonly #store: MemoryTaskStore
  readonly #listeners = new Map<Topic, Set<() => void>>()
  readonly #connected = new Map<string, boolean>()
  #steps: Step[] = []
  #incarnations = 0
  #replayedAt: number | null = null
  #memory: MemoryClusterState
  #state: ClusterState

  constructor(time: VirtualTime, modify: (state: ClusterState) => ClusterState = (state) => state) {
    this.#time = time
    this.#modify = modify
    this.#store = new MemoryTaskStore(() => Math.floor(this.now))
    this.tasks = this.#facadeOf(
      () => this.#store,
      (method, input) => method.apply(this.#store, input),
    )
    ;[this.#memory, this.#state] = this.#born()
    this.cluster = this.#clusterFacade()
  }

  /** Time of its clock, ms since 1970. */
  get now(): number {
    return this.#replayedAt ?? BORN + this.#time.now + this.clockOffMs
  }

  /** Sets whether the server sees the connection of this boot as open. */
  setConnected(boot: string, connected: boolean): void {
    this.#connected.set(boot, connected)
    this.#memory.setConnected(boot, connected)
  }

  /** Restarts without data. */
  loseAll(): void {
    this.lost = true
    this.#steps = []
    this.#incarnations++
    this.#store.goBackTo(null)
    ;[this.#memory, this.#state] = this.#born()
  }

  /** Saves the current state. The returned function restarts from it. */
  savePoint(): () => void {
    const tasks = this.#store.copy()
    const { length } = this.#steps
    const incarnation = this.#incarnations
    return () => {
      if (this.#incarnations !== incarnation) return
      this.rolledBack = true
      this.#store.goBackTo(tasks)
      this.#steps = this.#steps.slice(0, length)
      ;[this.#memory, this.#state] = this.#born()
      for (const { of, method, input, at } of this.#steps) {
        this.#replayedAt = at
        void (Reflect.get(this.#target(of), method) as Method).apply(this.#target(of), input)
      }
      this.#replayedAt = null
    }
  }

  #born(): [MemoryClusterState, ClusterState] {
    const memory = new MemoryClusterState({ now: () => this.now, incarnation: `incarnation-${this.#incarnations}` })
    for (const topic of this.#listeners.keys()) this.#listen(memory, topic)
    for (const [boot, connected] of this.#connected) memory.setConnected(boot, connected)
    return [memory, this.#modify(memory)]
  }

  #listen(memory: MemoryClusterState, topic: Topic): void {
    memory.watch(topic, () => this.#listeners.get(topic)!.forEach((listener) => listener()))
  }

  #clusterFacade(): ClusterState {
    const sentinels = this.#facadeOf(
      () => this.#state.sentinels,
      (method, input, name) => this.#carryOut('sentinels', method, input, name),
    )
    const watch = (topic: Topic, listener: () => void): (() => void) => {
      if (!this.#listeners.has(topic)) {
        this.#listeners.set(topic, new Set())
        this.#listen(this.#memory, topic)
      }
      this.#listeners.get(topic)!.add(listener)
      return () => this.#listeners.get(topic)!.delete(listener)
    }
    return this.#facadeOf(
      () => this.#state,
      (method, input, name) => this.#carryOut('cluster', method, input, name),
      { sentinels, watch },
    )
  }

  /** Forwards all calls to the current `target`, which changes with each restart. */
  #facadeOf<T extends object>(
    target: () => T,
    call: (method: Method, input: unknown[], name: string) => Promise<unknown>,
    own: Record<string, unknown> = {},
  ): T {
    const methods = new Map<PropertyKey, unknown>(Object.entries(own))
    return new Proxy({} as T, {
      get: (_, name) => {
        if (!methods.has(name))
          methods.set(name, async (...input: unknown[]) => {
            this.onCall?.({ name: String(name), input, isExecuted: false })
            if (this.down) throw new Error('connect ECONNREFUSED')
            const answer = call(Reflect.get(target(), name) as Method, input, String(name))
            this.onCall?.({ name: String(name), input, isExecuted: true })
            return answer
          })
        return methods.get(name)
      },
    })
  }

  #carryOut(of: Step['of'], method: Method, input: unknown[], name: string): Promise<unknown> {
    this.#steps.push({ of, method: name, input, at: this.now })
    return method.apply(this.#target(of), input)
  }

  #target(of: Step['of']): object {
    return of === 'cluster' ? this.#state : this.#state.sentinels
  }
}
