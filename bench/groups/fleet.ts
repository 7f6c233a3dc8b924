import type { ChildProcess } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { inRepository, type Bench } from '../bench-context.ts'
import type { MasterFigures } from '../fleet/master.ts'
import type { ScriptCosts } from '../fleet/script-costs.ts'
import { processCpu } from '../proc.ts'
import { plainRow, type Row } from '../row.ts'
import { end, messageFrom, startOn } from '../started.ts'
import { startRedisOn } from '../targets/redis.ts'

const PROCESSES = 2
const SETTLE_SECONDS = 15
/** One core can simulate no more nodes than this. */
const WORKERS = 1000

/** Measures a simulated fleet that uses the adapters and drivers of the product; only the engines are simulated. */
export function fleet(bench: Bench): Promise<Row[]> {
  return measureFleet(bench, bench.options.quick ? Number(process.env['STAMPEDE_FLEET'] ?? 200) : WORKERS)
}

interface Second {
  master: MasterFigures
  redisSeconds: number
}

async function measureFleet(bench: Bench, workers: number): Promise<Row[]> {
  bench.say(`fleet of ${workers}:`)
  const redis = await startRedisOn(bench.cores.server, bench.folder)
  const children: ChildProcess[] = []
  const started = (core: number, script: string, ...args: string[]): ChildProcess => {
    const child = startOn(
      core,
      [process.execPath, ...profiling(), inRepository('bench', 'fleet', script), redis.url, ...args],
      { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] },
    )
    children.push(child)
    return child
  }
  try {
    const each = workers / PROCESSES
    const members = Array.from({ length: PROCESSES }, (_, index) =>
      started(bench.cores.server, 'workers.ts', String(index * each), String(each)),
    )
    await Promise.all(members.map(messageFrom))
    const master = started(bench.cores.client, 'master.ts', String(workers))
    await messageFrom(master)
    await sleep(SETTLE_SECONDS * 1000)
    const windows = await windowsOf(master, redis.pid, bench.options.quick ? 5 : 20)
    await Promise.all(children.splice(0).map((child) => end(child)))
    const costs = workers === WORKERS ? await scriptCosts(bench, redis.url) : null
    return rowsOf(workers, windows, costs)
  } finally {
    await Promise.all(children.map((child) => end(child)))
    await redis.stop()
  }
}

/** Takes one measurement per second. */
async function windowsOf(master: ChildProcess, redisPid: number, seconds: number): Promise<Second[]> {
  const windows: Second[] = []
  await ask(master)
  let redisBefore = processCpu(redisPid)
  for (let second = 0; second < seconds; second += 1) {
    await sleep(1000)
    const figures = await ask(master)
    const redisNow = processCpu(redisPid)
    windows.push({ master: figures, redisSeconds: redisNow - redisBefore })
    redisBefore = redisNow
  }
  return windows
}

async function ask(master: ChildProcess): Promise<MasterFigures> {
  const answer = messageFrom(master)
  master.send('measure')
  return (await answer) as MasterFigures
}

async function scriptCosts(bench: Bench, url: string): Promise<ScriptCosts> {
  const child = startOn(
    bench.cores.client,
    [process.execPath, inRepository('bench', 'fleet', 'script-costs.ts'), url],
    { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] },
  )
  const costs = (await messageFrom(child)) as ScriptCosts
  await end(child)
  return costs
}

function rowsOf(workers: number, windows: Second[], costs: ScriptCosts | null): Row[] {
  const what = `${workers.toLocaleString('en')} workers`
  const percent = (of: (window: Second) => number): number[] =>
    windows.map((window) => (100 * of(window)) / window.master.wallSeconds)
  const shown = windows.flatMap(({ master }) => master.shownAfterMs)
  const { totals } = windows.at(-1)!.master
  const note = `${windows.reduce((all, { master }) => all + master.points, 0)} seconds shown in ${windows.length} s; ${totals.planned - totals.started - totals.dropped} arrivals missing in the counts`
  return [
    plainRow(
      `${what}: master`,
      '% of a core',
      percent(({ master }) => master.cpuSeconds),
      note,
    ),
    plainRow(
      `${what}: Redis`,
      '% of a core',
      percent(({ redisSeconds }) => redisSeconds),
    ),
    plainRow(
      `${what}: memory of the master`,
      'MB',
      windows.map(({ master }) => master.memoryMb),
    ),
    plainRow(`${what}: delay until a second is shown`, 'ms', shown),
    ...(costs === null
      ? []
      : [
          plainRow('one heartbeat', 'µs of Redis', costs.heartbeatUs),
          plainRow('one report', 'µs of Redis', costs.reportUs),
          plainRow('one report of a worker that sends 1,000/s', 'µs of Redis', costs.busyReportUs),
        ]),
  ]
}

/**
 * To find slow code, set STAMPEDE_FLEET_PROFILE to a folder for the CPU profiles of the processes. With --quick,
 * STAMPEDE_FLEET=1000 sets the number of workers.
 */
function profiling(): string[] {
  const folder = process.env['STAMPEDE_FLEET_PROFILE']
  return folder === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${folder}`]
}
