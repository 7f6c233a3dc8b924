import type { Translatable } from '../messages/message.ts'
import type { WireError } from '../errors.ts'
import type { LoadPlan } from '../task/load/load.ts'
import type { AssignmentPhase, FileProgress, InitialUsers } from '../results/run.ts'
import type { Sample, UserProgress } from '../results/sample.ts'
import type { LimitPart } from '../task/steps/rate-limits.ts'
import type { SocketLimits } from './socket-limits.ts'
import type { Workload } from '../task/workload.ts'

/** Data that the nodes of a cluster exchange. */

export type Role = 'auto' | 'worker' | 'sentinel'

/** State that each node publishes every second. */
export interface NodeInfo {
  id: string
  name: string
  /** Random for each start of the process, so that a restarted node does not follow an old manifest. */
  boot: string
  /**
   * When this process started, by the clock of its machine, ms since the epoch. If two processes use the same node id,
   * the one that started later has replaced the other.
   */
  startedAt?: number
  /** Heartbeat counter of this process. A node is alive if it increases; timestamps are never compared. */
  beat: number
  role: Role
  /** Priority for becoming master; higher values are preferred, 0 means never. */
  priority: number
  version: string
  /** Version of Node.js. */
  runtime?: string
  /** Read it with `releaseOf`. */
  protocol: { major: number; minor: number; release?: string }
  /** CPU usage of the machine or container, %. */
  cpuPercent: number
  /** True just after the start, while the values for CPU and memory are still estimates. */
  unmeasured?: true
  memoryPercent: number
  memoryBytes: number
  cores: number
  /** 99th percentile of the event-loop delay, ms. */
  loopLagMs: number
  /** Highest rate that the node accepts, in iterations per second; null: no limit. */
  maxRate: number | null
  /** Current rate: iterations started in the last full second. */
  startedPerSecond: number
  /** Requests sent in that second. Missing for sentinels and other kinds of work. */
  requestsPerSecond?: number | undefined
  /** Shortest recent round trip to the cluster state, ms. */
  rttMs: number
  /** Offset of this node's clock from the cluster clock and its maximum error, ms. */
  clockOffsetMs: number
  clockErrorMs: number
  /** The node accepts no load, and its share is being moved to other nodes. */
  drained: boolean
  /** The node of a tester, which sends only the runs that it has started. */
  ownRunsOnly?: true
  /** The same for all nodes that reach the same servers at 127.0.0.1. Missing without a cluster. */
  machine?: string
  /** Missing for the node of a single command. */
  sockets?: SocketLimits
  /** How the node divides the load when it is master. Missing for sentinels. */
  strategy?: string
  /**
   * The node has lost contact with the cluster, or has just regained it. It sends no load until it has confirmed its
   * current instructions.
   */
  parked: boolean
  /** The highest epoch that this node has ever followed. It ignores masters with a lower one. */
  maxEpoch: number
  /** The runs that this node takes part in. */
  work: WorkReport[]
}

/** State of one run on one node. */
export interface WorkReport {
  taskId: string
  runId: string
  /** Epoch and revision of the manifest that the node currently follows for this run. */
  epoch: number
  revision: number
  /** `armed`: ready to send. `run`: the first arrival is due or past. `stop`: finished, no more samples will follow. */
  phase: AssignmentPhase
  /** Start of the run on this node, by its current estimate of the cluster clock, ms since the epoch. */
  startAt?: number
  /**
   * Time since the start of the run when this report was written, ms. Missing while the node does not know the cluster's
   * clock exactly. `startAt` is then not exact either.
   */
  elapsedMs?: number
  /** Number of samples, if the run ended on this node without a last sample and without a problem. */
  samples?: number
  /**
   * Progress of the node's virtual users, if they have a fixed number of iterations. Missing if the node does not know it.
   */
  users?: UserProgress[]
  /**
   * Progress of the preparation, until the run begins. A node that reports it ends an endless script by itself, so the
   * master can wait for it without a time limit.
   */
  initialUsers?: InitialUsers
  /**
   * Until the node is ready, if the task has large files: how much it has received of those that it lacked. It ends a
   * transfer that makes no progress by itself, so the master can wait for it without a time limit.
   */
  files?: FileProgress
  /** The transport implementation that the engine chose, and why. Available from the phase `armed` on. */
  lane?: { lane: string; reason: string } & Translatable
  threads?: number
  /** Set while the node keeps samples that a full Redis has refused. */
  isRedisFull?: true
  /** Why this node cannot start or continue the run. */
  problem?: Omit<WireError, 'problems'>
}

/** The lease of the master. The epoch is a fencing token: writes with an outdated epoch are rejected. */
export interface Lease {
  nodeId: string
  epoch: number
  /** Random for each acquisition, so that two masters can never share an epoch. */
  token: string
  /** Number of renewals. */
  renews: number
}

/** Half-open interval [from, to) within [0, 1): a part of all arrivals. See `split.ts`. */
export interface Interval {
  from: number
  to: number
}

/** The arrivals that a node executes, as disjoint intervals. Shares of different nodes never overlap. */
export type Share = Interval[]

/** The part of one run that is assigned to one node. */
export interface Assignment {
  taskId: string
  runId: string
  /**
   * The task's revision after the latest user command that this assignment includes. A stop sent directly to the nodes
   * applies only to assignments whose `orderNo` is lower than its own.
   */
  orderNo: number
  spec: Workload
  /** Load of the whole cluster, including all rate changes so far. */
  load: LoadPlan
  share: Share
  /**
   * When the share takes effect, in ms since the start of the run. Arrivals due earlier follow the previous assignment.
   */
  shareFromMs: number
  /**
   * Arrivals that the node may still execute under an earlier assignment. This is information for the next master; the
   * node ignores it.
   */
  former?: Share
  /**
   * Progress of the share's virtual users when the share was assigned, if they have a fixed number of iterations. Users
   * that are not listed had not started. Missing for the first share.
   */
  users?: UserProgress[]
  /**
   * Set if the node returns to a run that it has left, because it was drained and resumed: how often it has returned, and
   * how many samples it had sent before the last time.
   */
  returned?: { times: number; samples: number }
  /** The node's parts of the rate limits, by name. It has the whole of those that are not listed. */
  limitParts?: Record<string, LimitPart>
  /** Other nodes may send the run too, now or when they join, so its code must not change shared values. */
  isSpread?: true
  phase: AssignmentPhase
  /** Start of the run by the cluster clock, ms since the epoch; 0 until all nodes are ready. */
  startAt: number
  /** When to stop sending, in ms since the start of the run; null: at the end of the load profile. */
  stopAtMs: number | null
}

/**
 * Desired state of one node. It is always complete, so a missed manifest does no harm. A node applies only newer ones.
 */
export interface Manifest {
  nodeId: string
  boot: string
  epoch: number
  token: string
  revision: number
  orders: NodeOrders
  assignments: Assignment[]
  /** Parts of jobs other than load tests. */
  jobs?: JobPart[]
}

/** The parts of a job that a node executes: those whose number, counted from 1, belongs to its share (`split.ts`). */
export interface JobPart {
  jobId: string
  share: Share
}

/** Settings that the master gives a node. Null leaves one as it is. The current values are in the node's NodeInfo. */
export interface NodeOrders {
  drained: boolean | null
  priority: number | null
}

/**
 * Notifies the master of a user's command. The command itself is stored in the task store, so a lost notification only
 * delays it.
 */
export interface Intent {
  id: string
  op: 'look' | 'drain' | 'resume' | 'set-priority' | 'make-master' | 'mark-lost'
  nodeId?: string
  value?: number
  /** Reason given by the user, for the log. */
  reason?: string
}

/** Samples of one node process in one run, numbered without gaps. The cluster state accepts each number once. */
export interface ReportBatch {
  runId: string
  nodeId: string
  boot: string
  entries: { seq: number; sample: Sample }[]
  /**
   * The oldest sample number that the node still has. If earlier samples never arrived, the batch is still accepted and
   * the gap is recorded.
   */
  ringFrom: number
}
