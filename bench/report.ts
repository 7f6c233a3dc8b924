import { LOUD } from './noise.ts'
import { outcomeOf, type Row } from './row.ts'
import type { GroupName } from './options.ts'

/** Rows of one group, in the order measured. */
export interface GroupResult {
  group: GroupName
  rows: Row[]
}

const TITLES: Record<GroupName, string> = {
  cpu: 'CPU per request, closed loop over 50 connections',
  open: 'CPU per request at a constant rate, start-up excluded',
  pace: 'Constant rate, measured at the target',
  start: 'Launch and memory of a run without a window',
  idle: 'Idle connections',
  record: 'Recording and checking a response',
  lag: 'Schedule lag and its CPU time',
  stall: 'A target that freezes 500 ms in every 5 s, 1,000/s',
  memory: 'Memory over time',
  overhead: 'The whole product compared with its engine alone, 5,000/s',
  lanes: 'CPU per exchange of single lanes, 50 at once, start-up excluded',
  scripts: 'k6 scripts and scenarios',
  release: 'This build compared with an earlier one, start-up included',
  fleet: 'One master and one Redis under a simulated fleet, each worker with a heartbeat and a sample per second',
}

/** Three significant digits, with commas for thousands; `–` if it was not measured. */
export function formatFigure(value: number): string {
  if (!Number.isFinite(value)) return '–'
  const rounded = Number(value.toPrecision(3))
  return Math.abs(rounded) >= 1000 ? Math.round(value).toLocaleString('en') : String(rounded)
}

/** One line for the terminal. */
export function rowLine(row: Row): string {
  const { what, unit, goal, spread, discarded, quiet, note } = row
  const figure =
    spread.n === 0
      ? '–'
      : `${formatFigure(spread.median)} ${unit} (${formatFigure(spread.min)}–${formatFigure(spread.max)}, n ${spread.n})`
  const remarks = [
    goal === null ? '' : `goal ≤ ${formatFigure(goal)}: ${outcomeOf(row)}`,
    quiet ? '' : 'busy machine',
    discarded > 0 ? `${discarded} discarded` : '',
    note,
  ]
  return `  ${[`${what}: ${figure}`, ...remarks.filter((remark) => remark !== '')].join('; ')}`
}

/** The content of docs/benchmarks.md. */
export function markdownOf(
  results: readonly GroupResult[],
  machine: readonly [string, string][],
  command: string,
): string {
  return [
    '# Benchmarks',
    '',
    `Written by \`${command}\`. Do not edit: run it again.`,
    '',
    ...machineLines(machine),
    '',
    ...METHOD,
    ...results.flatMap(({ group, rows }) => ['', `## ${TITLES[group]}`, '', ...markdownTable(rows)]),
    '',
  ].join('\n')
}

/**
 * Replaces the tables of these groups in an existing page. Above each, it notes the command, commit and date. A group
 * without any figure keeps its table.
 */
export function updatedMarkdown(
  page: string,
  results: readonly GroupResult[],
  machine: readonly [string, string][],
  command: string,
): string {
  const sections = page.trimEnd().split(/\n\n(?=## )/)
  const top = new Set(sections[0]!.split('\n'))
  const differences = machineLines(machine).filter((line) => !top.has(line))
  for (const { group, rows } of results) {
    if (rows.every((row) => outcomeOf(row) === 'not measured')) continue
    const heading = `## ${TITLES[group]}`
    const index = sections.findIndex((section) => section.startsWith(`${heading}\n`))
    const lines = [
      heading,
      '',
      `This table was measured separately, by \`${command}\`:`,
      '',
      ...differences,
      '',
      ...markdownTable(rows),
    ]
    sections[index === -1 ? sections.length : index] = lines.join('\n')
  }
  return `${sections.join('\n\n')}\n`
}

function machineLines(machine: readonly [string, string][]): string[] {
  return machine.map(([name, value]) => `- ${name}: ${value}`)
}

/** The lines of a table. */
export function markdownTable(rows: readonly Row[]): string[] {
  return [
    '| what | goal | median | min – max | n | outcome | remarks |',
    '|---|---|---|---|---|---|---|',
    ...rows.map(tableLine),
  ]
}

function tableLine(row: Row): string {
  const { what, unit, goal, spread, discarded, quiet, note } = row
  const withUnit = (value: number): string =>
    unit === '' || !Number.isFinite(value) ? formatFigure(value) : `${formatFigure(value)} ${unit}`
  const range = spread.n === 0 ? '–' : `${formatFigure(spread.min)} – ${formatFigure(spread.max)}`
  const outcome = outcomeOf(row)
  const remarks = [
    quiet ? '' : 'busy machine',
    discarded > 0 ? `${discarded} disturbed ${discarded === 1 ? 'round' : 'rounds'} discarded` : '',
    note,
  ].filter((remark) => remark !== '')
  return `| ${[what, goal === null ? '' : `≤ ${withUnit(goal)}`, withUnit(spread.median), range, spread.n, outcome === 'not met' ? '**not met**' : outcome, remarks.join('; ')].join(' | ')} |`
}

const METHOD = [
  'How to read it: everything runs on loopback, the server on one core, the clients on another. Contestants run in',
  'interleaved rounds, and ratios are calculated within each round. The table shows the median, the minimum and the',
  'maximum of the rounds, and their number. CPU is the user and system time of all processes of the client, divided by',
  'the number of requests that the *server* counted. Rounds are discarded and repeated if other programs used more than',
  `${LOUD.foreignPercent} % of a core, or the hypervisor more than ${LOUD.stealPercent} %; rows without enough quiet rounds are marked "busy machine". "Start-up`,
  'excluded" is the difference between two instants of the same run. A goal is met if the median meets it. Lanes alone',
  'are measured for two seconds, after a warm-up of two seconds; of h2load, the whole run counts. "A / B" is A divided',
  'by B; a commit such as 00ce4e26 stands for the same figure of that build. "n" is the number of rounds.',
]
