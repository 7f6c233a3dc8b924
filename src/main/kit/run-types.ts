import type { Point, Summary } from '../../shared/results/summary.ts'
import type { Code, CodeSpec } from '../../shared/task/code.ts'
import type { MonitorSpec, TracingSpec } from '../../shared/task/monitor.ts'
import type {
  AuthSpec,
  DataSpec,
  LoadSpec,
  RequestSpec,
  ScenarioSpec,
  StageSpec,
  StepSpec,
  TaskSpec,
  TransportSpec,
  UserStage,
} from '../../shared/task/task.ts'
import type { LoadVariant } from '../../shared/task/load/load-variant.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'

/**
 * Types for the functions of the library. A task has the same fields as in a task file, so most fields are optional, and
 * numbers can also be written as text, such as `30s` or `12k`.
 */

type Value = string | number | boolean
type Values = Record<string, Value | Value[]>

type Loose<Spec> = { [Field in keyof Spec]: Spec[Field] | string | number }
export type StageInput = string | Loose<StageSpec> | Loose<UserStage>

/** The fields of `load`. The defaults are those of the command line: 10 virtual users, 10 s. */
export type LoadInput = {
  [
    Field in Exclude<keyof LoadSpec, 'after' | 'startAfter' | 'shownPer'> | 'users' | 'iterations'
  ]?: Field extends 'stages'
    ? StageInput[]
    : Field extends 'arrivals' | 'excludeRamp' | 'cutOff'
      ? LoadSpec[Field]
      : string | number
}

/** The fields of `request`. Paths of files are relative to the current folder. */
export interface RequestInput extends Partial<Omit<RequestSpec, 'url' | 'headers' | 'form' | 'message'>> {
  url: string
  headers?: Values
  form?: Values
  /** File with the body. */
  bodyFile?: string
  message?: string | object
  /** Folders in which the .proto file finds its imports. */
  protoPath?: string[]
}

export interface TransportInput extends Partial<Omit<TransportSpec, 'timeout' | 'connectionAge'>> {
  timeout?: string | number
  connectionAge?: string | number
}

interface SharedFields extends Partial<
  Omit<
    TaskSpec,
    | 'load'
    | 'request'
    | 'steps'
    | 'scenarios'
    | 'code'
    | 'transport'
    | 'auth'
    | 'headers'
    | 'tags'
    | 'vars'
    | 'env'
    | 'data'
    | 'monitors'
    | 'tracing'
  >
> {
  /** A text or a file stands for `shared`. Paths of files are relative to the current folder. */
  code?: Code | Omit<CodeSpec, 'servers'>
  auth?: AuthInput | 'none'
  headers?: Values
  tags?: Record<string, Value>
  vars?: Record<string, Value>
  env?: Record<string, Value>
  data?: Record<string, Partial<DataSpec>>
  monitors?: (string | MonitorInput)[]
  tracing?: boolean | TracingSpec
}

interface MonitorInput extends Omit<MonitorSpec, 'name' | 'interval'> {
  name?: string
  interval?: string | number
}

/** Fields of `auth` that have a default are optional. */
type AuthInput = AuthSpec extends infer Spec
  ? Spec extends AuthSpec
    ? Omit<Spec, 'in' | 'credentialsIn' | 'password'> &
        Partial<Pick<Spec, keyof Spec & ('in' | 'credentialsIn' | 'password')>>
    : never
  : never

type StepInput = Omit<StepSpec, 'request' | 'auth' | 'groups'> & {
  auth?: AuthInput | 'none'
  request: RequestInput
  groups?: string | string[]
}

/** A whole task, as in a task file. */
export interface TaskInput extends SharedFields {
  load?: LoadInput
  request?: RequestInput
  steps?: StepInput[]
  /** Several workloads that run at the same time, by name. Then the task itself has no `load`. */
  scenarios?: Record<string, ScenarioInput>
  transport?: TransportInput
}

/** One of several workloads. Missing fields are inherited from the task. */
export interface ScenarioInput
  extends
    Omit<ScenarioSpec, 'load' | 'request' | 'steps' | 'code' | 'transport' | 'auth' | 'headers' | 'tags' | 'vars'>,
    Pick<TaskInput, 'request' | 'steps' | 'code' | 'transport' | 'auth' | 'headers' | 'tags' | 'vars'> {
  load: LoadInput & { after?: string | string[]; startAfter?: string | number }
}

/** A task with one request in short form: the fields of `request`, `load` and `transport` are at the top level. */
export type UrlInput = SharedFields & RequestInput & LoadInput & TransportInput

/** What runs and capacity searches have in common. */
export interface LoadOptions {
  /** Aborts the run. As with `fetch`, the promise then rejects with the signal's reason. */
  signal?: AbortSignal
  /** Judges the thresholds even if this machine was too slow for the load. By default such a run is not trustworthy. */
  allowSaturated?: boolean
  /** Name of an environment whose addresses and variables apply, as with `--environment`. */
  environment?: string
  /** As with `--env`: `NAME=value`, or for the collection of another tool the name or the file of an environment. */
  env?: string | readonly string[]
  /** As with `--drop`: the names of the gaps of an import to run without. */
  drop?: string | readonly string[]
  /**
   * The Redis address of a cluster, such as `redis://10.0.0.5:6379`. The cluster's machines then share the load. By
   * default, only this machine sends load.
   */
  redis?: string
  /** Secret and namespace of the cluster. Defaults: STAMPEDE_SECRET and STAMPEDE_NAMESPACE. */
  secret?: string
  namespace?: string
  /**
   * Waits until this many workers are ready, and rejects if that takes more than a minute. Without `redis`, the cluster
   * that is configured on this machine is used.
   */
  workers?: number
  /**
   * Stores the task and its result. `true` uses the user's data folder, where `stampede history` and the screens find
   * them. A string is the path of another folder. By default nothing is stored.
   */
  store?: boolean | string
  /**
   * Writes a line for each request of all machines to a file: `.csv` or `.jsonl`, also with `.gz`. `limit` is a size
   * before compression, by default `1GB`. Lines that are left out cause a warning of the process.
   */
  requestLog?:
    | string
    | { file: string; failedOnly?: boolean; format?: 'csv' | 'jsonl' | 'k6-json' | 'k6-csv'; limit?: string }
}

/** What `run` has resolved with, or the path of a result file. */
export type RunResult = Summary | string

export interface CompareOptions {
  /** How much slower a run may be, instead of the `tolerances` of its task: `['20% and 50ms', 'login: 50%']`. */
  tolerances?: readonly string[]
}

export interface RunOptions extends LoadOptions, LoadVariant, CompareOptions {
  /** Called for each second of the run. If it throws or rejects, the run is stopped, and `run` rejects with the error. */
  onSecond?: (point: Point) => unknown
  /** Fails the run if it is worse than this one, as `--baseline … --fail-on worse` does. That shows in `ending`, not in `verdict`. */
  baseline?: RunResult
}

export interface CapacityOptions extends LoadOptions {
  /** What is raised. Default: the rate, but users if the task has any. */
  by?: 'rate' | 'users'
  /** The highest rate or number of users to try. */
  ceiling?: string | number
  /** Makes it a sweep of these rates or numbers of users. */
  levels?: readonly (string | number)[]
  /** How long to measure the answer, or each level of a sweep, at least. Default: `20s`. */
  hold?: string | number
  /** Called whenever the search has changed. If it throws or rejects, the search is stopped, and rejects with the error. */
  onProgress?: (search: CapacityView) => unknown
}

export interface ReportOptions extends CompareOptions {
  /** Default: `html`. Searches have only `html`, `md` and `json`, and comparisons of runs only the first two. */
  format?: 'html' | 'md' | 'junit' | 'csv' | 'json' | 'k6' | 'hgrm'
  /** The run or search to compare with. */
  baseline?: RunResult | CapacityView
  language?: 'en' | 'zh-CN'
}

/** A run or a search that was started. */
export interface StartedRun<Result = Summary> extends Promise<Result> {
  /** Ends it early. The promise then resolves with the result so far. */
  stop(): void
}
