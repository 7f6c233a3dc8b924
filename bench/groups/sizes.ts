import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ulid } from 'ulid'
import { storePathOf } from '../../src/main/app/files/stored-data.ts'
import { connectRedis } from '../../src/main/backend/redis/link/connection.ts'
import { openRedisTaskStore } from '../../src/main/backend/redis/store/task-store.ts'
import { openSqliteTaskStore } from '../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import type { Run } from '../../src/shared/results/run.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { Bench } from '../bench-context.ts'
import { measure, noProbe } from '../measure.ts'
import { runProgram } from '../our-cli.ts'
import { parseMemory, processCpu } from '../proc.ts'
import { plainRow, type Row } from '../row.ts'
import { end, startOn } from '../started.ts'
import { startRedisOn } from '../targets/redis.ts'
import { consoleUrl } from '../ui/console-url.ts'

/** The usual size. The runs are those of `tasks` files with 50 steps, and `seconds` is the length of one further run. */
const USUAL = { runs: 300, tasks: 5, seconds: 8640, files: 100 }
const STEPS = 50
const NAMESPACE = 'sizes'

const COMMANDS = [
  'history',
  'task list',
  'trend task-0',
  'history long',
  ...['junit', 'md', 'json', 'html'].map((format) => `report long --format ${format}`),
]
const CALLS: [name: string, input: object][] = [
  ['task.rows', {}],
  ['run.list', { limit: 51 }],
  ['run.list', { text: 'nothing' }],
  ['run.trend', { taskName: 'task-0' }],
]

type Size = typeof USUAL

interface Cost {
  what: string
  cpuSeconds: number
  peakMb: number
}

interface Sample {
  run: Run
  summary: Summary
}

/** Measures commands and the lists of the console at a usual size and at ten times that, each once. */
export async function sizes(bench: Bench): Promise<Row[]> {
  const samples = { steps: await sampleOf(bench, STEPS), long: await sampleOf(bench, 1) }
  const places: Record<string, (size: Size, dataDir: string) => Promise<Cost[]>> = {
    'Runs on this machine': async (size, dataDir) => {
      const store = openSqliteTaskStore(storePathOf(dataDir))
      await fill(store, size, samples).finally(() => store.close())
      return costsOfStore(bench, ['--data-dir', dataDir])
    },
    'Runs in Redis': (size, dataDir) => inRedis(bench, dataDir, (store) => fill(store, size, samples)),
    'A project folder': (size, dataDir) => costsOfProject(bench, size, dataDir),
  }
  const rows: Row[] = []
  for (const [table, costsAt] of Object.entries(places)) {
    const at = (factor: number): Promise<Cost[]> => {
      bench.say(`${table}, ${factor} ×`)
      const scale = bench.options.quick ? factor / 5 : factor
      const size = Object.fromEntries(Object.entries(USUAL).map(([name, usual]) => [name, usual * scale])) as Size
      return costsAt(size, join(bench.folder, ulid()))
    }
    const [usual, large] = [await at(1), await at(10)]
    rows.push(...usual.flatMap((cost, i) => rowsOf(cost, large[i]!)).map((row) => ({ ...row, table })))
  }
  return rows
}

function rowsOf(usual: Cost, large: Cost): Row[] {
  const peak = ({ peakMb }: Cost): string => `peak ${Math.round(peakMb)} MB`
  return [
    plainRow(usual.what, 's', [usual.cpuSeconds], peak(usual)),
    plainRow(`${usual.what}, at ten times the size`, 's', [large.cpuSeconds], peak(large)),
  ]
}

function taskText(name: string, url: string, steps: number): string {
  const step = (i: number): string =>
    `  - { name: s${i}, request: { url: '${url}/?${i}' }, checks: ['status == 200'] }\n`
  const all = Array.from({ length: steps }, (_, i) => step(i)).join('')
  return `name: ${name}\nload: { rate: 5, duration: 3s }\nsteps:\n${all}`
}

/** Makes a real run, of which the stores get copies. */
async function sampleOf(bench: Bench, steps: number): Promise<Sample> {
  const file = join(bench.folder, `steps-${steps}.yaml`)
  writeFileSync(file, taskText('sample', bench.nginx.url, steps))
  const { summary } = await runProgram(bench, { url: file, flags: [], seconds: 60 }, bench.nginx.pids, noProbe)
  const store = openSqliteTaskStore(storePathOf(bench.builds[0].dataFolder))
  return { run: (await store.run(summary.run.id).finally(() => store.close()))!, summary }
}

async function fill(store: TaskStore, size: Size, samples: Record<'steps' | 'long', Sample>): Promise<void> {
  let startedAt = Date.now() - (size.runs + 1) * 3_600_000
  const addTask = async (name: string, { run, summary }: Sample, runs: number, seconds: number): Promise<void> => {
    const { id: taskId, spec } = await store.create({ ...run.spec, name })
    await store.change(taskId, { type: 'start', runId: run.id })
    await store.change(taskId, { type: 'finished' })
    for (let i = 0; i < runs; i++, startedAt += 3_600_000) {
      const [id, durationMs] = [ulid(startedAt), seconds * 1000]
      const times = {
        startedAt: new Date(startedAt).toISOString(),
        endedAt: new Date(startedAt + durationMs).toISOString(),
      }
      await store.openRun({ ...run, id, taskId, taskName: name, spec, startedAt, endedAt: null })
      for (let from = 0; from < seconds; from += 300) {
        const length = Math.min(300, seconds - from)
        const points = Array.from({ length }, (_, n) => ({ ...summary.points[1]!, atMs: (from + n + 1) * 1000 }))
        await store.appendPoints(id, points, [])
      }
      await store.closeRun(id, { ...summary, run: { ...summary.run, id, taskId, name, durationMs, ...times } })
    }
  }
  for (let i = 0; i < size.tasks; i++) await addTask(`task-${i}`, samples.steps, size.runs / size.tasks, 3)
  await addTask('long', samples.long, 1, size.seconds)
}

async function inRedis(bench: Bench, dataDir: string, fillStore: (store: TaskStore) => Promise<void>): Promise<Cost[]> {
  const redis = await startRedisOn(bench.cores.server, bench.folder)
  try {
    const link = await connectRedis({ address: redis.url })
    await fillStore(openRedisTaskStore(link, { namespace: NAMESPACE, secret: '' })).finally(() => link.close())
    return await costsOfStore(bench, ['--data-dir', dataDir, '--redis', redis.url, '--namespace', NAMESPACE])
  } finally {
    await redis.stop()
  }
}

async function costsOfStore(bench: Bench, flags: string[]): Promise<Cost[]> {
  const costs: Cost[] = []
  for (const what of COMMANDS) {
    const argv = [...bench.builds[0].command, ...what.split(' '), ...flags]
    const ended = await measure({ argv, core: bench.cores.client, servers: [], limitSeconds: 300, probe: noProbe })
    if (ended.code !== 0) throw new Error(`${what} ended with ${ended.code}: ${ended.stderr.slice(-400)}`)
    costs.push({ what: `\`${what}\``, cpuSeconds: ended.cpuSeconds, peakMb: ended.peakMb })
  }
  return [...costs, ...(await costsOfConsole(bench, flags, CALLS))]
}

async function costsOfProject(bench: Bench, { files }: Size, dataDir: string): Promise<Cost[]> {
  const folder = `${dataDir}-project`
  mkdirSync(folder)
  for (let i = 0; i < files; i++) writeFileSync(join(folder, `t${i}.yaml`), taskText(`t${i}`, bench.nginx.url, 10))
  const open = async (when: string): Promise<Cost> => {
    const [cost] = await costsOfConsole(bench, [folder, '--data-dir', dataDir], [['task.rows', {}]])
    return { ...cost!, what: `${cost!.what} ${when}` }
  }
  return [await open('at the first opening'), await open('at the next')]
}

/** The peak memory of a call includes the calls before it. */
async function costsOfConsole(bench: Bench, flags: string[], calls: typeof CALLS): Promise<Cost[]> {
  const argv = [...bench.builds[0].command, 'serve', '--port', '0', ...flags]
  const server = startOn(bench.cores.client, argv, { stdio: ['ignore', 'pipe', 'ignore'] })
  try {
    const [link, pid] = [await consoleUrl(server), server.pid!]
    const headers = { authorization: `Bearer ${/token=(\S+)/.exec(link)?.[1]}`, 'content-type': 'application/json' }
    const costs: Cost[] = []
    for (const [name, input] of calls) {
      const [before, body] = [processCpu(pid), JSON.stringify(input)]
      const response = await fetch(new URL(`/api/${name}`, link), { method: 'POST', headers, body })
      const answer = await response.text()
      if (!response.ok) throw new Error(`${name} has failed: ${answer}`)
      const peakMb = parseMemory(readFileSync(`/proc/${pid}/status`, 'utf8'), 'VmHWM')
      costs.push({ what: `\`${name} ${body}\``, cpuSeconds: processCpu(pid) - before, peakMb })
    }
    return costs
  } finally {
    await end(server)
  }
}
