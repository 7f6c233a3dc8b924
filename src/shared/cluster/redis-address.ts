import { msg } from '../messages/en/store.ts'
import type { Text } from '../messages/message.ts'
import { AppError } from '../errors.ts'

/**
 * Address of Redis:
 *
 *     redis://[user:password@]host[:6379][/db]                     rediss:// for TLS, also in the forms below
 *     redis+sentinel://[user:password@]host[:26379],host…/name[/db][?sentinel_username=…&sentinel_password=…]
 *                                                                  the primary called `name`, found through Redis Sentinels
 *     redis+cluster://[user:password@]host[:6379],host…             a Redis Cluster, found through some of its nodes
 *
 * User and password before the @ are those of the Redis servers. The credentials for Sentinels have the same parameter
 * names as in go-redis and redis-rb.
 */
export interface RedisAddress {
  kind: 'single' | 'sentinel' | 'cluster'
  tls: boolean
  hosts: { host: string; port: number }[]
  /** Name of the primary; only for Sentinels. */
  primary: string | null
  username: string | null
  password: string | null
  sentinelUsername: string | null
  sentinelPassword: string | null
  db: number
}

const FORM = /^(rediss?)(?:\+(sentinel|cluster))?:\/\/(?:([^@/]*)@)?([^/?#@]+)(\/[^?#@]*)?(?:\?([^#@]*))?$/
const HINT = msg('redisAddress.example')

/**
 * Throws AppError `bad-input`. Its messages never contain the text, because the invalid part may belong to the
 * password.
 */
export function parseRedisAddress(text: string): RedisAddress {
  const [, scheme, kind = 'single', user = '', hosts = '', path = '', query = ''] = FORM.exec(text.trim()) ?? []
  if (scheme === undefined) throw wrong(msg('redisAddress.invalid'))
  const [first = '', second = ''] = path.split('/').slice(1)
  const primary = kind === 'sentinel' ? first : ''
  if (kind === 'sentinel' && primary === '') throw wrong(msg('redisAddress.primaryMissing'))
  const [username = '', password = ''] = credentials(user)
  const sentinel = sentinelLogin(query, kind === 'sentinel')
  const db = databaseOf(kind === 'sentinel' ? second : first)
  if (kind === 'cluster' && db !== 0) throw wrong(msg('redisAddress.clusterDatabase'))
  return {
    kind: kind as RedisAddress['kind'],
    tls: scheme === 'rediss',
    hosts: hosts.split(',').map((host) => hostOf(host, kind === 'sentinel' ? 26379 : 6379)),
    primary: primary === '' ? null : decoded(primary),
    username: username || null,
    password: password || null,
    sentinelUsername: sentinel.get('sentinel_username') || null,
    sentinelPassword: sentinel.get('sentinel_password') || null,
    db,
  }
}

/** The address without credentials, for messages. */
export function labelOf({ kind, tls, hosts, primary, db }: RedisAddress): string {
  const scheme = `${tls ? 'rediss' : 'redis'}${kind === 'single' ? '' : `+${kind}`}`
  const list = hosts.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`).join(',')
  return `${scheme}://${list}${primary === null ? '' : `/${primary}`}${db === 0 ? '' : `/${db}`}`
}

/**
 * The address as written, with credentials replaced by `***`. An address that cannot be parsed is masked completely.
 */
export function maskRedisAddress(text: string): string {
  try {
    parseRedisAddress(text)
  } catch {
    return '***'
  }
  return text
    .trim()
    .replace(/:\/\/[^@/]*@/, '://***@')
    .replace(/(sentinel_(?:username|password)=)[^&]*/g, '$1***')
}

/** Whether the address contains a password. For an invalid address this is only a guess. */
export function holdsPassword(text: string): boolean {
  return /:\/\/[^@/]*@|sentinel_password=/.test(text)
}

/** Whether Redis can be reached only from this machine. Such a cluster needs no secret. */
export function isLoopback({ hosts }: RedisAddress): boolean {
  return hosts.every(({ host }) => host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host))
}

function hostOf(text: string, defaultPort: number): { host: string; port: number } {
  const [, six, name, digits] = /^(?:\[([0-9a-fA-F:.]+)\]|([\w.-]+))(?::(\d+))?$/.exec(text) ?? []
  const host = six ?? name
  if (host === undefined) throw wrong(msg('redisAddress.hostInvalid'))
  const port = digits === undefined ? defaultPort : Number(digits)
  if (port < 1 || port > 65_535) throw wrong(msg('redisAddress.portInvalid'))
  return { host, port }
}

/** Without a colon the text is a password, as in redis-cli. */
function credentials(text: string): [string, string] {
  const colon = text.indexOf(':')
  return colon < 0 ? ['', decoded(text)] : [decoded(text.slice(0, colon)), decoded(text.slice(colon + 1))]
}

function sentinelLogin(query: string, isSentinel: boolean): Map<string, string> {
  const pairs = query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair): [string, string] => {
      const [name = '', ...value] = pair.split('=')
      return [name, decoded(value.join('='))]
    })
  const areKnown = pairs.every(([name]) => name === 'sentinel_username' || name === 'sentinel_password')
  if (!areKnown || (pairs.length > 0 && !isSentinel)) throw wrong(msg('redisAddress.parametersUnknown'))
  return new Map(pairs)
}

function databaseOf(text: string): number {
  if (text === '') return 0
  if (!/^\d{1,4}$/.test(text)) throw wrong(msg('redisAddress.databaseInvalid'))
  return Number(text)
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw wrong(msg('redisAddress.percentInvalid'))
  }
}

function wrong(message: Text): AppError {
  return new AppError('bad-input', message, { hint: HINT })
}

/** A valid name of a namespace, which separates clusters that share one Redis. */
export const NAMESPACE: RegExp = /^[a-z0-9-]{1,32}$/
