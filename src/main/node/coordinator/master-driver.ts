import type { Intent } from '../../../shared/cluster/cluster.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { MasterDeps, MasterDriver, MasterMemory } from '../common/driver.ts'
import { rounds } from '../common/rounds.ts'
import { BaseMasterDriver } from '../master/base-master-driver.ts'
import { NodeCommands, NodeSettings } from '../master/node-commands.ts'
import { RunClock } from '../run/run-clock.ts'
import type { RunManager } from '../run/run-manager.ts'
import type { ParentRun } from '../run/parent-run.ts'
import { Distributor } from './distributor.ts'
import { EndedRuns } from './ended-runs.ts'
import { inheritRuns } from './inherit-runs.ts'
import { ResultProcessor } from './result-processor.ts'
import { RunMonitors } from './run-monitors.ts'
import { isDone } from '../run/active-run-state.ts'

/** How often the live tasks are read, ms. */
const REMEMBER_EVERY_MS = 5000
/** The pause between two rounds grows by this much per node, ms. A thousand nodes give 100 ms. */
const REST_MS_PER_NODE = 0.1
/** The same for each run or scenario beyond the first few, ms. */
const REST_MS_PER_RUN = 1.5
const FEW_RUNS = 8
const MAX_REST_MS = 200
/** A little longer than the time between two heartbeats or samples. */
const STEADY_POLL_MS = 1200

/**
 * The master's side of load testing, for one term. It continues from what the previous master committed. When the term
 * ends, load in flight goes on: workers do not need a master for that.
 */
export class StressMasterDriver extends BaseMasterDriver implements MasterDriver {
  readonly #nodeCommands: NodeCommands
  readonly #runs: Map<string, RunManager>
  readonly #wholes: Map<string, ParentRun>
  readonly #distributor: Distributor
  readonly #monitors: RunMonitors
  readonly #results: ResultProcessor
  readonly #clock: RunClock
  /**
   * Null until the tasks have been read. No manifests may be written before that: if the cluster state has lost a run,
   * the manifests would omit it, and the nodes would stop it.
   */
  #pendingTasks: Task[] | null = null
  #tasks: Task[]
  #rememberedAt = -Infinity
  #processNow: () => void = () => undefined

  constructor(deps: MasterDeps) {
    super(deps)
    const onChange = (): void => this.#processNow()
    this.#tasks = deps.former?.tasks ?? []
    const { active, wholes, ended, lost } = inheritRuns(deps, onChange)
    this.#runs = active
    this.#wholes = wholes
    this.#clock = new RunClock(deps.workDriver, this.clusterNodes, deps.monotonic, deps.term.lease.epoch)
    const settings = new NodeSettings(deps.term.snapshot.manifests)
    this.#nodeCommands = new NodeCommands(deps, this.clusterNodes, settings)
    const endedRuns = new EndedRuns(deps, ended, lost)
    this.#distributor = new Distributor(deps, this.clusterNodes, settings, {
      active,
      wholes,
      ended: endedRuns,
      clock: this.#clock,
      onChange,
    })
    this.#monitors = new RunMonitors(deps, this.#runs, this.#wholes, () => this.distributeNow())
    this.#results = new ResultProcessor(
      deps,
      { active, wholes, ended: endedRuns },
      {
        revision: () => this.#distributor.revision,
        onEnd: () => this.distributeNow(),
        onCommands: (commands) => this.#addCommands(commands),
      },
    )
  }

  memory(): MasterMemory {
    return {
      ...this.#distributor.memory,
      tasks: this.#tasks,
      runs: [...this.#runs.values(), ...this.#wholes.values()].flatMap((run) => run.memory() ?? []),
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.keepAlive(signal),
      this.manageNode(signal),
      this.listenTask(signal),
      this.distributeTask(signal),
      this.#processResults(signal),
    ])
  }

  listenTask(signal: AbortSignal): Promise<void> {
    return rounds(
      async () => {
        const asked = await this.deps.cluster.intents(this.deps.term.lease)
        if (!asked.ok) return this.deps.term.fenced()
        this.#addCommands(asked.value)
        const pending = await this.deps.tasks.pending()
        const isFirst = this.#pendingTasks === null
        this.#pendingTasks = [
          ...pending,
          ...this.#tasks.filter(
            ({ status, runId }) =>
              status === 'running' && runId !== null && !this.#runs.has(runId) && !this.#wholes.has(runId),
          ),
        ]
        if (isFirst || this.#pendingTasks.length > 0) this.distributeNow()
        await this.#rememberTasks()
      },
      { ...this.every(signal), subscribe: (wake) => this.deps.cluster.watch('intents', wake) },
    )
  }

  /**
   * Keeps a copy of the live tasks, to find those whose run is lost, and to restore them if the task store loses its data.
   * The others are never read, because they can be more than a slow link carries.
   */
  async #rememberTasks(): Promise<void> {
    const { tasks, monotonic, timings } = this.deps
    if (timings.runLeaseMs === Infinity || monotonic() - this.#rememberedAt < REMEMBER_EVERY_MS) return
    this.#tasks = (await tasks.tasks('live')).filter(({ status }) => isLive(status))
    this.#rememberedAt = monotonic()
  }

  distributeTask(signal: AbortSignal): Promise<void> {
    return rounds(() => this.#distribute(signal), {
      ...this.every(signal, () => this.pollMs),
      restMs: () => this.restMs,
      subscribe: this.distributions,
    })
  }

  async #distribute(signal: AbortSignal): Promise<void> {
    this.#followClock()
    if (this.clusterNodes.hasMemberList) await this.#nodeCommands.carryOut()
    if (!signal.aborted && this.#pendingTasks !== null) await this.#distributor.distribute(this.#pendingTasks)
    this.#monitors.follow()
  }

  #followClock(): void {
    this.#clock.follow(this.#runs.values())
  }

  /** Two loops read commands. Each command is returned only once, to the loop that reads first. */
  #addCommands(commands: readonly Intent[]): void {
    if (commands.length === 0) return
    this.#nodeCommands.add(commands)
    this.distributeNow()
  }

  /**
   * With many nodes or runs, notifications arrive constantly, and each round looks at all of them. The pause keeps the
   * number of rounds in a second from growing too.
   */
  protected get restMs(): number {
    const ofRunsMs = Math.max(0, this.#runs.size - FEW_RUNS) * REST_MS_PER_RUN
    return Math.min(MAX_REST_MS, Math.floor(this.clusterNodes.size * REST_MS_PER_NODE + ofRunsMs))
  }

  /** A single machine loses no notifications. While its runs only send, rounds between those would find nothing to do. */
  protected override get pollMs(): number {
    const onlySends = ({ run: { state } }: RunManager): boolean =>
      state.phase === 'run' && state.command === null && state.participants.every((one) => !isDone(state, one))
    const isAlone = this.deps.timings.runLeaseMs === Infinity
    const isSteady = this.#runs.size > 0 && this.#wholes.size === 0 && [...this.#runs.values()].every(onlySends)
    return isAlone && isSteady ? STEADY_POLL_MS : super.pollMs
  }

  #processResults(signal: AbortSignal): Promise<void> {
    return rounds(
      async () => {
        this.#followClock()
        await this.#results.process()
        this.#monitors.follow()
        if (this.#results.isBehind) this.#processNow()
      },
      {
        ...this.every(signal, () => this.pollMs),
        // Between the pieces of a backlog, the pause only lets timers run, above all the one that renews the lease.
        restMs: () => (this.#results.isBehind ? 1 : this.restMs),
        subscribe: (wake) => {
          this.#processNow = wake
          return this.deps.cluster.watch('results', wake)
        },
      },
    ).finally(() => this.#monitors.close())
  }
}
