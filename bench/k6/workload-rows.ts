import { CONNECTIONS } from '../bench-context.ts'
import { costOf } from '../probes.ts'
import { formatFigure } from '../report.ts'
import type { Rounds } from '../rounds.ts'
import { rowOf, type Row } from '../row.ts'
import { median } from '../statistics.ts'
import type { Entrant } from './entrants.ts'
import type { TreeRun } from './runs.ts'
import type { Workload } from './workloads.ts'

export const PERIODS = { steady: 'CPU per request in the steady state', whole: 'CPU per request in the whole run' }

export const TABLES = { ...PERIODS, memory: 'Memory of all processes (PSS)', start: 'Start-up' }

/** For a script with 50 users. */
const MEMORY_GOAL_MB = 170
/** For a task with one URL, in the steady state. */
const WRK_GOAL = 1.1
/** The threads of a laptop should cost as much as one, in the whole run. The tenth allows for the spread of equal runs. */
const THREADS_GOAL = 1.1

type Period = 'steady' | 'whole'
type Measurement = Pick<TreeRun, 'cpuSeconds' | 'served' | 'steady' | 'peak'>
type Named = Pick<Entrant, 'name' | 'kind' | 'build'>

/** µs per request. */
export const COSTS: Record<Period, (run: Measurement) => number> = {
  steady: ({ steady }) => costOf({ probed: steady }),
  whole: ({ cpuSeconds, served }) => (cpuSeconds / served) * 1e6,
}

/** The rows of all tables for one workload. Only this checkout has goals. */
export function workloadRows(
  { title, goal, users }: Pick<Workload, 'title' | 'goal' | 'users'>,
  entrants: readonly Named[],
  rounds: Rounds<Measurement>,
): Row[] {
  const runOf = (round: Measurement[], entrant: Named): Measurement => round[entrants.indexOf(entrant)]!
  const goalOf = ({ build }: Named, most: number | null): number | null => (build?.suffix === '' ? most : null)
  const ratios = (a: Named, kind: Named['kind'], goals: Partial<Record<Period, number | null>>): Row[] => {
    const b = entrants.find((other) => other.kind === kind && (other.build ?? a.build) === a.build)
    if (b === undefined) return []
    return (['steady', 'whole'] as const).map((period) => {
      const cost = (round: Measurement[], entrant: Named): number => COSTS[period](runOf(round, entrant))
      const micros = (entrant: Named): string => `${formatFigure(median(rounds.kept.map((r) => cost(r, entrant))))} µs`
      const note = `${micros(a)} / ${micros(b)}`
      const most = goalOf(a, goals[period] ?? null)
      const row = rowOf(`${title}: ${a.name} / ${b.name}`, '×', most, rounds, (r) => cost(r, a) / cost(r, b), note)
      return { ...row, table: TABLES[period] }
    })
  }
  const memory = (entrant: Named): Row => {
    const most = goalOf(entrant, entrant.kind === 'script' && users === CONNECTIONS ? MEMORY_GOAL_MB : null)
    const row = rowOf(`${title}: ${entrant.name}`, 'MB', most, rounds, (round) => runOf(round, entrant).peak.mb)
    return { ...row, table: TABLES.memory }
  }
  const all = (kind: Named['kind']): Named[] => entrants.filter((entrant) => entrant.kind === kind)
  return [
    ...all('script').flatMap((script) => ratios(script, 'k6', { steady: goal })),
    ...all('script').flatMap((script) => ratios(script, 'script on one thread', { whole: THREADS_GOAL })),
    ...all('task').flatMap((task) => ratios(task, 'k6', {})),
    ...all('task').flatMap((task) => ratios(task, 'wrk', { steady: WRK_GOAL })),
    ...all('bare Node').flatMap((bare) => [...ratios(bare, 'k6', {}), ...ratios(bare, 'wrk', {})]),
    ...(['script', 'script on one thread', 'task', 'bare Node', 'k6'] as const).flatMap(all).map(memory),
  ]
}
