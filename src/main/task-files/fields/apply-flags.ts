import { objectFields } from '../../../shared/environments/task-urls.ts'
import type { Problem } from '../../../shared/errors.ts'
import { joinPath } from '../../../shared/plain-input.ts'
import { isRecord } from '../../../shared/records.ts'
import { K6_SETTINGS, longFlag } from '../sources/k6-flags.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { assignDefined, parsePairs, type RawTask } from '../sources/task-source.ts'
import { applyConnectionFlags } from './connection.ts'
import { authOf, emptySecrets } from './credentials.ts'
import { applyRequestFlags } from './request.ts'
import { preferFlags } from './scenarios.ts'
import { CONNECTION_FLAG_OF_PATH } from '../../../shared/task/commands/connection-flags.ts'

/** Applies the flags that say what to send and how to judge it. @param given the values of the environment. */
export async function applyFlags(
  raw: RawTask,
  flags: RunFlags,
  given: Record<string, string>,
  problems: Problem[],
  warnings: Problem[],
): Promise<void> {
  if (flags.var !== undefined)
    raw['vars'] = { ...objectFields(raw['vars']), ...parsePairs(flags.var, '--var', 'variable', problems) }
  await applyRequestFlags(raw, flags, given, problems)
  const writtenAuth = raw.auth
  raw.auth = await authOf(raw.auth, flags, problems)
  const transport = await applyConnectionFlags(raw, flags, problems)
  applyResultFlags(raw, flags, problems)
  applyTracingFlags(raw, flags)
  preferFlags(raw, { transport, auth: raw.auth !== writtenAuth }, flags)
  warnings.push(...emptySecrets(raw, flags))
}

const OF_LOG = ['verbose', 'consoleOutput', 'logFormat', 'logOutput']

/** Refuses the flags of k6 unless the task is a script. `--config` is also for Artillery, and the log for code in steps. */
export function misplacedK6Flags({ script, steps, scenarios }: RawTask, { k6 = {} }: RunFlags): Problem[] {
  const allowed = ['config', ...((steps ?? scenarios) === undefined ? [] : OF_LOG)]
  return K6_SETTINGS.filter(({ name }) => typeof script !== 'string' && name in k6 && !allowed.includes(name)).map(
    ({ flags = '' }) => ({
      path: longFlag(flags),
      message: 'This flag applies only to a k6 script file.',
      hint: 'Remove it.',
    }),
  )
}

function applyResultFlags(raw: RawTask, flags: RunFlags, problems: Problem[]): void {
  assignDefined(raw, {
    name: flags.name,
    checks: flags.check,
    thresholds: flags.threshold,
    abortOnFail: flags.abortOnFail,
    tolerances: flags.tolerance,
  })
  if (flags.tag !== undefined)
    raw['tags'] = { ...(isRecord(raw['tags']) && raw['tags']), ...parsePairs(flags.tag, '--tag', 'tag', problems) }
}

/** Which flag sets the value at a path of the task. */
const FLAG_OF_PATH: [prefix: string, flag: keyof RunFlags, name: string][] = [
  ['load.rate', 'rate', '--rate'],
  ['load.users', 'users', '--users'],
  ['load.connections', 'connections', '--connections'],
  ['load.iterationsPerUser', 'iterationsPerUser', '--iterations-per-user'],
  ['load.duration', 'duration', '--duration'],
  ['load.requests', 'requests', '--iterations'],
  ['load.stages', 'stage', '--stage'],
  ['load.ramp', 'ramp', '--ramp'],
  ['load.excludeRamp', 'excludeRamp', '--exclude-ramp'],
  ['load.warmup', 'warmup', '--warmup'],
  ['load.arrivals', 'arrivals', '--arrivals'],
  ['load.maxInFlight', 'maxInFlight', '--max-in-flight'],
  ['request.method', 'method', '--method'],
  ['request.headers', 'header', '--header'],
  ['request.body', 'prompt', '--prompt'],
  ['request.body', 'data', '--data'],
  ['request.sendHex', 'sendHex', '--send-hex'],
  ['request.multipart', 'form', '--form'],
  ['request.form', 'dataUrlencode', '--data-urlencode'],
  ['request.send', 'send', '--send'],
  ['request.stream', 'stream', '--stream'],
  ['request.expect', 'expect', '--expect'],
  ['request.message', 'message', '--message'],
  ['request.proto', 'proto', '--proto'],
  ...CONNECTION_FLAG_OF_PATH,
  ['transport.cert', 'cert', '--cert'],
  ['transport.key', 'key', '--key'],
  ['transport.key', 'cert', '--cert'],
  ['transport.passphrase', 'keyPassEnv', '--key-pass-env'],
  ['transport.passphrase', 'keyPassFile', '--key-pass-file'],
  ['transport.cacert', 'cacert', '--cacert'],
  ['auth.type', 'auth', '--auth'],
  ['auth.username', 'user', '--user'],
  ['auth.clientId', 'user', '--user'],
  ['auth.tokenUrl', 'tokenUrl', '--token-url'],
  ['auth.name', 'authName', '--auth-name'],
  ['auth.in', 'authIn', '--auth-in'],
  ['auth.credentialsIn', 'credentialsIn', '--credentials-in'],
  ['auth.accessKeyId', 'user', '--user'],
  ['auth.region', 'awsRegion', '--aws-region'],
  ['auth.service', 'awsService', '--aws-service'],
  ['tracing.link', 'traceLink', '--trace-link'],
  ['vars', 'var', '--var'],
  ['checks', 'check', '--check'],
  ['thresholds', 'threshold', '--threshold'],
  ['tolerances', 'tolerance', '--tolerance'],
  ['tags', 'tag', '--tag'],
  ['name', 'name', '--name'],
]

/** Names the flag in place of the path in the task, if the flag set the value: `load.rate` becomes `--rate`. */
export function asFlag(problem: Problem, flags: RunFlags): Problem {
  const path = problem.path.replace(`${joinPath('scenarios', flags.scenario ?? '')}.load.`, 'load.')
  const row = FLAG_OF_PATH.find(([prefix, flag]) => path.startsWith(prefix) && flags[flag] !== undefined)
  return row === undefined ? problem : { ...problem, path: row[2] }
}

/** Either flag switches tracing on. The other settings of the task stay. */
function applyTracingFlags(raw: RawTask, { traceparent, traceLink: link }: RunFlags): void {
  if (traceparent !== true && link === undefined) return
  raw['tracing'] = { ...(isRecord(raw['tracing']) && raw['tracing']), ...(link !== undefined && { link }) }
}
