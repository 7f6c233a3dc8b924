import { msg } from '../../shared/messages/en/cluster.ts'
import { uptime } from 'node:os'
import { steadyNow } from '../../shared/clock.ts'
import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import { timingsOf, type Timings } from '../../shared/cluster/timings.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { ClusterState, Snapshot } from '../backend/cluster-state.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { Engine } from '../engine/run/plan.ts'
import type {
  Delivery,
  MasterDeps,
  MasterDriver,
  MasterMemory,
  NodeIdentity,
  NodeLimits,
  NodeNotice,
  Rebalance,
  Term,
  Vitals,
  WatchRun,
  WorkNodeDriver,
} from './common/driver.ts'
import { withoutRepeatedNotices } from './common/repeated-notices.ts'
import { ID_TAKEN } from './common/process.ts'
import { rounds } from './common/rounds.ts'
import type { WorkDeps } from './common/driver.ts'
import { STRESS, stressDrivers, type DriverKit } from './drivers.ts'
import { leaveGracefully } from './leadership/leaving.ts'
import { terms } from './leadership/terms.ts'
import { endForeignRuns } from './coordinator/foreign-runs.ts'
import { restoreLost, withAllEvents } from './coordinator/restore.ts'
import { withScenarioTasks } from './coordinator/scenario-tasks.ts'

export interface NodeOptions {
  cluster: ClusterState
  tasks: TaskStore
  engine: Engine
  /** `isBusy`: whether the node has work. An idle node may measure less often. */
  vitals: (isBusy: boolean) => Promise<Vitals>
  identity: NodeIdentity
  /** Names of the drivers and the strategy, and where they are registered. Default: `stress` and `capacity`. */
  drivers?: { kit?: DriverKit; master?: string; work?: string; strategy?: string }
  /** Engine threads per run; 0 (default): the engine chooses. */
  threads?: number
  /** Also judge runs in which the load generator was saturated. */
  allowSaturated?: boolean
  isWatched?: MasterDeps['isWatched']
  /** Whether load is taken from other nodes for a node that joins during a run. Default: `never`. */
  rebalance?: Rebalance
  /**
   * Whether this node may send to a task's target; throws AppError `target-not-allowed`. By default it may send to any.
   */
  admit?: (spec: TaskSpec, runId: string) => Promise<void>
  /** Reads the monitors of runs while this node is master. Without it, such runs get a warning. */
  watchMonitors?: WatchRun
  /** None by default. */
  limits?: NodeLimits
  /** False: the node takes part in the cluster and may become master, but gets no load. Default: true. */
  carriesLoad?: boolean
  /** Without it, a drain or a new priority ends with the process. */
  keptOrders?: WorkDeps['keptOrders']
  timings?: Partial<Timings>
  /** Steady clock, ms since the epoch (`clock.ts`). Timers always use the system's clock. */
  now?: () => number
  /** Monotonic clock, ms. */
  monotonic?: () => number
  /** `wall`: the machine's clock, ms since the epoch. `uptime`: time since the machine started, including sleep, ms. */
  wall?: () => number
  uptime?: () => number
  withFiles?: WorkDeps['withFiles']
  onNotice?: (notice: NodeNotice) => void
  /** Called when another living process uses this node's id. This node has then stopped and must be restarted. */
  onIdTaken?: () => void
}

export interface RunningNode {
  /** The node's current state, as sent with heartbeats. */
  readonly info: NodeInfo
  /** Of all results since the node started; undefined for a driver that does not tell. */
  readonly delivery?: Delivery | undefined
  /**
   * Hands over mastership and work if there are other nodes, and leaves the cluster. Aborting `hurry` skips the
   * handover. Load that no node takes over is cut off, so stop runs first.
   */
  close(hurry?: AbortSignal): Promise<void>
  /** The machine is about to sleep: stops sending load and ends the term as master. */
  suspend(): void
  /** The machine is awake again. */
  resume(): void
}

/** How long to wait before restoring lost state is tried again, ms. */
const RETRY_MS = 250
export const NO_LIMITS: NodeLimits = { maxRate: null, maxDurationMs: null, maxInFlight: null, stopAtErrors: null }

/**
 * Starts a node of the cluster. It executes work all the time. While it holds the lease, it is also master, with a new
 * master driver for each term. The start or end of a term does not affect load in flight. Throws AppError `not-found`
 * for an unknown driver, and `bad-input` for timings that do not fit together.
 */
export function startNode(options: NodeOptions): RunningNode {
  const { cluster, tasks, engine, vitals, identity } = options
  const { drivers = {}, threads = 0, admit = async () => undefined, limits = NO_LIMITS } = options
  const kit = drivers.kit ?? stressDrivers()
  const common = commonOf(options)
  const { timings } = common
  const machine = { wall: options.wall ?? Date.now, uptime: options.uptime ?? (() => uptime() * 1000) }
  const ending = new AbortController()
  const onIdTaken = (): void => {
    if (ending.signal.aborted) return
    ending.abort()
    common.onNotice({ id: 'same-id', level: 'bad', text: ID_TAKEN })
    options.onIdTaken?.()
  }
  const worker = kit.workers.create(drivers.work ?? STRESS, {
    cluster,
    engine,
    vitals,
    identity,
    threads,
    admit,
    whole: (spec) => tasks.whole(spec),
    withFiles: options.withFiles,
    limits,
    carriesLoad: options.carriesLoad ?? true,
    keptOrders: options.keptOrders,
    ...common,
    ...machine,
    onIdTaken,
  })
  const masterRole = new MasterRole(options, common, kit, worker)
  const running = Promise.all([worker.run(ending.signal), masterRole.run(ending.signal)])
  return {
    get info() {
      return worker.info
    },
    get delivery() {
      return worker.delivery
    },
    async close(hurry = new AbortController().signal) {
      if (!ending.signal.aborted)
        await leaveGracefully({ cluster, worker, term: () => masterRole.term, timings }, hurry)
      ending.abort()
      await running
    },
    suspend() {
      worker.suspend()
      masterRole.term?.fenced()
    },
    resume: () => worker.resume(),
  }
}

/** Options that both sides of a node share. */
type Common = Pick<MasterDeps, 'timings' | 'now' | 'monotonic' | 'onNotice'>

function commonOf({
  timings,
  now = steadyNow,
  monotonic = () => performance.now(),
  onNotice = () => undefined,
}: NodeOptions): Common {
  return { timings: timingsOf(timings), now, monotonic, onNotice: withoutRepeatedNotices(onNotice, monotonic) }
}

/** Runs a master driver whenever this node is master. All driver names are checked before anything starts. */
class MasterRole {
  /** The current term; null: this node is not master. */
  term: Term | null = null
  readonly #createDriver: (term: Term) => MasterDriver
  readonly #terms: (signal: AbortSignal) => AsyncGenerator<Term>
  readonly #renewMs: number
  readonly #snapshotOf: (term: Term) => Promise<Snapshot | null>
  #former: { memory: MasterMemory | null; epoch: number } = { memory: null, epoch: 0 }

  constructor(
    {
      cluster,
      tasks: store,
      identity: { version, name: nodeName },
      drivers = {},
      allowSaturated = false,
      isWatched,
      rebalance = 'never',
      watchMonitors,
      limits = NO_LIMITS,
    }: NodeOptions,
    common: Common,
    kit: DriverKit,
    workDriver: WorkNodeDriver,
  ) {
    const { onNotice, timings } = common
    const tasks = withScenarioTasks(store)
    this.#renewMs = timings.renewMs
    const name = kit.masters.known(drivers.master ?? STRESS)
    const strategy = kit.strategies.create(drivers.strategy ?? 'capacity', undefined)
    this.#createDriver = (term) =>
      kit.masters.create(name, {
        cluster,
        tasks,
        term,
        workDriver,
        strategy,
        version,
        allowSaturated,
        isWatched,
        rebalance,
        watchMonitors,
        limits,
        former: this.#former.memory,
        ...common,
      })
    const onExpired = (): void => onNotice({ id: 'lock', level: 'warn', text: msg('node.lockExpired') })
    this.#terms = (signal) => terms(workDriver, signal, { cluster, ...common, onExpired })
    this.#snapshotOf = async ({ lease, snapshot }) => {
      const restored = await restoreLost(this.#former.memory, this.#former.epoch, snapshot, {
        cluster,
        tasks,
        lease,
        onNotice,
      })
      const own = restored && (await endForeignRuns(restored, { cluster, tasks: store, lease, name: nodeName }))
      return own && withAllEvents(own, cluster)
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    for await (const term of this.#terms(signal)) {
      this.term = term
      const snapshot = await this.#restored(term)
      if (snapshot !== null) await this.#runDriver(snapshot, term)
      else if (term.snapshot.epoch <= this.#former.epoch) this.#former.epoch = term.lease.epoch
      this.term = null
    }
  }

  /**
   * Before the term starts, restores any data that the cluster state has lost. The lease is renewed meanwhile, however
   * long that takes. Returns null if the term is over.
   */
  async #restored(term: Term): Promise<Snapshot | null> {
    const done = new AbortController()
    const signal = AbortSignal.any([term.signal, done.signal])
    const trying = { signal, onError: () => undefined } // errors are retried for as long as the term lasts
    let snapshot: Snapshot | null = null
    void rounds(() => term.renew(), { ...trying, everyMs: this.#renewMs })
    await rounds(
      async () => {
        snapshot = await this.#snapshotOf(term)
        done.abort()
      },
      { ...trying, everyMs: RETRY_MS },
    )
    return snapshot
  }

  async #runDriver(snapshot: Snapshot, term: Term): Promise<void> {
    const driver = this.#createDriver({
      snapshot,
      lease: term.lease,
      signal: term.signal,
      renew: () => term.renew(),
      fenced: () => term.fenced(),
    })
    await driver.run(term.signal)
    this.#former = { memory: driver.memory(), epoch: term.lease.epoch }
  }
}
