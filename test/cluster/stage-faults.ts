import { EventHub } from '../../src/main/api/events.ts'
import { feedRuns } from '../../src/main/api/feeds.ts'
import { runCommands } from '../../src/main/api/run-commands.ts'
import { taskRunner } from '../../src/main/api/runner.ts'
import { Stops } from '../../src/main/api/stops.ts'
import { LateResults } from '../../src/main/app/lifecycle/late-results.ts'
import { RemoteRun } from '../../src/main/app/lifecycle/remote-run.ts'
import { RunLifecycle, type RunLifecycleParts } from '../../src/main/app/lifecycle/run-lifecycle.ts'
import { OwnRuns } from '../../src/main/app/own-runs.ts'
import { RunWatch } from '../../src/main/app/single-run/run-watch.ts'
import { followLiveRuns } from '../../src/main/backend/live-runs.ts'
import { explainRedis } from '../../src/main/backend/redis/link/failures.ts'
import { exitCodeOf, exitCodeOfError } from '../../src/main/cli/output/exit-codes.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { partIds } from '../../src/shared/task/scenarios/scenario-parts.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { hasScript } from '../../src/shared/task/steps/steps.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import type { Fleet, SimulatedNode } from './fleet.ts'
import { withFleet } from './simulate.ts'

export const RUN_ID = 'run-1'
/** How long a setup and a teardown take, ms. */
const STAGE_MS = 100
/** A starter that takes longer counts as one that never ends, ms. */
const NEVER_MS = 300_000

const load = { rate: 10, duration: '1s' }
const request = { url: 'http://127.0.0.1:9/' }
const steps = ['setup', undefined, 'teardown'].map((once) => ({ name: once ?? 'load', request, ...(once && { once }) }))
const code = 'export function setup() {}\nexport default function () {}\nexport function teardown() {}'
const transport = { timeout: '1s' }

export interface Starting {
  spec: TaskSpec
  /** The starter is an app or a console. */
  stays?: boolean
  /** The priority of its node. That of the other master is 2. */
  priority?: number
}

const withSteps = requireTaskSpec({ load, steps, transport })
export const STARTS = {
  'a command with steps': { spec: withSteps },
  'a command that is master': { spec: withSteps, priority: 3 },
  'a command with a script': { spec: requireTaskSpec({ load, script: { file: 'a.js', modules: { 'a.js': code } } }) },
  'a command with two scenarios': {
    spec: requireTaskSpec({ transport, scenarios: { a: { load, steps }, b: { load, steps } } }),
  },
  'an app': { spec: withSteps, stays: true },
} satisfies Record<string, Starting>

export function stopRedis(fleet: Fleet, forMs: number, losesData = false): void {
  fleet.redis.down = true
  for (const { link } of fleet.all) link.reset()
  if (losesData) fleet.redis.loseAll()
  if (forMs < Infinity) fleet.time.after(forMs, () => (fleet.redis.down = false), null)
}

const kill = (fleet: Fleet, id: string): void => fleet.kill(fleet.nodes.get(id)!)

export const FAULTS = {
  'Redis is away for a second': (fleet) => stopRedis(fleet, 1000),
  'Redis comes back empty': (fleet) => stopRedis(fleet, 1000, true),
  'Redis is away for good': (fleet) => stopRedis(fleet, Infinity),
  'the master dies': (fleet) => kill(fleet, 'master'),
  'a worker dies': (fleet) => kill(fleet, 'worker'),
  'Redis comes back empty, and the master dies': (fleet) => (kill(fleet, 'master'), stopRedis(fleet, 1000, true)),
} satisfies Record<string, (fleet: Fleet) => void>

/** A call that has reached Redis. */
export interface Call {
  name: string
  input: unknown[]
  /** Redis has executed it, but not answered yet. */
  isExecuted: boolean
}

export interface Ending {
  /** Null if the starter has not ended. */
  exitCode: number | null
  error: Error | null
  summary: Summary | null
  setups: number
  /** When each teardown began, ms. */
  teardowns: number[]
  /** When each iteration of the load was sent, ms. */
  load: number[]
  /** From the start, ms. */
  tookMs: number
}

/** The process that starts a run, made of the parts of the product. Only its setup and teardown are stand-ins. */
export class Starter {
  readonly ending: Ending = {
    exitCode: null,
    error: null,
    summary: null,
    setups: 0,
    teardowns: [],
    load: [],
    tookMs: 0,
  }
  readonly stages: RunLifecycle
  readonly stop: () => Promise<unknown>
  /** Called at the end of the setup. */
  onSetup: () => void = () => undefined
  readonly #fleet: Fleet
  readonly #start: () => Promise<Summary>
  readonly #close: () => void

  constructor(fleet: Fleet, node: SimulatedNode, { spec, stays = false }: Starting) {
    this.#fleet = fleet
    const [hub, own] = [new EventHub((error) => fleet.invariants.misses(String(error))), new OwnRuns()]
    const cluster = asRedis(node.link.cluster)
    const tasks = own.watching(asRedis(node.link.remote(() => fleet.redis.tasks)))
    const [views, hasStopped] = [followLiveRuns(cluster), (id: string): boolean => own.hasStopped(id)]
    const results = new LateResults(views, tasks, () => undefined, hasStopped)
    const { live } = results
    const stages = new RunLifecycle({ ...this.#standIns(spec), results, tasks, live, on: hub.on, hasStopped, stays })
    const newId = (): string => RUN_ID
    const savedRun = () => ({ update: async () => undefined, state: () => null })
    const remote = { name: node.id, cluster, newId, savedRun, isOfOtherRelease: async () => false, warn() {}, stays }
    stages.useCluster((task, isStopped) => new RemoteRun(task, isStopped, remote))
    const startAfterSetup = stages.startAfterSetup.bind(stages)
    const parts = { tasks, cluster, live, newId, startAfterSetup, startProblems: async () => [] }
    const stops = new Stops(parts)
    const runner = taskRunner(parts as never, stops, async () => undefined)
    const api = { ...runCommands(parts as never, stops), 'task.stop': ({ id }: { id: string }) => stops.stop(id) }
    const prepared = { spec, saved: spec, servers: [], warnings: [], isPlaced: true, starter: { nodeId: node.id } }
    const task = { id: '', prepared: prepared as never, isStored: true }
    const watch = new RunWatch({ on: hub.on, api, runner, stages, address: null } as never, task)
    const stopFeed = feedRuns(live, hub)
    this.stages = stages
    this.stop = () => fleet.time.run(node, () => stops.stop(task.id))
    this.#close = () => (watch.close(), stopFeed(), views.close())
    this.#start = async () => {
      task.id = (await tasks.create(spec)).id
      const { runId } = (await watch.start())!
      await watch.follow(runId, { view() {}, point() {}, notice() {} })
      return (await watch.result(runId)).summary
    }
  }

  /** From the start of the command to its exit. */
  async execute(): Promise<void> {
    const [{ ending }, since] = [this, this.#fleet.time.now]
    const exitCode = await this.#start().then(
      (summary) => exitCodeOf((ending.summary = summary), null),
      (error: unknown) => exitCodeOfError((ending.error = this.stages.reported(error) as Error)),
    )
    Object.assign(ending, { exitCode, tookMs: this.#fleet.time.now - since })
  }

  async close(): Promise<void> {
    await this.stages.close()
    this.#close()
  }

  /** Unlike the real ones, these would repeat a teardown if they were asked to. */
  #standIns(spec: TaskSpec): Pick<RunLifecycleParts, 'scripts' | 'steps'> {
    const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, STAGE_MS))
    const stagesOf = <T>(isUsed: boolean, result: T) => ({
      setUp: async (given: TaskSpec): Promise<TaskSpec> => {
        if (!isUsed) return given
        this.ending.setups++
        await pause()
        this.onSetup()
        return given
      },
      tearDown: async (): Promise<T> => {
        if (!isUsed) return result
        this.ending.teardowns.push(this.#fleet.time.now)
        await pause()
        return result
      },
    })
    return {
      scripts: { ...stagesOf(hasScript(spec), { stages: null, error: null }), executes: () => true, cancelSetup() {} },
      steps: { ...stagesOf(!hasScript(spec), []), toleratedFailures: () => [], resultsOf: () => null },
    }
  }
}

/** Turns the errors of a link into those of the Redis adapter. */
function asRedis<T extends object>(remote: T): T {
  const explain = (error: unknown): never => {
    throw explainRedis(error, 'redis://simulated')
  }
  return new Proxy(remote, {
    get: (_, name) => {
      const method = Reflect.get(remote, name) as (...input: unknown[]) => Promise<unknown>
      return name === 'watch' ? method : (...input: unknown[]) => method(...input).catch(explain)
    },
  })
}

export interface Play {
  /** Called before and after each call that reaches Redis, from the start of the command to its exit. */
  onCall?: (call: Call, fleet: Fleet, starter: Starter) => void
  onSetup?: (fleet: Fleet, starter: Starter) => void
  /** Called after the command's result. */
  afterwards?: (fleet: Fleet, starter: Starter) => Promise<void>
}

/** Starts a run in a cluster of the nodes `master`, `worker` and `starter`, and follows it to its end. */
export function playStart(starting: Starting, { onCall, onSetup, afterwards }: Play = {}): Promise<Ending> {
  return withFleet(1, { notifications: 1 }, async (fleet) => {
    const { time, redis } = fleet
    const { priority = 1, spec } = starting
    const first = priority > 2 ? fleet.node('starter', 'auto', priority) : fleet.node('master', 'auto', 2)
    await fleet.pass(500)
    const second = priority > 2 ? fleet.node('master', 'auto', 2) : fleet.node('starter', 'auto', priority)
    fleet.node('worker', 'worker')
    await fleet.pass(1000)
    const node = priority > 2 ? first : second
    const starter = time.run(node, () => new Starter(fleet, node, starting))
    const { ending } = starter
    starter.onSetup = () => onSetup?.(fleet, starter)
    redis.onCall = (call) => ending.exitCode === null && onCall?.(call, fleet, starter)
    void time.run(node, () => starter.execute())
    await fleet.until(() => ending.exitCode !== null, NEVER_MS, 1000)
    await afterwards?.(fleet, starter)
    void time.run(node, () => starter.close())
    // Load that follows the teardown would begin in this time.
    await fleet.pass(2000)
    for (const { engine } of fleet.alive) engine.catchUp()
    ending.load = partIds(RUN_ID, spec).flatMap((id) => [...fleet.traffic.of(id).values()].map(({ at }) => at))
    return ending
  })
}

/** The guarantees that an ending breaks. @param withinMs the stated time. */
export function brokenBy(
  { exitCode, error, summary, setups, teardowns, load: sent, tookMs }: Ending,
  withinMs: number,
) {
  const rules = {
    'it has not ended': exitCode === null,
    [`it took ${Math.round(tookMs)} ms`]: tookMs > withinMs,
    [`${setups} setups, ${teardowns.length} teardowns`]: setups > 1 || teardowns.length !== setups,
    [`exit code ${exitCode} after a setup: ${error?.message}`]: exitCode === 2 && setups > 0,
    [`internal error: ${error?.stack}`]: exitCode === 1,
    'load after the teardown': sent.some((at) => at > (teardowns[0] ?? Infinity)),
    'load without a setup': sent.length > 0 && setups === 0,
    'it has passed without load': exitCode === 0 && sent.length === 0,
    'the result lacks the teardown': summary?.ending.warnings.some(({ kind }) => kind === 'teardown-missing'),
  }
  return Object.keys(rules).filter((rule) => rules[rule])
}
