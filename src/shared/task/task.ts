import type { Encoding } from '../text-encoding.ts'
import type { CodeSpec, PostmanOrigin, StepCode } from './code.ts'
import type { DrawSpec } from './draw.ts'
import type { ImportRecord } from './import-record.ts'
import type { KeyExchangeGroup } from './key-exchange.ts'
import type { FlowAction } from './flow-action.ts'
import type { Translatable } from '../messages/message.ts'
import type { Problem } from '../errors.ts'
import type { ScriptSpec } from './script.ts'
import type { HeartbeatSpec } from './heartbeat.ts'
import type { SocketIoSpec } from './socket-io.ts'
import type { MonitorSpec, TracingSpec } from './monitor.ts'
import type { OwnMetricType } from './metric-types.ts'
import type { Preparation } from './preparation.ts'

/**
 * A task: what to send, how much of it, and which results are good.
 *
 * Task files, the API and the store use the same format. {@link parseTaskSpec} validates it and returns a canonical
 * TaskSpec (durations as `1m30s`, rates as numbers per second). Parsing that again returns it unchanged.
 */
export const TASK_SCHEMA = 'stampede.task/1'

/** One section of a load whose rate changes over time. */
export interface StageSpec {
  /** Canonical duration, e.g. `30s`. A stage of `0s` jumps to its target. */
  duration: string
  /**
   * Target rate at the end of the stage, in iterations per second. It is reached linearly from the previous target (at
   * first from 0).
   */
  target: number
}

/** One section of a load whose number of virtual users changes over time. */
export interface UserStage {
  /** As in {@link StageSpec}. */
  duration: string
  /** Virtual users at the end of the stage. The number changes linearly from the previous one (at first from 0). */
  users: number
}

/** How much load to send, and for how long. Files have other names for some fields, see `written-load.ts`. */
export interface LoadSpec {
  /** Target rate of the whole cluster, in iterations per second (open model). Excludes `stages`. */
  rate?: number
  /** The rates were written per minute or hour, and are shown so. Their numbers are per second all the same. */
  shownPer?: 'm' | 'h'
  /**
   * Target rate (open model) or number of virtual users (closed model) that changes over time. Excludes `rate`,
   * `duration`, `requests`; stages of virtual users also exclude `connections`.
   */
  stages?: StageSpec[] | UserStage[]
  /** Without `rate` and `stages`: number of virtual users (closed model). With a rate: limit of open connections. */
  connections?: number
  /** Length of the run without the warm-up. */
  duration?: string
  /**
   * Total number of iterations. With `rate` it replaces `duration`. In the closed model the run ends with whichever is
   * reached first.
   */
  requests?: number
  /** Closed model, instead of `requests`: each virtual user executes this many iterations, and then leaves. */
  iterationsPerUser?: number
  /** Time of the linear rise from 0 to `rate`, or to all virtual users, at the start; part of the duration. */
  ramp?: string
  /** Length of the warm-up, which runs before the load at its first rate and is excluded from the result. */
  warmup?: string
  /** Excludes the ramp, or the first stage, from the result. The warm-up then follows it. */
  excludeRamp?: boolean
  /** At the end of the duration, iterations send no further step. By default they are completed. */
  cutOff?: boolean
  /** Only in a scenario: the scenarios that must have ended, on all nodes, before this load begins. */
  after?: string[]
  /** Only in a scenario: time until this load begins, from the start of the run or from the end of `after`. */
  startAfter?: string
  /** Spacing of arrivals; default: uniform. */
  arrivals?: 'uniform' | 'poisson'
  /**
   * Limit of iterations that are waiting or in flight. Arrivals beyond it are dropped and counted. Default: see
   * `compileLoad`.
   */
  maxInFlight?: number
  /** With a rate: this many virtual users take turns with the iterations, and stay logged in between them. */
  userPool?: number
}

/** A change of the load during a run. It has one of `rate`, `users` and `scale`. */
export interface LoadChange {
  rate?: number
  users?: number
  /** A factor for the rest of the load with which the run was started. */
  scale?: number
  /** Only in a search by users: the factor for the pool and the other limits of a scenario with a rate. */
  limitScale?: number
  /** Only in a search: the time in which the users come or go, ms. */
  overMs?: number
  /** Only in a search: the load ends after this time unless it is changed again, so it cannot outlive the search, ms. */
  forMs?: number
  /** Only in a search: the master measures each period separately, from the first change with its number. */
  period?: number
}

/** What to send. */
export interface RequestSpec {
  method: string
  url: string
  /** Names as written by the user. A list sends the header several times. */
  headers: Record<string, string | string[]>
  /** Text, in its declared charset. A request has at most one of `body`, `bodyBase64`, `form` and `multipart`. */
  body?: string
  /** Binary body in base64. */
  bodyBase64?: string
  /** Path of the file to send as the body, with columns of a data file; see `uploads.ts`. */
  bodyFile?: string
  /** A large file as the body. */
  upload?: UploadSpec
  /** Fields of an `application/x-www-form-urlencoded` body, not yet encoded. A list sends the field several times. */
  form?: Record<string, string | string[]>
  /** Parts of a `multipart/form-data` body, in order. */
  multipart?: PartSpec[]
  /**
   * Over `ws:`, `wss:`, `tcp:` and `tls:`: text that an iteration sends, as UTF-8. Without `send`, `sendBase64` and
   * `sendHex` an iteration only opens a connection.
   */
  send?: string
  /** Bytes that an iteration sends. Over a WebSocket they form a binary message. */
  sendBase64?: string
  sendHex?: string
  /** Over http(s): the response is a stream, read by event or by chunk until `expect` is fulfilled. */
  stream?: 'sse' | 'chunks'
  /** The response that completes the iteration: an expression, see `expect.ts`. */
  expect?: string
  /** Keeps a stream or a WebSocket open after its response: a time like a pause, `end` or `background`. See `hold.ts`. */
  hold?: string
  /** With `hold`: the connection is lost if no message arrives for this long. */
  maxSilence?: string
  /** In a step over a WebSocket: Socket.IO is used on it. */
  socketio?: SocketIoSpec
  /** In a step over a WebSocket: it is closed after the step. */
  close?: boolean
  /** In a step over a WebSocket: applies to it from this step on. */
  heartbeat?: HeartbeatSpec
  /** Over `grpc:` and `grpcs:`: the message as JSON text; default: an empty message. `headers` are sent as metadata. */
  message?: string
  /** For a method that accepts a stream, whose `message` can be a list: the time between two of its messages. */
  messagePause?: string
  /** Name of the .proto file from which {@link descriptor} was compiled. */
  proto?: string
  /** Definition of the service: a FileDescriptorSet in base64. Without it, the server is queried through reflection. */
  descriptor?: string
}

/** A file that is too large to be part of its task. Each node reads it from its own disk. */
export interface UploadSpec {
  path: string
  bytes: number
  /** SHA-256 of the content, in hex. */
  hash: string
}

/** One part of a multipart form: text, or the contents of a file. */
export interface PartSpec {
  name: string
  /** Text, sent as UTF-8; may contain variables. Excludes `base64`. */
  value?: string
  /** Contents of a file in base64. Files are part of the task, so every node has them. */
  base64?: string
  /** Takes the place of `base64` for a large file. */
  upload?: UploadSpec
  /** Like `bodyFile` of a request. `filename` and `contentType` then default to those of each file. */
  file?: string
  filename?: string
  /** Default: none for text, `application/octet-stream` for bytes. */
  contentType?: string
}

/**
 * How requests authenticate. It applies to every request of the task that does not set the same header itself. Values
 * may contain variables. With OAuth 2.0, these must not change between iterations, because all share one token. Secrets
 * are masked when the task is displayed, see `mask-spec.ts`.
 */
export type AuthSpec =
  | { type: 'basic'; username: string; password: string }
  | { type: 'bearer'; token: string }
  | { type: 'api-key'; name: string; in: 'header' | 'query'; value: string }
  | OAuth2Spec
  | AwsSpec
  | ChallengeAuthSpec

/** The server first responds with a challenge, and the request is sent again with the answer. */
export type ChallengeAuthSpec =
  | { type: 'digest'; username: string; password: string }
  | { type: 'ntlm'; username: string; password: string; domain?: string; workstation?: string }

/** AWS Signature Version 4. Each request is signed when it is sent. */
export interface AwsSpec {
  type: 'aws'
  accessKeyId: string
  secretAccessKey: string
  /** Only with temporary credentials. */
  sessionToken?: string
  region: string
  /** The name under which the service is signed, such as `s3` or `execute-api`. */
  service: string
}

/**
 * OAuth 2.0 client credentials (RFC 6749 §4.4). Each node fetches a token before the run starts and renews it before it
 * expires.
 */
export interface OAuth2Spec {
  type: 'oauth2'
  tokenUrl: string
  clientId: string
  clientSecret: string
  scope?: string
  audience?: string
  /** Where the token request carries client id and secret. */
  credentialsIn: 'header' | 'body'
}

/** Its secrets are each `{{env.NAME}}`, so they are masked and stored as all values of `env` are. */
export interface HostCertificate {
  /** A name in which `*` stands for any text. Without a port, it means all ports. */
  host: string
  /** PEM text. */
  cert?: string
  key?: string
  pfx?: string
  passphrase?: string
}

/** Each field has columns of one data file, which give its content or the path of a file. So none is a secret itself. */
export interface UserCertificate {
  cert?: string
  key?: string
  pfx?: string
  /** One column, or one variable of `env`. */
  passphrase?: string
}

/** How to connect to the target. */
export interface TransportSpec {
  /** Version of HTTP. `auto`: HTTP/2 if an https server offers it, otherwise HTTP/1.1. */
  protocol: 'auto' | 'http1' | 'http2'
  /** Limit for one request, including the time to connect. */
  timeout: string
  /** Reuse connections for several requests. */
  keepAlive: boolean
  /**
   * Maximum age of a connection. Older ones are replaced between requests, with a new DNS lookup. Default: no limit.
   */
  connectionAge?: string
  /** Who owns a connection. Default: `user` with steps or a script, otherwise `shared`. */
  connectionScope?: 'shared' | 'user' | 'iteration'
  /** New connections of a virtual user resume its TLS session. By default each has a full handshake. */
  tlsResumption?: boolean
  /** The groups that a TLS handshake offers for its key exchange, the preferred one first. Default: as in a browser. */
  keyExchange?: KeyExchangeGroup[]
  /** Accept any server certificate. */
  insecure: boolean
  /** Follow redirects, at most 10. */
  follow: boolean
  /** Redirects lead to a GET, as in JMeter. A 307 is followed only after a GET or HEAD. */
  followAsGet?: boolean
  /** Cookies are returned as by JMeter: no empty ones, and in quotes only where a value needs them. `drop-empty` leaves the quotes. */
  rewriteCookies?: boolean | 'drop-empty'
  /** URL of an HTTP proxy. */
  proxy?: string
  /** Hosts that are reached without the proxy, in the syntax of NO_PROXY. */
  noProxy?: string[]
  /** Client certificate and key as PEM text, not as paths, so that the task works on every node. */
  cert?: string
  key?: string
  /** Client certificate and key in one PKCS#12 file (.pfx, .p12), in base64. Excludes `cert` and `key`. */
  pfx?: string
  /** Decrypts `key` or `pfx`; may contain variables of `env` and `vars`. */
  passphrase?: string
  /** Client certificates for single hosts. The first that fits replaces `cert`, `key` and `pfx`. */
  certificates?: HostCertificate[]
  /** Instead of `cert`, `key` and `pfx`: the client certificate in the row of each virtual user. */
  userCertificate?: UserCertificate
  /** Certificate (PEM) of the authority that signed the certificate of the server. */
  cacert?: string
  /** Host name for the TLS handshake; default: the host of the URL. */
  sni?: string
  /**
   * Addresses to use instead of a DNS lookup, as curl's --resolve: `host:port:address`, several addresses separated by
   * commas, `*` for any host.
   */
  resolve?: string[]
  /**
   * Where to connect instead, as curl's --connect-to: `host:port:host2:port2`. An empty part matches anything, or keeps
   * the original. TLS and headers still use the name of the target.
   */
  connectTo?: string[]
}

/** A table of values, of which every iteration uses one row: `{{users.id}}`. */
export interface DataSpec {
  /** Path of a CSV file, or only its name if `content` is set. Exactly one of `csv` and `jsonl` is required. */
  csv?: string
  /** Path of a file with one JSON object per line. */
  jsonl?: string
  /**
   * How rows are assigned to iterations, by the number of the iteration. `sequential`: in order, starting again after
   * the last row. `random`: drawn at random. `unique`: each row at most once; the run ends when all are used.
   * `user`: by the number of the virtual user instead, which keeps its row. `auto`: as `user` for those whose login
   * or shared code reads the file, and otherwise as `sequential`. Without a mode, it is `sequential` until an edit lets
   * a login read the file.
   */
  mode?: 'sequential' | 'random' | 'unique' | 'user' | 'auto'
  /** With `mode: user`: start again at the first row if there are more users than rows. */
  reuse?: boolean
  delimiter?: ',' | ';' | '\t' | '|'
  /** For a file that is not standard CSV, see `LooseCsv`. Rows in `content` are converted, and do not have it. */
  loose?: { delimiter: string; quotes: boolean }
  /** Whether spaces around the values of a CSV file are removed. Filled in for a file that is read in place. */
  trim?: boolean
  /** For `{{json users.age}}` and for code, a CSV cell that looks like a number or other JSON is that, instead of text. */
  cast?: boolean
  /** Of the file, and filled in when it is read. A byte order mark counts first. `content` is already text. */
  encoding?: Encoding
  /**
   * Names of the columns. Set by the user for a CSV file without a header, otherwise filled in when the file is read.
   */
  columns?: string[]
  /**
   * Only with `columns` set by the user: whether the first row of the file is a header to skip (true) or contains
   * values (false).
   */
  header?: boolean
  /** Names of columns that are masked on screens and in exports, such as passwords. */
  secret?: string[]
  rows?: number
  bytes?: number
  /** SHA-256 of the file, in hexadecimal. */
  hash?: string
  /** Contents of the file, at most 4 MiB for all data of a task. Larger files travel to the nodes by their hash. */
  content?: string
  /** The files that its rows name for uploads and certificates, by path: in base64, or where each node finds them. */
  files?: Record<string, string | UploadSpec>
}

/** A step, block or scenario. */
interface Switchable {
  /** It stays in the task, but is not executed: see `enabledSpec`. */
  disabled?: boolean
}

/** One request of an iteration that consists of several. */
export interface StepSpec extends Switchable, StepCode {
  /** Unique within the task; identifies the step in results and errors. */
  name: string
  request: RequestSpec
  /**
   * Values taken from the response, by name: expressions, see `extraction.ts`. Later steps of the same iteration use
   * them as `{{step.name}}`.
   */
  extract?: Record<string, string>
  /** Values of `extract` that are recorded as custom metrics, with their types. */
  metrics?: Record<string, OwnMetricType>
  /** Replaces the authentication of the task for this step. */
  auth?: AuthSpec | 'none'
  /** Checks of this step, in addition to those of the task. */
  checks?: string[]
  /**
   * Pause before the next step: `500ms`, or `1s-3s` for a random length. The pause after the last step applies only in
   * the closed model.
   */
  thinkTime?: string
  /** Names of `rateLimits` at which the user waits before this step. */
  rateLimit?: string | string[]
  /** Relative probability of this step; default 1. Only with the step order `weighted`. */
  weight?: number
  /**
   * `stop` (the default): the iteration fails and ends. `continue`: only the step counts as failed, and the iteration
   * continues. `fail-at-end`: the iteration continues, and counts as failed. `stop-if-missing`: like `stop` without a
   * response or a value to extract, otherwise like `fail-at-end`. `next-iteration`: like `stop`, but the user does not
   * wait out the remaining pauses. `stop-user`: nor does it begin another iteration.
   */
  onFailure?: 'stop' | 'continue' | 'fail-at-end' | 'stop-if-missing' | 'next-iteration' | 'stop-user'
  /**
   * The step is not part of every iteration. `user`: executed at the start of the first iteration of each virtual user,
   * for example to log in. The values that it extracts last for all iterations of the user. `setup` and `teardown`:
   * executed once before and once after the run. All iterations can use the values of the setup.
   * `leave`: executed when a virtual user leaves, for example to log out. `refresh`: tried before `relogin` repeats the
   * login, for example with a refresh token.
   */
  once?: 'user' | 'refresh' | 'leave' | 'setup' | 'teardown'
  /** Also executed if its iteration ends before it, and only with values of that iteration. */
  cleanup?: true
  /** Sends the same request again after some statuses. `true` stands for the defaults. */
  retry?: true | RetrySpec
  /** The step does not follow redirects, although the task does. */
  follow?: false
  /** Also load the files that a browser loads with the page. */
  embedded?: true | EmbeddedSpec
  /** Names in `code.groups`, the outermost first. */
  groups?: string[]
  postman?: PostmanOrigin
  /** What a step of the setup has extracted. Set when the run starts. */
  values?: Record<string, string>
  /** For a step that follows a link: the servers that the environment has replaced, with the new ones. */
  servers?: Record<string, string>
}

/** When a step sends its request again; the defaults are in `steps/retry.ts`. */
export interface RetrySpec {
  status?: number | number[]
  /** How often the request is sent again at most. */
  times?: number
  /** The first wait after a response without `Retry-After`. It doubles with each retry. */
  backoff?: string
}

/** How a step loads the files of its page. */
export interface EmbeddedSpec {
  /** Only files whose whole URL matches this regular expression. */
  match?: string
  /** Leaves out the files whose whole URL matches this regular expression. */
  exclude?: string
  /** How many are requested at the same time; default: 6, as in browsers. */
  parallel?: number
  /** `ignore`: a file that cannot be loaded does not make the step fail. */
  onFailure?: 'ignore'
  /**
   * Files are cached as in browsers: for one iteration, or for all iterations of a virtual user. By default, each page
   * loads all of its files.
   */
  cache?: 'iteration' | 'user'
  /** Ask for each cached file whether it has changed, even if it is fresh. */
  revalidate?: true
}

/** Part of a flow: the name of a step, or a block with more parts. */
export type FlowPart = string | FlowBlock

export type FlowBlock = Switchable & (BlockContent | FlowAction)

type BlockContent =
  /** Executes its parts several times: a fixed number, or a random one from a range such as `2-5`. */
  | ({ repeat: number | string } & Rounds)
  | Loop
  /** Executes one of two lists. The condition is an expression, see `condition.ts`. */
  | { if: string; do: FlowPart[]; else?: FlowPart[] }
  /** Executes one of several lists, chosen by weight. */
  | { choose: FlowChoice[] }
  | Transaction
  /** Sends the requests of some steps at once, and continues when all are done. */
  | { parallel: string[] }

/** Executes its parts once, and measures them as one. */
export interface Transaction {
  /** Its name in results. */
  transaction: string
  /** Its response time runs from its start to its end. Otherwise it is the sum of those of its steps. */
  includePauses?: boolean
  do: FlowPart[]
}

interface Rounds {
  /** Names of data. Each round takes a new row of them, see `loop-rows.ts`. */
  nextRow?: string[]
  do: FlowPart[]
}

/** A block whose repetitions depend on responses. The iteration fails if it needs more of them than `limit`. */
export type Loop = Rounds & { limit?: number } &
  /** The condition is tested after each repetition. */
  (
    | { until: string }
    /** The condition is tested before each repetition. */
    | { while: string }
    /** Goes through an extracted list, such as `step.ids`. `as` names the current value. */
    | { forEach: string; as: string }
  )

/** When a virtual user repeats its `once: user` steps. */
export interface ReloginSpec {
  /** Statuses that mean that the login has expired. */
  status?: number | number[]
  /** Time since the user's last login. */
  after?: string
}

export interface FlowChoice {
  /** Relative probability; default 1. */
  weight?: number
  /** May be empty: then this choice executes nothing. */
  do: FlowPart[]
}

/** How often users may pass the steps and parts of a flow that name it. */
export interface RateLimit {
  /** A number per second, or as written with a longer period: `240/m`. */
  rate?: number | string
  /** Instead of `rate`. They count from the start of the load. After the last, nobody passes. */
  stages?: StageSpec[]
  /** Who shares the rate. Default: all users of the run. */
  per?: 'run' | 'scenario' | 'user'
  /** How users share it, see `rate-schedule.ts`. Default: `steady`. */
  mode?: 'steady' | 'catch-up' | 'lenient' | 'equal-parts'
  /** Nobody waits. */
  disabled?: true
}

/**
 * One of several workloads that run at the same time. Fields that it lacks are those of the task. A parsed scenario
 * always contains what it sends, unless the task has a script.
 */
export interface ScenarioSpec
  extends
    Switchable,
    Partial<
      Pick<
        TaskSpec,
        'request' | 'steps' | 'stepOrder' | 'flow' | 'cookies' | 'pacing' | 'relogin' | 'transport' | 'abortOnFail'
      >
    > {
  load: LoadSpec
  /** Replaces the authentication of the task. */
  auth?: AuthSpec | 'none'
  /** What this scenario executes of the task's script. */
  script?: Pick<ScriptSpec, 'exec' | 'env'>
  /** Added to the checks of the task. `headers`, `vars`, `draw` and `tags` are added in the same way. */
  checks?: string[]
  headers?: RequestSpec['headers']
  vars?: Record<string, string>
  draw?: DrawSpec
  /** Each field replaces that of the task's code. */
  code?: CodeSpec
  tags?: Record<string, string>
  /** Only for the results of this scenario. */
  thresholds?: string[]
}

/** A complete task, as in a task file. */
export interface TaskSpec {
  schema: typeof TASK_SCHEMA
  name: string
  load: LoadSpec
  /** The request; in a task with steps, that of the first step; with a script, see `scriptRequest`. */
  request: RequestSpec
  /** Instead of `request` or `steps`: a k6 script, of which each iteration executes a function. */
  script?: ScriptSpec
  /** Several workloads in one run, by name. Then `request` and `load` are those of the first one. */
  scenarios?: Record<string, ScenarioSpec>
  /**
   * Requests that a virtual user sends one after the other in each iteration. Without steps, an iteration is one
   * request.
   */
  steps?: StepSpec[]
  /**
   * `sequence` (the default): each iteration executes all steps. `weighted`: each iteration executes one step, chosen
   * by weight. The choice is pseudo-random and depends only on the number of the iteration, not on the node.
   */
  stepOrder?: 'sequence' | 'weighted'
  /**
   * Which steps an iteration executes, and in which order; replaces `stepOrder`. Random choices depend only on the
   * number of the iteration, not on the node.
   */
  flow?: FlowPart[]
  code?: CodeSpec
  /**
   * Whether cookies are kept during an iteration with steps. With true, each iteration starts with an empty cookie jar;
   * with `user`, each virtual user keeps its cookies. Default: `user` if a step is executed once per user, otherwise true.
   */
  cookies?: boolean | 'user'
  /** Time from the start of a virtual user's iteration to the start of its next one: `30s`, or `20s-40s`. */
  pacing?: string
  relogin?: ReloginSpec
  /** For all requests. They are moved into the requests when a run is prepared, see `common-headers.ts`. */
  headers?: RequestSpec['headers']
  auth?: AuthSpec
  /** Expressions, see `check.ts`. `status < 400` applies unless one names the statuses that it accepts. */
  checks: string[]
  /** Expressions, see `threshold.ts`. */
  thresholds: string[]
  /** Stop the run as soon as a threshold fails. */
  abortOnFail?: boolean
  /** How much slower than its baseline a run may be, see `tolerance.ts`. */
  tolerances?: string[]
  transport: TransportSpec
  /** Stored with every run of the task, to find it again. */
  tags: Record<string, string>
  /** Values of `{{vars.name}}`, the same in every request. */
  vars?: Record<string, string>
  /**
   * Values of `{{env.NAME}}`, taken from the environment where the task was started, so that they are the same on every
   * node.
   */
  env?: Record<string, string>
  /**
   * Templates of `{{draw.name}}`. Each is evaluated once per iteration or user, so its value is the same wherever it is
   * used. A template can use the ones defined before it.
   */
  draw?: DrawSpec
  /** Data by name, for the variables `{{name.column}}`. */
  data?: Record<string, DataSpec>
  /** By name. All scenarios can use them. */
  rateLimits?: Record<string, RateLimit>
  monitors?: MonitorSpec[]
  tracing?: TracingSpec
  imported?: ImportRecord
}

/** States of a task, see `transition.ts`. Whether a finished run has passed is its verdict, not a state. */
export type TaskStatus =
  | 'draft'
  | 'pending-run'
  | 'running'
  | 'pending-rate-change'
  | 'pending-stop'
  | 'finished'
  | 'failed'
  | 'aborted'

/** A stored task with its current state. */
export interface Task extends Translatable {
  id: string
  spec: TaskSpec
  /** Set while a run executes a changed `spec`, as in an environment: what the user saved. The end puts it back. */
  savedSpec?: TaskSpec
  /** Name of the environment of the run in progress. */
  environment?: string
  /** Applies only to the run with this id. Removed at its end. */
  preparation?: Preparation & { runId: string }
  /** Opaque. Changes when the task is saved, or its files or secrets change, but not by a run. */
  version: string
  status: TaskStatus
  /** Increases by one with every change of spec, status or requested rate. */
  revision: number
  /** The run to which the status refers; null before the first run. */
  runId: string | null
  /** Target rate requested during the run, in iterations per second; null: as in the spec. */
  wantedRate: number | null
  /** Rates requested for single scenarios during the run, with the revision of the task at that time. */
  wantedRates?: Record<string, { rate: number; revision: number }>
  /**
   * Other changes of the load, by scenario (`''` without scenarios). Each removes the requested rate.
   */
  wantedLoads?: Record<string, { change: LoadChange; revision: number }>
  /** The current run is stopped if its recent error rate exceeds this value, 0–1. Only a cluster's store saves it. */
  stopAtErrors?: number | null
  /** Applies only to the run with this id. Only a cluster's store saves it. */
  requiredWorkers?: RequiredWorkers & { runId: string }
  /** Applies only to the run with this id. Only a cluster's store saves it. */
  starter?: Starter & { runId: string }
  /** The stop of the run with this id; without `from`, by the master. Only in a cluster. */
  stop?: { runId: string; from?: Sender }
  /** Who has requested the change of the load that has this revision. Likewise. */
  loadChange?: { revision: number; from: Sender }
  /** The id of a run that was started with `--allow-saturated`. Only a cluster's store saves it. */
  allowSaturatedIn?: string
  /** Why the run failed or was aborted, in one sentence; otherwise null. */
  reason: string | null
  /** ms since the epoch; `updatedAt` likewise. */
  createdAt: number
  updatedAt: number
  /** Another release than that of this process has written the pending command. Only `pending` sets it; never stored. */
  isOfOtherRelease?: true
  /** For a task of the project folder; never stored. `version` is that of the task. Lists and scripts have no `text`. */
  file?: { path: string; version: string; text?: string }
}

/** The machine from which a command comes: its id (`machineId`) and its name. */
export interface Sender {
  machine: string
  name: string
  /** Those that are stored in its data folder. */
  nodeIds?: string[]
}

/** The node that has started a run in a cluster. The store adds its machine and name. */
export interface Starter extends Partial<Omit<Sender, 'nodeIds'>> {
  nodeId: string
  /** When Redis has stored the start, by its own clock, ms since the epoch. */
  storedAt?: number
  /** Only the nodes with this `machine` may send the run, because the others cannot reach its servers. */
  onlyMachine?: string
  /** The scenarios that stay on one node, see `kept-together.ts`. */
  together?: { scenarios: string[]; isForTeardown: boolean }
}

/** A run begins only if `count` nodes accept it, apart from the node with the id `startedBy`. */
export interface RequiredWorkers {
  count: number
  startedBy: string
}

/**
 * Events that change the status of a task. Users cause `start`, the changes and `stop`; the master reports the
 * others. A stop with a `runId` applies only to that run.
 */
export type TaskEvent =
  | {
      type: 'start'
      runId: string
      stopAtErrors?: number
      requiredWorkers?: RequiredWorkers
      starter?: Starter
      allowSaturated?: boolean
      /** As in `PreparedTask`. Only for the starting process; it is not stored. */
      hasForeignCode?: true
      /** What to execute. Default: the saved spec. */
      spec?: TaskSpec
      environment?: string
      preparation?: Preparation
    }
  /** `rates`: how the rate is divided among the scenarios of the task. Others follow `loads`, or keep their rate. */
  | {
      type: 'change-rate'
      rate: number
      rates?: Record<string, number>
      loads?: Record<string, LoadChange>
      from?: Sender
    }
  | { type: 'change-load'; loads: Record<string, LoadChange>; from?: Sender }
  | { type: 'stop'; runId?: string; from?: Sender }
  | TaskReport

/**
 * `runId` is the run that the report is about, so that a delayed report cannot end the next run. Without it, the
 * current run is meant.
 */
export type TaskReport = { runId?: string } & (
  | { type: 'started' }
  /**
   * `rate` is the rate that was applied, `rates` those of single scenarios. If the user has requested another rate since
   * then, or another load since `revision` of the task, the report is ignored.
   */
  | { type: 'rate-changed'; rate?: number; rates?: Record<string, number>; revision?: number }
  | { type: 'finished' }
  | ({ type: 'failed'; reason: string } & Translatable)
  | ({ type: 'aborted'; reason: string } & Translatable)
)

export type ParseResult<T> =
  | { ok: true; value: T; warnings: Problem[] }
  | { ok: false; problems: Problem[]; warnings: Problem[] }
