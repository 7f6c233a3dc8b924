import type { Bench } from '../bench-context.ts'
import { inK6, inStampede, race, written, type TreeRun } from '../k6/runs.ts'
import { largeBundle, manyScenarios, smallScript } from '../k6/start-up.ts'
import { scriptText, workloadsOf, type Workload } from '../k6/workloads.ts'
import type { WorkloadName } from '../options.ts'
import { parseWrk, wrk } from '../peers/contestants.ts'
import { formatFigure } from '../report.ts'
import { emptyRow, rowOf, type Row } from '../row.ts'
import { median } from '../statistics.ts'

const CPU_TABLE = 'CPU per request'
const START_TABLE = 'Start-up and memory'
const MEMORY_GOAL_MB = 170

/** Runs the same scripts in Stampede and in k6, and the same requests as tasks. All processes and the start-up count. */
export async function k6(bench: Bench): Promise<Row[]> {
  const rows: Row[] = []
  const add = async (name: WorkloadName, table: string, measure: (bench: Bench) => Promise<Row[]>): Promise<void> => {
    if (!bench.options.workloads.includes(name)) return
    bench.say(`k6, ${name}:`)
    const found = await measure(bench).catch((error: Error) => [emptyRow(name, '', null, error.message)])
    rows.push(...found.map((row) => ({ table, ...row })))
  }
  for (const workload of workloadsOf(bench.nginx)) await add(workload.name, CPU_TABLE, () => compare(bench, workload))
  await add('small', START_TABLE, smallScript)
  await add('bundle', START_TABLE, largeBundle)
  await add('scenarios', START_TABLE, manyScenarios)
  return rows
}

async function compare(bench: Bench, workload: Workload): Promise<Row[]> {
  const { name, title, goal, users, code, options, task, flags } = workload
  const seconds = bench.options.quick ? 2 : workload.seconds
  const duration = `${seconds}s`
  const script = written(bench, `${name}.js`, scriptText(code, { vus: users, duration, ...options }))
  const file = written(bench, `${name}.json`, { ...task, load: { connections: users, duration } })
  const commands = [inStampede(bench, script, flags), inStampede(bench, file, flags), inK6(bench, script)]
  const loop = { url: `${bench.nginx.url}/`, seconds, post: false }
  if (name === 'tiny') commands.push({ name: 'wrk', argv: wrk(bench).argv(loop), parse: parseWrk })
  const rounds = await race(bench, commands)
  const names = ['script', 'task', 'k6', 'wrk']
  const micros = (i: number): string => `${formatFigure(median(rounds.kept.map((round) => costOf(round[i]!))))} µs`
  const ratio = (a: number, b: number, most: number | null): Row => ({
    ...rowOf(`${title}: ${names[a]} / ${names[b]}`, '×', most, rounds, (r) => costOf(r[a]!) / costOf(r[b]!)),
    note: `${micros(a)} / ${micros(b)}`,
  })
  const memory = (i: number, most: number | null): Row => ({
    ...rowOf(`RSS of all processes, ${title}: ${names[i]}`, 'MB', most, rounds, (round) => round[i]!.probed.mb),
    table: START_TABLE,
  })
  return [
    ratio(0, 2, goal),
    ratio(1, 2, null),
    ...(name === 'tiny' ? [ratio(1, 3, null)] : []),
    ...(['tiny', 'shop', 'large'].includes(name) ? [memory(0, MEMORY_GOAL_MB), memory(1, null), memory(2, null)] : []),
  ]
}

/** µs per request. */
function costOf({ cpuSeconds, served }: TreeRun): number {
  return (cpuSeconds / served) * 1e6
}
