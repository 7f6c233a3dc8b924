import { costOf } from '../probes.ts'
import { formatFigure } from '../report.ts'
import type { Rounds } from '../rounds.ts'
import { rowOf, type Row } from '../row.ts'
import { median } from '../statistics.ts'
import type { Entrant } from './entrants.ts'
import type { TreeRun } from './runs.ts'

export const PERIODS = { steady: 'CPU per request in the steady state', whole: 'CPU per request in the whole run' }

export const TABLES = { ...PERIODS, memory: 'Memory of all processes (PSS)', start: 'Start-up' }

type Period = 'steady' | 'whole'
type Measurement = Pick<TreeRun, 'cpuSeconds' | 'served' | 'steady' | 'peak'>
type Named = Pick<Entrant, 'name' | 'kind' | 'build'>

/** µs per request. */
export const COSTS: Record<Period, (run: Measurement) => number> = {
  steady: ({ steady }) => costOf({ probed: steady }),
  whole: ({ cpuSeconds, served }) => (cpuSeconds / served) * 1e6,
}

/** The rows of all tables for one workload. */
export function workloadRows(title: string, entrants: readonly Named[], rounds: Rounds<Measurement>): Row[] {
  const runOf = (round: Measurement[], entrant: Named): Measurement => round[entrants.indexOf(entrant)]!
  const ratios = (a: Named, kind: Named['kind']): Row[] => {
    const b = entrants.find((other) => other.kind === kind && (other.build ?? a.build) === a.build)
    if (b === undefined) return []
    return (['whole', 'steady'] as const).map((period) => {
      const cost = (round: Measurement[], entrant: Named): number => COSTS[period](runOf(round, entrant))
      const micros = (entrant: Named): string => `${formatFigure(median(rounds.kept.map((r) => cost(r, entrant))))} µs`
      const note = `${micros(a)} / ${micros(b)}`
      const row = rowOf(`${title}: ${a.name} / ${b.name}`, '×', rounds, (r) => cost(r, a) / cost(r, b), note)
      return { ...row, table: TABLES[period] }
    })
  }
  const memory = (entrant: Named): Row => {
    const row = rowOf(`${title}: ${entrant.name}`, 'MB', rounds, (round) => runOf(round, entrant).peak.mb)
    return { ...row, table: TABLES.memory }
  }
  const all = (kind: Named['kind']): Named[] => entrants.filter((entrant) => entrant.kind === kind)
  return [
    ...all('script').flatMap((script) => ratios(script, 'k6')),
    ...all('script').flatMap((script) => ratios(script, 'script on one thread')),
    ...all('script').flatMap((script) => ratios(script, 'bare Node')),
    ...all('task').flatMap((task) => ratios(task, 'k6')),
    ...all('task').flatMap((task) => ratios(task, 'wrk')),
    ...all('bare Node').flatMap((bare) => [...ratios(bare, 'k6'), ...ratios(bare, 'wrk')]),
    ...(['script', 'script on one thread', 'task', 'bare Node', 'k6'] as const).flatMap(all).map(memory),
  ]
}
