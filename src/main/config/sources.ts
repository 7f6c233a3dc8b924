import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { AppError, type Problem, problem } from '../../shared/errors.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { LimitError, TASK_LIMITS } from '../../shared/input-limits.ts'

/** What the default data folder depends on. */
interface Machine {
  env: NodeJS.ProcessEnv
  platform: NodeJS.Platform
  /** Called only if no data folder is set, because services may run as a user without a home folder. */
  home: () => string
  exists: (path: string) => boolean
}

const thisMachine = (): Machine => ({
  env: process.env,
  platform: process.platform,
  home: homeFolder,
  exists: existsSync,
})

export function homeFolder(find: () => string = homedir): string {
  try {
    return find()
  } catch (cause) {
    throw new AppError('bad-input', 'The current user has no home folder.', {
      hint: 'Set STAMPEDE_DATA_DIR to the folder where Stampede should store its data.',
      cause,
    })
  }
}

/**
 * Folder of tasks, runs and window state, the same for the desktop app and the command line.
 * @param flag `--data-dir`, if given. An empty value counts as not given.
 */
export function dataDirOf(flag: string | undefined, machine: Machine = thisMachine()): string {
  return flag || machine.env['STAMPEDE_DATA_DIR'] || defaultFolder(machine)
}

/** The usual folder of the system: XDG base directory, Application Support, or local application data. */
function defaultFolder(machine: Machine): string {
  const { env, platform, exists } = machine
  if (platform === 'darwin') return join(machine.home(), 'Library', 'Application Support', 'Stampede')
  if (platform !== 'win32') return join(env['XDG_DATA_HOME'] || join(machine.home(), '.local', 'share'), 'stampede')
  // Version 0.1.0 used the roaming profile, which is copied over the network at each sign-in.
  const roaming = join(env['APPDATA'] || join(machine.home(), 'AppData', 'Roaming'), 'Stampede')
  return exists(roaming) ? roaming : join(env['LOCALAPPDATA'] || join(machine.home(), 'AppData', 'Local'), 'Stampede')
}

/**
 * Where a value came from, in order of precedence. For the settings of a task, the task file ranks between the
 * environment and the configuration. `joined` is the code that `stampede cluster join` or the app has stored, and
 * `host` that of the worker's service.
 */
export type Source = 'flag' | 'environment' | 'configuration' | 'joined' | 'host' | 'settings' | 'default'

/** A value as the user wrote it, with the name of its flag, variable or setting for messages. */
export interface GivenValue<T = string> {
  value: T
  source: Source
  name: string
}

/** Cluster and node settings from one source, not yet parsed. */
export interface ClusterValues {
  redis?: string
  namespace?: string
  secretFile?: string
  /** File with the CA certificate for Redis. */
  redisCa?: string
  redisUsername?: string
  /** Files with passwords. The configuration never holds a password itself. */
  redisPasswordFile?: string
  redisSentinelUsername?: string
  redisSentinelPasswordFile?: string
  /** Files with the certificate and the key of this client, for a Redis that requires them. */
  redisCert?: string
  redisKey?: string
  nodeName?: string
  priority?: string
  allowHosts?: string[]
  privateHosts?: string[]
  allowScripts?: string
  maxRate?: string
  maxDuration?: string
  nodeMaxInFlight?: string
  stopAtErrors?: string
  rebalance?: string
  strategy?: string
  localIps?: string
  exitAfterRun?: string
  exitWhenIdle?: string
}

export type ClusterKey = keyof ClusterValues

/** The flag and the environment variable of each value. A configuration file uses the key itself. */
export const SETTING_NAMES: Record<ClusterKey, { flag: string; env: string; envOfK6?: string }> = {
  redis: { flag: '--redis', env: 'STAMPEDE_REDIS_URL' },
  namespace: { flag: '--namespace', env: 'STAMPEDE_NAMESPACE' },
  secretFile: { flag: '--secret-file', env: 'STAMPEDE_SECRET_FILE' },
  redisCa: { flag: '--redis-ca', env: 'STAMPEDE_REDIS_CA' },
  redisUsername: { flag: '--redis', env: 'STAMPEDE_REDIS_USERNAME' },
  redisPasswordFile: { flag: '--redis', env: 'STAMPEDE_REDIS_PASSWORD_FILE' },
  redisSentinelUsername: { flag: '--redis', env: 'STAMPEDE_REDIS_SENTINEL_USERNAME' },
  redisSentinelPasswordFile: { flag: '--redis', env: 'STAMPEDE_REDIS_SENTINEL_PASSWORD_FILE' },
  redisCert: { flag: '--redis', env: 'STAMPEDE_REDIS_CERT' },
  redisKey: { flag: '--redis', env: 'STAMPEDE_REDIS_KEY' },
  nodeName: { flag: '--name', env: 'STAMPEDE_NODE_NAME' },
  priority: { flag: '--priority', env: 'STAMPEDE_PRIORITY' },
  allowHosts: { flag: '--allow-host', env: 'STAMPEDE_ALLOW_HOSTS' },
  privateHosts: { flag: '--private-host', env: 'STAMPEDE_PRIVATE_HOSTS' },
  allowScripts: { flag: '--allow-scripts', env: 'STAMPEDE_ALLOW_SCRIPTS' },
  maxRate: { flag: '--max-rate', env: 'STAMPEDE_MAX_RATE' },
  maxDuration: { flag: '--max-duration', env: 'STAMPEDE_MAX_DURATION' },
  nodeMaxInFlight: { flag: '--node-max-in-flight', env: 'STAMPEDE_NODE_MAX_IN_FLIGHT' },
  stopAtErrors: { flag: '--stop-at-errors', env: 'STAMPEDE_STOP_AT_ERRORS' },
  rebalance: { flag: '--rebalance', env: 'STAMPEDE_REBALANCE' },
  strategy: { flag: '--strategy', env: 'STAMPEDE_STRATEGY' },
  localIps: { flag: '--local-ips', env: 'STAMPEDE_LOCAL_IPS', envOfK6: 'K6_LOCAL_IPS' },
  exitAfterRun: { flag: '--exit-after-run', env: 'STAMPEDE_EXIT_AFTER_RUN' },
  exitWhenIdle: { flag: '--exit-when-idle', env: 'STAMPEDE_EXIT_WHEN_IDLE' },
}

export const CLUSTER_KEYS = Object.keys(SETTING_NAMES) as ClusterKey[]

/** The settings that are lists. Their flags can be repeated, and their variables have commas. */
const LISTS: ReadonlySet<string> = new Set<ClusterKey>(['allowHosts', 'privateHosts'])

export function listIn(variable: string): string[] {
  return variable
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '')
}

export interface ValueSources {
  flags: ClusterValues
  env: NodeJS.ProcessEnv
  file: ClusterValues
  /** Path of the stored join code. The file need not exist. */
  joined?: string
}

/** Returns a value from the first source that has it: flag, environment, file. An empty value counts as missing. */
export function givenValue<K extends ClusterKey>(
  key: K,
  { flags, env, file }: ValueSources,
): GivenValue<NonNullable<ClusterValues[K]>> | null {
  const { flag, env: own, envOfK6 = own } = SETTING_NAMES[key]
  const variable = env[own] ? own : envOfK6
  const inEnv = env[variable]
  const fromEnv = inEnv !== undefined && LISTS.has(key) ? listIn(inEnv) : inEnv
  const candidates = [
    { value: flags[key], source: 'flag', name: flag },
    { value: fromEnv as ClusterValues[K], source: 'environment', name: variable },
    { value: file[key], source: 'configuration', name: key },
  ] as const
  const found = candidates.find(({ value }) => value !== undefined && value.length > 0)
  return found === undefined ? null : (found as GivenValue<NonNullable<ClusterValues[K]>>)
}

/**
 * Throws the error for an invalid value.
 * @param what the expected value, with its article, such as `a valid priority`.
 */
export function refuse({ name, value }: GivenValue<unknown>, what: string, hint: string): never {
  throw new AppError('bad-input', `${name}: "${String(value)}" is not ${what}.`, { hint })
}

/**
 * Reads the configuration of this machine: `config.yaml` in the data folder, or the file in `STAMPEDE_CONFIG`, as YAML
 * or JSON. Without a file, the YAML parser is not loaded. Throws AppError `bad-input` with every problem.
 */
export async function readConfigFile(dataDir: string, env: NodeJS.ProcessEnv): Promise<ClusterValues> {
  const named = env['STAMPEDE_CONFIG']
  const path = named || join(dataDir, 'config.yaml')
  if (!existsSync(path)) {
    if (!named) return {}
    throw new AppError('bad-input', `STAMPEDE_CONFIG: the file ${path} does not exist.`, {
      hint: 'Correct the path, or unset the variable.',
    })
  }
  const { valueOfYaml } = await import('../../shared/task-text/yaml-document.ts')
  const { didYouMean } = await import('../../shared/suggest.ts')
  const problems: Problem[] = []
  const values: Record<string, string | string[]> = {}
  for (const [key, value] of Object.entries(document(path, (text) => valueOfYaml(text, TASK_LIMITS)))) {
    if (!(CLUSTER_KEYS as string[]).includes(key))
      problems.push(problem(key, 'There is no setting with this name.', didYouMean(key, CLUSTER_KEYS)))
    else if (LISTS.has(key) && isTexts(value)) values[key] = value
    else if (!LISTS.has(key) && (typeof value === 'string' || typeof value === 'number')) values[key] = String(value)
    else if ((key === 'allowScripts' || key === 'exitAfterRun') && typeof value === 'boolean')
      values[key] = String(value)
    else
      problems.push({
        path: key,
        message: LISTS.has(key)
          ? 'This must be a list of hosts, e.g. [staging.example.com].'
          : 'This must be text or a number.',
      })
  }
  if (problems.length > 0) throw new AppError('bad-input', `${path} has problems:`, { problems })
  return values
}

function document(path: string, parse: (text: string) => unknown): Record<string, unknown> {
  let value: unknown
  try {
    value = parse(decodeText(readFileSync(path), path))
  } catch (cause) {
    if (cause instanceof AppError && !(cause instanceof LimitError)) throw cause
    throw new AppError('bad-input', `${path} cannot be read: ${(cause as Error).message}`, {
      hint: 'Write it as YAML or JSON, e.g. redis: redis://10.0.0.5:6379',
      cause,
    })
  }
  if (value === null) return {} // the file holds only comments
  if (typeof value !== 'object' || Array.isArray(value))
    throw new AppError('bad-input', `${path} does not contain any settings.`, {
      hint: 'For example, write redis: redis://10.0.0.5:6379',
    })
  return value as Record<string, unknown>
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}
