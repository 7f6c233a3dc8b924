import { setTimeout } from 'node:timers/promises'
import { script } from './link/script.ts'
import type { RedisSpace } from './link/space.ts'

const MIB = 1024 * 1024
/** Redis rewrites no smaller file by default. That of `cluster init` begins at 4 MB. */
const DEFAULT_MIN_BYTES = 64 * MIB
/** Redis looks at the size of its file this often, ms. */
const LOOK_EVERY_MS = 100
/** How often in a row a file may be found due for a rewrite that does not begin. */
const MOST_IDLE_LOOKS = 20

/**
 * Makes Redis rewrite its append-only file, which removes all former values from it. Resolves with false if this has not
 * happened, for example because automatic rewrites are switched off. Throws AppError if Redis fails.
 *
 * Redis does it by itself when the file has doubled, so this writes filler until then. `BGREWRITEAOF` is no right of the
 * cluster's user, and an upgrade of the package neither changes those rights nor restarts Redis.
 */
export async function rewriteFile(space: RedisSpace): Promise<boolean> {
  let file = await fileOf(space)
  if (!file.exists) return true
  // A rewrite that has begun earlier may keep former values.
  if (file.isRewriting) return false
  for (let idleLooks = 0; idleLooks < MOST_IDLE_LOOKS;) {
    const isDue = file.bytes > Math.max(DEFAULT_MIN_BYTES, 2 * file.baseBytes)
    if (!file.isRewriting && isDue) idleLooks++
    if (!file.isRewriting && !isDue) await space.run(writeFiller, [MIB])
    await setTimeout(LOOK_EVERY_MS, null, { ref: false })
    const before = file.bytes
    file = await fileOf(space)
    if (file.bytes < before) return true
  }
  return false
}

interface AppendOnlyFile {
  exists: boolean
  isRewriting: boolean
  bytes: number
  /** Its size after the last rewrite or start. */
  baseBytes: number
}

async function fileOf(space: RedisSpace): Promise<AppendOnlyFile> {
  const info = await space.ask((redis) => redis.info('persistence'))
  const field = (name: string): number => Number(new RegExp(`^aof_${name}:(\\d+)`, 'm').exec(info)?.[1] ?? 0)
  return {
    exists: field('enabled') === 1,
    isRewriting: field('rewrite_in_progress') === 1,
    bytes: field('current_size'),
    baseBytes: field('base_size'),
  }
}

/**
 * Lengthens the append-only file, and leaves the data as it is.
 *
 * KEYS 1 prefix
 * ARGV 1 bytes
 */
const writeFiller = script(
  'write-filler',
  `
redis.call('SET', P .. 'filler', string.rep(' ', tonumber(ARGV[1])))
redis.call('DEL', P .. 'filler')
`,
  'bulk',
)
