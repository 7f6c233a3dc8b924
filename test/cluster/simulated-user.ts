import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import { partIds } from '../../src/shared/task/scenarios/scenario-parts.ts'
import type { Task, TaskEvent, TaskSpec } from '../../src/shared/task/task.ts'
import { specOf } from '../contract/fixtures.ts'
import type { User } from './faults.ts'
import type { Fleet } from './fleet.ts'
import { hasUsers, loadOf, PER_USER, possibleRate, type LoadKind } from './simulated-loads.ts'
import { loadChangeOf, type WantedLoad } from '../../src/shared/task/schema/load-change.ts'
import { isSame } from '../../src/shared/plain-input.ts'

const INSIST_EVERY_MS = 1000

/** A command of the user. */
export interface UserCommand {
  at: number
  /** When it was executed: until then, it waits for the task or for a master. Infinity: not yet. */
  carriedOutAt: number
  /** Arrivals per second. 0: no load. */
  rate: number
}

/**
 * Simulates a user at a console: sends commands as the API does, checks their effect, and repeats commands that were
 * lost. Only an outage of Redis can prevent them.
 */
export class SimulatedUser implements User {
  readonly commands: UserCommand[] = []
  /** Ids of all requested runs, oldest first. */
  readonly runs: string[] = []
  taskId = ''
  /** Number of stops. A later stop cancels the start that was planned after an earlier one. */
  stops = 0
  readonly load: LoadKind
  readonly #fleet: Fleet
  readonly #specRate: number
  readonly #durationMs: number
  readonly #leavesRecords: boolean
  #going = false
  #rate: number
  /** Set if the present rate was requested as users or as a factor. */
  #wanted: WantedLoad | null = null

  readonly #scenarios: number

  /**
   * @param leavesRecords a stop also stores a record that nodes follow without a master, as `stop --all` does
   * @param scenarios number of scenarios of the task, which share its rate equally; 0: an ordinary task
   */
  constructor(
    fleet: Fleet,
    rate: number,
    durationMs: number,
    leavesRecords: boolean,
    scenarios = 0,
    load: LoadKind = 'rate',
  ) {
    this.load = load
    this.#scenarios = scenarios
    this.#fleet = fleet
    this.#leavesRecords = leavesRecords
    const parts = Math.max(1, scenarios)
    this.#specRate = hasUsers(load) ? possibleRate(load, rate / parts) * parts : rate
    this.#rate = this.#specRate
    this.#durationMs = durationMs
  }

  get rate(): number {
    return this.#going ? this.#rate : 0
  }

  /** Ids of the runs that nodes execute for a run: its own, or those of its scenarios. */
  executed(runId: string): string[] {
    return partIds(runId, this.#spec)
  }

  get #spec(): TaskSpec {
    const load = loadOf(this.load, this.#specRate, this.#durationMs)
    const part = { load: loadOf(this.load, this.#specRate / this.#scenarios, this.#durationMs) }
    const scenarios = Array.from({ length: this.#scenarios }, (_, k) => [`s${k}`, part])
    return specOf({ load, ...(this.#scenarios === 0 ? {} : { scenarios: Object.fromEntries(scenarios) }) })
  }

  async begin(): Promise<void> {
    const { id } = await this.#tasks.create(this.#spec)
    this.taskId = id
    this.start()
    this.#look()
  }

  start(): void {
    this.#going = true
    this.#rate = this.#specRate
    this.#wanted = null
    this.runs.push(`run-${this.runs.length + 1}`)
    this.#addCommand()
  }

  stop(): void {
    this.stops += 1
    this.#going = false
    this.#addCommand()
  }

  changeRate(rate: number): void {
    if (!this.#going || this.load === 'users' || this.load === 'iterations') return
    const parts = Math.max(1, this.#scenarios)
    this.#rate = hasUsers(this.load) ? possibleRate(this.load, rate / parts) * parts : rate
    const byFactor = (this.load === 'factor' || hasUsers(this.load)) && this.#fleet.random() < 0.5
    const users = hasUsers(this.load) ? { users: this.#rate / PER_USER } : null
    this.#wanted = byFactor ? { scale: this.#rate / this.#specRate } : users
    this.#addCommand()
  }

  stopAndStart(pauseMs: number): void {
    if (!this.#going) return
    this.stop()
    const { stops } = this
    this.#fleet.time.after(pauseMs, () => (this.stops === stops ? this.start() : undefined), null)
  }

  task(): Promise<Task | null> {
    return this.#tasks.task(this.taskId)
  }

  get #tasks(): TaskStore {
    return this.#fleet.redis.tasks
  }

  get #cluster(): ClusterState {
    return this.#fleet.redis.cluster
  }

  #addCommand(): void {
    this.commands.push({ at: this.#fleet.time.now, carriedOutAt: Infinity, rate: this.rate })
    void this.#insist()
  }

  #look(): void {
    void this.#insist()
    this.#fleet.time.after(INSIST_EVERY_MS, () => this.#look(), null)
  }

  async #insist(): Promise<void> {
    try {
      const task = await this.task()
      const event = task && this.#missing(task)
      if (event !== null) await this.#order(event)
      else if (task !== null && !task.status.startsWith('pending')) this.#noteCarriedOut()
    } catch {
      // Redis is down, or the task is not ready: the next check tries again
    }
  }

  #noteCarriedOut(): void {
    for (const command of this.commands) command.carriedOutAt = Math.min(command.carriedOutAt, this.#fleet.time.now)
  }

  /** Returns the command that brings the task to the requested state, or null. */
  #missing({ status, runId, spec, wantedRate, wantedLoads = {} }: Task): TaskEvent | null {
    const live = !['draft', 'finished', 'failed', 'aborted'].includes(status)
    const run = this.runs.at(-1)!
    // A command that was lost with the data of Redis is repeated, including the stop of a previous run.
    if (live && (!this.#going || runId !== run)) return status === 'pending-stop' ? null : { type: 'stop' }
    if (!this.#going) return null
    if (runId !== run) return { type: 'start', runId: run }
    if (!live) return null
    if (this.#wanted !== null) {
      const event = loadChangeOf({ spec, wantedLoads }, this.#wanted, { elapsedMs: 0, ended: [] })
      return Object.entries(event.loads).every(([name, change]) => isSame(change, wantedLoads[name]?.change))
        ? null
        : event
    }
    const isStored = (wantedRate ?? this.#specRate) === this.#rate && Object.keys(wantedLoads).length === 0
    return isStored ? null : { type: 'change-rate', rate: this.#rate }
  }

  /** Changes the task and notifies the master, as the API does. */
  async #order(event: TaskEvent): Promise<void> {
    const task = await this.#tasks.change(this.taskId, event)
    if (event.type === 'stop' && this.#leavesRecords) {
      for (const taskId of this.executed(this.taskId)) await this.#cluster.stop({ taskId, orderNo: task.revision })
      if (task.runId !== null) for (const runId of this.executed(task.runId)) this.#fleet.invariants.stopRecorded(runId)
    }
    await this.#cluster.request({ id: `${event.type}-${task.revision}`, op: 'look' })
  }
}
