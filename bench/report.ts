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
  users: 'Users who log in and pause',
  small: 'Small runs, warm and cold',
  threads: 'The threads that a run takes',
  held: '10,000 held connections, compared with k6; `--minutes 10` sets their time',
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
  code: 'Code in steps',
  release: 'This build compared with an earlier one, start-up included',
  monitors: 'Five monitors of 2,000 series each, read every second with gzip',
  long: 'Long runs on three nodes whose master is killed; `--minutes 30` sets their length',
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

/** The content of docs/internals/benchmarks.md. */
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
  '',
  'No two responses are equal: each has a new id in its body and in the header `X-Request-Id`, and so has each WebSocket',
  'reply. The server sends a certificate and an intermediate one (RSA 2048). Stampede, k6 and undici verify them against',
  'the root. wrk, h2load and autocannon cannot verify; they only make the handshakes of their first connections.',
  '',
  '| flag | effect |',
  '|---|---|',
  '| `--against ../old` | the groups `k6`, `users`, `small`, `threads`, `code`, `cpu`, `long` and `release` also measure another built checkout, in the same rounds |',
  '| `--bare` | the group `k6` also measures a Node program that only sends and reads, with the default key exchange and without an HTML parser |',
  '| `--electron` | runs Stampede on the Node of Electron, as the desktop app does |',
  '| `--workloads html,large` | measures only these workloads of the group `k6` |',
  '| `--users 1500` | measures only these sizes of the group `users` |',
  '| `--cases shop,heavy` | measures only these cases of the groups `code`, `small` and `threads` |',
  '| `--seconds 5` | sets the length of their load, and in `users` the time after the ramp |',
  '| `--rounds 5` | sets the number of rounds |',
  '| `--quick` | short runs, which show only that everything works |',
  '',
  'Runs that follow each other can differ more than two builds do. `npm run bench:builds -- ../old` runs both builds at the',
  'same time on one core, and prints the ratio of their CPU time per request with its range.',
]

const NOTES: Partial<Record<GroupName, string[]>> = {
  k6: [
    '',
    '"script" is a k6 script in Stampede, "k6" the same file in k6, and "task" the same requests as a task file. Below',
    '1 ×, Stampede needs less. k6 is the one that the variable `K6` names or that is on `PATH`; otherwise micromamba',
    'installs it from conda-forge.',
    '',
    '| workload | users | seconds | each iteration |',
    '|---|---|---|---|',
    '| `tiny` | 50 | 8 | gets 100 bytes, without TLS. wrk does the same |',
    '| `html` | 50 | 8 | gets a page of 100 kB with scripts, styles, SVG, entities and long attributes, without TLS, and finds one input |',
    '| `large` | 50 | 8 | gets 1 MB in chunks, and does not read it. `discardResponseBodies` is not set |',
    '| `kept` | 50 | 8 | the same, but passes the response to a function. Stampede then cannot tell that the body stays unread |',
    '| `handshakes` | 50 | 8 | opens a connection with a full TLS 1.3 handshake, and gets 100 bytes. Each tool offers its default key exchange |',
    '| `shop` | 50 | 8 | a visit: logs in, reads a gzipped JSON list of 150 items, and orders one |',
    '| `http2` | 50 | 8 | a visit over HTTP/2 |',
    '| `websocket` | 50 | 8 | opens a WebSocket without TLS, and exchanges 200 JSON messages. Each counts as a request |',
    '| `thinking` | 300 | 15 | a visit, then a pause of 1 to 3 s |',
    '| `laptop` | 300 | 15 | the same, with as many threads as the measured build starts on eight cores. They share the one core; k6 is unchanged |',
    '| `crowd` | 2,000 | 60 | a visit over HTTP/2, then a pause of 4 to 8 s. The users begin within 6 s |',
    '| `x25519` | 50 | 8 | as `handshakes`, but Stampede offers the key exchange of k6, without the post-quantum key. Only if `--workloads` names it |',
    '| `resumed` | 50 | 8 | as `handshakes`, but Stampede resumes its TLS sessions. Only if `--workloads` names it |',
    '',
    '- Requests use HTTP/1.1 with TLS, unless the table says otherwise. Scripts parse the whole page or list; tasks extract',
    '  only the value that they need.',
    '- The *whole run* lasts from launch to exit. The *steady state* begins 40 % of the duration after the first request,',
    '  and ends half a second before the load does.',
    '- Memory is the highest PSS of all processes together, read twice a second. Pages that they share count once. Pages',
    '  that they share with other programs, such as the code of Node, count in full.',
    '- Before the rounds, each tool makes two iterations, for which the server must count exactly the expected requests. A',
    '  run gives no result if a request or check fails, or if the server counts over 1 % more or fewer requests than the tool.',
    '- `small`, `bundle` and `scenarios` measure the start-up. The bundle is lodash; its rows show the time from launch to exit.',
  ],
  users: [
    '',
    'Users arrive at 300 per second, but over at least 10 s, and stay for 20 s more: the steady state. Each logs in, and then',
    'reads a list and an item without TLS, with a pause of 6 s after each. The client may use both cores, and its memory is',
    "read every 7 s. Lateness comes from the server's log, in whole ms: a login is due at its place in the ramp, the next",
    'request at once, and each later one 6 s after the response before it.',
  ],
  small: [
    '',
    'The CPU time of whole runs on one core: `requests` has one user, `few` has 15 who log in and pause. A cold run has',
    "neither Node's cache of compiled code nor a data folder, as in a pipeline.",
  ],
  threads: [
    '',
    'The client may use both cores. `loop`, `check` and `heavy` have the rate at which this build needs 1.3 cores, measured',
    'before the rounds for the task and for the script. k6 gets the rate of the script. "worker" is the task on a worker, with',
    'the CPU time of worker and command. The list of 1,000 articles is always the same, so that the server need not compress',
    'it. In `idle`, 3,000 users begin within 30 s and pause as long. Results of 0.4.0 do not have the number of threads.',
  ],
  code: [
    '',
    'Postman collections with 50 users, and the same work as a k6 script in k6. The cases `signed-log` and `shop-log` pass',
    'each parsed response to `console.log`, whose output is discarded.',
  ],
  held: [
    '',
    'Each connection gets a JSON message of 100 bytes every 5 s, without TLS, and no tool reads its content. The connections',
    'open within the first tenth of the time. "task" holds WebSockets with `hold: end`. "k6" has a VU for each, with `k6/ws`;',
    'with 100 per VU it uses `k6/experimental/websockets`. All runs take place once and at the same time, each with its own',
    'server. PSS per connection is the difference from a run with 100 connections, at the end. A run gives no result unless',
    'its server has had exactly these connections all the time, and the tool counts its messages to within 1 %.',
  ],
  cpu: ['', '"Start-up excluded" is the difference between two instants of the same run.'],
  lanes: ['', 'Lanes are measured for two seconds, after a warm-up of two seconds; of h2load, the whole run counts.'],
}
