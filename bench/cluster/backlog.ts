import { readFileSync } from 'node:fs'
import { openRedisClusterState } from '../../src/main/backend/redis/cluster/cluster-state.ts'
import { connectRedis } from '../../src/main/backend/redis/link/connection.ts'
import { openRedisTaskStore } from '../../src/main/backend/redis/store/task-store.ts'
import { leaveBacklog, responseMsAt, WORKER_RATE } from '../../test/support/backlog.ts'
import { resultOf } from '../../test/support/cluster-runs.ts'
import { until } from '../../test/support/until.ts'
import { parseMemory } from '../proc.ts'
import type { Promised } from './promise.ts'
import { onStage, type Stage } from './stage.ts'

const SECONDS = 3600
const WORKERS = 4

/** A master is frozen. When it continues, it finds the generated samples of an hour, and is asked to start a new run. */
export async function backlog(rounds: number): Promise<Promised[]> {
  const all: Promised[][] = []
  for (let round = 0; round < rounds; round++) all.push(await onStage(catchUp))
  return all[0]!.map((row, i) => ({ ...row, values: all.flatMap((rows) => rows[i]!.values) }))
}

async function catchUp({ cluster, desk, begin, end }: Stage): Promise<Promised[]> {
  await until('a master', () => cluster.master())
  desk.freeze()
  await until('the end of its lease', async () => (await cluster.master()) === null)
  const runId = await generate(cluster)
  desk.thaw()
  const { epoch } = await until('a master', () => cluster.master())
  const since = performance.now()
  const fresh = await begin(10)
  const startedMs = performance.now() - since
  const left = (await cluster.operator.xlen(cluster.key(`res:${runId}`))) / WORKERS
  const { points, ledger } = await resultOf(desk, runId, 300_000)
  const clearedMs = performance.now() - since
  await end(fresh)
  const peak = parseMemory(readFileSync(`/proc/${desk.pid}/status`, 'utf8'), 'VmHWM')
  const rate = WORKERS * WORKER_RATE
  const right = points.filter(
    ({ completed, max, steps }, second) =>
      completed === rate && max === responseMsAt(second) && steps?.[19]?.completed === rate,
  )
  const row = (what: string, unit: Promised['unit'], bound: number | null, value: number): Promised => ({
    what,
    unit,
    bound,
    values: [value],
  })
  return [
    row(`backlog of one hour, 20 steps, ${WORKERS} workers: peak memory of the master`, 'MB', 500, peak),
    row('the same: changes of master', 'changes', 0, ((await cluster.master())?.epoch ?? Infinity) - epoch),
    row('the same: until a new run shows its first second', 'ms', 10_000, startedMs),
    row('the same: backlog left at that time', 'points', null, left),
    row('the same: until the result is read', 'ms', null, clearedMs),
    row('the same: wrong or missing seconds', 'points', 0, SECONDS - right.length),
    row('the same: error of the total', 'requests', 0, Math.abs(ledger.completed - rate * SECONDS) + ledger.lost),
  ]
}

async function generate({ redis, namespace }: Stage['cluster']): Promise<string> {
  const link = await connectRedis({ address: redis.url })
  const options = { namespace, secret: '' }
  const state = await openRedisClusterState(link, options)
  try {
    return await leaveBacklog(state, openRedisTaskStore(link, options), {
      seconds: SECONDS,
      workers: [WORKERS],
      steps: 20,
    })
  } finally {
    await state.close()
    link.close()
  }
}
