import { targetAt } from '../charts/plan-line.ts'
import { count, elapsed, latency, rate, rateNumber } from '../format.ts'
import { usersText } from '../overview/load.ts'
import { rateUnitOf, unitOfSummary } from '../results/counting/figures/iterations.ts'
import { OUTCOME_MARKS } from '../results/ending.ts'
import type { RunTotals } from '../results/run.ts'
import type { ScenarioSummary } from '../results/summary.ts'
import { totalsOfSummary } from '../results/views/totals.ts'
import { countCell, headsAndRows, shareCell, timeCell, uncapitalized } from './table.ts'
import type { Cell, Column, Reader, Table, TableSource } from './table.ts'

/**
 * The tables of who sent the load: scenarios and load generators. They need a summary. The screen has cards of its own
 * for both, which follow a live run and control it.
 */

export function scenarioTable({ summary }: TableSource, reader: Reader): Table {
  const { words, isShort } = reader
  const scenarios = summary?.scenarios ?? []
  const name = (scenario: ScenarioSummary): Cell => {
    const { outcome, cause } = scenario.ending
    // A scenario that was only cut off has not failed. It gets the mark of one that was stopped early.
    const isOnlyCutOff = cause === 'aborted' && scenario.thresholds.every(({ ok }) => ok)
    const { mark: sign, tone } = OUTCOME_MARKS[isOnlyCutOff ? 'finished-with-warnings' : outcome]
    const href = isShort ? undefined : `#fold-${scenarioId(scenarios.indexOf(scenario))}`
    return { text: scenario.name, mark: { sign, tone, label: words(`outcome.${outcome}`) }, href }
  }
  const rateCell = (scenario: ScenarioSummary, which: 'target' | 'achieved'): Cell => ({
    text: rate(scenario.rate[which], unitOfSummary(scenario)),
    value: scenario.rate[which],
  })
  const load = (scenario: ScenarioSummary): Cell => {
    const { users } = scenario.run
    if (users !== undefined) return { text: usersText(users, words), value: users }
    const peak = peakOf(scenario)
    if (peak <= 1.01 * (scenario.rate.target ?? 0)) return rateCell(scenario, 'target')
    return { text: words('result.upTo', { load: rate(peak, unitOfSummary(scenario)) }), value: peak }
  }
  return {
    id: 'scenarios',
    title: words('scenarios.title'),
    ...headsAndRows(scenarios, [
      [words('scenarios.scenario'), name],
      [words('scenarios.load'), load],
      [words('scenarios.meanRate'), (scenario) => rateCell(scenario, 'achieved')],
      ...scenarioFigures(reader).map(([head, cell]): Column<ScenarioSummary> => [
        head,
        (one) => cell(totalsOfSummary(one, rateUnitOf(one))),
      ]),
    ]),
  }
}

/** The highest target rate that a scenario has reached. */
function peakOf({ run: { plan = [], durationMs }, events }: ScenarioSummary): number {
  const endMs = events.find(({ kind }) => kind === 'stop-requested')?.atMs ?? durationMs
  return Math.max(targetAt(plan, endMs) ?? 0, ...plan.filter(([ms]) => ms <= endMs).map(([, target]) => target))
}

/** The columns that follow the load and the rate of a scenario, also on the screen. */
export function scenarioFigures({ words, isShort }: Reader): Column<RunTotals>[] {
  const stats = ['p50', 'p95', 'p99', ...(isShort ? [] : ['max' as const])] as const
  return [
    [words('scenarios.iterations'), ({ completed }) => countCell(completed)],
    [
      words('run.errors'),
      ({ errorRate, failed }) => ({ ...shareCell(errorRate), tone: failed > 0 ? 'bad' : undefined }),
    ],
    ...stats.map((stat): Column<RunTotals> => [stat, (totals) => timeCell(totals[stat])]),
  ]
}

/** Names the section of a scenario in the HTML report. */
export function scenarioId(place: number): string {
  return `scenario-${place + 1}`
}

export function generatorTable({ summary, measuredMs = 0 }: TableSource, { words, isShort }: Reader): Table | null {
  if (summary === undefined || (isShort && summary.nodes.length < 2)) return null
  type Node = (typeof summary.nodes)[number]
  const lost = ({ lostAtMs, started }: Node): string[] => {
    if (lostAtMs === null) return []
    // It has refused the run, or was gone before the start. An event says which.
    return [
      lostAtMs === 0 && started === 0 ? words('node.tookNoPart') : words('node.lostAt', { time: elapsed(lostAtMs) }),
    ]
  }
  const perSecond = ({ completed }: Node): Cell => ({
    text: rateNumber((completed * 1000) / measuredMs, summary.rate.shownPer),
    value: completed,
  })
  const drained = ({ lostAtMs, drainedAtMs }: Node): string[] =>
    lostAtMs === null && drainedAtMs !== undefined ? [`${words('node.drained')} ${elapsed(drainedAtMs)}`] : []
  const cpu = (node: Node): Cell => {
    const text = `${Math.round(node.cpuPercent)}%`
    const usage = `cpu ${text}  ${uncapitalized(words('node.loopLag'))} ${latency(node.loopLagMsP99)}`
    const inline = node.lostAtMs === null ? [usage, ...drained(node)].join('  ○ ') : `✕ ${lost(node).join()}`
    return { text, value: node.cpuPercent, inline }
  }
  const started = (node: Node): Cell => ({
    ...countCell(node.started),
    inline: `${uncapitalized(words('generators.started'))} ${count(node.started)}`,
  })
  const name = (node: Node): Cell => ({
    text: [[node.name, ...drained(node)].join(' ○ '), ...lost(node)].join(' ▲ '),
    inline: node.name,
    tone: node.lostAtMs === null ? undefined : 'warn',
  })
  return {
    id: 'generators',
    title: words('run.generators'),
    ...headsAndRows(summary.nodes, [
      [words('generators.generator'), name],
      [words('table.share'), ({ share }) => shareCell(share)],
      [words('generators.started'), started],
      !isShort && [unitOfSummary(summary), perSecond],
      [words('generators.cpu'), cpu],
      [words('generators.loopLag'), ({ loopLagMsP99 }) => ({ ...timeCell(loopLagMsP99), inline: '' })],
    ]),
  }
}
