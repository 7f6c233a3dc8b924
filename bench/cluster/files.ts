import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { runCli } from '../../test/support/cli.ts'
import { ClusterProcesses } from '../../test/support/cluster.ts'
import { startNarrowLink, type NarrowLink } from '../../test/support/narrow-link.ts'
import { startReceivingShop, writeLargeProject } from '../../test/support/travelling-files.ts'
import type { Promised } from './promise.ts'

const SIZES = { rows: 200e6, upload: 50e6, opened: 20e6 }
const FAST = { bytesPerSecond: 12.5e6, delayMs: 20 }
const SLOW = { bytesPerSecond: 100_000, delayMs: 150 }
const SLOW_FILE_BYTES = 5e6
const FLAGS = ['--workers', '2', '--no-local-load', '--allow-saturated', '--quiet']

type Figures = Record<'speed' | 'redisMb' | 'againMb' | 'wrong' | 'slowSpeed' | 'slowWaitMs', number>

/** Sends large files from a machine behind a narrow link to two workers, whose paths differ from its own. */
export async function largeFiles(rounds: number): Promise<Promised[]> {
  const all: Figures[] = []
  for (let round = 0; round < rounds; round++) all.push(await measureRound())
  const row = (name: keyof Figures, what: string, unit: Promised['unit'], bound: number | null): Promised => ({
    what,
    unit,
    bound,
    values: all.map((figures) => figures[name]),
  })
  return [
    row('speed', '200 MB of rows and an upload of 50 MB to two workers, at 100 Mbit/s', '% of the link', null),
    row('wrong', 'the same, and a script that opens 20 MB: runs that sent something wrong', 'runs', 0),
    row('redisMb', 'the same: peak memory of Redis', 'MB', null),
    row('againMb', 'the same: sent to Redis by a second run of each', 'MB', 1),
    row('slowSpeed', 'an upload of 5 MB at 100 kB/s and 150 ms', '% of the link', null),
    row('slowWaitMs', 'the same: longest wait of a heartbeat in the queue of the link', 'ms', 1000),
  ]
}

async function measureRound(): Promise<Figures> {
  const [cluster, shop] = [await ClusterProcesses.start(), await startReceivingShop()]
  const linkOf = (of: typeof FAST): Promise<NarrowLink> =>
    startNarrowLink(cluster.redis.port, of.bytesPerSecond, of.delayMs)
  const [fast, slow, cwd] = [await linkOf(FAST), await linkOf(SLOW), cluster.newDataDir()]
  try {
    const project = writeLargeProject(cwd, shop.url, SIZES)
    await Promise.all(['one', 'two'].map((name) => cluster.worker(name, { args: ['--may-lead', '--allow-scripts'] })))
    const options = { cwd, dataDir: cluster.newDataDir(), env: { STAMPEDE_NAMESPACE: cluster.namespace } }
    let wrong = 0
    const run = async (link: NarrowLink, file: string, expected: { rows: string[]; uploads: string[] } | null) => {
      const { code } = await runCli(['run', file, '--redis', link.url, ...FLAGS], options)
      const seen = { rows: shop.seen.rows.splice(0).sort(), uploads: shop.seen.uploads.splice(0) }
      if (code !== 0 || (expected !== null && !isDeepStrictEqual(seen, expected))) wrong += 1
    }
    const task = () => run(fast, 'task.json', { rows: project.rows, uploads: Array<string>(4).fill(project.upload) })
    const script = () => run(fast, 'script.js', { rows: [], uploads: Array<string>(4).fill(project.opened) })
    const speed = await percentOfLink(fast, FAST.bytesPerSecond, SIZES.rows + SIZES.upload, task)
    await script()
    const before = fast.carried.up
    await task().then(script)
    const againMb = (fast.carried.up - before) / 1e6
    const redisMb = Number(/used_memory_peak:(\d+)/.exec(await cluster.operator.info('memory'))?.[1]) / 1e6
    writeFileSync(join(cwd, 'video.bin'), randomBytes(SLOW_FILE_BYTES))
    const slowSpeed = await percentOfLink(slow, SLOW.bytesPerSecond, SLOW_FILE_BYTES, () =>
      run(slow, 'task.json', null),
    )
    return { speed, redisMb, againMb, wrong, slowSpeed, slowWaitMs: slow.longestWaitMs }
  } finally {
    for (const one of [fast, slow, shop]) one.close()
    await cluster.stop()
  }
}

/** How much of the link's speed the transfer of these bytes uses, with all that is sent beside them, %. */
async function percentOfLink(
  link: NarrowLink,
  bytesPerSecond: number,
  bytes: number,
  work: () => Promise<void>,
): Promise<number> {
  const samples: { at: number; up: number }[] = []
  const timer = setInterval(() => samples.push({ at: performance.now(), up: link.carried.up }), 50)
  await work().finally(() => clearInterval(timer))
  // The first and the last 2 % include the traffic before and after the transfer, so they are left out.
  const [from, to] = [0.02, 0.98].map((part) => samples.find(({ up }) => up - samples[0]!.up >= part * bytes))
  return from === undefined || to === undefined
    ? NaN
    : (100 * (to.up - from.up) * 1000) / (to.at - from.at) / bytesPerSecond
}
