import { REQUEST_LOG_FLAGS } from './request-log-flags.ts'
import { CONNECTION_FLAGS } from '../../../shared/task/commands/connection-flags.ts'

export interface FlagRow {
  flags: string
  text: string
  /** Names of the same flag in other tools. They work, but are not shown in the help. */
  aliases?: string[]
  /** The key in `RunFlags`, if it is not the name of the flag. */
  key?: string
  many?: true
  choices?: string[]
}

export const LOG_TEXT = 'json: write messages as JSON, one object per line'

/** The heading under which `--help` also lists the flags that all nodes have. */
export const CLUSTER_GROUP = 'In a cluster:'

/** `task start` has these too. */
export const VARIANT_FLAGS: FlagRow[] = [
  { flags: '--scale <factor>', text: 'multiply all users and rates, e.g. 2 or 85%' },
  { flags: '--profile <kind>', text: "derive a smoke, stress, spike or soak test from the task's load" },
]

/** The flags of `run`, `demo`, `capacity` and `sweep` by their heading, in the order in which `--help` lists them. */
export const FLAG_GROUPS: Record<string, FlagRow[]> = {
  'Common options:': [
    {
      flags: '-r, --rate <n>',
      text: 'iterations per second, or 600/h; all nodes together (open model)',
      aliases: ['-q, --qps <n>', '-R <n>', '--rps <n>'],
    },
    {
      flags: '--users <n>',
      text: 'number of virtual users (closed model); with a rate, they take turns and stay logged in',
    },
    { flags: '-d, --duration <time>', text: 'length of the run: 30s, 1m30s, 1h', aliases: ['-z <time>'] },
    { flags: '-n, --iterations <n>', key: 'requests', text: 'stop after n iterations', aliases: ['-i <n>'] },
    { flags: '-X, --method <verb>', text: 'request method', aliases: ['-m <verb>', '--request <verb>'] },
    { flags: '-H, --header <line>', text: 'header `Name: value` for all requests; repeatable', many: true },
    { flags: '-b, --data <text>', text: 'request body', aliases: ['--body <text>'] },
    {
      flags: '--check <expression>',
      text: 'condition for each response: "status == 200", "body contains ok", …; repeatable',
      many: true,
    },
    {
      flags: '-l, --threshold <expression>',
      text: 'condition for the run to pass: "p99<200ms", "errors<1%" or k6 syntax; repeatable',
      aliases: ['--limit <expression>'],
      many: true,
    },
    {
      flags: '-o, --out <format=file>',
      text: 'write report.html, or FORMAT=FILE with html, md, junit, csv, json, ndjson, hgrm, stampede, k6, k6-json or k6-csv; otlp=URL sends metrics; repeatable',
      many: true,
    },
  ],
  'Load:': [
    {
      flags: '-c, --connections <n>',
      text: 'with a rate: maximum connections; otherwise the same as --users',
      aliases: ['--vus <n>'],
    },
    { flags: '--iterations-per-user <n>', text: 'each virtual user executes n iterations, and then leaves' },
    ...VARIANT_FLAGS,
    {
      flags: '-s, --stage <time:rate>',
      text: 'ramp to a rate within a time, e.g. 30s:500, or to virtual users: 30s:50users; repeatable',
      many: true,
    },
    { flags: '--ramp <time>', text: 'ramp up to the rate or to all virtual users in this time' },
    { flags: '--exclude-ramp', text: 'leave the ramp or the first stage out of the result' },
    { flags: '--warmup <time>', text: 'warm up for this time first; not included in the result' },
    { flags: '--arrivals <spacing>', text: 'spacing of the iterations: uniform or poisson' },
    { flags: '--max-in-flight <n>', text: 'maximum iterations waiting or in flight; the rest are dropped and counted' },
    { flags: '--threads <n>', text: 'fixed number of engine threads (default: more are added while cores are idle)' },
  ],
  'Request body:': [
    { flags: '--data-file <file>', text: 'request body from a file' },
    {
      flags: '-F, --form <part>',
      text: 'multipart form field: name=text or "name=@file;type=image/png"; repeatable',
      many: true,
    },
    { flags: '--data-urlencode <name=value>', text: 'form field, URL-encoded; repeatable', many: true },
    { flags: '--curl <command>', text: 'read the request from a cURL command; - for stdin' },
  ],
  'Variables and data files:': [
    {
      flags: '-e, --env <NAME=value>',
      text: "value of {{env.NAME}} or of a variable in a k6 script or another tool's file, a Postman environment file, or the name of an environment in such a file or folder; repeatable",
      many: true,
    },
    { flags: '--var <name=value>', text: 'value of {{vars.name}} in requests; repeatable', many: true },
    {
      flags: '--csv <file>',
      text: 'data file for {{name.column}}; name=file sets another name; repeatable',
      many: true,
    },
    { flags: '--csv-columns <names>', text: 'column names for files without a header, e.g. user,password' },
    { flags: '--csv-encoding <name>', text: 'encoding of files that are not UTF-8, e.g. windows-1252 or gbk' },
    {
      flags: '--csv-mode <mode>',
      text: 'row order: sequential, random, unique (each row once) or user (one per user)',
    },
  ],
  'Task files, scripts and files of other tools:': [
    { flags: '--environment <name>', text: 'use the addresses and variables of this environment' },
    { flags: '--target <url>', text: "send the requests of a task, script or another tool's file to this server" },
    { flags: '--scenario <name>', text: 'execute only this scenario of a task or k6 script' },
    { flags: '--server <url>', text: "another tool's file: send to this base URL instead" },
    {
      flags: '--select <request>',
      text: 'another tool\'s file: only these requests, e.g. "GET /orders/*"; repeatable',
      many: true,
    },
    {
      flags: '--drop <name>',
      text: "another tool's file: run without this gap, such as an assertion that is left out; repeatable",
      many: true,
    },
    { flags: '--explain', text: 'print all settings and their sources, but send nothing' },
  ],
  'Passing and failing:': [
    { flags: '--abort-on-fail', text: 'stop as soon as a threshold fails' },
    { flags: '--baseline <run>', text: 'compare with an earlier run: last, a run, or a results file (.json)' },
    {
      flags: '--fail-on <verdict>',
      text: 'worse: exit with code 97 if the run is clearly worse than the baseline, or nothing was compared',
    },
    {
      flags: '--tolerance <amounts>',
      text: 'accept being slower than the baseline by "20% and 50ms", or "login: 50%"; repeatable',
      many: true,
    },
    { flags: '--allow-saturated', text: 'apply thresholds even if this machine was too slow to send the load in time' },
  ],
  'Output and history:': [
    {
      flags: '--monitor <[name=]url>',
      text: 'read the Prometheus metrics of the target during the run; repeatable',
      many: true,
    },
    { flags: '--traceparent', text: 'send a W3C traceparent header with each request' },
    { flags: '--trace-link <url>', text: 'also link the slowest requests to this address with {traceId}' },
    { flags: '--json', text: 'print the result as JSON' },
    { flags: '--ndjson', text: 'print one JSON line per second, then the summary' },
    { flags: '--summary-export <file>', text: 'write the result in the format of k6 --summary-export' },
    ...REQUEST_LOG_FLAGS,
    { flags: '-Q, --quiet', text: 'no progress' },
    { flags: '--log <format>', text: LOG_TEXT },
    { flags: '--no-color', text: 'no colours' },
    { flags: '--lang <language>', text: 'en or zh-CN', choices: ['en', 'zh-CN'] },
    { flags: '--name <name>', text: 'name of the task in the history' },
    { flags: '--tag <key=value>', text: 'add a tag; repeatable', many: true },
    { flags: '--data-dir <folder>', text: 'folder for tasks and runs' },
  ],
  'Authentication:': [
    { flags: '--auth <type>', text: 'basic, digest, ntlm, bearer, api-key, oauth2 (client credentials) or aws' },
    { flags: '-u, --user <name>', text: 'user name; client id for oauth2, key id for aws; without the password' },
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
    { flags: '--aws-region <name>', text: 'aws: region, such as us-east-1' },
    { flags: '--aws-service <name>', text: 'aws: service, such as s3 or execute-api' },
    { flags: '--aws-token-env <name>', text: 'aws: variable with the session token' },
  ],
  'Connections:': CONNECTION_FLAGS.filter(({ isTls }) => !isTls),
  'TLS:': [
    ...CONNECTION_FLAGS.filter(({ isTls }) => isTls),
    { flags: '--cacert <file>', text: 'CA certificate (PEM)' },
    { flags: '--cert <file>', text: 'client certificate: PEM (with the key, unless --key is given), .pfx or .p12' },
    { flags: '--key <file>', text: 'client key (PEM)' },
    { flags: '--key-pass-env <name>', text: 'variable with the key passphrase (default: STAMPEDE_KEY_PASSPHRASE)' },
    { flags: '--key-pass-file <file>', text: 'passphrase file; - for stdin' },
  ],
  'Language models:': [
    {
      flags: '--chat <model>',
      text: "ask this model for a streamed answer, in the format of OpenAI's chat; --data adds JSON fields",
    },
    { flags: '--prompt <text>', text: 'with --chat: the message, which can have variables (default: {{words 250}})' },
    { flags: '--max-tokens <n>', text: 'with --chat: the longest answer (default: 128)' },
  ],
  'WebSocket, TCP, gRPC and streams:': [
    { flags: '--send <text>', text: 'message to send over ws:// or tcp://; without it, only connections are opened' },
    { flags: '--send-hex <digits>', text: 'message as hex, e.g. 0d0a' },
    { flags: '--stream <how>', text: 'read the response as a stream: sse or chunks' },
    {
      flags: '--expect <answer>',
      text: 'response to wait for. ws://, tcp://: any, none, echo, pong, "contains id", "until END", "bytes 7", "matches ^OK"; streams: "event done", "events 10", "chunks 10", "contains [DONE]", "bytes 1000", end',
    },
    { flags: '--message <json>', text: 'gRPC message; set metadata with --header' },
    { flags: '--proto <file>', text: '.proto file of the gRPC service; without it, server reflection is used' },
    { flags: '--proto-path <folder>', text: 'folder for imports of the .proto file; repeatable', many: true },
  ],
  [CLUSTER_GROUP]: [
    { flags: '--workers <n>', text: 'wait for n other load nodes; fail if fewer accept the run (default: 0)' },
    { flags: '--workers-timeout <time>', text: 'longest time to wait for --workers (default: 1m)' },
    { flags: '--no-local-load', text: 'generate no load on this machine' },
    { flags: '--remove-task', text: 'remove the task when the command ends, even if it has no secrets' },
    { flags: '--local', text: 'ignore the cluster, run on this machine' },
  ],
}
