import { createHash } from 'node:crypto'
import type { JoinCode } from '../../shared/cluster/join-code.ts'
import { accessRules } from '../backend/redis/link/access-rules.ts'
import type { HostFile } from './machine.ts'

/** Only the first host has this folder. */
export const REDIS_FOLDER = '/etc/stampede/redis'
export const REDIS_FILES = {
  /** The code for other machines. It marks a first host, so it is removed last. */
  code: `${REDIS_FOLDER}/join-code`,
  /** Exists while the code is being replaced. */
  nextCode: `${REDIS_FOLDER}/next-join-code`,
  /** Whether the IP address in the code is this machine's own, see `code-address.ts`. */
  address: `${REDIS_FOLDER}/address`,
  settings: `${REDIS_FOLDER}/redis.conf`,
  users: `${REDIS_FOLDER}/users.acl`,
  certificate: `${REDIS_FOLDER}/certificate.pem`,
  key: `${REDIS_FOLDER}/key.pem`,
}

const MIB = 1024 * 1024
/** Without it, the file of even an idle Redis grows to 64 MB. Release 0.4.0 has not written it. */
const SMALL_FILE = 'auto-aof-rewrite-min-size 4mb'
const PORT_LINE = /^tls-port (\d+)$/m

/**
 * The configuration of the cluster's Redis. Its unit adds the paths.
 * @param former the present text. It may have been edited, so only its port changes, and {@link SMALL_FILE} is added.
 */
export function redisSettingsFile(port: number, memoryBytes: number, former: string | null): HostFile {
  // Redis needs up to twice as much while it rewrites its file, and the worker needs the rest.
  const mib = Math.min(4096, Math.max(128, Math.floor(memoryBytes / 4 / MIB)))
  const fresh = `# The Redis of a Stampede cluster. After a change: systemctl restart stampede-redis
port 0
tls-port ${port}
tls-auth-clients no
bind * -::*
maxmemory ${mib}mb
maxmemory-policy noeviction
appendonly yes
appendfsync everysec
${SMALL_FILE}
save ""
maxclients 10000
timeout 0
tcp-keepalive 60
`
  const line = `tls-port ${port}`
  const kept = former === null || PORT_LINE.test(former) ? former?.replace(PORT_LINE, line) : `${former}\n${line}\n`
  const lacksLimit = kept !== undefined && !/^[ \t]*auto-aof-rewrite-min-size\s/im.test(kept)
  const text = lacksLimit ? `${kept.trimEnd()}\n${SMALL_FILE}\n` : (kept ?? fresh)
  const limit = /^maxmemory (\S+)/m.exec(text)?.[1] ?? '0'
  return { path: REDIS_FILES.settings, text, purpose: `TLS on port ${port}, maxmemory ${limit}` }
}

export function portInSettings(text: string | null): number | null {
  const digits = PORT_LINE.exec(text ?? '')?.[1]
  return digits === undefined ? null : Number(digits)
}

/** The addresses of the last `bind`, which the administrator may have edited; null if Redis listens on all. */
export function boundAddresses(text: string | null): string[] | null {
  const line = Array.from((text ?? '').matchAll(/^[ \t]*bind[ \t]+(.+)$/gim)).at(-1)?.[1] ?? '*'
  const addresses = line.match(/[^\s"']+/g)?.map((word) => word.replace(/^-/, '')) ?? ['*']
  return addresses.includes('*') || addresses.includes('0.0.0.0') ? null : addresses
}

/** The only user of Redis. @param rules by default those that a node needs. */
export function redisUsersFile(
  { username, password, namespace }: Pick<JoinCode, 'username' | 'password' | 'namespace'>,
  rules: readonly string[] = accessRules(namespace),
): HostFile {
  const hash = createHash('sha256').update(password).digest('hex')
  // Nobody can log in as `default`. But Redis replays its file with the rights of that user, and without them it
  // silently drops all that scripts have written (valkey-io/valkey#3983).
  const text = `user default off ~* &* +@all\nuser ${username} on #${hash} ${rules.join(' ')}\n`
  return { path: REDIS_FILES.users, text, purpose: 'one user, with a random password' }
}
