import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { hashOf } from '../../../../../src/main/backend/large-texts.ts'
import { connectRedis } from '../../../../../src/main/backend/redis/link/connection.ts'
import { diskNeeded, reportRoom } from '../../../../../src/main/backend/redis/link/disk-room.ts'
import { Envelopes, Vault } from '../../../../../src/main/backend/redis/envelopes/envelopes.ts'
import { RedisLargeTexts } from '../../../../../src/main/backend/redis/store/large-texts.ts'
import { redisLogMailbox } from '../../../../../src/main/backend/redis/cluster/log-mailbox.ts'
import { RedisSpace } from '../../../../../src/main/backend/redis/link/space.ts'
import { documentedUser } from '../../../../support/documented-user.ts'
import { folderWith } from '../../../../support/script-project.ts'
import { waitForSlowRedis } from '../../../../support/redis-time.ts'
import { startRedis } from '../../../../support/redis.ts'

waitForSlowRedis()

async function redisWithFile() {
  const dir = folderWith({})
  const server = await startRedis({ dir, appendonly: 'yes', appendfsync: 'always' })
  const link = await connectRedis(await documentedUser(server))
  onTestFinished(() => (link.close(), server.stop()))
  const [space, vault] = [new RedisSpace(link, 'default'), new Vault(new Envelopes('s', 'default'), () => undefined)]
  const timesWritten = (text: string): number =>
    readdirSync(dir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
      .join()
      .split(text).length - 1
  return { space, vault, server, timesWritten }
}

/** Begins the content of an encrypted envelope. */
const ENCRYPTED = '{"data":"'

const taskWith = (mark: string) => ({ request: { url: 'http://shop/', headers: {}, body: mark.padEnd(1e6, 'x') } })

test('a large text is written once, however it is uploaded and fetched', async () => {
  const { space, vault, timesWritten } = await redisWithFile()
  const light = await new RedisLargeTexts(space, vault).keep(taskWith('monday'), 'task')
  const { request } = await new RedisLargeTexts(space, vault).whole(light)
  expect([hashOf(request.body!), timesWritten(ENCRYPTED)]).toEqual([hashOf(taskWith('monday').request.body), 1])
  expect(timesWritten('monday')).toBe(0)
})

test('two processes can store the same large text at once', async () => {
  const { space, vault } = await redisWithFile()
  const [light] = await Promise.all(
    ['a', 'b'].map((task) => new RedisLargeTexts(space, vault).keep(taskWith('monday'), task)),
  )
  const { request } = await new RedisLargeTexts(space, vault).whole(light)
  expect(hashOf(request.body)).toBe(hashOf(taskWith('monday').request.body))
})

test('a task is refused if a failover has lost the pieces of its text', async () => {
  const { space, vault, server } = await redisWithFile()
  const admin = await connectRedis({ address: server.url })
  onTestFinished(() => admin.close())
  const transfer = space.transfer.bind(space)
  space.transfer = async (upload) => {
    const pieces = await transfer(upload)
    await admin.commands.del(await admin.commands.keys('*:store:upload:*'))
    return pieces
  }
  await expect(new RedisLargeTexts(space, vault).keep(taskWith('monday'), 'task')).rejects.toThrow('has lost a part')
})

test('large texts are refused once they would fill the disk, and known ones are still accepted', async () => {
  const { space, vault, timesWritten } = await redisWithFile()
  expect(await diskNeeded(space)).toBeGreaterThan(1e6)
  await reportRoom(space, 5.5e6)
  const texts = new RedisLargeTexts(space, vault)
  await texts.keep(taskWith('monday'), 'task')
  await expect(texts.keep(taskWith('tuesday'), 'other')).rejects.toThrow(/has 1.33 MB, .* room for only 500 kB/)
  await texts.keep(taskWith('monday'), 'run')
  expect(timesWritten(ENCRYPTED)).toBe(1)
})

test('the lines of a request log are not appended to the file of Redis', async () => {
  const { space, vault, timesWritten } = await redisWithFile()
  const log = redisLogMailbox(space, vault).connect('run')
  onTestFinished(() => log.close())
  const take = () => log.take({ files: [], phase: 'open', isDiskSlow: false }, new Map(), 1e6)
  await take()
  const report = {
    nodeId: 'a',
    name: 'a',
    revision: 1,
    state: 'sending',
    pieces: 1,
    files: [],
    isHeldUp: false,
  } as const
  const sealing = vi.spyOn(vault, 'sealBytes')
  await log.send('a', report, [{ seq: 1, file: 0, bytes: Buffer.from('GET /users/ada') }])
  expect([
    (await take()).pieces.length,
    timesWritten('report:a') > 0,
    timesWritten(sealing.mock.results[0].value.toString('latin1')),
  ]).toEqual([1, true, 0])
})
