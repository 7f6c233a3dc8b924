import type { Bench } from '../bench-context.ts'
import { tablesOf } from '../cases.ts'
import { crowdFiles, type Crowd } from '../k6/crowd-files.ts'
import { checkedRun, commandRows, inK6, inStampede, written, type Command, type TreeRun } from '../k6/runs.ts'
import { COSTS, PERIODS } from '../k6/workload-rows.ts'
import { latenessOf, percentileOf, type Lateness } from '../lateness.ts'
import { roundCount, secondsOf } from '../options.ts'
import { interleave } from '../rounds.ts'
import type { Row } from '../row.ts'
import { MOST_CONNECTIONS } from '../targets/nginx.ts'

/** More logins per second fill two cores with any tool, and then measure the machine. */
const RAMP = { mostPerSecond: 300, leastSeconds: 10 }
/** Always the same, so that the server knows when a request is due. */
const PAUSE_SECONDS = 6
/** Reading the memory of a large process delays it by some ms. */
const MEMORY_EVERY_MS = 7000

type CrowdRun = TreeRun & { late: Lateness }

/** Users who log in and pause. With thousands of them, the generator is mostly idle, but has a large heap. */
export function users(bench: Bench): Promise<Row[]> {
  return tablesOf(
    bench,
    bench.options.users.map((count) => [`${count.toLocaleString('en')} users`, () => compare(bench, count)]),
  )
}

async function compare(bench: Bench, count: number): Promise<Row[]> {
  const { nginx, options, say } = bench
  const course = { server: nginx, onBothCores: true, memoryEveryMs: MEMORY_EVERY_MS }
  // Fills the code cache of each build.
  for (const command of commandsOf(bench, {
    url: nginx.url,
    users: 2,
    rampSeconds: 0.1,
    seconds: 0.5,
    pauseSeconds: 0.1,
  }))
    await checkedRun(bench, command, course)
  const rampSeconds = Math.max(RAMP.leastSeconds, count / RAMP.mostPerSecond)
  const seconds = rampSeconds + secondsOf(options, 20, 4)
  const crowd = { url: nginx.loggingUrl, users: count, rampSeconds, seconds, pauseSeconds: PAUSE_SECONDS }
  const commands = commandsOf(bench, crowd)
  const run = async (command: Command): Promise<CrowdRun> => {
    await nginx.takeLog()
    const found = await checkedRun(bench, command, { ...course, seconds, steadyFrom: rampSeconds, mayOverload: true })
    return { ...found, late: latenessOf(await nginx.takeLog(), count / rampSeconds, 1000 * PAUSE_SECONDS) }
  }
  const most = roundCount(options, 3)
  const rounds = await interleave(
    commands.map((command) => () => run(command)),
    { rounds: most, most, say },
  )
  const rowsOf = commandRows(commands, rounds)
  const ifAny = (rows: Row[]): Row[] => rows.filter(({ spread }) => spread.max > 0)
  return [
    ...rowsOf('late at the server, p99', 'ms', ({ late }) => percentileOf(late.all, 99)),
    ...rowsOf('late at the server, p99.9', 'ms', ({ late }) => percentileOf(late.all, 99.9)),
    ...rowsOf('logins behind the ramp, p99', 'ms', ({ late }) => percentileOf(late.logins, 99)),
    ...ifAny(rowsOf('users who never logged in', '', ({ late }) => count - late.logins.length)),
    ...ifAny(rowsOf('failed requests', '', ({ failed }) => failed)),
    ...rowsOf(PERIODS.whole, 'µs', COSTS.whole),
    ...rowsOf(PERIODS.steady, 'µs', COSTS.steady),
    ...rowsOf('PSS', 'MB', ({ peak }) => peak.mb),
  ]
}

function commandsOf(bench: Bench, crowd: Crowd): Command[] {
  const { task, taskWithCode, script } = crowdFiles(crowd)
  const scriptFile = written(bench, 'users.js', script)
  const files = {
    task: written(bench, 'users.json', task),
    'task with code': written(bench, 'users-code.json', taskWithCode),
    script: scriptFile,
  }
  const shares = crowd.users > MOST_CONNECTIONS
  const flags = shares ? ['--connection-scope', 'shared'] : []
  return [
    ...bench.options.forms.flatMap((form) =>
      bench.builds.map((one) => inStampede(bench, one, form, files[form], flags)),
    ),
    ...(shares ? [] : [inK6(bench, scriptFile)]),
  ]
}
