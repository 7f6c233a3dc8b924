import { readFileSync } from 'node:fs'
import { connectRedis } from '../../src/main/backend/redis/link/connection.ts'
import type { RedisServer } from './redis.ts'

/** Returns the rules of the ACL line in docs/reference/redis.md, as arguments of `ACL SETUSER`. */
export function documentedRules(): string[] {
  const guide = readFileSync(new URL('../../docs/reference/redis.md', import.meta.url), 'utf8')
  const [, rules = ''] = /^ACL SETUSER stampede (.+)$/m.exec(guide) ?? []
  return rules.split(' ')
}

/**
 * Creates the user of docs/reference/redis.md on this server, and returns its connection settings.
 * @param namespaces pattern, for tests with several namespaces
 * @param options `without`: rules to leave out; `more`: rules that the guide adds for some servers
 */
export async function documentedUser(
  server: RedisServer,
  namespaces = 'default',
  { without = [], more = [] }: { without?: string[]; more?: string[] } = {},
): Promise<{ address: string; username: string; password: string }> {
  const admin = await connectRedis({ address: server.url })
  const rules = documentedRules()
    .filter((rule) => !without.includes(rule))
    .map((rule) => rule.replace('{stampede:default}', `{stampede:${namespaces}}`))
  try {
    await admin.commands.call('ACL', 'SETUSER', 'stampede', 'reset', ...rules, ...more)
  } finally {
    admin.close()
  }
  return { address: server.url, username: 'stampede', password: 'PASSWORD' }
}
