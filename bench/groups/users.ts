import type { Summary } from '../../src/shared/results/summary.ts'
import type { Bench } from '../bench-context.ts'
import { crowdFiles, type Crowd } from '../k6/crowd-files.ts'
import { checkedRun, inBareNode, inK6, inStampede, race, written, type Command, type TreeRun } from '../k6/runs.ts'
import { rowLine } from '../report.ts'
import { emptyRow, rowOf, type Row } from '../row.ts'

/** The small run, in which the start and the idle seconds are nearly all of the cost. */
const FEW = 15
const CPU_GOALS_OF_FEW: Partial<Record<string, number>> = { task: 1.2, script: 1.6 }
const LAG_GOAL_MS = 3
/** Reading the memory of a large process delays it by some ms. */
const MEMORY_EVERY_MS = 7000

/** Users who log in and pause. With thousands of them, the generator is mostly idle, but has a large heap. */
export async function users(bench: Bench): Promise<Row[]> {
  const rows: Row[] = []
  for (const count of bench.options.users) {
    const table = `${count.toLocaleString('en')} users`
    bench.say(`${table}:`)
    const found = await compare(bench, count).catch((error: Error) => [emptyRow(table, '', null, error.message)])
    bench.say(found.map(rowLine).join('\n'))
    rows.push(...found.map((row) => ({ ...row, table })))
  }
  return rows
}

async function compare(bench: Bench, count: number): Promise<Row[]> {
  const course = { server: bench.nginx, onBothCores: true, memoryEveryMs: MEMORY_EVERY_MS }
  const { url } = bench.nginx
  // Fills the code cache of each build.
  for (const command of commandsOf(bench, { url, users: 2, rampSeconds: 0.1, seconds: 0.5, pauseSeconds: 0.1 }))
    await checkedRun(bench, command, course)
  const seconds = bench.options.quick ? 12 : 30
  const commands = commandsOf(bench, { url, users: count, rampSeconds: 10, seconds, pauseSeconds: 4 })
  const rounds = await race(bench, commands, { ...course, mayOverload: true })
  const rowsOf = (
    what: string,
    unit: string,
    of: (run: TreeRun) => number,
    goals = {} as typeof CPU_GOALS_OF_FEW,
  ): Row[] =>
    commands
      .map(({ name }, i) => rowOf(`${what}: ${name}`, unit, goals[name] ?? null, rounds, (round) => of(round[i]!)))
      .filter(({ spread }) => spread.n > 0)
  const costs = [
    ...rowsOf('CPU', 's', ({ cpuSeconds }) => cpuSeconds, count === FEW ? CPU_GOALS_OF_FEW : {}),
    ...rowsOf('PSS', 'MB', ({ peak }) => peak.mb),
    ...rowsOf('failed requests', '', ({ failed }) => failed).filter(({ spread }) => spread.max > 0),
  ]
  if (count <= FEW) return costs
  const goals = { task: LAG_GOAL_MS, script: LAG_GOAL_MS }
  return [
    ...costs,
    ...rowsOf('schedule lag p99', 'ms', (run) => summaryOf(run).scheduleLag?.p99 ?? NaN, goals),
    ...rowsOf('schedule lag p99.9', 'ms', (run) => summaryOf(run).scheduleLag?.['p99.9'] ?? NaN),
    ...rowsOf('response time p95 of the login', 'ms', (run) => loginOf(summaryOf(run))),
  ]
}

function commandsOf(bench: Bench, crowd: Crowd): Command[] {
  const files = crowdFiles(crowd)
  const task = written(bench, 'users.json', files.task)
  const script = written(bench, 'users.js', files.script)
  const bare = { ...crowd, kind: 'browse', closes: false, iterations: 1 } as const
  return [
    ...bench.builds.map((build) => inStampede(bench, build, 'task', task)),
    // Not in the other checkout, which may not know code.
    inStampede(bench, bench.builds[0], 'task with code', written(bench, 'users-code.json', files.taskWithCode)),
    ...bench.builds.map((build) => inStampede(bench, build, 'script', script)),
    ...(bench.options.bare ? [inBareNode(bench, bare)] : []),
    inK6(bench, script),
  ]
}

/** Bare Node reports only its lag, and k6 nothing of this. */
function summaryOf({ stdout }: TreeRun): Partial<Summary> {
  return stdout.startsWith('{') ? (JSON.parse(stdout) as Partial<Summary>) : {}
}

function loginOf({ steps }: Partial<Summary>): number {
  return steps?.find(({ name }) => name.endsWith('login'))?.responseTime.p95 ?? NaN
}
