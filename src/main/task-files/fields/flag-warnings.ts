import { valuesOf, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { existsSync } from 'node:fs'
import { nearest } from '../../../shared/suggest.ts'
import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { msg as projectMsg } from '../../../shared/messages/en/project.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { hasStepCode } from '../../../shared/task/code.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import { defaultTerms } from '../../../shared/task/running/search-plan.ts'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { parsePairs } from '../sources/task-source.ts'
import { unusedData } from '../sources/unused-values.ts'
import { unusedProxy } from './connection.ts'
import { meansLogin } from './credentials.ts'
import { requestUrls } from '../../../shared/environments/task-urls.ts'
import { hostAndPort } from '../../../shared/environments/servers.ts'
import { hasScenarios, taskAndScenarios } from '../../../shared/task/parts.ts'

/** What a task was made from. */
interface Origin {
  /** As in its file. */
  fields: object
  /** With the flags applied, but still with all scenarios and with the variables in its hosts. */
  written: TaskSpec
  environment: ResolvedEnvironment | null
}

type Found = (Problem | false)[]

/**
 * Warns about flags that have no effect on this task. Throws AppError `bad-input` for those without which other requests
 * would be sent than were meant.
 */
export function flagWarnings(spec: TaskSpec, flags: RunFlags, origin: Origin): Problem[] {
  refuse(misunderstood(flags, origin.written))
  return [
    ...ofVariables(origin, flags),
    Object.keys(origin.written.data ?? {}).length === 0 && ifGiven(flags, ['csvMode'], msg('flags.noData')),
    ...unusedData(origin.written, flags).map((names) => problem('--csv', msg('flags.variable', { names }))),
    ofAuth(origin.written, flags),
    ...ofLoad(spec, flags),
    ...ofConnections(spec, flags),
  ].filter((one) => one !== false)
}

function refuse(found: Found): void {
  const problems = found.filter((one) => one !== false)
  if (problems.length > 0) throw new AppError('bad-input', projectMsg('environment.taskHasProblems'), { problems })
}

function misunderstood(flags: RunFlags, written: TaskSpec): Found {
  const { data = '' } = flags
  return [
    flags.scenario !== undefined &&
      written.script === undefined &&
      !hasScenarios(written) &&
      problem('--scenario', msg('start.noScenarios'), msg('hint.remove')),
    data.startsWith('@') &&
      existsSync(data.slice(1)) &&
      problem('--data', msg('start.dataIsText', { data }), msg('start.useDataFile', { file: data.slice(1) })),
    ofNumberAsUser(written, flags),
  ]
}

/** Names those of these flags that are set. */
function ifGiven(flags: RunFlags, keys: (keyof RunFlags)[], why: Message): Problem | false {
  const given = keys.filter((key) => flags[key] !== undefined)
  return (
    given.length > 0 && problem(given.map((key) => `--${key.replace(/[A-Z]/g, '-$&').toLowerCase()}`).join(', '), why)
  )
}

/** Any mention counts as a use, so that a variable with an effect is never named. */
function ofVariables({ fields, written, environment }: Origin, flags: RunFlags): Found {
  // Code can read any variable.
  if ((flags.var ?? flags.env) === undefined || hasStepCode(written)) return []
  const { script, env = {} } = written
  const parts = [
    { ...fields, data: null },
    { ...written, data: null, script: null },
    environment?.monitors,
    flags.monitor,
  ]
  const used = new Set(JSON.stringify(parts).match(/(?:vars|env)\.[\w-]+/g))
  // Both flags also replace the values of the environment, which reach the task in other ways.
  const ofEnvironment = environment === null ? {} : valuesOf(environment)
  const unused = (kind: string, pairs: string[] = []): string[] =>
    Object.keys(parsePairs(pairs, '', '', [])).filter(
      (name) => !used.has(`${kind}.${name}`) && !Object.hasOwn(ofEnvironment, name),
    )
  // An import has written the address of a server into its requests.
  const hosts = requestUrls({ ...written }).map(hostAndPort)
  const vars = unused(
    'vars',
    flags.var?.filter((pair) => !hosts.includes(hostAndPort(pair.slice(pair.indexOf('=') + 1)))),
  )
  // An import writes most values straight into its requests. Those are not in `env`.
  const envs = unused('env', flags.env).filter((name) =>
    script === undefined ? Object.hasOwn(env, name) : !mayRead(script, name),
  )
  const notGiven = (kind: string, pairs: string[] = []): string[] =>
    [...used]
      .flatMap((one) => (one.startsWith(`${kind}.`) ? one.slice(kind.length + 1) : []))
      .filter((name) => !pairs.some((pair) => pair.startsWith(`${name}=`)))
  if (script === undefined)
    refuse([
      ...mistyped('--var', vars, notGiven('vars', flags.var)),
      ...mistyped('--env', envs, notGiven('env', flags.env)),
    ])
  const why = (prefix: string, names: string[]): Message =>
    msg('flags.variable', { names: names.map((name) => `${prefix}.${name}`).join(', ') })
  return [
    vars.length > 0 &&
      (script === undefined
        ? problem('--var', why('vars', vars))
        : problem('--var', msg('start.varInScript'), msg('start.useEnv'))),
    envs.length > 0 && problem('--env', why(script === undefined ? 'env' : '__ENV', envs)),
  ]
}

/** With a mistyped name, the run would have the task's own value. */
function mistyped(flag: string, names: readonly string[], known: readonly string[]): Found {
  return names.map((name) => {
    const meant = nearest(name, known)
    return meant !== null && problem(flag, msg('start.unusedName', { name }), msg('hint.didYouMean', { name: meant }))
  })
}

/** A script can read a variable without naming it: through the whole of `__ENV`, or in a built-in library. */
function mayRead(script: ScriptSpec, name: string): boolean {
  return (
    /\W/.test(name) || mentions(script, name) || mentions(script, /__ENV(?!\.\w+\b(?!\())|jslib\.k6\.io|k6\/secrets/)
  )
}

const OF_AUTH_TYPE: Record<string, (keyof RunFlags)[]> = {
  basic: ['user'],
  digest: ['user'],
  ntlm: ['user'],
  'api-key': ['authName', 'authIn'],
  oauth2: ['user', 'tokenUrl', 'scope', 'audience', 'credentialsIn'],
  aws: ['user', 'awsRegion', 'awsService', 'awsTokenEnv'],
}

/** For a script, `-u 50` is the number of users, as in k6. */
function ofNumberAsUser({ script }: TaskSpec, flags: RunFlags): Problem | false {
  const [, users] = /^=?(\d+)$/.exec(flags.user ?? '') ?? []
  if (users === undefined || script !== undefined || meansLogin(flags)) return false
  return problem('--user', msg('start.numberAsUser'), msg('start.useUsers', { users }))
}

function ofAuth({ auth }: TaskSpec, flags: RunFlags): Problem | false {
  if (auth === undefined) return false
  const own = OF_AUTH_TYPE[auth.type] ?? []
  const others = [...new Set(Object.values(OF_AUTH_TYPE).flat())].filter((key) => !own.includes(key))
  return ifGiven(flags, others, msg('flags.authType', { type: auth.type }))
}

function ofLoad(spec: TaskSpec, flags: RunFlags): Found {
  const parts = taskAndScenarios(spec)
  const hasUsers = parts.some(({ load }) => isClosed(load))
  if (flags.hold !== undefined)
    return [
      hasUsers &&
        (flags.by ?? defaultTerms(spec)) !== 'users' &&
        ifGiven(flags, ['users', 'connections'], msg('flags.searchUsers')),
    ]
  return [
    parts.every(({ thresholds = [] }) => thresholds.length === 0) &&
      ifGiven(flags, ['abortOnFail'], msg('flags.noThresholds')),
  ]
}

function ofConnections(spec: TaskSpec, flags: RunFlags): Found {
  return [
    neverUsesTls(spec) &&
      ifGiven(flags, ['insecure', 'sni', 'cacert', 'cert', 'key', 'tlsResumption', 'keyExchange'], msg('flags.noTls')),
    ...(flags.proxy === 'env' ? [] : unusedProxy(spec, process.env)),
  ]
}

/** Certain only for a single request that leads to no other server. */
function neverUsesTls(spec: TaskSpec): boolean {
  const { request, steps, auth, transport } = spec
  const hasOthers =
    hasScenarios(spec) || (steps ?? transport.proxy) !== undefined || transport.follow || auth?.type === 'oauth2'
  return !hasOthers && /^(?:http|ws|tcp|grpc):/.test(request.url)
}
