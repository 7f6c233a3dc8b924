import { Redis } from 'ioredis'
import { afterAll, describe, expect, test } from 'vitest'
import { startCli, type Started } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { startRedis } from '../support/redis.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const PASSWORD = 'hunter2-the-password'
const folder = temporaryFolder()
afterAll(() => folder.remove())

const staying: [name: string, args: string[]][] = [
  ['worker', ['worker']],
  ['sentinel', ['sentinel']],
  ['serve', ['serve', '--port', '0']],
]

let folders = 0
/** The tests run at the same time, so each process has its own data folder. */
const newDataDir = (): string => `${folder.path}/${++folders}`

function started(args: string[], env: NodeJS.ProcessEnv): Started {
  return startCli(args, { dataDir: newDataDir(), env: { STAMPEDE_SECRET: '', ...env } })
}

describe.concurrent('worker, sentinel and serve', () => {
  test.each(staying)('wait for Redis and print when the wait begins and ends: %s', async (_name, args) => {
    const silent = await holdRefusingPort()
    const { port } = silent
    const node = started(args, { STAMPEDE_REDIS_URL: `redis://:${PASSWORD}@127.0.0.1:${port}` })
    await node.waitForOutput(/Waiting for Redis\. Redis at redis:\/\/127\.0\.0\.1:\d+ refuses the connection\./)
    await silent.release()
    const redis = await startRedis({ port: String(port), requirepass: 'not yet the right one' })
    await node.waitForOutput(/refuses this user or password\./)
    const client = new Redis({ port, password: 'not yet the right one' })
    await client.config('SET', 'requirepass', PASSWORD)
    await node.waitForOutput(/ can be reached again after \d+s\./)
    await node.waitForOutput(/ joined redis:\/\/127\.0\.0\.1:\d+/)
    node.child.kill('SIGTERM')
    const { code, stdout, stderr } = await node.ended
    expect(code, stderr).toBe(0)
    expect(stdout + stderr).not.toContain(PASSWORD)
    client.disconnect()
    await redis.stop()
  })

  test.each(staying)('can be stopped while waiting: %s', async (_name, args) => {
    const silent = await holdRefusingPort()
    const node = started(args, { STAMPEDE_REDIS_URL: `redis://127.0.0.1:${silent.port}` })
    await node.waitForOutput(/Waiting for Redis\./)
    node.child.kill('SIGTERM')
    expect((await node.ended).code).toBe(0)
    await silent.release()
  })

  test.each(staying)('do not wait when the address is wrong: %s', async (_name, args) => {
    const redis = await startRedis()
    for (const [address, code] of [
      [`redis://:${PASSWORD}@127.0.0.1:port`, 2],
      [`redis://127.0.0.1:${PASSWORD}`, 2],
      [`${redis.url}/99`, 3],
    ] as const) {
      const ended = await runCommand(args, {
        dataDir: newDataDir(),
        env: { STAMPEDE_REDIS_URL: address, STAMPEDE_SECRET: '' },
      })
      expect(ended.code, ended.stderr).toBe(code)
      expect(ended.stdout + ended.stderr).not.toContain(PASSWORD)
    }
    await redis.stop()
  })

  test('wait again when Redis stops later', async () => {
    const redis = await startRedis()
    const node = started(['worker'], { STAMPEDE_REDIS_URL: redis.url })
    await node.waitForOutput(/ joined /)
    await redis.crash()
    await node.waitForOutput(/Waiting for Redis\. Redis at .* refuses the connection\./)
    await redis.restart()
    await node.waitForOutput(/ can be reached again after \d+s\./)
    node.child.kill('SIGTERM')
    expect((await node.ended).code).toBe(0)
    await redis.stop()
  })

  test('a cluster of two sentinels causes a warning', async () => {
    const redis = await startRedis()
    const sentinel = started(['sentinel', '--sentinels', '2'], { STAMPEDE_REDIS_URL: redis.url })
    await sentinel.waitForOutput(/warning: With two sentinels, both are needed/)
    await sentinel.waitForOutput(/joined \S+ as sentinel/)
    sentinel.child.kill('SIGTERM')
    expect((await sentinel.ended).code).toBe(0)
    await redis.stop()
  })
})
