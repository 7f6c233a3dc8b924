import { MAX_THREADS } from '../../../shared/contract/default-settings.ts'
import { AppError } from '../../../shared/errors.ts'
import type { ConnectionFlags } from '../../../shared/task/commands/connection-flags.ts'
import type { NodeFlags } from '../../config/node-flags.ts'
import type { DataFlags } from './data-flags.ts'
import type { K6Flags } from './k6-flags.ts'

/**
 * Flags of `run` and `demo` as commander returns them. They stay text, so that parseTaskSpec validates them like a task
 * file.
 */
export interface RunFlags extends NodeFlags, ConnectionFlags, DataFlags, RequestLogFlags {
  rate?: string
  users?: string
  connections?: string
  duration?: string
  /** `--iterations`. */
  requests?: string
  iterationsPerUser?: string
  stage?: string[]
  ramp?: string
  excludeRamp?: boolean
  warmup?: string
  arrivals?: string
  maxInFlight?: string
  scale?: string
  profile?: string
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
  /** The name of a language model. */
  chat?: string
  prompt?: string
  maxTokens?: string
  expect?: string
  message?: string
  proto?: string
  protoPath?: string[]
  curl?: string
  cert?: string
  key?: string
  keyPassEnv?: string
  keyPassFile?: string
  cacert?: string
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
  awsRegion?: string
  awsService?: string
  awsTokenEnv?: string
  /** `name=value`. */
  var?: string[]
  check?: string[]
  threshold?: string[]
  abortOnFail?: boolean
  tolerance?: string[]
  /** `URL` or `name=URL`. */
  monitor?: string[]
  traceparent?: boolean
  traceLink?: string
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
  /** Name of the environment whose addresses and variables apply. */
  environment?: string
  /** Base URL for a file of another tool, instead of the one in the file. */
  server?: string
  /** The requests to send from a file of another tool. Default: all. */
  select?: string[]
  /** The names of the gaps of an import to run without. */
  drop?: string[]
  scenario?: string
  summaryExport?: string
  /** `rate` was given as `--rps`. */
  hasRpsFlag?: boolean
  /** `connections` was given as `--vus`. */
  hasVusFlag?: boolean
  /** `K6_OUT` and the variables of the dashboard were applied. */
  readsK6Outputs?: boolean
  /** Flags of `k6 run` that apply only to scripts. */
  k6?: K6Flags
  explain?: boolean
  /** Always set for `capacity` and `sweep`, which replace the load of the task. */
  hold?: string
  by?: string
  ceiling?: string
  /** For `sweep`: the list that `--users` or `--rate` has given, as `by` says. */
  levels?: string
  /** Number of other load nodes to wait for, and for how long. */
  workers?: string
  workersTimeout?: string
  /** `--no-local-load` sets it to false. */
  localLoad?: boolean
  removeTask?: boolean
}

/** As for a command line that sets none. */
export const NO_FLAGS: RunFlags = { keepalive: true, color: false }

/** Parses `--threads`. 0 lets the engine choose. */
export function parseThreads(value: string | undefined): number {
  if (value === undefined) return 0
  const threads = Number(value)
  if (Number.isInteger(threads) && threads >= 1 && threads <= MAX_THREADS) return threads
  throw new AppError('bad-input', `--threads: "${value}" is not a valid number of threads.`, {
    hint: `Write a whole number from 1 to ${MAX_THREADS}, e.g. --threads 4.`,
  })
}

export interface RequestLogFlags {
  requestLog?: string
  requestLogFailed?: boolean
  requestLogFormat?: string
  requestLogLimit?: string
  /** The files of `--out` that have a format of k6. */
  measurementLogs?: { file: string; format: string }[]
}
