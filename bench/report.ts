import { LOUD } from './noise.ts'
import { outcomeOf, type Row } from './row.ts'
import { GROUPS, type GroupName } from './options.ts'

/** Rows of one group, in the order measured. */
export interface GroupResult {
  group: GroupName
  rows: Row[]
}

const TITLES: Record<GroupName, string> = {
  k6: 'Compared with k6',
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
  monitors: 'Five monitors of 2,000 series each, read every second with gzip',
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
    ...results.flatMap(({ group, rows }) => ['', `## ${TITLES[group]}`, ...(NOTES[group] ?? []), ...tablesOf(rows)]),
    ...otherGroups(results),
    '',
  ].join('\n')
}

function tablesOf(rows: readonly Row[]): string[] {
  return [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, own]) => [
    ...(table === undefined ? [] : ['', `### ${table}`]),
    '',
    ...markdownTable(own),
  ])
}

function otherGroups(results: readonly GroupResult[]): string[] {
  const others = GROUPS.filter((name) => name !== 'release' && !results.some(({ group }) => group === name))
  if (others.length === 0) return []
  const lines = others.map((name) => `| \`npm run bench -- ${name}\` | ${TITLES[name]} |`)
  return ['', '## Other benchmarks', '', '| command | measures |', '|---|---|', ...lines]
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
    note.replace(/[\s|]+/g, ' '),
  ].filter((remark) => remark !== '')
  return `| ${[what, goal === null ? '' : `≤ ${withUnit(goal)}`, withUnit(spread.median), range, spread.n, outcome === 'not met' ? '**not met**' : outcome, remarks.join('; ')].join(' | ')} |`
}

const METHOD = [
  'Everything runs on loopback, the server on one core, the client on another. The tools run in interleaved rounds, and',
  'ratios ("A / B") are calculated within each round. The tables show the median, the minimum and the maximum of "n"',
  'rounds. A goal is met if the median meets it. CPU is the user and system time of all processes of the client, divided',
  `by the number of requests that the *server* counted. A round is discarded if other programs used more than ${LOUD.foreignPercent} % of a`,
  `core, or the hypervisor more than ${LOUD.stealPercent} %; rows without enough quiet rounds are marked "busy machine".`,
]

const NOTES: Partial<Record<GroupName, string[]>> = {
  k6: [
    '',
    '"script" is a k6 script in Stampede, "k6" the same file in k6, and "task" the same requests as a task file. Below',
    '1 ×, Stampede needs less. Start-up is included. A run with a failed request or check gives no result. k6 must be on',
    '`PATH`, or be named by the variable `K6`.',
    '',
    '- 50 users send to nginx for 8 s, over HTTP/1.1 unless the row names HTTP/2. Certificates are not verified.',
    '- Users who think run for 15 s, and pause for 1 to 3 s after each order.',
    '- The list and the page have 150 items, and each page has a new token. Scripts parse the whole body; tasks extract',
    '  only the value that they need.',
    '- The script with the 1 MB response does not set `discardResponseBodies`, so both tools keep the body for it.',
    '  Stampede keeps equal large bodies only once. Bodies that differ each time cost it more.',
    '- The bundle is lodash. Its rows show the time from launch to exit.',
    '- RSS is the highest sum over all processes, so pages that they share count more than once.',
    '- `--workloads changing,resumed,http2` measures large bodies that differ, TLS session resumption and HTTP/2.',
  ],
  cpu: ['', '"Start-up excluded" is the difference between two instants of the same run.'],
  lanes: ['', 'Lanes are measured for two seconds, after a warm-up of two seconds; of h2load, the whole run counts.'],
}
