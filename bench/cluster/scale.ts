import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCli, runCli, summaryOf } from '../../test/support/cli.ts'
import { ClusterProcesses } from '../../test/support/cluster.ts'
import { startReceivingShop, writeLargeProject } from '../../test/support/travelling-files.ts'
import { until } from '../../test/support/until.ts'
import type { Promised } from './promise.ts'

export const [FEW, MANY] = [3, 30]
const FILE_BYTES = 20e6
const RATE_PER_WORKER = 5
const RUN_SECONDS = 15
/** The CPU time of the run is measured in its middle. */
const [SKIPPED_MS, MEASURED_MS] = [3000, 10_000]
const PATIENCE = { withinMs: 300_000, everyMs: 20 }
const WORKER = ['--exit-after-run', '--exit-when-idle', '5m']

/** The task has a token, which only a cluster with a secret accepts. */
const SECRET = { STAMPEDE_SECRET: 'the secret of this benchmark' }

const PROCESSES = { redis: 'Redis', master: 'the master' } as const
const PHASES = {
  join: 'while the workers join',
  transfer: 'from the command until Redis has sent the file',
  preparation: 'from then to the first request',
  second: 'per second of the run',
  end: 'from the last request until the workers have ended',
} as const

/** CPU time, ms. */
type Cpu = Record<keyof typeof PROCESSES, number>

interface Figures extends Record<
  'joinMs' | 'transferMs' | 'startMs' | 'endMs' | 'counted' | 'received' | 'faults',
  number
> {
  cpu: Record<keyof typeof PHASES, Cpu>
}

/** What ten times the workers cost Redis and the master. The workers join, get a file, run, and end by themselves. */
export async function scale(rounds: number): Promise<Promised[]> {
  const all: { few: Figures; many: Figures }[] = []
  for (let round = 0; round < rounds; round++) all.push({ few: await measure(FEW), many: await measure(MANY) })
  const both = (
    what: string,
    unit: Promised['unit'],
    bound: number | null,
    of: (one: Figures) => number,
  ): Promised => ({ what, unit, bound, values: all.map(({ many }) => of(many)), ofFew: all.map(({ few }) => of(few)) })
  const ofCpu = (who: keyof Cpu, phase: keyof typeof PHASES): Promised =>
    both(`CPU of ${PROCESSES[who]} ${PHASES[phase]}`, 'ms', null, ({ cpu }) => cpu[phase][who])
  return [
    both('until all have joined', 'ms', null, ({ joinMs }) => joinMs),
    both(PHASES.transfer, 'ms', null, ({ transferMs }) => transferMs),
    both('from the command to the first request, with a file of 20 MB', 'ms', null, ({ startMs }) => startMs),
    both('from the last request until all have ended', 'ms', null, ({ endMs }) => endMs),
    both('requests in the result', 'requests', null, ({ counted }) => counted),
    both('requests at the target', 'requests', null, ({ received }) => received),
    both('a wrong count or row, an unused worker, or an exit code other than 0', 'runs', 0, ({ faults }) => faults),
    ...keysOf(PROCESSES).flatMap((who) => keysOf(PHASES).map((phase) => ofCpu(who, phase))),
  ]
}

const keysOf = <T extends object>(table: T): (keyof T)[] => Object.keys(table) as (keyof T)[]

async function measure(count: number): Promise<Figures> {
  const [cluster, shop] = [await ClusterProcesses.start(), await startReceivingShop()]
  try {
    const env = { ...SECRET, STAMPEDE_REDIS_URL: cluster.redis.url, STAMPEDE_NAMESPACE: cluster.namespace }
    const options = { cwd: cluster.newDataDir(), dataDir: cluster.newDataDir(), env }
    const planned = writeTask(options.cwd, shop.url, count)
    // The master sends no load, so its CPU time is only that of leading.
    const master = await cluster.worker('master', { args: ['--may-lead', '--strategy', 'even'], env: SECRET })
    await cluster.untilMaster('master')
    await runCli(['drain', 'master'], options)
    const lap = laps({ redis: cluster.redis.pid, master: master.pid })

    const workers = await Promise.all(
      Array.from({ length: count }, (_, n) => cluster.worker(`w${n}`, { args: WORKER, env: SECRET })),
    )
    const joined = lap()
    const flags = ['--workers', String(count), '--no-local-load', '--allow-saturated', '--json']
    const { ended, child } = startCli(['run', 'task.json', ...flags], options)
    const requests = (least: number) =>
      until(`${least} requests`, async () => shop.seen.rows.length >= least || child.exitCode !== null, PATIENCE)
    const sentBytes = async () => Number(/total_net_output_bytes:(\d+)/.exec(await cluster.operator.info('stats'))?.[1])
    const isSent = async () => (await sentBytes()) >= count * FILE_BYTES || child.exitCode !== null
    const transfer = await until('the file', isSent, { ...PATIENCE, everyMs: 250 }).then(lap)
    const preparation = await requests(1).then(lap)
    await sleep(SKIPPED_MS).then(lap)
    const steady = await sleep(MEASURED_MS).then(lap)
    await requests(planned).then(lap)
    const codes = (await Promise.all([ended, ...workers.map((worker) => worker.ended)])).map(({ code }) => code)
    const end = lap()

    const { requests: sent, nodes, events } = summaryOf(await ended)
    const { rows } = shop.seen
    const isRight =
      [sent.sent, rows.length, new Set(rows).size].every((number) => number === planned) &&
      nodes.filter((node) => node.started > 0).length === count &&
      codes.every((code) => code === 0)
    if (!isRight)
      console.error(
        `Exit codes: ${codes.join(' ')}`,
        ...events.map((event) => `\n${event.atMs} ${event.kind} ${JSON.stringify(event.detail)}`),
      )
    const second = { redis: (1000 * steady.redis) / steady.ms, master: (1000 * steady.master) / steady.ms }
    return {
      joinMs: joined.ms,
      transferMs: transfer.ms,
      startMs: transfer.ms + preparation.ms,
      endMs: end.ms,
      counted: sent.sent,
      received: rows.length,
      faults: isRight ? 0 : 1,
      cpu: { join: joined, transfer, preparation, second, end },
    }
  } finally {
    shop.close()
    await cluster.stop()
  }
}

/** Returns the number of its requests. Each has a row of its own. */
function writeTask(folder: string, url: string, workers: number): number {
  writeLargeProject(folder, url, { rows: FILE_BYTES, upload: 0, opened: 0 })
  const task = {
    name: 'scale',
    data: { rows: { csv: '/proc/self/cwd/rows.csv', mode: 'unique' } },
    load: { rate: workers * RATE_PER_WORKER, duration: `${RUN_SECONDS}s` },
    request: { url: `${url}/order?{{rows.id}},{{rows.text}}`, headers: { authorization: 'Bearer t' } },
  }
  writeFileSync(join(folder, 'task.json'), JSON.stringify(task))
  return workers * RATE_PER_WORKER * RUN_SECONDS
}

/** Returns a function that tells the time and the CPU time since its last call, ms. */
function laps(pids: Cpu): () => Cpu & { ms: number } {
  const read = () => ({ ms: performance.now(), redis: cpuMs(pids.redis), master: cpuMs(pids.master) })
  let last = read()
  return () => {
    const before = last
    last = read()
    return { ms: last.ms - before.ms, redis: last.redis - before.redis, master: last.master - before.master }
  }
}

/** Of all threads, by the scheduler. The 10 ms of /proc/PID/stat are too coarse for a Redis with three workers. */
function cpuMs(pid: number): number {
  const ofThread = (id: string): number => Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8'))
  return readdirSync(`/proc/${pid}/task`).reduce((sum, id) => sum + ofThread(id), 0) / 1e6
}
