import type { Translatable } from '../../../shared/messages/message.ts'
import type { WireError } from '../../../shared/errors.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import type {
  Tally,
  Absence,
  ErrorSample,
  Pause,
  ScriptFailure,
  UsersSample,
  UserProgress,
} from '../../../shared/results/sample.ts'
import type { LoadPlan, LoadProfile, LoadGrowth } from '../../../shared/task/load/load.ts'
import type { SharedRows } from '../../data/row-table.ts'
import type { CompiledScript } from '../../script/compile/compiled-script.ts'
import type { ThreadVitals } from '../measure/health.ts'
import type { LaneName } from '../transport/common/lane-choice.ts'
import type { LeaseEnd } from './run-lease.ts'
import type { TickerLink } from './ticker.ts'
import type { LogSettings } from '../measure/log/request-log.ts'
import type { WithLog } from '../../../shared/results/run-log.ts'
import type { WithServers } from '../../../shared/environments/reached-servers.ts'
import type { ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { NodeCounter } from '../schedule/node-turns.ts'
import type { DividedFeed, TakenPart } from '../schedule/feed.ts'
import type { QueueAnswer, ThreadRequest } from '../queues/queue-messages.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Messages between the engine and its threads. */

/** The part of an EnginePlan that one thread executes. */
export interface ThreadPlan {
  spec: Workload
  load: LoadPlan
  share: Share
  seed: number
  lane: LaneName
  /** One per step, for a task with steps. */
  stepLanes?: LaneName[]
  /** For a task with a script. */
  script?: CompiledScript
  /** Rows for variables. */
  data: SharedRows[]
  /** Public hosts that redirects may lead to, in addition to those in the task. */
  allowedHosts: readonly string[]
  /** OAuth 2.0 access token; '' for other authentication. */
  token: string
  /** Limits of open connections and of iterations, for this thread. */
  maxConnections: number
  maxInFlight: number
  /** Null for virtual users, which have no schedule, and in a shared thread. */
  ticker: TickerLink | null
  /** The source addresses of this machine, and which of the threads this one is. */
  localIps?: { list: string | undefined; thread: number; threads: number }
  /** See `usePrivateHosts`. */
  privateHosts?: readonly string[]
  /** See run-lease.ts. */
  lease: SharedArrayBuffer
  /** See request-limit.ts. */
  requestLimit?: SharedArrayBuffer | undefined
  requestLog?: LogSettings | undefined
  /** Missing if the run has only this thread, or the share of its node has changed. */
  counter?: NodeCounter | undefined
  /** The run has begun. The thread waits for a {@link TakeOver}, and `share` is only provisional. */
  isAdded?: boolean
}

/** A thread has given up a part of its load. */
export interface Handover extends DividedFeed {
  /** See `UserIterations.counted`. */
  counted: Share
  /** The run is this far ahead of the monotonic clock. */
  sleptMs: number
}

/** A new thread gets what others have given up. */
export type TakeOver = TakenPart & Pick<Handover, 'counted' | 'sleptMs'>

/** Where several runs share a thread or a process, each message has the number of its run. */
export interface OfRun {
  run?: number | undefined
}

export type ThreadCommand =
  /** The ticker for all runs of a shared thread. */
  | { type: 'ticker'; link: TickerLink }
  /** Sent first, and only once. */
  | { type: 'plan'; plan: ThreadPlan }
  /**
   * `at` is the start of the run, in ms since the epoch on the monotonic clock (`performance.timeOrigin +
   * performance.now()`).
   */
  | { type: 'begin'; at: number; fromMs: number }
  | { type: 'profile'; profile: LoadProfile; growth: LoadGrowth; maxConnections: number; maxInFlight: number }
  /** The access token was renewed; later requests use it. */
  | { type: 'token'; token: string }
  /** The lease was extended. The extension applies only after the earlier commands, see `SharedLease`. */
  | { type: 'lease'; end: LeaseEnd }
  | {
      type: 'share'
      share: Share
      listed: ListedUsers | undefined
      fromMs: number
      progress: UserProgress[]
      maxConnections: number
      maxInFlight: number
    }
  /** Asks for a fraction of the thread's load, not before `fromMs`. */
  | { type: 'handOver'; fraction: number; fromMs: number }
  /** Takes the place of `begin`. */
  | ({ type: 'takeOver'; at: number; maxConnections: number; maxInFlight: number } & TakeOver)
  | { type: 'limits'; maxConnections: number; maxInFlight: number }
  | { type: 'userLimit'; turns: SharedArrayBuffer | null | undefined }
  | { type: 'taken'; answers: QueueAnswer[] }
  | { type: 'stop'; atMs: number; graceMs: number }

export type ThreadReport =
  | { type: 'ready' }
  /** So many of the initial users exist. */
  | { type: 'users'; created: number }
  /** The thread uses this lane for the first time. */
  | { type: 'lane'; lane: LaneName }
  /** Lines of the request log. */
  | { type: 'requests'; lines: string }
  | { type: 'queue'; requests: ThreadRequest[] }
  /** Null if the thread has nothing to give. */
  | { type: 'handover'; handover: Handover | null }
  | { type: 'refused'; error: WireError }
  | { type: 'second'; second: ThreadSecond }
  /** A script has written a line to its log. */
  | ({ type: 'log'; text: string } & Translatable)

/** What one thread measured in one second of the run: its part of a Sample. */
export interface ThreadSecond extends WithServers, WithLog {
  second: number
  tally: Tally
  warmup: Tally | null
  inFlight: number
  queued: number
  connections: number
  vitals: ThreadVitals
  errorSamples: ErrorSample[]
  failure?: ScriptFailure
  activeUsers?: number
  absences?: Absence[]
  usersHeld?: true
  iterationsEndMs?: number
  users?: UsersSample
  /** Set if the thread was paused in this second. */
  pause?: Pause
  sleptMs?: number
  last: boolean
}
