import { LOUD } from './noise.ts'
import { chosenCases, secondsOf, type GroupName, type Options, type WorkloadName } from './options.ts'
import { MOST_CONNECTIONS } from './targets/nginx.ts'

export const TITLES: Record<GroupName, string> = {
  k6: 'Compared with k6',
  users: 'Users who log in and pause',
  small: 'Small runs, warm and cold',
  places: 'From the command, on a worker and in the app',
  threads: 'The threads that a run takes',
  held: '10,000 held connections, compared with k6',
  answers: 'The figures of language models, beside their true values',
  tokens: 'Streams of 50 tokens per second on one core',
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
  sizes: 'CPU time of commands and lists, at a usual size and at ten times that',
  monitors: 'Five monitors of 2,000 series each, read every second with gzip',
  long: 'Long runs on three nodes whose master is killed',
  fleet: 'One master and one Redis under a simulated fleet, each worker with a heartbeat and a sample per second',
}

/** What all groups have in common. */
export const METHOD = [
  'Everything runs on loopback, the server on one core, the client on another. The tools run in interleaved rounds, and',
  'ratios ("A / B") are calculated within each round. The tables show the median and the range of "n"',
  'rounds. A round is discarded if other programs used more than ' +
    `${LOUD.foreignPercent} % of a core, or the hypervisor more than ${LOUD.stealPercent} %.`,
  '',
  '- "script" is a k6 script in Stampede, "k6" the same file in k6, and "task" the same requests as a task file. Below 1 ×,',
  '  Stampede needs less. Scripts parse the whole list; tasks extract only the value that they need.',
  '- "bare Node" only sends and reads. It measures nothing and checks no name in a certificate, so it shows the least that Node needs.',
  '- CPU is the user and system time of all processes of the client, divided by the number of requests that the *server* counted.',
  '- The *whole run* lasts from launch to exit, with compiled code from an earlier run. The *steady state* begins 40 % of the',
  '  duration after the first request, and ends half a second before the load does.',
  '- Memory is the highest PSS of all processes together, read twice a second. Pages that they share count once. Pages',
  '  that they share with other programs, such as the code of Node, count in full.',
  '- No two responses are equal: each has a new id in its body and in a header. The server sends a certificate and an',
  '  intermediate one (RSA 2048), which Stampede and k6 verify.',
  '- A run gives no result if a request or check fails, or if the server counts over 1 % more or fewer requests than the tool.',
  '',
  'The benchmarks need Linux, nginx, wrk and k6. On Debian as root they install these, k6 with micromamba from conda-forge.',
  'That k6 can be old; the variable `K6` names another.',
  '`npm run bench -- --help` lists all groups and flags.',
]

/** Without an entry: the parts that measure the start-up, whose rows say what they do. */
const WORKLOADS: Partial<Record<WorkloadName, string>> = {
  tiny: '50 users for 8 s | gets 100 bytes, without TLS. wrk does the same',
  html: '50 users for 8 s | gets a page of 100 kB with scripts, styles, SVG, entities and long attributes, without TLS, and finds one input',
  large: '50 users for 8 s | gets 1 MB in chunks, and does not read it. `discardResponseBodies` is not set',
  kept: '50 users for 8 s | as `large`, but passes the response to a function. Stampede then cannot tell that the body stays unread',
  handshakes:
    '50 users for 8 s | opens a connection with a full TLS 1.3 handshake, and gets 100 bytes. Stampede and k6 2 both offer a post-quantum key',
  shop: '50 users for 8 s | a visit',
  http2: '50 users for 8 s | a visit over HTTP/2',
  websocket:
    '50 users for 8 s | opens a WebSocket without TLS, and exchanges 200 JSON messages. Each counts as a request',
  thinking: '300 users for 15 s | a visit, then a pause of 1 to 3 s',
  laptop:
    '300 users for 15 s | as `thinking`, with as many threads as the measured build starts on eight cores. They share the one core; k6 is unchanged',
  crowd: '2,000 users for 30 s | a visit over HTTP/2, then a pause of 4 to 8 s. The users begin within 6 s',
  resumed: '50 users for 8 s | as `handshakes`, but Stampede resumes its TLS sessions',
}

/** What a reader of each group's tables must know besides {@link METHOD}. */
export const NOTES: Partial<Record<GroupName, (options: Options) => string[]>> = {
  k6: ({ workloads }) => [
    'Requests use HTTP/1.1 with TLS, unless the table says otherwise. A *visit* logs in, reads a gzipped JSON list of 150',
    'items, and orders one.',
    '',
    '| workload | load | each iteration |',
    '|---|---|---|',
    ...workloads.flatMap((name) => (name in WORKLOADS ? `| \`${name}\` | ${WORKLOADS[name]} |` : [])),
  ],
  sizes: ({ quick }) => [
    'The usual size is 300 runs of 5 tasks with 50 steps, a run `long` of 8,640 s, and a project of 100 files with 10 steps.',
    `The peak memory of a call to the console includes the calls before it.${quick ? ' Here, all sizes are a fifth of that.' : ''}`,
  ],
  users: (options) => [
    `Users arrive at 300 per second, but over at least 10 s, and stay for ${secondsOf(options, 20, 4)} s more: the steady state. Each logs in, and then`,
    'reads a list and an item without TLS, with a pause of 6 s after each. The client may use both cores, and its memory is',
    "read every 7 s. Lateness comes from the server's log, in whole ms: a login is due at its place in the ramp, the next",
    'request at once, and each later one 6 s after the response before it.',
    `More than ${MOST_CONNECTIONS.toLocaleString('en')} users share their connections, which k6 cannot do.`,
  ],
  small: () => [
    "The CPU time of whole runs on one core. A cold run has neither Node's cache of compiled code nor a data folder, as in a",
    'pipeline. The deb and the desktop packages ship such a cache.',
  ],
  places: () => [
    'The scripts of [the comparison with k6](benchmarks.md#compared-with-k6), and a collection. The worker and the command that starts its run share',
    'one core, and both count from launch to exit. The app counts from the start of the run, with its window, which the CPU draws.',
  ],
  threads: () => [
    'The client may use both cores. `loop`, `check` and `heavy` have the rate at which this build needs 1.3 cores, measured',
    'before the rounds for the task and for the script. k6 gets the rate of the script. "worker" is the task on a worker, with',
    'the CPU time of worker and command. The list of 1,000 articles is always the same, so that the server need not compress',
    'it. In `idle`, 3,000 users begin within 30 s and pause as long.',
  ],
  code: (options) => [
    `Postman collections with 50 users for ${secondsOf(options, 10, 4)} s, and the same work as a k6 script in k6, with its own HMAC and checks.`,
    ...(chosenCases(options, 'code').some((name) => name.endsWith('-log'))
      ? [
          'Where each parsed response goes to `console.log`, the output is discarded; Stampede prints only some of the lines, and k6 all.',
        ]
      : []),
  ],
  held: () => [
    'Each connection gets a JSON message of 100 bytes every 5 s, without TLS, and no tool reads its content. The connections',
    'open within the first tenth of the time. "task" holds WebSockets with `hold: end`. "k6" has a VU for each, with `k6/ws`;',
    'with 100 per VU it uses `k6/experimental/websockets`. All runs take place once and at the same time, each with its own',
    'server. PSS per connection is the difference from a run with 100 connections, at the end. A run gives no result unless',
    'its server has had exactly these connections all the time, and the tool counts its messages to within 1 %.',
  ],
  answers: () => [
    'The server has a script for the time of every token. Of eight answers, two reason, one stalls, one has four tokens in an',
    'event, one fails, and two are silent until their timeout of 2 s. True values come from the instants of its writes.',
  ],
  tokens: () => [
    "Each answer has 250 tokens, each in an event of vLLM's chat and a write of its own, after a wait of 200 ms. CPU is that of",
    "the whole command after the ramp. True values come from the instants of the server's writes, on the other core.",
  ],
  pace: ({ quick }) => [`Runs of ${quick ? 4 : 10} s with one URL. The target notes when each request arrives.`],
  stall: () => [
    'Response times count from the planned send, so they show the freeze. The true values follow from the plan.',
  ],
  fleet: () => [
    "The workers use the product's own drivers and connections; only their engines are simulated. Each second is one value.",
  ],
  long: () => [
    'Both runs take place at the same time, each on its own cluster. The master also sends load. Each minute is one value.',
  ],
  cpu: () => ['"Start-up excluded" is the difference between two instants of the same run.'],
  lanes: () => ['Lanes are measured for two seconds, after a warm-up of two seconds; of h2load, the whole run counts.'],
}
