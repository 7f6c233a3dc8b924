import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import { setTimeout } from 'node:timers/promises'
import type { RedisLogin } from '../../../../shared/cluster/redis-access.ts'
import { labelOf, parseRedisAddress, type RedisAddress } from '../../../../shared/cluster/redis-address.ts'
import { AppError } from '../../../../shared/errors.ts'
import {
  ASIDE,
  clientFor,
  COMMANDS,
  PAUSE_MS,
  prepareRetry,
  SUBSCRIBER,
  TRANSFER,
  type RedisClient,
} from './clients.ts'
import { explainRedis, failureOf, isUnselected } from './failures.ts'
import { keepOpen } from './keep-open.ts'
import { SideConnection, type Opening } from './side-connection.ts'
import { Subscriptions } from './subscriptions.ts'

export interface ConnectOptions extends RedisLogin {
  /** See `redis-address.ts` for the accepted forms. */
  address: string
  /** The name under which Redis lists the connection, e.g. `stampede-worker`. */
  name?: string
  /** Also accepts servers that cannot be used for a cluster, to find out why. */
  anyServer?: boolean
}

/**
 * Two connections to the same Redis, so that commands never wait behind pub/sub messages. Both reconnect by themselves
 * until `close` is called.
 */
export interface RedisLink {
  /** The address, without user and password. */
  readonly label: string
  readonly commands: RedisClient
  readonly subscriber: RedisClient
  /** The channels of `subscriber`. */
  readonly subscriptions: Subscriptions
  /** Warnings about this server for the user, e.g. that it deletes data when it is full. */
  readonly notices: Text[]
  /** Whether this Redis supports script flags, such as `allow-oom`. */
  readonly knowsFlags: boolean
  /** Opens a third connection for a large value, which could otherwise delay heartbeats or time out. */
  transfer<T>(command: (redis: RedisClient) => Promise<T>): Promise<T>
  /** When `commands` has last reconnected, by `performance.now()`; -Infinity: never. */
  readonly reconnectedAt: () => number
  /** Runs a command on which no lease depends, see {@link SideConnection}. */
  aside<T>(command: (redis: RedisClient) => Promise<T>): Promise<T>
  /**
   * Replaces the connection of `commands` if this error of it is a timeout. It may be dead, and a late reply must not be
   * mixed up with later ones.
   */
  dropIfSilent(error: unknown): void
  readonly isClosed: () => boolean
  close(): void
}

/** Time limit until the first command can be sent, ms. Sentinels and cluster nodes are tried one after the other. */
const OPEN_TIMEOUT_MS = 8000

/**
 * Opens both connections. Throws AppError `bad-input` for an invalid address. Throws `cannot-start`, with advice, for a
 * server that cannot be reached, refuses the password or TLS, is a replica, or is too old. Only a Redis that pauses gets
 * further attempts: reconnecting starts after the first success.
 */
export async function connectRedis(options: ConnectOptions): Promise<RedisLink> {
  const deadline = performance.now() + PAUSE_MS
  for (;;)
    try {
      return await openLink(options)
    } catch (error) {
      if (failureOf((error as Error).cause ?? error, true) !== 'late' || performance.now() > deadline) throw error
    }
}

async function openLink(options: ConnectOptions): Promise<RedisLink> {
  const address = parseRedisAddress(options.address)
  const label = labelOf(address)
  let isOpen = false
  const commands = clientFor(address, options, COMMANDS, () => isOpen)
  const subscriber = clientFor(address, options, SUBSCRIBER, () => isOpen)
  const clients = new Set([commands, subscriber])
  const subscriptions = new Subscriptions(subscriber, () => commands.status === 'ready')
  const side = new SideConnection(commands, () => opening(clientFor(address, options, ASIDE, () => false)))
  let keepers: (() => void)[] = []
  const close = (): void => {
    isOpen = false
    for (const stop of keepers) stop()
    subscriptions.close()
    side.close()
    for (const client of clients) client.disconnect()
  }
  const transfer: RedisLink['transfer'] = async (command) => {
    await side.afterPause()
    // During an outage, this fails at once like every other command.
    if (commands.status !== 'ready') return command(commands)
    const client = clientFor(address, options, TRANSFER, () => false)
    clients.add(client)
    try {
      await reach(client)
      return await command(client)
    } finally {
      clients.delete(client)
      client.disconnect()
    }
  }
  try {
    await reach(commands)
    await reach(subscriber)
    isOpen = true
    let reconnectedAt = -Infinity
    commands.on('ready', () => (reconnectedAt = performance.now()))
    keepers = [commands, subscriber].map((client) =>
      keepOpen(client, (attempt) => prepareRetry(client, address, options, attempt)),
    )
    return {
      label,
      commands,
      subscriber,
      subscriptions,
      ...inspected(await side.use(serverFacts), label, options.anyServer === true),
      transfer,
      aside: (command) => side.use(command),
      dropIfSilent: (error) => side.dropMainAfter(error),
      reconnectedAt: () => reconnectedAt,
      isClosed: () => !isOpen,
      close,
    }
  } catch (error) {
    close()
    throw explainRedis(address.kind === 'cluster' ? await reasonOf(error, address, options) : error, label, true)
  }
}

/**
 * The client of a Redis Cluster hides why a node cannot be reached. Connects to one node directly to find the reason.
 */
async function reasonOf(error: unknown, address: RedisAddress, options: ConnectOptions): Promise<unknown> {
  if (failureOf(error, true) !== 'closed-at-once') return error
  const node = clientFor(
    { ...address, kind: 'single', hosts: address.hosts.slice(0, 1) },
    options,
    COMMANDS,
    () => false,
  )
  try {
    await reach(node)
    return error
  } catch (reason) {
    return reason
  } finally {
    node.disconnect()
  }
}

/**
 * Connects a client. The error of `connect` only says that the connection was closed; the reason is in the `error`
 * event before.
 */
async function reach(client: RedisClient): Promise<void> {
  let reason: unknown = null
  // This listener stays: without one, ioredis prints every later error.
  client.on('error', (error: unknown) => {
    // SELECT is sent together with AUTH. If the password is wrong, its own error comes first, and says less.
    if (reason === null || failureOf(error, true) === 'wrong-password') reason = error
    if (isUnselected(error)) client.disconnect(true) // otherwise ioredis would continue in database 0
  })
  const late = new AbortController()
  const deadline = setTimeout(OPEN_TIMEOUT_MS, undefined, { signal: late.signal }).then(() => {
    throw new Error('ETIMEDOUT')
  })
  try {
    await Promise.race([client.connect(), deadline])
  } catch (error) {
    throw reason ?? error
  } finally {
    deadline.catch(() => undefined)
    late.abort()
  }
}

function opening(client: RedisClient): Opening {
  const isOpen = reach(client).then(
    () => true,
    () => (client.disconnect(), false),
  )
  return { client, isOpen }
}

/** Throws if the server cannot be used, unless `anyServer` is set. Returns warnings for the user. */
function inspected(facts: ServerFacts, label: string, anyServer: boolean): Pick<RedisLink, 'notices' | 'knowsFlags'> {
  const knowsFlags = hasScriptFlags(facts)
  if (anyServer) return { notices: [], knowsFlags }
  if (isTooOld(facts))
    throw new AppError(
      'cannot-start',
      msg('redis.tooOld', { label, version: facts.version ?? '?', oldest: OLDEST_REDIS }),
      { hint: msg('redis.update') },
    )
  if (facts.isReplica) throw explainRedis(new Error('READONLY'), label, true)
  const notice = msg('redis.evicts', { label, policy: facts.policy ?? '?' })
  return { notices: facts.policy === null || facts.policy === 'noeviction' ? [] : [notice], knowsFlags }
}

/** What a Redis server reports about itself. Managed services may hide some of it, which is then null. */
export interface ServerFacts {
  name: string
  version: string | null
  isReplica: boolean
  /** It runs in the Windows Subsystem for Linux 2, which has a network of its own. */
  isInWsl: boolean
  /** What it does when its memory is full (`maxmemory-policy`). */
  policy: string | null
  usedBytes: number
  /** `maxmemory`; 0: no limit, or unknown. */
  maxBytes: number
}

type Version = readonly [major: number, minor: number]

const OLDEST: Version = [6, 2]
export const OLDEST_REDIS: string = OLDEST.join('.')
/** From this version on, a script can have a flag to run even when memory is full. */
const WITH_SCRIPT_FLAGS: Version = [7, 0]

/** Followed by the version of Redis that it imitates. It does not know the script flags of Redis. */
const DRAGONFLY = 'Dragonfly, compatible with Redis'

export async function serverFacts(client: { info(): Promise<string> }): Promise<ServerFacts> {
  const info = await client.info().catch((): string => '')
  const field = (name: string): string | null => new RegExp(`^${name}:(.*?)\r?$`, 'm').exec(info)?.[1] ?? null
  const version = (name: string): string | null => /^\d+\.\d+[\w.-]*/.exec(field(name) ?? '')?.[0] ?? null
  const valkey = version('valkey_version')
  return {
    name: field('dragonfly_version') !== null ? DRAGONFLY : valkey === null ? 'Redis' : 'Valkey',
    version: valkey ?? version('redis_version'),
    isReplica: field('role') === 'slave',
    isInWsl: /microsoft-standard/i.test(field('os') ?? ''),
    policy: field('maxmemory_policy') || null,
    usedBytes: Number(field('used_memory')),
    maxBytes: Number(field('maxmemory')),
  }
}

/** Whether Redis uses so much of `maxmemory` that old runs are deleted. */
export function isNearlyFull({ usedBytes, maxBytes }: ServerFacts): boolean {
  return maxBytes > 0 && usedBytes > 0.8 * maxBytes
}

/** Every version of Valkey is new enough, and also supports script flags. */
export function isTooOld({ name, version }: ServerFacts): boolean {
  return version !== null && name !== 'Valkey' && isBefore(version, OLDEST)
}

/** If the version is unknown, scripts are sent without flags. */
function hasScriptFlags({ name, version }: ServerFacts): boolean {
  return version !== null && name !== DRAGONFLY && (name === 'Valkey' || !isBefore(version, WITH_SCRIPT_FLAGS))
}

function isBefore(version: string, [major, minor]: Version): boolean {
  const [itsMajor = 0, itsMinor = 0] = version.split('.').map(Number)
  return itsMajor < major || (itsMajor === major && itsMinor < minor)
}
