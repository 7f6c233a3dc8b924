import './system/require-node.ts'
import { hostname } from 'node:os'
import { ulid } from 'ulid'
import { openBackend as openParts, type Backend, type BackendOptions } from './backend/open/backend.ts'
import { createEngine } from './engine/engine.ts'
import type {
  MasterDeps,
  MasterDriver,
  NodeIdentity,
  NodeNotice,
  WorkDeps,
  WorkNodeDriver,
} from './node/common/driver.ts'
import { STRESS, stressDrivers } from './node/drivers.ts'
import { newBoot } from './node/common/process.ts'
import type {
  CapacityOptions,
  CompareOptions,
  ReportOptions,
  RunOptions,
  RunResult,
  StartedRun,
  TaskInput,
  UrlInput,
} from './kit/run-types.ts'
import { startNode as startWith, type NodeOptions, type RunningNode } from './node/node.ts'
import { startSentinel as watchWith, type RunningSentinel } from './node/leadership/sentinel.ts'
import type { Strategy } from './node/shares/strategies.ts'
import { createVitals } from './system/vitals.ts'
import { VERSION } from '../shared/version.ts'
import type { Entries } from './app/single-run/open-app.ts'
import type { FullComparison as Comparison } from '../shared/compare/comparison.ts'
import type { SearchComparison } from '../shared/overview/difference/search-change.ts'
import type { CapacityView } from '../shared/results/capacity.ts'

/**
 * Runs a load test, as `stampede run` does, and resolves with the summary that `--json` prints. Nothing is printed, and
 * nothing is stored unless `store` is set.
 * @param task a URL with its load (`{ url, rate, duration }`), a task with the fields of a task file, or the path of a
 * task file.
 * @returns a promise that rejects with an AppError if the task has problems, which its message lists, or if the run
 * cannot be executed.
 */
export function run(task: string | UrlInput | TaskInput, options: RunOptions = {}): StartedRun {
  const stopped = new AbortController()
  const summary = import('./kit/run.ts').then(({ execute }) => execute(task, options, stopped.signal, entries()))
  return Object.assign(summary, { stop: () => stopped.abort() })
}

/**
 * Searches the highest load that meets the thresholds of a task, as `stampede capacity` does. It begins at the load of
 * the task. Rejects like {@link run}.
 */
export function capacity(task: string | UrlInput | TaskInput, options: CapacityOptions = {}): StartedRun<CapacityView> {
  const stopped = new AbortController()
  const view = import('./kit/run.ts').then(({ search }) => search(task, options, stopped.signal, entries()))
  return Object.assign(view, { stop: () => stopped.abort() })
}

/** Compares 1 to 3 runs with the first one, or a search with an earlier one, as `stampede compare --json` does. */
export function compare(searches: readonly [before: CapacityView, after: CapacityView]): Promise<SearchComparison>
export function compare(runs: readonly RunResult[], options?: CompareOptions): Promise<Comparison>
export async function compare(
  results: readonly (RunResult | CapacityView)[],
  options: CompareOptions = {},
): Promise<unknown> {
  return (await import('./kit/results.ts')).compareResults(results, options)
}

/** The report of a run or a search, as `stampede report` writes it. For a list, that of their comparison. */
export async function report(
  result: RunResult | CapacityView | readonly (RunResult | CapacityView)[],
  options: ReportOptions = {},
): Promise<string> {
  return (await import('./kit/results.ts')).reportOf(result, options)
}

function entries(): Entries {
  return {
    cli: new URL('./cli.js', import.meta.url),
    thread: new URL('./engine.js', import.meta.url),
    ticker: new URL('./ticker.js', import.meta.url),
    process: new URL('./engine-process.js', import.meta.url),
    importer: new URL('./importer.js', import.meta.url),
    monitor: new URL('./monitor.js', import.meta.url),
    renderer: new URL('../renderer/', import.meta.url),
  }
}

/**
 * The driver kit lets other kinds of distributed jobs use Stampede's nodes, elections, sentinels, work distribution and
 * fail-over. Register drivers by name, as in Go's `database/sql`, then open a backend and start nodes that use those
 * drivers. `examples/word-count` shows how in a few dozen lines. Only the exports of this file are a stable interface.
 */

const kit = stressDrivers()

/**
 * Registers a master driver. A new one is created for every term. Throws AppError `bad-input` for an empty name, and
 * `conflict` for a name that is taken.
 */
export function registerMasterDriver(name: string, factory: (deps: MasterDeps) => MasterDriver): void {
  kit.masters.register(name, factory)
}

/** Registers a work driver, which executes the work of a node. Every node creates one. */
export function registerWorkDriver(name: string, factory: (deps: WorkDeps) => WorkNodeDriver): void {
  kit.workers.register(name, factory)
}

/** Registers a strategy, which divides the work among the nodes. */
export function registerStrategy(name: string, strategy: Strategy): void {
  kit.strategies.register(name, () => strategy)
}

/** All registered names, including those of load tests. */
export function registeredNames(): { masters: string[]; workers: string[]; strategies: string[] } {
  return { masters: kit.masters.names(), workers: kit.workers.names(), strategies: kit.strategies.names() }
}

/**
 * Opens the state that nodes share. With `redis` it belongs to a cluster, otherwise only to this process. Nothing is
 * stored on this machine without a `storePath`. Throws AppError `bad-input` and `cannot-start`.
 */
export function openBackend(options: Partial<BackendOptions> = {}): Promise<Backend> {
  return openParts({ storePath: ':memory:', ...options })
}

export interface KitNodeOptions extends Partial<Omit<NodeOptions, 'cluster' | 'tasks' | 'drivers' | 'identity'>> {
  backend: Pick<Backend, 'cluster' | 'tasks'>
  /** Names of registered drivers. The defaults are those of load tests. */
  drivers?: { master?: string; work?: string; strategy?: string }
  /**
   * By default, the name is the host name, the priority is 5, and the role is `auto`: the node works and may become
   * master, which a `worker` never does. Pass an id that survives restarts, so that election records stay readable.
   */
  identity?: Partial<NodeIdentity>
}

/** Starts a node with these drivers. Throws AppError `not-found`, with the registered names, for an unknown driver. */
export function startNode({ backend: { cluster, tasks }, drivers, identity, ...options }: KitNodeOptions): RunningNode {
  const vitals = options.vitals === undefined ? createVitals({ detailAfterMs: 0 }) : null
  const node = startWith({
    ...options,
    cluster,
    tasks,
    engine:
      options.engine ??
      createEngine({
        thread: new URL('./engine.js', import.meta.url),
        ticker: new URL('./ticker.js', import.meta.url),
        process: new URL('./engine-process.js', import.meta.url),
      }),
    vitals: options.vitals ?? vitals!.read,
    identity: {
      id: ulid(),
      name: hostname(),
      boot: newBoot(),
      role: 'auto',
      priority: 5,
      version: VERSION,
      ...identity,
    },
    drivers: { kit, master: STRESS, work: STRESS, ...drivers },
  })
  return {
    ...node,
    get info() {
      return node.info
    },
    close: (hurry) => node.close(hurry).finally(() => vitals?.close()),
  }
}

export interface KitSentinelOptions {
  backend: Pick<Backend, 'cluster'>
  /** Number of sentinels there should be; a majority of them elects a master. */
  configured: number
  identity?: Partial<Pick<NodeIdentity, 'id' | 'name'>>
  onNotice?: (notice: NodeNotice) => void
}

/** Starts a sentinel, which watches the master. It works with any driver. */
export function startSentinel({
  backend: { cluster },
  configured,
  identity,
  onNotice = () => undefined,
}: KitSentinelOptions): RunningSentinel {
  const vitals = createVitals({ detailAfterMs: 0 })
  const sentinel = watchWith({
    cluster,
    configured,
    onNotice,
    vitals: vitals.read,
    identity: { id: ulid(), name: hostname(), boot: newBoot(), version: VERSION, ...identity },
  })
  return { ...sentinel, close: () => sentinel.close().finally(() => vitals.close()) }
}

export { AppError } from '../shared/errors.ts'
export { JobMasterDriver, type JobPlan } from './node/jobs/job-master-driver.ts'
export { JobWorkDriver } from './node/jobs/job-work-driver.ts'
export type { JobWork } from './node/jobs/job-work-driver.ts'
export { MemberDriver } from './node/worker/member-driver.ts'
export type {
  Assignment,
  Intent,
  Interval,
  JobPart,
  Lease,
  Manifest,
  NodeInfo,
  NodeOrders,
  ReportBatch,
  Role,
  Share,
  WorkReport,
} from '../shared/cluster/cluster.ts'
export type {
  Applied,
  ClusterState,
  Commit,
  Election,
  ElectionRecord,
  Guarded,
  HeartbeatReply,
  Job,
  JobStanding,
  JobState,
  Member,
  PieceOutcome,
  Poll,
  SentinelState,
  SentinelView,
  Snapshot,
  StopRecord,
  Topic,
} from './backend/cluster-state.ts'
export type { LoadInput, RequestInput, ScenarioInput, StageInput, TransportInput } from './kit/run-types.ts'
export type { Cause, Ending, Outcome, Warning } from '../shared/results/ending.ts'
export type { Point, Summary, Verdict } from '../shared/results/summary.ts'
export type { TaskSpec } from '../shared/task/task.ts'
export type { RedisAccess } from '../shared/cluster/redis-access.ts'
export type { TaskStore } from './backend/task-store.ts'
export type { Carried, CarriedHooks } from './node/common/driver.ts'
export type { Term } from './node/common/driver.ts'
export type { Timings } from '../shared/cluster/timings.ts'
export type {
  Backend,
  BackendOptions,
  CapacityOptions,
  CapacityView,
  CompareOptions,
  Comparison,
  MasterDeps,
  MasterDriver,
  NodeIdentity,
  NodeNotice,
  NodeOptions,
  ReportOptions,
  RunningNode,
  RunningSentinel,
  RunOptions,
  RunResult,
  SearchComparison,
  StartedRun,
  Strategy,
  TaskInput,
  UrlInput,
  WorkDeps,
  WorkNodeDriver,
}
