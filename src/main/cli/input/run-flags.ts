import { Option, type Command } from 'commander'
import { AppError } from '../../../shared/errors.ts'
import { addNodeFlags, collect, type NodeFlags } from './cluster-flags.ts'
import type { DataFlags } from './data-flags.ts'
import { addK6Flags, type K6Flags } from './k6-flags.ts'
import { CLUSTER_GROUP, FLAG_GROUPS, type FlagRow } from './run-flag-groups.ts'
import type { RequestLogFlags } from './request-log-flags.ts'

/**
 * Flags of `run` and `demo` as commander returns them. They stay text, so that parseTaskSpec validates them like a task
 * file.
 */
export interface RunFlags extends NodeFlags, DataFlags, RequestLogFlags {
  rate?: string
  connections?: string
  duration?: string
  requests?: string
  stage?: string[]
  ramp?: string
  warmup?: string
  arrivals?: string
  maxInFlight?: string
  userPool?: string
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
  connectionScope?: string
  tlsResumption?: boolean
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
  /** `rate` was given as `--rps`. */
  hasRpsFlag?: boolean
  /** `K6_OUT` and the variables of the dashboard were applied. */
  readsK6Outputs?: boolean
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

const ROWS = Object.values(FLAG_GROUPS).flat()

/** Adds the flags to a command. Flags that are neither repeatable nor negated can also be set by `STAMPEDE_<FLAG>`. */
export function addRunFlags(command: Command): Command {
  for (const [heading, rows] of Object.entries(FLAG_GROUPS))
    for (const row of rows) command.addOption(optionOf(row).helpGroup(heading))
  addNodeFlags(command.optionsGroup(CLUSTER_GROUP), '--node-name')
  command.optionsGroup('Options:')
  for (const row of ROWS)
    for (const alias of row.aliases ?? []) addAlias(command, alias, new Option(row.flags).attributeName())
  addK6Flags(command)
  return command
}

const LOAD_GROUPS = new Set(['Common options:', 'Load:', 'Passing and failing:', 'Output and history:', CLUSTER_GROUP])
/** The flags of these groups that apply to a single iteration too. */
const ALSO_FOR_TRY = /--(?:method|header|data|check|lang|no-color)(?: |$)/

/** Adds the flags of `run` that say what to send and how, without those for the load and its results. */
export function addTryFlags(command: Command): Command {
  for (const [heading, rows] of Object.entries(FLAG_GROUPS))
    for (const row of rows.filter(({ flags }) => !LOAD_GROUPS.has(heading) || ALSO_FOR_TRY.test(flags)))
      command.addOption(optionOf(row).helpGroup(LOAD_GROUPS.has(heading) ? 'Options:' : heading))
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
