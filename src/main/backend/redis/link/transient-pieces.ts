import type { RedisClient } from './clients.ts'
import { script } from './script.ts'
import type { RedisSpace } from './space.ts'

/**
 * Adds pieces to a hash that lives for a short time, without appending them to the file of Redis.
 * @param key without the prefix.
 */
export async function putTransient(
  space: RedisSpace,
  redis: RedisClient,
  key: string,
  pieces: ReadonlyMap<string, Buffer>,
  keptMs: number,
): Promise<void> {
  await space.runForBytes(redis, putPieces, [key, keptMs, ...[...pieces].flat()])
}

/**
 * KEYS 1 prefix
 * ARGV 1 key · 2 how long it is kept, ms · (name, piece)…
 */
const putPieces = script(
  'put-pieces',
  `
for i = 3, #ARGV, 2 do transient('HSET', P .. ARGV[1], ARGV[i], ARGV[i + 1]) end
redis.call('PEXPIRE', P .. ARGV[1], ARGV[2])
return 'done'
`,
  'bulk',
)
