import { hostname } from 'node:os'
import { accessOfJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import type { RedisAccess, RedisLogin } from '../../shared/cluster/redis-access.ts'
import { NAMESPACE, holdsPassword, maskRedisAddress } from '../../shared/cluster/redis-address.ts'
import { parseDuration } from '../../shared/duration.ts'
import { AppError } from '../../shared/errors.ts'
import { parseDecimal, parsePercent } from '../../shared/quantity.ts'
import { parseRate } from '../../shared/task/schema/parts/load-schema.ts'
import { networkOf } from '../../shared/task/request/allowed-hosts.ts'
import { withoutBrackets } from '../../shared/task/request/url-host.ts'
import { joinCodeFile, joinCodeVariable, readGivenCode } from './given-join-code.ts'
import { passwordFile, readKey, readPem, readSecret } from './secret.ts'
import {
  CLUSTER_KEYS,
  givenValue,
  listIn,
  refuse,
  type ClusterKey,
  type GivenValue,
  type Source,
  type ValueSources,
} from './sources.ts'
import { parseAddressRanges } from '../../shared/task/request/address-ranges.ts'

/** The cluster that this process joins, and its settings as a node. */
export interface ClusterConfig {
  /** Null if this machine works alone. */
  redis: RedisAccess | null
  /** What has selected the cluster; null if this machine works alone. */
  chosenBy: ClusterChoice | null
  node: NodeConfig
  /** Advice for the user about unsafe settings. */
  warnings: string[]
}

export interface ClusterChoice {
  source: Source
  /** The flag, variable, setting or file. */
  name: string
  /** Whether that holds a join code instead of an address. */
  isCode: boolean
}

export interface NodeConfig {
  name: string
  /** Priority in elections: higher is preferred, 0 is never master. Null: the default of the role. */
  priority: number | null
  /** Public hosts that this node may load, besides loopback and private networks; `*` allows any. */
  allowHosts: string[]
  /** The only private hosts that this node may load, see `isOutsideOf`. By default it may load all. */
  privateHosts?: string[]
  /** Whether this node executes scripts that others have started. */
  allowScripts: boolean
  /** Source addresses of the load, see `parseAddressRanges`. By default the system chooses. */
  localIps?: string
  /** Highest rate that this node sends, per second; null: no limit. */
  maxRate: number | null
  /** Longest run that this node accepts, ms; null: no limit. */
  maxDurationMs: number | null
  /** Maximum number of iterations of one run that this node has waiting or in flight; null: the limit of the task. */
  maxInFlight: number | null
  /** As master, this node stops a run when the recent error rate exceeds this fraction (0–1). Null: never. */
  stopAtErrors: number | null
  /**
   * Applies while this node is master. A node that joins during a run gets either only the load that no other node
   * executes (`never`), or its full share at once (`on-join`).
   */
  rebalance: 'never' | 'on-join'
  /** As master: how the load is divided. */
  strategy: (typeof STRATEGIES)[number]
  /** Only for `stampede worker`: it ends after the next run of its cluster, or after this long without one, ms. */
  exitAfterRun?: boolean
  exitWhenIdleMs?: number
}

/** The cluster that is saved in the settings. Either all of its fields are used, or none. */
export interface StoredCluster {
  address: string
  namespace: string
  username: string
  /** PEM. */
  ca: string
  nodeName: string
  priority: number | null
  password: string | null
  secret: string | null
}

/** Strategies that the nodes know; the first is the default. */
const STRATEGIES = ['capacity', 'cores', 'even'] as const
const DEFAULT_NAMESPACE = 'default'
/** Control characters are refused, because names are printed in terminals. */
const CONTROL = /\p{C}/u

/**
 * Combines all sources of the cluster settings (flag > environment > configuration > stored join code > settings >
 * default) and validates each value. For an invalid value, throws AppError `bad-input` that names its flag or variable
 * and says how to fix it.
 * @param stored the settings of this machine, for an app that has a settings screen.
 */
export function resolveCluster(sources: ValueSources, stored: StoredCluster | null = null): ClusterConfig {
  const given = selection(sources)
  const node = nodeOf(sources, given === null ? stored : null)
  const warnings: string[] = []
  if (given === null)
    return stored === null
      ? { redis: null, chosenBy: null, node, warnings }
      : {
          redis: redisOf(stored, node.name, sources),
          chosenBy: { source: 'settings', name: 'settings', isCode: false },
          node,
          warnings,
        }
  const redis = given.isCode
    ? redisOfCode(readGivenCode(given, warnings), node.name, sources, warnings)
    : redisOfAddress(given, node.name, sources, warnings)
  return { redis, chosenBy: clusterChoice(sources), node, warnings }
}

/** What selects the cluster, not counting the settings of the app. Nothing is read or validated. */
export function clusterChoice(sources: ValueSources): ClusterChoice | null {
  const given = selection(sources)
  return given && { source: given.source, name: given.name, isCode: given.isCode }
}

/** In the environment, an address comes before a join code. */
function selection(sources: ValueSources): (GivenValue & ClusterChoice) | null {
  const address = givenValue('redis', sources)
  const variable = address === null || address.source === 'configuration' ? joinCodeVariable(sources.env) : null
  const code = variable ?? (address === null ? joinCodeFile(sources.joined) : null)
  return code === null ? address && { ...address, isCode: false } : { ...code, isCode: true }
}

function redisOfAddress(address: GivenValue, name: string, sources: ValueSources, warnings: string[]): RedisAccess {
  if (address.source === 'flag' && holdsPassword(address.value))
    warnings.push(
      'Everybody on this machine can read the password in --redis. Set the address in STAMPEDE_REDIS_URL instead.',
    )
  return {
    address: address.value,
    namespace: namespaceOf(givenValue('namespace', sources)),
    secret: readSecret(sources, warnings),
    ...loginOf(sources, warnings),
    ...loginBesideSettings(sources, warnings),
    name,
  }
}

/**
 * The address, login and certificate of a code are used only together, so that no password goes to another server than
 * its own. Flags and variables can choose another namespace and secret on that server.
 */
function redisOfCode(code: JoinCode, name: string, sources: ValueSources, warnings: string[]): RedisAccess {
  const given = { ...sources, file: {} }
  const namespace = givenValue('namespace', given)
  return {
    ...accessOfJoinCode(code),
    namespace: namespace === null ? code.namespace : namespaceOf(namespace),
    secret: readSecret(given, warnings) || code.secret,
    name,
  }
}

function loginOf(sources: ValueSources, warnings: string[]): RedisLogin {
  const [username, file, ca] = [
    givenValue('redisUsername', sources),
    givenValue('redisPasswordFile', sources),
    givenValue('redisCa', sources),
  ]
  const password = sources.env['STAMPEDE_REDIS_PASSWORD'] || null
  return {
    ...(username === null ? {} : { username: username.value }),
    ...(password === null ? {} : { password }),
    ...(file === null || password !== null ? {} : { passwordFile: passwordFile(file, warnings) }),
    ...(ca === null ? {} : { ca: readPem(ca) }),
  }
}

/**
 * The client certificate, and the login for the Redis Sentinels. The stored settings have no fields for them, so they are read
 * from `sources` even if the rest of the cluster is configured in the settings.
 */
export function loginBesideSettings(
  sources: ValueSources,
  warnings: string[] = [],
): Pick<RedisLogin, 'sentinelUsername' | 'sentinelPassword' | 'sentinelPasswordFile' | 'cert' | 'key'> {
  return { ...sentinelLoginOf(sources, warnings), ...certificateOf(sources) }
}

function certificateOf(sources: ValueSources): Pick<RedisLogin, 'cert' | 'key'> {
  const [cert, key] = [givenValue('redisCert', sources), givenValue('redisKey', sources)]
  if ((cert === null) !== (key === null))
    throw new AppError(
      'bad-input',
      `${(cert ?? key)?.name}: the ${cert === null ? 'certificate for this key' : 'key for this certificate'} is missing.`,
      { hint: 'Set both STAMPEDE_REDIS_CERT and STAMPEDE_REDIS_KEY.' },
    )
  return cert === null || key === null ? {} : { cert: readPem(cert), key: readKey(key) }
}

/** The app must start with a certificate that was meant for another Redis. *Test connection* says what is wrong with it. */
function usableCertificateOf(sources: ValueSources): Pick<RedisLogin, 'cert' | 'key'> {
  try {
    return certificateOf(sources)
  } catch (error) {
    if (error instanceof AppError) return {}
    throw error
  }
}

function sentinelLoginOf(
  sources: ValueSources,
  warnings: string[] = [],
): Pick<RedisLogin, 'sentinelUsername' | 'sentinelPassword' | 'sentinelPasswordFile'> {
  const [username, file] = [
    givenValue('redisSentinelUsername', sources),
    givenValue('redisSentinelPasswordFile', sources),
  ]
  const password = sources.env['STAMPEDE_REDIS_SENTINEL_PASSWORD'] || null
  return {
    ...(username === null ? {} : { sentinelUsername: username.value }),
    ...(password === null ? {} : { sentinelPassword: password }),
    ...(file === null || password !== null ? {} : { sentinelPasswordFile: passwordFile(file, warnings) }),
  }
}

/** Every value that was given, with its source, for `--explain`. Never the secret. */
export function clusterSources(sources: ValueSources): { name: ClusterKey; value: string; source: string }[] {
  const chosen = selection(sources)
  const values = CLUSTER_KEYS.flatMap((key) => {
    const given = givenValue(key, sources)
    return given === null
      ? []
      : {
          name: key,
          value: key === 'redis' ? maskRedisAddress(String(given.value)) : String(given.value),
          source: given.source,
        }
  })
  if (chosen?.isCode !== true) return values
  const { address, namespace } = readGivenCode(chosen, [])
  const used = values.filter(({ name, source }) =>
    name === 'namespace' || name === 'secretFile' ? source !== 'configuration' : !name.startsWith('redis'),
  )
  const source = `join code in ${chosen.name}`
  return [
    { name: 'redis', value: address, source },
    ...(used.some(({ name }) => name === 'namespace')
      ? []
      : [{ name: 'namespace' as const, value: namespace, source }]),
    ...used,
  ]
}

/** Redis access from the stored settings. The stored password and secret are never sent to a Redis named by a flag. */
function redisOf(
  { address, namespace, username, ca, password, secret }: StoredCluster,
  name: string,
  sources: ValueSources,
): RedisAccess {
  return {
    address,
    namespace: namespace === '' ? DEFAULT_NAMESPACE : namespace,
    secret: sources.env['STAMPEDE_SECRET'] || (secret ?? ''),
    ...(username === '' ? {} : { username }),
    ...(password === null ? {} : { password }),
    ...(ca === '' ? {} : { ca }),
    ...sentinelLoginOf(sources),
    ...usableCertificateOf(sources),
    name,
  }
}

function nodeOf(sources: ValueSources, stored: StoredCluster | null): NodeConfig {
  const name = givenValue('nodeName', sources) ?? settingOf(stored?.nodeName)
  const priority = givenValue('priority', sources) ?? settingOf(stored?.priority?.toString())
  return {
    name: name === null ? hostname() : nameOf(name),
    priority: priority === null ? null : priorityOf(priority),
    allowHosts: hostsOf(givenValue('allowHosts', sources)),
    ...privateHostsOf(givenValue('privateHosts', sources)),
    allowScripts: switchOf(givenValue('allowScripts', sources), 'Write true if this node may execute scripts.'),
    maxRate: maxRateOf(givenValue('maxRate', sources)),
    maxDurationMs: durationOf(givenValue('maxDuration', sources)),
    maxInFlight: maxInFlightOf(givenValue('nodeMaxInFlight', sources)),
    stopAtErrors: stopAtErrorsOf(givenValue('stopAtErrors', sources)),
    rebalance: rebalanceOf(givenValue('rebalance', sources)),
    strategy: strategyOf(givenValue('strategy', sources)),
    ...localIpsOf(givenValue('localIps', sources)),
    ...exitRulesOf(sources),
  }
}

function exitRulesOf(sources: ValueSources): Pick<NodeConfig, 'exitAfterRun' | 'exitWhenIdleMs'> {
  const exitAfterRun = switchOf(
    givenValue('exitAfterRun', sources),
    'Write true if the worker should end after one run.',
  )
  const exitWhenIdleMs = durationOf(givenValue('exitWhenIdle', sources))
  return { ...(exitAfterRun && { exitAfterRun }), ...(exitWhenIdleMs !== null && { exitWhenIdleMs }) }
}

function settingOf(value: string | undefined): GivenValue | null {
  return value === undefined || value === '' ? null : { value, source: 'settings', name: 'settings' }
}

function namespaceOf(given: GivenValue | null): string {
  if (given === null) return DEFAULT_NAMESPACE
  return NAMESPACE.test(given.value)
    ? given.value
    : refuse(given, 'a valid namespace', 'Use up to 32 lower-case letters, digits and hyphens.')
}

function nameOf(given: GivenValue): string {
  const name = given.value.trim()
  return name !== '' && name.length <= 64 && !CONTROL.test(name)
    ? name
    : refuse(given, 'a valid node name', 'Use 1 to 64 visible characters.')
}

function priorityOf(given: GivenValue): number {
  const priority = Number(given.value)
  return /^\d{1,3}$/.test(given.value) && priority <= 100
    ? priority
    : refuse(given, 'a valid priority', 'Write a whole number from 0 (never master) to 100.')
}

function hostsOf(given: GivenValue<string[]> | null): string[] {
  const hosts = given?.value.flatMap(listIn) ?? []
  for (const host of hosts) {
    if (host === '*' || /^(\*\.)?[\w.-]+$|^\[?[0-9a-fA-F:.]+\]?$/.test(host)) continue
    refuse(
      { name: given?.name ?? '', source: 'flag', value: host },
      'a valid host',
      'Write only the host name, e.g. api.example.com or *.example.com, or * for any host.',
    )
  }
  return hosts.map((host) => withoutBrackets(host).toLowerCase())
}

function privateHostsOf(given: GivenValue<string[]> | null): Pick<NodeConfig, 'privateHosts'> {
  if (given === null) return {}
  const privateHosts = given.value.map((written) => {
    const entry = withoutBrackets(written).toLowerCase()
    const isNetwork = !entry.includes('%') && networkOf(entry) !== null
    if (isNetwork || /^(\*\.)?(?![\d.]+$)[\w.-]+$/.test(entry)) return entry
    return refuse(
      { ...given, value: written },
      'a valid host or network',
      'Write a name, an address or a network, e.g. staging.internal, *.staging.internal or 10.1.0.0/16.',
    )
  })
  return { privateHosts }
}

function switchOf(given: GivenValue | null, hint: string): boolean {
  if (given === null || given.value === 'false') return false
  return given.value === 'true' || refuse(given, 'true or false', hint)
}

function maxRateOf(given: GivenValue | null): number | null {
  if (given === null) return null
  const parsed = parseRate(given.value)
  if (parsed.ok) return parsed.rate
  throw new AppError(
    'bad-input',
    `${given.name}: ${parsed.problem.message}`,
    parsed.problem.hint === undefined ? {} : { hint: parsed.problem.hint },
  )
}

function durationOf(given: GivenValue | null): number | null {
  if (given === null) return null
  const ms = parseDuration(given.value)
  return ms !== null && ms > 0 ? ms : refuse(given, 'a valid duration', 'For example, write 30s, 5m or 1h30m.')
}

function maxInFlightOf(given: GivenValue | null): number | null {
  if (given === null) return null
  const count = parseDecimal(given.value)
  return count !== null && Number.isInteger(count) && count > 0
    ? count
    : refuse(given, 'a valid number of iterations', 'Write a whole number above 0, e.g. 5000 or 5k.')
}

function localIpsOf(given: GivenValue | null): Pick<NodeConfig, 'localIps'> {
  if (given === null) return {}
  return parseAddressRanges(given.value) === null
    ? refuse(
        given,
        'a valid list of IP addresses',
        'Write addresses, ranges or networks, e.g. 10.0.0.5,10.0.1.1-10.0.1.9,10.0.2.0/28.',
      )
    : { localIps: given.value }
}

function stopAtErrorsOf(given: GivenValue | null): number | null {
  return given === null
    ? null
    : (parsePercent(given.value) ?? refuse(given, 'a valid percentage', 'Write a value from 0% to 100%, e.g. 50%.'))
}

function rebalanceOf(given: GivenValue | null): NodeConfig['rebalance'] {
  if (given === null) return 'never'
  return given.value === 'never' || given.value === 'on-join'
    ? given.value
    : refuse(
        given,
        'a valid value',
        'Write never (new nodes only get load that no other node can execute) or on-join (new nodes get a share at once).',
      )
}

function strategyOf(given: GivenValue | null): NodeConfig['strategy'] {
  if (given === null) return STRATEGIES[0]
  return (
    STRATEGIES.find((name) => name === given.value) ??
    refuse(
      given,
      'a valid strategy',
      'Write capacity (by idle CPU and free memory), cores (by number of cores) or even (the same for all).',
    )
  )
}
