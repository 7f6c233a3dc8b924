import { Option, type Command } from 'commander'
import { AppError } from '../../../shared/errors.ts'
import { addNodeFlags, collect, type NodeFlags } from './cluster-flags.ts'
import type { DataFlags } from './data-flags.ts'
import { addK6Flags, type K6Flags } from './k6-flags.ts'

/**
 * Flags of `run` and `demo` as commander returns them. They stay text, so that parseTaskSpec validates them like a task
 * file.
 */
export interface RunFlags extends NodeFlags, DataFlags {
  rate?: string
  connections?: string
  duration?: string
  requests?: string
  stage?: string[]
  ramp?: string
  warmup?: string
  arrivals?: string
  maxInFlight?: string
  method?: string
  header?: string[]
  data?: string
  dataFile?: string
  /** In the syntax of curl's -F. */
  form?: string[]
  /** `name=value`. */
  dataUrlencode?: string[]
  send?: string
  sendHex?: string
  stream?: string
  expect?: string
  message?: string
  proto?: string
  protoPath?: string[]
  curl?: string
  http2?: boolean
  http1?: boolean
  insecure?: boolean
  cert?: string
  key?: string
  keyPassEnv?: string
  keyPassFile?: string
  cacert?: string
  sni?: string
  timeout?: string
  /** `--no-keepalive` sets it to false. */
  keepalive: boolean
  connectionAge?: string
  follow?: boolean
  proxy?: string
  resolve?: string[]
  connectTo?: string[]
  auth?: string
  user?: string
  authSecretEnv?: string
  authSecretFile?: string
  authName?: string
  authIn?: string
  tokenUrl?: string
  scope?: string
  audience?: string
  credentialsIn?: string
  /** `name=value`. */
  var?: string[]
  check?: string[]
  threshold?: string[]
  abortOnFail?: boolean
  allowSaturated?: boolean
  threads?: string
  local?: boolean
  json?: boolean
  ndjson?: boolean
  out?: string[]
  /** `last`, a run, or a file of results. */
  baseline?: string
  /** `worse`: the command fails if the run is worse than its baseline. */
  failOn?: string
  quiet?: boolean
  /** `json`: messages on stderr as JSON. */
  log?: string
  color: boolean
  lang?: string
  name?: string
  tag?: string[]
  /** Values for a k6 script or a file of another tool: `NAME=value`, or an exported environment. */
  env?: string[]
  /** Server to which the requests of the task are sent, instead of the one in the task. */
  target?: string
  /** Base URL for a file of another tool, instead of the one in the file. */
  server?: string
  /** The requests to send from a file of another tool. Default: all. */
  select?: string[]
  scenario?: string
  summaryExport?: string
  /** Flags of `k6 run` that apply only to scripts. */
  k6?: K6Flags
  explain?: boolean
  /** Number of other load nodes to wait for, and for how long. */
  workers?: string
  workersTimeout?: string
  /** `--no-local-load` sets it to false. */
  localLoad?: boolean
  removeTask?: boolean
}

interface FlagRow {
  flags: string
  text: string
  /** Names of the same flag in other tools. They work, but are not shown in the help. */
  aliases?: string[]
  many?: true
  choices?: string[]
}

export const LOG_TEXT = 'json: write messages as JSON, one object per line'

/** The flags, in the order in which `--help` lists them. */
const ROWS: FlagRow[] = [
  {
    flags: '-r, --rate <n>',
    text: 'iterations per second, all nodes together (open model)',
    aliases: ['-q, --qps <n>', '-R <n>', '--rps <n>'],
  },
  {
    flags: '-c, --connections <n>',
    text: 'number of virtual users (closed model); with --rate: maximum connections',
    aliases: ['--vus <n>'],
  },
  { flags: '-d, --duration <time>', text: 'length of the run: 30s, 1m30s, 1h', aliases: ['-z <time>'] },
  { flags: '-n, --requests <n>', text: 'stop after n iterations', aliases: ['-i <n>', '--iterations <n>'] },
  {
    flags: '-s, --stage <time:rate>',
    text: 'ramp to a rate within a time, e.g. 30s:500, or to virtual users: 30s:50users; repeatable',
    many: true,
  },
  { flags: '--ramp <time>', text: 'ramp up to the rate or to all virtual users in this time' },
  { flags: '--warmup <time>', text: 'warm up for this time first; not included in the result' },
  { flags: '--arrivals <spacing>', text: 'spacing of the iterations: uniform or poisson' },
  { flags: '--max-in-flight <n>', text: 'maximum iterations waiting or in flight; the rest are dropped and counted' },
  { flags: '-X, --method <verb>', text: 'request method', aliases: ['-m <verb>', '--request <verb>'] },
  { flags: '-H, --header <line>', text: 'header `Name: value` for all requests; repeatable', many: true },
  { flags: '-b, --data <text>', text: 'request body', aliases: ['--body <text>'] },
  { flags: '--data-file <file>', text: 'request body from a file' },
  {
    flags: '-F, --form <part>',
    text: "multipart form field: name=text or 'name=@file;type=image/png'; repeatable",
    many: true,
  },
  { flags: '--data-urlencode <name=value>', text: 'form field, URL-encoded; repeatable', many: true },
  { flags: '--send <text>', text: 'message to send over ws:// or tcp://; without it, only connections are opened' },
  { flags: '--send-hex <digits>', text: 'message as hex, e.g. 0d0a' },
  { flags: '--stream <how>', text: 'read the response as a stream: sse or chunks' },
  {
    flags: '--expect <answer>',
    text: "response to wait for. ws://, tcp://: any, none, echo, pong, 'contains \"id\"', 'until \"\\r\\n\"', 'bytes 7', 'matches \"^OK\"'; streams: 'events 10', 'chunks 10', 'contains \"[DONE]\"', 'bytes 1000', end",
  },
  { flags: '--message <json>', text: 'gRPC message; set metadata with --header' },
  { flags: '--proto <file>', text: '.proto file of the gRPC service; without it, server reflection is used' },
  { flags: '--proto-path <folder>', text: 'folder for imports of the .proto file; repeatable', many: true },
  { flags: '--curl <command>', text: 'read the request from a cURL command; - for stdin' },
  { flags: '--http2', text: 'use HTTP/2' },
  { flags: '--http1', text: 'use HTTP/1.1' },
  { flags: '-k, --insecure', text: 'accept any certificate' },
  { flags: '--cert <file>', text: 'client certificate: PEM (with the key, unless --key is given), .pfx or .p12' },
  { flags: '--key <file>', text: 'client key (PEM)' },
  { flags: '--key-pass-env <name>', text: 'variable with the key passphrase (default: STAMPEDE_KEY_PASSPHRASE)' },
  { flags: '--key-pass-file <file>', text: 'passphrase file; - for stdin' },
  { flags: '--cacert <file>', text: 'CA certificate (PEM)' },
  { flags: '--sni <name>', text: 'server name for TLS' },
  { flags: '--timeout <time>', text: 'longest time for one request (default: 10s)' },
  { flags: '--no-keepalive', text: 'open a new connection for every request' },
  { flags: '--connection-age <time>', text: 'replace connections older than this, with a new DNS lookup' },
  { flags: '--follow', text: 'follow redirects, at most 10' },
  { flags: '--proxy <url>', text: 'HTTP proxy; env uses HTTP_PROXY, HTTPS_PROXY or ALL_PROXY' },
  {
    flags: '--resolve <host:port:address>',
    text: 'use this address for a host instead of DNS; repeatable',
    many: true,
  },
  {
    flags: '--connect-to <host:port:host2:port2>',
    text: 'connect to host2; TLS and headers still use host; repeatable',
    many: true,
  },
  { flags: '--auth <type>', text: 'basic, bearer, api-key or oauth2 (client credentials)' },
  { flags: '-u, --user <name>', text: 'user name for basic, client id for oauth2; without the password' },
  {
    flags: '--auth-secret-env <name>',
    text: 'variable with the password, token, key or client secret (default: STAMPEDE_AUTH_SECRET)',
  },
  { flags: '--auth-secret-file <file>', text: 'file with this secret; - for stdin' },
  { flags: '--auth-name <name>', text: 'api-key: header or parameter name (default: X-API-Key)' },
  { flags: '--auth-in <place>', text: 'api-key location: header or query' },
  { flags: '--token-url <url>', text: 'oauth2: URL of the token endpoint' },
  { flags: '--scope <text>', text: 'oauth2 scope' },
  { flags: '--audience <text>', text: 'oauth2 audience' },
  { flags: '--credentials-in <place>', text: 'oauth2: send the credentials in the header or body' },
  {
    flags: '-e, --env <NAME=value>',
    text: "value of {{env.NAME}} or of a variable in a k6 script or another tool's file, a Postman environment file, or the name of an Artillery environment; repeatable",
    many: true,
  },
  { flags: '--target <url>', text: "send the requests of a task, script or another tool's file to this server" },
  { flags: '--server <url>', text: "another tool's file: send to this base URL instead" },
  {
    flags: '--select <request>',
    text: "another tool's file: only these requests, e.g. 'GET /orders/*'; repeatable",
    many: true,
  },
  { flags: '--scenario <name>', text: 'execute only this scenario of a task or k6 script' },
  { flags: '--var <name=value>', text: 'value of {{vars.name}} in requests; repeatable', many: true },
  { flags: '--csv <file>', text: 'data file for {{name.column}}; name=file sets another name; repeatable', many: true },
  { flags: '--csv-columns <names>', text: 'column names for files without a header, e.g. user,password' },
  { flags: '--csv-mode <mode>', text: 'row order: sequential, random or unique (each row at most once)' },
  {
    flags: '--check <expression>',
    text: "condition for each response: 'status == 200', 'body contains \"ok\"', …; repeatable",
    many: true,
  },
  {
    flags: '-l, --threshold <expression>',
    text: "condition for the run to pass: 'p99<200ms', 'errors<1%' or k6 syntax; repeatable",
    aliases: ['--limit <expression>'],
    many: true,
  },
  { flags: '--abort-on-fail', text: 'stop as soon as a threshold fails' },
  { flags: '--allow-saturated', text: 'apply thresholds even if this machine was too slow to send the load in time' },
  { flags: '--threads <n>', text: 'number of engine threads (default: depends on rate and cores)' },
  { flags: '--workers <n>', text: 'cluster: start when n other load nodes are ready (default: 0)' },
  { flags: '--workers-timeout <time>', text: 'longest time to wait for --workers (default: 1m)' },
  { flags: '--no-local-load', text: 'cluster: generate no load on this machine' },
  { flags: '--remove-task', text: 'cluster: remove the task and its secrets when the command ends' },
  { flags: '--local', text: 'ignore the cluster, run on this machine' },
  { flags: '--json', text: 'print the result as JSON' },
  { flags: '--ndjson', text: 'print one JSON line per second, then the summary' },
  {
    flags: '-o, --out <format=file>',
    text: 'write report.html, or html=F, md=F, junit=F, csv=F, json=F, ndjson=F, k6=F or hgrm=F; repeatable',
    many: true,
  },
  { flags: '--summary-export <file>', text: 'write the result in the format of k6 --summary-export' },
  { flags: '--baseline <run>', text: 'compare with an earlier run: last, a run, or a results file (.json)' },
  { flags: '--fail-on <verdict>', text: 'worse: exit with code 97 if the run is clearly worse than the baseline' },
  { flags: '-Q, --quiet', text: 'no progress' },
  { flags: '--log <format>', text: LOG_TEXT },
  { flags: '--no-color', text: 'no colours' },
  { flags: '--lang <language>', text: 'en or zh-CN', choices: ['en', 'zh-CN'] },
  { flags: '--name <name>', text: 'name of the task in the history' },
  { flags: '--tag <key=value>', text: 'add a tag; repeatable', many: true },
  { flags: '--explain', text: 'print all settings and their sources, but send nothing' },
  { flags: '--data-dir <folder>', text: 'folder for tasks and runs' },
]

/** Adds the flags to a command. Flags that are neither repeatable nor negated can also be set by `STAMPEDE_<FLAG>`. */
export function addRunFlags(command: Command): Command {
  for (const row of ROWS) command.addOption(optionOf(row))
  addNodeFlags(command, '--node-name')
  for (const row of ROWS)
    for (const alias of row.aliases ?? []) addAlias(command, alias, new Option(row.flags).attributeName())
  addK6Flags(command)
  return command
}

function optionOf(row: FlagRow): Option {
  const option = new Option(row.flags, row.text)
  if (row.choices !== undefined) option.choices(row.choices)
  if (row.many) option.argParser(collect)
  else if (!option.negate) withVariable(option)
  return option
}

/**
 * Lets an environment variable set the option: `STAMPEDE_MAX_IN_FLIGHT` for `--max-in-flight`.
 * The variable is ignored where commander would misread it: `false` would turn a switch on, and an empty value would
 * replace a default. Other empty values are refused later, because ignoring an empty target or rate would send a load
 * that the user did not ask for.
 */
export function withVariable(option: Option): Option {
  const name = `STAMPEDE_${option.name().replaceAll('-', '_').toUpperCase()}`
  const value = process.env[name]
  const isOff = value !== undefined && option.isBoolean() && /^(false|0|no|off)?$/i.test(value.trim())
  return isOff || (value === '' && option.defaultValue !== undefined) ? option : option.env(name)
}

/** Adds a hidden flag that sets the same value. */
function addAlias(command: Command, flags: string, attribute: string): void {
  const alias = new Option(flags).hideHelp()
  command.addOption(alias)
  command.on(`option:${alias.name()}`, (value: string) => {
    command.setOptionValueWithSource(
      attribute,
      isMany(attribute) ? collect(value, command.getOptionValue(attribute) as string[] | undefined) : value,
      'cli',
    )
  })
}

function isMany(attribute: string): boolean {
  return ROWS.some((row) => row.many === true && new Option(row.flags).attributeName() === attribute)
}

/** Parses `--threads`. 0 lets the engine choose. */
export function parseThreads(value: string | undefined): number {
  if (value === undefined) return 0
  const threads = Number(value)
  if (Number.isInteger(threads) && threads >= 1 && threads <= 256) return threads
  throw new AppError('bad-input', `--threads: "${value}" is not a valid number of threads.`, {
    hint: 'Write a whole number from 1 to 256, e.g. --threads 4.',
  })
}
