import { ulid } from 'ulid'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import type { MasterDeps } from '../../src/main/node/common/driver.ts'
import { openedRun, participantOf } from '../../src/main/node/run/active-run-state.ts'
import { RunManager } from '../../src/main/node/run/run-manager.ts'
import { ParentRun } from '../../src/main/node/run/parent-run.ts'
import { WHOLE } from '../../src/shared/cluster/share.ts'
import { subdivide } from '../../src/shared/cluster/split.ts'
import { TIMINGS } from '../../src/shared/cluster/timings.ts'
import type { Tally } from '../../src/shared/results/sample.ts'
import { newRun } from '../../src/shared/results/views/run-view.ts'
import { executedParts } from '../../src/shared/task/scenarios/scenario-parts.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { sampleOf, specOf, tallyOf } from '../contract/fixtures.ts'
import { histogramOf, times } from '../shared/samples.ts'

/** Iterations per second of each worker. */
export const WORKER_RATE = 10

interface Backlog {
  seconds: number
  /** The number of workers of each scenario. With one number, the task has no scenarios. */
  workers: number[]
  steps?: number
  /** Whether a sample never reaches the cluster state. */
  isLost?: (sample: { scenario: number; worker: number; second: number }) => boolean
}

/**
 * Writes what is left of a run whose master went away at the start: the first commit, and all samples. The run has ended
 * ten minutes ago, and its workers have left. The cluster must have no master. Returns the id of the run.
 */
export async function leaveBacklog(cluster: ClusterState, tasks: TaskStore, backlog: Backlog): Promise<string> {
  const { seconds, workers, steps = 0, isLost } = backlog
  const runId = ulid()
  const runIds = await commitStart(cluster, tasks, runId, backlog)
  for (let second = 0; second < seconds; second++) {
    const changes = { tally: tallyAt(second, steps), last: second === seconds - 1 }
    const seq = second + 1
    const batches = runIds.flatMap((id, scenario) =>
      Array.from({ length: workers[scenario]! }, (_, worker) => worker)
        .filter((worker) => isLost?.({ scenario, worker, second }) !== true)
        .map((worker) => ({
          runId: id,
          nodeId: `w${worker}`,
          boot: 'boot',
          ringFrom: seq,
          entries: [{ seq, sample: sampleOf(id, second, changes) }],
        })),
    )
    await Promise.all(batches.map((batch) => cluster.report(batch)))
  }
  return runId
}

/** The response time in a second, ms. It shows whether a point was made from the right samples. */
export function responseMsAt(second: number): number {
  return 10 + (second % 89)
}

function tallyAt(second: number, steps: number): Tally {
  const response = histogramOf(times(WORKER_RATE, responseMsAt(second) * 1000)).encode()
  const step = { requests: WORKER_RATE, failed: 0, response, statusTimes: 200, service: response }
  const tally = { ...tallyOf(WORKER_RATE), response, service: response }
  return steps === 0
    ? tally
    : { ...tally, requests: WORKER_RATE * steps, steps: Array.from({ length: steps }, () => step) }
}

function specFor({ seconds, workers, steps = 0 }: Backlog): TaskSpec {
  const { request } = specOf()
  const pages = Array.from({ length: steps }, (_, i) => ({ name: `page${i}`, request, checks: [], extract: {} }))
  const parts = workers.map((count) => ({
    load: { rate: count * WORKER_RATE, duration: `${seconds}s` },
    ...(steps === 0 ? {} : { steps: pages }),
  }))
  return specOf(
    parts.length === 1 ? parts[0] : { scenarios: Object.fromEntries(parts.map((part, i) => [`s${i}`, part])) },
  )
}

/** Returns the ids of the runs that workers execute. */
async function commitStart(
  cluster: ClusterState,
  tasks: TaskStore,
  runId: string,
  backlog: Backlog,
): Promise<string[]> {
  const startAt = Date.now() - backlog.seconds * 1000 - 600_000
  const { id } = await tasks.create(specFor(backlog))
  await tasks.change(id, { type: 'start', runId })
  const task = await tasks.change(id, { type: 'started', runId })
  const term = await cluster.acquire('former', 0, runId)
  if (!term.acquired) throw new Error('The cluster has a master.')
  const deps = {
    cluster,
    tasks,
    term,
    timings: TIMINGS,
    version: '0.1.0',
    monotonic: () => 0,
    workDriver: { clusterNow: () => startAt },
  } as unknown as MasterDeps
  const managers = executedParts(task).map(({ scenario, task: part }, i) => {
    const state = openedRun(part, part.runId!, startAt)
    const run = { ...state.run, ...(scenario === null ? {} : { scenarioOf: { runId, name: scenario } }) }
    const participants = subdivide(WHOLE, backlog.workers[i]!).map((share, k) =>
      participantOf({ id: `w${k}`, name: `w${k}`, boot: 'boot' }, share, startAt),
    )
    const manager = new RunManager({ ...state, run, participants }, deps, () => undefined)
    manager.run.begin(startAt, 0, startAt)
    manager.run.markWritten({ epoch: term.lease.epoch, revision: 0 })
    return manager
  })
  for (const manager of managers) await manager.save()
  if (managers.length > 1) await new ParentRun(newRun(task, runId, startAt), managers, deps).save()
  await cluster.release(term.lease)
  return managers.map(({ run }) => run.state.run.id)
}
