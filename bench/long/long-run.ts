import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { openSqliteTaskStore } from '../../src/main/backend/sqlite/task-store.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { until } from '../../test/support/until.ts'
import type { Bench, Build } from '../bench-context.ts'
import { processCpu, residentMb } from '../proc.ts'
import { end, startOn } from '../started.ts'
import { startRedisOn } from '../targets/redis.ts'
import { startLongTarget } from './target.ts'
import type { LongWorkload } from './workloads.ts'

/** Means of one minute. */
export interface Minute {
  writtenKb: number
  readKb: number
  /** Of the node that is master at the end of the minute, which also sends a third of the load. */
  masterPercent: number
  masterMb: number
}

export interface LongRun {
  minutes: Minute[]
  /** From the kill until the next master has saved the run. */
  takeoverSeconds: number
  summary: Summary
  serverRequests: number
  /** Seconds of the run in the command's own history. */
  copiedSeconds: number
}

type Place = Pick<Bench, 'cores' | 'folder' | 'say'>

const PREFIX = '{stampede:default}:'

/**
 * Executes a run on two workers and the command that starts it, with a Redis and a target of their own. The first worker
 * is master until it is killed after a third of the time; the second takes over.
 */
export async function longRun(place: Place, build: Build, workload: LongWorkload, minutes: number): Promise<LongRun> {
  const folder = mkdtempSync(join(place.folder, 'long-'))
  const [server, target] = await Promise.all([startRedisOn(place.cores.server, folder), startLongTarget()])
  const redis = new Redis(server.url)
  const started: ChildProcess[] = []
  const start = (core: number, name: string, priority: number, ...args: string[]): ChildProcess => {
    const flags = ['--redis', server.url, '--priority', String(priority), '--data-dir', join(folder, name)]
    const argv = [...build.command, ...args, ...flags, '--allow-scripts']
    started.push(startOn(core, argv, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] }))
    return started.at(-1)!
  }
  const worker = (name: string, priority: number): ChildProcess => {
    const child = start(place.cores.client, name, priority, 'worker', '--name', name, '--may-lead')
    for (const output of [child.stdout, child.stderr]) output?.resume()
    return child
  }
  try {
    const first = worker('first', 9)
    await until('the first master', async () => (await redis.exists(`${PREFIX}master`)) === 1, { withinMs: 60_000 })
    const second = worker('second', 8)
    writeFileSync(join(folder, workload.file), workload.source(target.url, minutes * 60))
    const reports = ['html=report.html', 'json=report.json', 'junit=report.xml'].flatMap((out) => ['--out', out])
    const args = ['run', workload.file, '--workers', '2', '--json', '-Q', ...reports]
    const result = summaryOf(start(place.cores.server, 'command', 1, ...args))
    await Promise.race([until('the first request', async () => target.requests() > 0, { withinMs: 120_000 }), result])
    const [measured, takeoverSeconds, summary] = await Promise.all([
      eachMinute(redis, [first, second], minutes, (line) => place.say(`${workload.name}${build.suffix}, ${line}`)),
      sleep(minutes * 20_000).then(() => takeover(redis, first)),
      result,
    ])
    const copiedSeconds = await storedSeconds(join(folder, 'command'), summary.run.id)
    return { minutes: measured, takeoverSeconds, summary, serverRequests: target.requests(), copiedSeconds }
  } finally {
    await Promise.all(started.map((child) => end(child)))
    redis.disconnect()
    target.stop()
    await server.stop()
  }
}

/** 98: the result is not trustworthy, because a node was killed. */
async function summaryOf(command: ChildProcess): Promise<Summary> {
  const [output, errors] = await Promise.all([text(command.stdout!), text(command.stderr!), once(command, 'exit')])
  if (command.exitCode !== 0 && command.exitCode !== 98)
    throw new Error(`the run ended with ${command.exitCode ?? command.signalCode}: ${errors.slice(-400)}`)
  return JSON.parse(output) as Summary
}

/** @param candidates in the order in which they are master. */
async function eachMinute(
  redis: Redis,
  candidates: readonly ChildProcess[],
  count: number,
  say: (line: string) => void,
): Promise<Minute[]> {
  const read = async () => {
    const stats = await redis.info('stats')
    const kb = (way: string): number => Number(new RegExp(`total_net_${way}_bytes:(\\d+)`).exec(stats)?.[1]) / 1000
    const alive = candidates.filter(({ signalCode, killed }) => signalCode === null && !killed).map(({ pid }) => pid!)
    const cpu = new Map(alive.map((pid) => [pid, processCpu(pid)]))
    return { at: performance.now(), written: kb('input'), read: kb('output'), master: alive[0]!, cpu }
  }
  const minutes: Minute[] = []
  let before = await read()
  // The last minute ends a little early, so that it does not include the end of the run.
  const ends = Array.from({ length: count }, (_, i) => before.at + (i + 1) * 60_000 - 2000)
  for (const at of ends) {
    await sleep(at - performance.now())
    const now = await read()
    const seconds = (now.at - before.at) / 1000
    const minute = {
      writtenKb: (now.written - before.written) / seconds,
      readKb: (now.read - before.read) / seconds,
      masterPercent: (100 * (now.cpu.get(now.master)! - before.cpu.get(now.master)!)) / seconds,
      masterMb: residentMb(now.master),
    }
    const [written, fetched, percent, mb] = Object.values(minute).map((value) => value.toFixed(1))
    say(`minute ${minutes.push(minute)}: ${written} kB/s written, ${fetched} kB/s read; master ${percent} %, ${mb} MB`)
    before = now
  }
  return minutes
}

async function takeover(redis: Redis, master: ChildProcess): Promise<number> {
  const killedAt = performance.now()
  master.kill('SIGKILL')
  await sleep(1000)
  const [runId] = await redis.hkeys(`${PREFIX}runs`)
  const revision = (): Promise<string | null> => redis.hget(`${PREFIX}agg:${runId}`, 'rev')
  const last = await revision()
  await until('the next master', async () => (await revision()) !== last, { withinMs: 60_000, everyMs: 100 })
  return (performance.now() - killedAt) / 1000
}

async function storedSeconds(dataFolder: string, runId: string): Promise<number> {
  const store = openSqliteTaskStore(join(dataFolder, 'stampede.db'), {})
  try {
    return (await store.summary(runId))?.points.length ?? 0
  } finally {
    await store.close()
  }
}
