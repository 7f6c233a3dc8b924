import { onTestFinished } from 'vitest'
import { createScriptLane } from '../../src/main/engine/script/create-script-lane.ts'
import type { MayReach } from '../../src/main/engine/transport/common/lane.ts'
import { RequestTurns } from '../../src/main/engine/schedule/request-turns.ts'
import { ThreadRun } from '../../src/main/engine/threads/thread-run.ts'
import type { IterationEnd, IterationNumbers, ScriptHost, ScriptRequest } from '../../src/main/script/host.ts'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import type { RunFigures } from '../../src/shared/results/counting/figures/run-figures.ts'
import type { Sample, UserProgress } from '../../src/shared/results/sample.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { PATIENT } from './entries.ts'
import { useRunningClock } from './running-clock.ts'

/** What a script does in one iteration. Takes the place of a compiled script and its modules. */
export type Iterate = (host: ScriptHost, iteration: IterationNumbers & { user: number }) => Promise<void>

export interface ScriptRunOptions {
  mayReach?: MayReach
  /** Whether requests may be sent. */
  maySend?: () => boolean
  transport?: object
  thresholds?: string[]
  maxInFlight?: number
  /** The option `rps` of the script. */
  rps?: number
  /** Settings of the scenario in the options of the script. */
  scenario?: object
  /** How far the users have got on other nodes. */
  progress?: UserProgress[]
  /** Receives the running thread, to stop it. */
  started?: (run: ThreadRun) => void
  /** How long to wait for iterations after the end of the load. */
  timeoutMs?: number
  createUser?: (id: number) => void
}

export const get = (url: string, more: Partial<ScriptRequest> = {}): ScriptRequest => ({
  method: 'GET',
  url,
  headers: [],
  body: null,
  name: null,
  tags: null,
  timeoutMs: 60_000,
  needsBody: true,
  isExpected: (status) => status < 400,
  ...more,
})

/**
 * Executes a load with a script on the lane of scripts, in this thread, and merges the results like a master. The clock
 * of the run stands still while this process is held up.
 */
export async function runScript(
  load: object,
  iterate: Iterate,
  options: ScriptRunOptions = {},
): Promise<{ aggregate: RunFigures; ids: number[]; logs: string[] }> {
  useRunningClock()
  const spec = requireTaskSpec({
    load,
    thresholds: options.thresholds ?? [],
    script: {
      file: 'test.js',
      modules: { 'test.js': '' },
      ...(options.scenario === undefined ? {} : { scenario: 'own' }),
      options: {
        ...(options.rps && { rps: options.rps }),
        ...(options.scenario && { scenarios: { own: options.scenario } }),
      },
    },
    transport: { timeout: PATIENT, ...options.transport },
  })
  const plan = { load: taskLoad(spec).load, share: [{ from: 0, to: 1 }], seed: 1 }
  const limits = { maxConnections: 50, maxInFlight: options.maxInFlight ?? 1000 }
  if (plan.load.model === 'closed') limits.maxConnections = limits.maxInFlight = plan.load.connections
  const [ids, logs]: [number[], string[]] = [[], []]
  const hosts = new Map<number, ScriptHost>()
  const turns = new RequestTurns(true)
  const { lane, recorder, users } = createScriptLane(spec, {
    ...plan,
    options: Object.assign(limits, {
      timeoutMs: 60_000,
      keepAlive: spec.transport.keepAlive,
      connectsPerTurn: 8,
      turns,
      maySend: options.maySend ?? (() => true),
    }),
    mayReach: options.mayReach ?? (async () => true),
    createUser: async (id, host) => {
      options.createUser?.(id)
      ids.push(id)
      hosts.set(id, host)
      return { iterate: (iteration) => outcomeOf(iterate(hosts.get(id)!, { ...iteration, user: id })), stop: () => {} }
    },
    resumeUser: async (_, id, host) => void hosts.set(id, host),
    log: (level, text, source) => source !== 'stacktrace' && logs.push(`${level}: ${text}`),
  })
  onTestFinished(() => lane.close())
  const aggregate = new RunAggregate(spec, plan.load)
  const ended = Promise.withResolvers<void>()
  const run = new ThreadRun({
    turns,
    plan,
    lane,
    users,
    limits,
    recorder,
    ticker: null,
    vitals: { tick: () => {}, drain: () => VITALS },
    timeoutMs: options.timeoutMs ?? 60_000,
    emit: ({ vitals: _, ...second }) => {
      aggregate.add('node', { ...second, runId: 'run', vitals: GENERATOR, problems: [] } satisfies Sample)
      aggregate.closeSecond(second.second)
      if (second.last) ended.resolve()
    },
  })
  if (options.progress !== undefined) run.setShare(plan.share, 0, limits, options.progress)
  run.begin(performance.now())
  options.started?.(run)
  await ended.promise
  aggregate.end(aggregate.atMs)
  return { aggregate: aggregate.figures, ids, logs }
}

const VITALS = { windowMs: 1000, cpuPercent: 10, busyPercent: 20, loopLagMs: 0, latenessMs: 0 }
const GENERATOR = { processCpuPercent: 10, threadCpuPercent: 10, loopLagMs: 0, scheduleLagMs: 0, threads: 1 }

/** An error with a field `abort` ends the run, as `exec.test.abort()` does. */
async function outcomeOf(iteration: Promise<void>): Promise<IterationEnd> {
  try {
    await iteration
    return { error: null }
  } catch (error) {
    const { message, abort } = error as Error & { abort?: string }
    return { error: message, ...(abort === undefined ? {} : { abort }) }
  }
}
