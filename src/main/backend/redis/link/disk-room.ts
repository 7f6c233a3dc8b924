import { isLoopback, parseRedisAddress } from '../../../../shared/cluster/redis-address.ts'
import { AppError } from '../../../../shared/errors.ts'
import { bytes } from '../../../../shared/format.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import { serverFacts } from './connection.ts'
import { script } from './script.ts'
import { numberOf, type RedisSpace } from './space.ts'

/**
 * Redis does not tell how full its disk is, and refuses all writes once it is. So the worker beside it tells, and large
 * texts are stored only if they fit.
 */

/** The file of Redis grows to twice its data before it is rewritten, and the new one is written beside it. */
const COPIES = 3
/** A report counts for this long, ms. */
const KEPT_MS = 90_000

/** How much more of this machine's disk Redis needs for its present data, in bytes. 0 if it runs elsewhere. */
export async function diskNeeded(space: RedisSpace): Promise<number> {
  if (!isHere(space)) return 0
  const facts = await space.aside.ask(serverFacts).catch(() => null)
  return (COPIES - 1) * (facts?.usedBytes || 0)
}

/** Tells all nodes how much of this machine's disk is left for new data, if Redis runs here. */
export async function reportRoom(space: RedisSpace, roomBytes: number): Promise<void> {
  if (!isHere(space) || !Number.isFinite(roomBytes)) return
  await space.aside.ask((redis) => redis.set(`${space.prefix}disk`, Math.max(0, Math.floor(roomBytes)), 'PX', KEPT_MS))
}

/** Throws AppError `store-unavailable` if the disk of Redis is known to have no room for a text of this size. */
export async function takeRoom(space: RedisSpace, size: number): Promise<void> {
  const room = await space.run(takeDiskRoom, [COPIES * size])
  if (room === 'taken') return
  const message = msg('task.noRoomInRedis', { size: bytes(size), room: bytes(Math.floor(numberOf(room) / COPIES)) })
  throw new AppError('store-unavailable', message, { hint: msg('task.makeRoomInRedis') })
}

function isHere({ label }: RedisSpace): boolean {
  return isLoopback(parseRedisAddress(label))
}

/**
 * KEYS 1 prefix
 * ARGV 1 bytes
 * returns 'taken', or the room that is left
 */
const takeDiskRoom = script(
  'take-disk-room',
  `
local room = redis.call('GET', P .. 'disk')
if not room then return 'taken' end
local left = whole(room) - whole(ARGV[1])
if left < 0 then return room end
redis.call('SET', P .. 'disk', int(left), 'PX', math.max(1, redis.call('PTTL', P .. 'disk')))
return 'taken'
`,
)
