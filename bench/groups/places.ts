import { readFileSync } from 'node:fs'
import { DESKTOP_TOOLS, haveTestTools } from '../../scripts/test-tools.mjs'
import { CONNECTIONS, type Bench } from '../bench-context.ts'
import { tablesOf } from '../cases.ts'
import { ourEntrants } from '../k6/entrants.ts'
import { checkedRun, commandRows, inStampede, type TreeRun } from '../k6/runs.ts'
import { workloadsOf, type Workload } from '../k6/workloads.ts'
import { roundCount, secondsOf } from '../options.ts'
import { runInApp, type AppWork } from '../places/in-app.ts'
import { interleave } from '../rounds.ts'
import type { Row } from '../row.ts'
import { startRedisOn } from '../targets/redis.ts'
import { startWebSocketEcho } from '../targets/start-echo.ts'
import { onWorker } from '../threads/forms.ts'
import { signedCollection } from './code.ts'

/** A file with the flags of its run, and the same for the app. */
interface Work extends AppWork {
  file: string
  flags: string[]
}

type Cost = Pick<TreeRun, 'cpuSeconds' | 'served' | 'noise'>

/** The same run from the command, on a worker and in the desktop app. */
export async function places(bench: Bench): Promise<Row[]> {
  haveTestTools(DESKTOP_TOOLS)
  const redis = await startRedisOn(bench.cores.server, bench.folder)
  const echo = await startWebSocketEcho(bench.cores.server)
  const chosen = workloadsOf(bench.nginx, echo).filter(({ name }) => bench.options.workloads.includes(name))
  try {
    return await tablesOf(bench, [
      ...chosen.map((one) => [one.title, () => compare(bench, scriptOf(bench, one), redis.url)] as const),
      ['a Postman collection with a signed request', () => compare(bench, collectionOf(bench), redis.url)],
    ])
  } finally {
    await Promise.all([redis.stop(), echo.stop()])
  }
}

function scriptOf(bench: Bench, workload: Workload): Work {
  const { users, server, flags = [] } = workload
  const seconds = secondsOf(bench.options, workload.seconds, 2)
  const { script: file } = ourEntrants(bench, workload, { users, seconds })
  return { file, flags, server, seconds, source: { script: readFileSync(file, 'utf8') } }
}

function collectionOf(bench: Bench): Work {
  const seconds = secondsOf(bench.options, 10, 2)
  const file = signedCollection(bench)
  const load = { users: CONNECTIONS, duration: `${seconds}s` }
  const flags = ['--users', String(load.users), '--duration', load.duration]
  return { file, flags, server: bench.nginx, seconds, source: { collection: readFileSync(file, 'utf8'), load } }
}

async function compare(bench: Bench, work: Work, redisUrl: string): Promise<Row[]> {
  const { builds, options, say } = bench
  const commands = [
    inStampede(bench, builds[0], 'command', work.file, work.flags),
    onWorker(bench, builds[0], 'worker and command', work.file, redisUrl, work.flags),
  ]
  const contestants = [
    ...commands.map((command) => (): Promise<Cost> => checkedRun(bench, command, work)),
    (): Promise<Cost> => runInApp(bench, work),
  ]
  const most = roundCount(options, 3)
  const rounds = await interleave(contestants, { rounds: most, most, say })
  const rows = commandRows([...commands, { name: 'app with its window' }], rounds)
  return rows('CPU per request', 'µs', ({ cpuSeconds, served }) => (1e6 * cpuSeconds) / served)
}
