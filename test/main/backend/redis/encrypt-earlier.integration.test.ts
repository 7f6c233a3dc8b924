import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { expect, onTestFinished, test } from 'vitest'
import { openRedisBackend } from '../../../../src/main/backend/redis/backend.ts'
import { accessRules } from '../../../../src/main/backend/redis/link/access-rules.ts'
import { samplesOf } from '../../../released/samples.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { startRedis } from '../../../support/redis.ts'

const META = '{stampede:default}:meta'
const PATIENCE = { timeout: 30_000 }
/** In every task that is stored readably. */
const READABLE = '"request":{'

/** A Redis with the store of 0.5.0 in its append-only file, and the user of `cluster init`. */
async function upgradedRedis() {
  const folder = temporaryFolder()
  samplesOf('3575751').copySample('dump.rdb', join(folder.path, 'dump.rdb'))
  const server = await startRedis({ dir: folder.path, rdbcompression: 'no', 'auto-aof-rewrite-min-size': '4mb' })
  const admin = new Redis(server.port)
  onTestFinished(async () => {
    admin.disconnect()
    await server.stop()
    folder.remove()
  })
  await admin.del('{stampede:default}:master', '{stampede:default}:nodes')
  await admin.call('ACL', 'SETUSER', 'stampede', 'on', '>password', ...accessRules('default'))
  await admin.config('SET', 'appendonly', 'yes')
  await expect.poll(() => admin.info('persistence'), PATIENCE).toMatch(/aof_base_size:[1-9]/)
  const files = join(folder.path, 'appendonlydir')
  const written = (): string =>
    readdirSync(files)
      .map((name) => readFileSync(join(files, name), 'latin1'))
      .join('')
  const lead = async (fromJoinCode: boolean): Promise<void> => {
    const access = { address: server.url, username: 'stampede', password: 'password', namespace: 'default', secret: '' }
    const { cluster, link } = await openRedisBackend({ ...access, fromJoinCode }, { onNotice: () => undefined })
    try {
      await cluster.renew((await cluster.acquire('node', 0, 'token')).lease)
      await expect.poll(() => admin.hget(META, 'encrypted'), PATIENCE).toBe('1')
    } finally {
      await cluster.close()
      link.close()
    }
  }
  return { admin, written, lead }
}

test('a master removes readable tasks from the files of the Redis that Stampede has set up', async () => {
  const { admin, written, lead } = await upgradedRedis()
  expect(written().includes(READABLE)).toBe(true)
  await lead(true)
  await expect.poll(() => written().includes(READABLE), PATIENCE).toBe(false)
  expect(await admin.call('ACL', 'LOG')).toEqual([])
}, 60_000)

test('any other Redis gets no filler, but the next master with a join code finishes what one has begun', async () => {
  const { admin, written, lead } = await upgradedRedis()
  await lead(false)
  expect(written().includes('filler')).toBe(false)
  await admin.multi().hdel(META, 'encrypted').hset(META, 'readableFile', '1').del('{stampede:default}:master').exec()
  await lead(true)
  await expect.poll(() => written().includes(READABLE), PATIENCE).toBe(false)
}, 60_000)
