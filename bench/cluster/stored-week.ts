import { connectRedis, serverFacts } from '../../src/main/backend/redis/link/connection.ts'
import { openRedisTaskStore } from '../../src/main/backend/redis/store/task-store.ts'
import { openRunOf } from '../../test/contract/fixtures.ts'
import { measuredPoints, repeated } from '../../test/support/measured-points.ts'
import { startRedis } from '../../test/support/redis.ts'
import type { Promised } from './promise.ts'

const WEEK = 7 * 24 * 3600
const SECONDS = 6 * 3600
/** The points of one compressed block. */
const AT_ONCE = 300

/**
 * Stores the points of six hours in a Redis with the limit of deploy/compose.yaml, and reads them all. To save time, the
 * rest of the week is filled with copies of their compressed blocks.
 */
export async function storedWeek(): Promise<Promised[]> {
  // More than a compressed block has, so repeating them does not make blocks smaller.
  const points = measuredPoints(401, 50)
  const server = await startRedis({ maxmemory: '1gb', 'maxmemory-policy': 'noeviction' })
  const link = await connectRedis({ address: server.url })
  try {
    const store = openRedisTaskStore(link, { namespace: 'week', secret: '' })
    await store.openRun(openRunOf('run', 'task'))
    for (let from = 0; from < SECONDS; from += AT_ONCE)
      await store.appendPoints('run', repeated(points, from, AT_ONCE), [])
    const key = '{stampede:week}:store:run:run'
    const blocks = Number(await link.commands.hget(key, 'blocks'))
    for (let copy = 0; copy < (WEEK - SECONDS) / AT_ONCE; copy++)
      await link.commands.hset(
        key,
        `block:${blocks + copy}`,
        (await link.commands.hgetBuffer(key, `block:${copy % blocks}`))!,
      )
    const { usedBytes } = await serverFacts(link.commands)
    let [wrong, plainBytes] = [0, 0]
    for (let from = 0; from < SECONDS; from += AT_ONCE) {
      const written = JSON.stringify(repeated(points, from, AT_ONCE))
      plainBytes += written.length
      if ((await store.writtenPoints('run', { afterMs: from * 1000, limit: AT_ONCE })) !== written) wrong += AT_ONCE
    }
    return [
      {
        what: 'points of a week with 50 steps (six hours and copies of them): memory of Redis',
        unit: 'MB',
        // The limit of that Redis.
        bound: 1024,
        values: [usedBytes / 2 ** 20],
      },
      { what: 'the same: as JSON', unit: 'MB', bound: null, values: [(plainBytes * (WEEK / SECONDS)) / 2 ** 20] },
      { what: 'the same: not read as they were written', unit: 'points', bound: 0, values: [wrong] },
    ]
  } finally {
    link.close()
    await server.stop()
  }
}
