import { msg } from '../../../../shared/messages/en/store.ts'
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate } from 'node:tls'
import {
  Cluster,
  Redis,
  SentinelConnector,
  type RedisOptions,
  type SentinelAddress,
  type SentinelConnectionOptions,
} from 'ioredis'
import type { RedisLogin } from '../../../../shared/cluster/redis-access.ts'
import type { RedisAddress } from '../../../../shared/cluster/redis-address.ts'
import { AppError } from '../../../../shared/errors.ts'
import { decodeText } from '../../../../shared/text-encoding.ts'
import { trustSystemAuthorities } from '../../../system/tls.ts'
import { timeOutOnSilence, tolerateMissingInfo, tolerateNeedlessPassword } from './ioredis-patches.ts'

tolerateMissingInfo()
tolerateNeedlessPassword()
timeOutOnSilence()

export type RedisClient = Redis | Cluster

/** A command fails if nothing arrives from Redis for this long, ms. Shorter than any lease. */
export const COMMAND_TIMEOUT_MS = 1500
/** Commands on which no lease depends wait this long for a Redis that pauses, e.g. on a busy host, ms. */
export const PAUSE_MS = 8000
const CONNECT_TIMEOUT_MS = 3000
const SENTINEL_RECONNECT_MS = 5000
/**
 * A connection that has not closed after this time is destroyed, ms. This replaces a dead connection sooner, and stops
 * a refused one from keeping the process alive.
 */
const DISCONNECT_TIMEOUT_MS = 200

/** `replyMapping` is left out, because it is only for RESP3. */
type Options = Omit<RedisOptions, 'replyMapping'>

export interface Place {
  host: string
  port: number
}

/**
 * Options for commands. With the defaults of ioredis, an interrupted command is sent again and may be executed twice,
 * and commands that wait for a connection are executed long after the caller has given up.
 */
export const COMMANDS: Options = {
  autoResendUnfulfilledCommands: false,
  enableOfflineQueue: false,
  maxRetriesPerRequest: 0,
  commandTimeout: COMMAND_TIMEOUT_MS,
  reconnectOnError: (error) => (error.message.includes('READONLY') ? 1 : false),
}

/** Options for the commands of a `SideConnection`. */
export const ASIDE: Options = { ...COMMANDS, commandTimeout: PAUSE_MS }

/** Options for large values, for which Redis can need some time. */
export const TRANSFER: Options = { ...COMMANDS, commandTimeout: 30_000 }

/** Options for subscriptions: they wait for a connection and are restored with it. */
export const SUBSCRIBER: Options = { maxRetriesPerRequest: null }

/**
 * Creates a client that is not connected yet. `mayRetry`: whether to connect again after a connection was lost or
 * failed. Throws AppError `cannot-start` if a password file cannot be read.
 */
export function clientFor(
  address: RedisAddress,
  given: RedisLogin & { name?: string },
  kind: Options,
  mayRetry: () => boolean,
): RedisClient {
  const retry = (attempt: number): number | null => {
    if (!mayRetry()) return null
    return prepareRetry(client, address, given, attempt)
  }
  const common: Options = {
    ...kind,
    ...loginOf(address, given),
    // RESP3 begins with HELLO, which many proxies refuse, and has nothing that we need.
    protocol: 2,
    connectTimeout: CONNECT_TIMEOUT_MS,
    disconnectTimeout: DISCONNECT_TIMEOUT_MS,
    keepAlive: 5000,
    lazyConnect: true,
    retryStrategy: retry,
    disableClientInfo: true,
  }
  if (given.name !== undefined) common.connectionName = given.name
  const client = clientOf(address, common, retry, tlsFor(address, given))
  if (client instanceof Redis) surviveFailedSubscriptions(client)
  else rememberNodes(client)
  return client
}

/** ioredis reconnects only to the nodes in the address, which may be the ones that have failed. This adds all others. */
function rememberNodes(client: Cluster): void {
  const inner = client as unknown as { startupNodes: object[] }
  const given = inner.startupNodes
  client.on('refresh', () => {
    const known = client.nodes().map(({ options: { host, port, tls } }) => ({ host, port, ...(tls && { tls }) }))
    inner.startupNodes = [...known, ...given]
  })
}

/**
 * After a reconnect, ioredis subscribes again and does not wait for the result. If that fails, because the client is
 * closed or the channel is now forbidden, the unhandled rejection would end the process. Other callers still get the
 * error.
 */
function surviveFailedSubscriptions(client: Redis): void {
  const subscribe = client.subscribe.bind(client) as (...channels: unknown[]) => Promise<unknown>
  client.subscribe = (...channels: unknown[]): Promise<unknown> => {
    const subscribed = subscribe(...channels)
    subscribed.catch(() => undefined)
    return subscribed
  }
}

function clientOf(
  address: RedisAddress,
  common: Options,
  retry: (attempt: number) => number | null,
  tls: TlsFor,
): RedisClient {
  const { hosts, db } = address
  const withTls = (place: Place): Place & { tls?: TlsOptions } =>
    address.tls ? { ...place, tls: tls(place.host) } : place
  switch (address.kind) {
    case 'single':
      return new Redis({ ...common, db, ...hosts.map(withTls)[0] })
    case 'sentinel':
      return new Redis({
        ...common,
        db,
        name: address.primary ?? '',
        sentinels: hosts,
        sentinelRetryStrategy: retry,
        sentinelCommandTimeout: COMMAND_TIMEOUT_MS,
        // After a planned failover, the old primary accepts writes for another ten seconds, and then discards them.
        failoverDetector: true,
        sentinelReconnectStrategy: () => SENTINEL_RECONNECT_MS,
        Connector: sentinelConnector(address, tls),
        ...(address.tls
          ? {
              // Without this, ioredis sends everything to the primary in plain text despite `tls`, even the password.
              enableTLSForSentinelMode: true,
              tls: {},
              // ioredis adds the result of `natMap` to its options for connecting to the primary.
              natMap: (key: string) => ({ ...placeOf(key), ...tls(placeOf(key).host) }),
            }
          : {}),
      })
    case 'cluster':
      return new Cluster(hosts.map(withTls), {
        // With `retryDelayOnFailover: 0`, a command whose connection was lost is never sent again.
        redisOptions: common,
        lazyConnect: true,
        clusterRetryStrategy: retry,
        retryDelayOnFailover: 0,
        enableOfflineQueue: common.enableOfflineQueue ?? true,
        natMap: (key) => withTls(placeOf(key)),
        // Keep the name instead of resolving it: certificates are checked by name.
        dnsLookup: (name, found) => found(null, name),
      })
  }
}

/** Splits `host:port`. An IPv6 address has no brackets here. */
function placeOf(key: string): Place {
  const colon = key.lastIndexOf(':')
  return { host: key.slice(0, colon), port: Number(key.slice(colon + 1)) }
}

/**
 * Reads the password files again, as they may have changed. If one cannot be read, the old password stays. Returns the
 * delay before this attempt to connect, ms.
 */
export function prepareRetry(client: RedisClient, address: RedisAddress, given: RedisLogin, attempt: number): number {
  const { connectionPool } = client as unknown as { connectionPool?: { redisOptions: object } }
  try {
    Object.assign(connectionPool?.redisOptions ?? client.options, loginOf(address, given))
  } catch {
    // tried again with the next connection
  }
  return retryDelay(attempt)
}

/** 50 ms, doubled with each attempt up to a second, plus a random part so that not all nodes return at once. */
function retryDelay(attempt: number): number {
  return Math.min(50 * 2 ** (attempt - 1), 1000) + Math.random() * 100
}

type Login = Pick<RedisOptions, 'username' | 'password' | 'sentinelUsername' | 'sentinelPassword'>

/** Users and passwords for the next connection. Throws AppError `cannot-start` if a file cannot be read. */
function loginOf(address: RedisAddress, given: RedisLogin): Login {
  const login = {
    username: given.username ?? address.username,
    password: given.password ?? passwordIn(given.passwordFile) ?? address.password,
    sentinelUsername: given.sentinelUsername ?? address.sentinelUsername,
    sentinelPassword: given.sentinelPassword ?? passwordIn(given.sentinelPasswordFile) ?? address.sentinelPassword,
  }
  return Object.fromEntries(Object.entries(login).filter(([, value]) => value !== null))
}

function passwordIn(file: string | undefined): string | undefined {
  if (file === undefined) return undefined
  try {
    return decodeText(readFileSync(file), file).trim()
  } catch (cause) {
    if (cause instanceof AppError) throw cause
    throw new AppError('cannot-start', msg('redis.passwordFile', { path: file }), {
      hint: msg('redis.checkPasswordFile'),
      cause,
    })
  }
}

export type TlsOptions = Pick<ConnectionOptions, 'servername' | 'checkServerIdentity' | 'ca' | 'cert' | 'key'>
/** TLS options for a connection to this host. */
type TlsFor = (host: string) => TlsOptions

/**
 * Node.js does not send a server's name (SNI) by itself, so it is set here, and the certificate must match it.
 * Sentinels and Redis Clusters often know their servers only by IP address, which certificates seldom contain. So for
 * an IP address, a certificate for any host name in the Redis address is accepted too. The certificate of a join
 * code identifies its server by itself, under any name.
 */
export function tlsFor({ hosts }: RedisAddress, { ca, cert, key, fromJoinCode }: RedisLogin): TlsFor {
  const names = hosts.map(({ host }) => host).filter((host) => isIP(host) === 0)
  const identify = (host: string, certificate: PeerCertificate): Error | undefined => {
    if (fromJoinCode === true)
      return new X509Certificate(ca ?? '').raw.equals(certificate.raw) ? undefined : new Error('UNABLE_TO_VERIFY')
    const refusal = checkServerIdentity(host, certificate)
    const isNamed = isIP(host) !== 0 && names.some((name) => checkServerIdentity(name, certificate) === undefined)
    return isNamed ? undefined : refusal
  }
  const common = {
    checkServerIdentity: identify,
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
  }
  return (host) => {
    if (ca === undefined) trustSystemAuthorities()
    return isIP(host) === 0 ? { ...common, servername: host } : common
  }
}

type Connect = (sentinel: SentinelAddress, options?: RedisOptions) => Redis

/** Adapts the connections that ioredis opens to Sentinels. With TLS, each needs its own name (SNI). */
function sentinelConnector(address: RedisAddress, tls: TlsFor): NonNullable<RedisOptions['Connector']> {
  return class extends SentinelConnector {
    constructor(options: unknown) {
      super(options as SentinelConnectionOptions)
      const inner = this as unknown as { connectToSentinel: Connect }
      const connect = inner.connectToSentinel.bind(this)
      inner.connectToSentinel = (sentinel, more) => {
        const client = connect(sentinel, { ...more, ...(address.tls ? { tls: tls(sentinel.host) } : {}) })
        // ioredis sets `lazyConnect` only for the connections that wait for a failover.
        if (more?.lazyConnect === true) prepareFailoverListener(client, address.primary ?? '')
        return client
      }
    }
  }
}

/** Makes the client ignore errors and the failovers of other primaries, and stops it from keeping the process alive. */
function prepareFailoverListener(client: Redis, primary: string): void {
  surviveFailedSubscriptions(client)
  client.on('error', () => undefined).on('connect', () => client.stream.unref())
  const emit = client.emit.bind(client)
  client.emit = (event: string, ...values: unknown[]): boolean =>
    (event !== 'message' || String(values[1]).startsWith(`${primary} `)) && emit(event, ...values)
}
