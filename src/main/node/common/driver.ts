import type { Outage } from '../../../shared/results/sample.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { Lease, Manifest, NodeInfo, NodeOrders, WorkReport } from '../../../shared/cluster/cluster.ts'
import type { Timings } from '../../../shared/cluster/timings.ts'
import type { FileProgress, Run } from '../../../shared/results/run.ts'
import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import type { Acquired, AggregateCommit, Applied, ClusterState, HeartbeatReply } from '../../backend/cluster-state.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { Engine } from '../../engine/run/plan.ts'
import type { Strategy } from '../shares/strategies.ts'
import type { Reading, Watching } from '../../monitor/readings.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * Drivers define what a node does. The node itself handles membership, election and terms; its drivers handle the work.
 * Factories are registered by name, so that other kinds of distributed jobs can run beside load tests, and each term
 * gets a fresh master driver.
 */
export interface BaseNodeDriver extends Candidate {
  /** Runs until the signal is aborted; resolves once everything has ended. */
  run(signal: AbortSignal): Promise<void>
  /** Sends a heartbeat, and applies the manifest in the reply. */
  sendNodeInfo(): Promise<void>
}

export interface Candidate {
  /**
   * Tries once to become master. Returns null if another node is master or may try first.
   * @param remembered the epoch in which this process was last master; 0 if it never was.
   */
  tryBeMaster(remembered: number): Promise<Acquired | null>
  /**
   * Calls `wake` when this node should try to become master at once. Without such a call, it tries once a second.
   * Returns the function that unsubscribes.
   */
  onChance?(wake: () => void): () => void
}

/**
 * A term is a period in which this node is master. It begins when the node acquires the lease.
 *
 * Two masters never act at once. The node counts its lease on a monotonic clock, from before it sent the request, so
 * the term's signal is aborted before the lease expires. A write that still arrives late is refused, because its epoch
 * is old.
 */
export interface Term {
  readonly lease: Lease
  readonly snapshot: Acquired['snapshot']
  readonly signal: AbortSignal
  /** Renews the lease; ends the term if another node has it. Called by the master driver's `keepAlive`. */
  renew(): Promise<void>
  /** Ends the term, because the cluster state has refused one of its writes. */
  fenced(): void
}

/** The master's side of a node, for one term. Each loop ends with the term's signal. */
export interface MasterDriver extends BaseNodeDriver {
  /** Renews the lease. A driver that stops renewing it is no longer master. */
  keepAlive(signal: AbortSignal): Promise<void>
  /** Keeps track of the nodes of the cluster. */
  manageNode(signal: AbortSignal): Promise<void>
  /** Finds tasks with pending commands. */
  listenTask(signal: AbortSignal): Promise<void>
  /** Turns pending commands into manifests for the nodes. */
  distributeTask(signal: AbortSignal): Promise<void>
  /** The data that this process needs in its next term to restore a lost cluster state; null if there is none. */
  memory(): MasterMemory | null
}

/** Whether what a node has measured has arrived. `lost`: nothing is on its way, but something was given up. */
export type Delivery = 'complete' | 'pending' | 'lost'

/** The worker side of a node. Unlike the master driver, it exists as long as the node runs. */
export interface WorkNodeDriver extends BaseNodeDriver {
  readonly info: NodeInfo
  readonly delivery?: Delivery | undefined
  /**
   * This node's estimate of the cluster's clock, ms since the epoch. Changes of the local system clock do not affect
   * it. All times that a master writes use this clock.
   */
  clusterNow(): number
  /** Sum of all jumps of the cluster's clock since this node started, ms. */
  readonly steppedMs: number
  /**
   * How much of `steppedMs` the last master has already applied to the start times of runs, ms. The next master applies
   * the rest.
   */
  readonly followedMs: number
  /** How long this node has had unbroken contact with the cluster state, with no jump of the cluster's clock, ms. */
  readonly watchedMs: number
  /** False after the machine slept or the cluster's clock was set, until that clock has been measured again. */
  hasTime(): boolean
  /** Time since the start of a run by this node's own clock, ms; null if the run has not begun here. */
  elapsed(runId: string): number | null
  /** Carries out the node's manifests until the signal is aborted. */
  work(signal: AbortSignal): Promise<void>
  /** Asks the master to give this node's work to others. Resolves when none is left, or when the signal is aborted. */
  drain(signal: AbortSignal): Promise<void>
  /**
   * Cancels the requests in flight of work that other nodes have taken over. Resolves when all results have arrived, or
   * when the signal is aborted.
   */
  cancelOpen(signal: AbortSignal): Promise<void>
  /** The machine is about to sleep: stops sending at once. */
  suspend(): void
  /** The machine is awake again. */
  resume(): void
}

/**
 * The work that a node executes, of any kind. Heartbeats, manifests and contact with the cluster are the same for all
 * kinds (`member-driver.ts`).
 */
export interface Carried {
  /** Reports on the runs, as sent with heartbeats. */
  readonly reports: WorkReport[]
  readonly startedPerSecond: number
  readonly requestsPerSecond?: number
  /** Whether the node has no work, now or later, and all its results have arrived. */
  readonly isIdle: boolean
  /** Of all results since the node started. */
  readonly delivery?: Delivery
  /** Time since the start of a run, by this node's clock, ms; null if it has not begun here. */
  elapsed(runId: string): number | null
  /** Whether there is still work to do. */
  readonly carries: boolean
  /** Applies the newest manifest. Work that is not in it is ended. */
  obey(manifest: Manifest, order: Applied): void
  obeyStops(stops: HeartbeatReply['stops']): void
  /**
   * Acknowledges the results that the cluster state has accepted.
   * @param sentAt when the heartbeat was sent, monotonic ms.
   */
  hearAccepted(accepted: HeartbeatReply['accepted'], sentAt: number): void
  /** Uploads results to the cluster state. Called once a second, and after `onSample`. */
  upload(): Promise<void>
  /** Allows the node to work until `untilMs`, a time of its steady clock. With 0, it pauses until the next call. */
  extendLease(untilMs: number): void
  /** Called after the machine has slept. Its clocks stood still, so the work must catch up with the other nodes. */
  rejoin(): void
  /** Cancels the requests in flight of work that other nodes have taken over. The results are still delivered. */
  cancelOpen(): void
  /** Ends all work at once. */
  kill(): Promise<void>
}

/** What the node provides to its work. */
export interface CarriedHooks {
  /** Whether the node can lose contact with the cluster. */
  isShared: boolean
  /** Whether the reply to a request sent at this time (monotonic) is recent enough to rely on. */
  isFresh: (sentAt: number) => boolean
  /** Converts a time of the cluster's clock to this node's steady clock. */
  toLocal: (at: number) => number
  /** Why the node is parked, if that is because its heartbeats fail. */
  outage?: () => Outage | null
  /** To be called when the reports have changed. */
  onChange: () => void
  /** To be called when there is something to upload. */
  onSample: () => void
  /** To be called with an error after which the work is tried again. */
  onTrouble: (error: unknown) => void
}

/** Keeps the drain and the priority that users have given a node over its restarts. */
export interface KeptOrders {
  readonly atStart: NodeOrders
  save(orders: NodeOrders): void
}

export interface NodeIdentity {
  id: string
  name: string
  /** Random, new at each start. */
  boot: string
  /** When the process started, by the clock of its machine, ms since the epoch. */
  startedAt?: number
  /** See `NodeInfo`. */
  machine?: string
  strategy?: string
  role: NodeInfo['role']
  /** Priority in elections; 0: never becomes master. */
  priority: number
  version: string
  /** Version of Node.js. */
  runtime?: string
}

/** What a node measures of its machine: CPU, memory, event loop lag, and the limits of its sockets. */
export type Vitals = Pick<NodeInfo, 'cpuPercent' | 'memoryPercent' | 'memoryBytes' | 'cores' | 'loopLagMs' | 'sockets'>

/** A message for the user that does not belong to the data of a run. */
export interface NodeNotice {
  id: string
  level: 'info' | 'warn' | 'bad'
  text: Text
  /** Shown only for a few seconds, like a line that a script logs. */
  isBrief?: boolean
  /** A line that a script has logged. */
  isLog?: boolean
}

/** Limits that this node sets for itself. The master cannot override them. */
export interface NodeLimits {
  /** Maximum number of arrivals per second; null: no limit. */
  maxRate: number | null
  /** Longest run that it accepts, ms; null: no limit. */
  maxDurationMs: number | null
  /**
   * Maximum number of queued or in-flight iterations per run. Further ones are dropped and counted. If null, the task's
   * limit applies.
   */
  maxInFlight: number | null
  /** Engine threads of the next runs, unless the node was started with a number. By default the engine chooses. */
  threads?: number | null
  /** Whether it asks masters for no runs but those that it has started. Default: false. */
  ownRunsOnly?: boolean
  /**
   * As master, stops a run when more than this fraction (0 … 1) of the requests completed in the last seconds failed;
   * null: never.
   */
  stopAtErrors: number | null
}

/** A node's request for the large files of a run. */
export interface FileRequest {
  runId: string
  spec: Workload
  /** Aborted when the run has ended on this node. */
  over: AbortSignal
  /** Is called if there are such files, with a function that tells the progress. */
  follow: (progress: () => FileProgress) => void
}

export interface WorkDeps {
  cluster: ClusterState
  engine: Engine
  /** `isBusy`: whether the node has work. An idle node may measure less often. */
  vitals: (isBusy: boolean) => Promise<Vitals>
  identity: NodeIdentity
  /** Engine threads per run; 0: the engine chooses. */
  threads: number
  /** Whether this node may send to the task's target. Throws AppError `target-not-allowed`. */
  admit: (spec: TaskSpec, runId: string) => Promise<void>
  /** Loads the large parts of a task, which assignments leave out. */
  whole: (spec: TaskSpec) => Promise<TaskSpec>
  /** Resolves with a task whose large files are on this machine. Without it, they must be at the paths in the task. */
  withFiles?: ((request: FileRequest) => Promise<Workload>) | undefined
  limits: NodeLimits
  /** False: the node takes part in the cluster and may become master, but gets no load. Default: true. */
  carriesLoad?: boolean
  keptOrders?: KeptOrders | undefined
  timings: Timings
  /** Steady clock, ms since the epoch. */
  now: () => number
  /** Monotonic clock, ms. */
  monotonic: () => number
  /** Wall clock of the machine, ms since the epoch. */
  wall: () => number
  /** Time since the machine was started, including sleep, ms. */
  uptime: () => number
  onNotice: (notice: NodeNotice) => void
  /** Called when another living process uses the id of this node. This process then has to stop. */
  onIdTaken?: () => void
}

export interface MasterDeps {
  cluster: ClusterState
  tasks: TaskStore
  term: Term
  /** The working side of the same node: a master generates load too. */
  workDriver: WorkNodeDriver
  strategy: Strategy
  version: string
  /** Also judge runs in which the load generator was saturated. */
  allowSaturated: boolean
  /**
   * Whether anything shows the second of a run that ends at `atMs`. Other seconds are saved a few at a time. Missing in a
   * cluster, where the next master needs each of them.
   */
  isWatched?: ((atMs: number) => boolean) | undefined
  /** How much load a node gets when it joins during a run. */
  rebalance: Rebalance
  limits: Pick<NodeLimits, 'stopAtErrors'>
  /** Missing if this node cannot read monitors. */
  watchMonitors?: WatchRun | undefined
  /**
   * What this process knew at the end of its last term as master; null: it has not been master, or remembers nothing.
   */
  former: MasterMemory | null
  timings: Timings
  /** Steady clock of this node, ms since the epoch. For the cluster's clock see `workDriver.clusterNow()`. */
  now: () => number
  /** Monotonic clock, ms. Measures how long nodes have been silent. */
  monotonic: () => number
  onNotice: (notice: NodeNotice) => void
}

/** Starts to read the monitors of a run. It never throws: problems arrive as readings. */
export type WatchRun = (spec: TaskSpec, runId: string, onReading: (reading: Reading) => void) => Watching

/**
 * Whether load is taken from other nodes when a node joins. With `never`, the new node gets only load that no node
 * executes, or replaces a node that has left. With `on-join`, it gets its full share.
 */
export type Rebalance = 'never' | 'on-join'

/**
 * What a master knows at the end of a term, as plain data. If the same process becomes master again and the cluster
 * state has lost data, that data is restored from here.
 */
export interface MasterMemory {
  /** The highest revision that was written. */
  revision: number
  /** The manifests that the master wrote last. */
  manifests: Manifest[]
  runs: RememberedRun[]
  /** The live tasks as of a few seconds ago. Tasks that are running are up to date in `runs`. */
  tasks: Task[]
}

export interface RememberedRun {
  task: Task
  run: Run
  /** The results that were saved last, with the points and events that are still in memory. */
  aggregate: Omit<AggregateCommit, 'expectRevision' | 'revision' | 'state'> & { state: string }
}
