import type { Share } from '../../../shared/cluster/cluster.ts'
import type { TakeTurnsOf } from '../../../shared/cluster/limit-turns.ts'
import type { Problem } from '../../../shared/errors.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { LoadPlan, LoadProfile, LoadGrowth } from '../../../shared/task/load/load.ts'
import type { LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { LaneChoice } from '../transport/common/lane-choice.ts'
import type { LogTarget } from '../measure/log/request-log.ts'
import type { InitialUsers } from '../../../shared/results/run.ts'
import type { QueueAnswer, ThreadRequest } from '../queues/queue-messages.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * The interface of the engine. It makes load and does not depend on nodes, task states, Redis or Electron. Usage:
 * prepare a run, begin it at one instant, change or stop it as needed, and read its samples to the end.
 */
export interface EnginePlan {
  runId: string
  spec: Workload
  load: LoadPlan
  /** Which arrivals (open model) or virtual users (closed model) this engine executes. */
  share: Share
  /** Number of engine threads; 0: as many as the run turns out to need. */
  threads: number
  /** Limit of waiting and in-flight iterations on this node, whatever the task allows (open model); none by default. */
  maxInFlight?: number | null
  /** Seed of everything random in the run; the same on every node. */
  seed: number
  /** Set if the node keeps a request log. All lines arrive before the last sample. */
  requestLog?: LogTarget
  /** Receives what users ask of their queues and rate limits, see `with-queues.ts`. Their threads are numbered from 0. */
  onQueueRequests?: (thread: number, requests: ThreadRequest[]) => void
  /** Other nodes may send the run too, so its code must not change shared values. */
  isSpread?: true
  /** Asks the cluster for turns of a rate limit that other nodes share. */
  takeTurns?: TakeTurnsOf
  /** Receives the progress of the preparation. Only a script has users to create. */
  onUsers?: (users: InitialUsers) => void
}

export interface Engine {
  /**
   * Compiles the task, resolves names and starts threads. Resolves when everything is ready to send. Throws AppError
   * `bad-input` or `cannot-start`.
   * @param onNote receives what scripts and code write to the log.
   * @param signal cancels the preparation of a script, whose init code may be slow or never end.
   */
  prepare(plan: EnginePlan, onNote?: (note: Problem) => void, signal?: AbortSignal): Promise<EngineRun>
}

export interface EngineRun {
  readonly lane: LaneChoice
  /** It can rise during the run. */
  readonly threads: number
  /**
   * Starts the run at `startAt` on the monotonic clock (`clock.ts`), or now if that time has passed.
   *
   * With `fromMs`, this engine joins a run in progress. `startAt` is then the original start of the run. The engine
   * sends and reports only from `fromMs` on.
   */
  begin(startAt: number, fromMs?: number): void
  /**
   * Allows sending load until this instant of the monotonic clock; unlimited by default. Requests in flight continue
   * after it. Iterations that become due without a valid lease are skipped and not counted. If the lease is limited,
   * the same applies to iterations that became due while the process was suspended.
   */
  extendLease(untilMs: number): void
  /**
   * Changes the rates or the numbers of users, where they differ from the current ones. That can raise the limits. With
   * another `waitMs`, a load that has not begun moves to that time, with its warm-up and its end.
   */
  setProfile(profile: LoadProfile, growth?: LoadGrowth): void
  /**
   * Changes this engine's share of the arrivals or virtual users, from `fromMs` of the run on. The limits of
   * connections and iterations change with it. Users with a fixed number of iterations continue from `progress`. A user
   * that is not listed there, and has not run here, begins with its first iteration.
   */
  setShare(share: Share, fromMs: number, progress?: UserProgress[]): void
  /**
   * Starts nothing after `atMs` of the run (0: immediately), waits `graceMs` for responses, then counts the rest as
   * cancelled. May be called more than once.
   */
  stop(atMs: number, graceMs: number): void
  /**
   * The run sends at most this many requests per second on this node; its scenarios with virtual users do so together. By
   * default, and with null, there is no limit.
   */
  limitUsers?(perSecond: number | null): void
  /** This node's parts of the rate limits, by name. By default it has the whole of each. */
  setLimitParts?(parts: Record<string, LimitPart>): void
  /** Answers the requests of `EnginePlan.onQueueRequests`. */
  answerTakers?(thread: number, answers: QueueAnswer[]): void
  /** One sample per second, in order and without gaps; the last one has `last: true`. Can be read only once. */
  samples(): AsyncIterable<Sample>
  /** Ends threads and closes sockets immediately, without a last sample. For errors and tests. */
  kill(): Promise<void>
}
