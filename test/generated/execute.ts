import { StepLifecycle } from '../../src/main/app/lifecycle/step-lifecycle.ts'
import { tryTask } from '../../src/main/app/lifecycle/try-task.ts'
import { steadyNow } from '../../src/shared/clock.ts'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import { executedParts, partId } from '../../src/shared/task/scenarios/scenario-parts.ts'
import { createThreadEngine, machineOf } from '../../src/main/engine/run/thread-engine.ts'
import type { Engine, EnginePlan } from '../../src/main/engine/run/plan.ts'
import { createProcessEngine } from '../../src/main/engine/process/node-engine.ts'
import { hasCode } from '../../src/shared/task/code.ts'
import { SharedThreads } from '../../src/main/engine/threads/shared-threads.ts'
import { ThreadSupply } from '../../src/main/engine/threads/thread-supply.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { MemoryTaskStore } from '../cluster/memory-task-store.ts'
import { entries } from '../support/entries.ts'
import type { Task } from './generator.ts'
import { prepared } from '../support/prepared.ts'
import { withQueues } from '../../src/main/engine/with-queues.ts'

/** Gives generated tasks to the product. */

export interface Measured {
  aggregate: RunAggregate
  /** The lines of the request log. */
  log: { iteration: number; user: number; step: string; method: string; status: number | null }[]
}

const noHosts = async (): Promise<string[]> => []
const ignore = (): void => {}

/** Its runs share threads as scenarios do, because starting a thread costs more than a generated task. */
export function sharingEngine(): Engine {
  const inThreads = createThreadEngine(new SharedThreads(new ThreadSupply(entries), 1), noHosts, () =>
    machineOf(1, () => 0),
  )
  const inProcesses = createProcessEngine(entries, noHosts)
  return withQueues({
    prepare: (plan, ...more) => (hasCode(plan.spec) ? inProcesses : inThreads).prepare(plan, ...more),
  })
}

/** Resolves with the verdict of `stampede try`. */
export async function tryGenerated(task: Task): Promise<boolean> {
  const options = { entry: entries.process, allowedHosts: [], showsTokens: false, listener: ignore, warn: ignore }
  return tryTask(await prepared(task), options)
}

/** Executes the setup, all scenarios at once, and the teardown. Resolves with one result per scenario. */
export async function runGenerated(engine: Engine, task: Task, seed: number, threads: number): Promise<Measured[]> {
  const stages = new StepLifecycle(noHosts, ignore, { entry: entries.process })
  const ready = await stages.setUp((await prepared(task)).spec, 'run')
  const parts = executedParts(await new MemoryTaskStore(() => 0).create(ready))
  const runs = parts.map(({ task: { spec } }, i) =>
    measure(engine, { runId: partId(`${seed}`, i), spec, seed, threads }),
  )
  return Promise.all(runs).finally(() => stages.tearDown('run'))
}

async function measure(engine: Engine, plan: Omit<EnginePlan, 'load' | 'share'>): Promise<Measured> {
  const { load } = taskLoad(plan.spec)
  const lines: string[] = []
  const run = await engine.prepare({
    ...plan,
    load,
    share: [{ from: 0, to: 1 }],
    requestLog: {
      settings: { format: 'jsonl', failedOnly: false, run: plan.runId, scenario: null },
      write: (text) => lines.push(...text.trimEnd().split('\n')),
    },
  })
  const aggregate = new RunAggregate(plan.spec, load)
  run.begin(steadyNow())
  for await (const sample of run.samples()) {
    aggregate.add('node', sample)
    aggregate.closeSecond(sample.second)
  }
  return { aggregate, log: lines.map((line) => JSON.parse(line) as Measured['log'][number]) }
}
