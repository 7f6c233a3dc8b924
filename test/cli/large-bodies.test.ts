import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { startRedis } from '../support/redis.ts'

const MB = 1_000_000
const body = randomBytes(3.5 * MB)
const sent = createHash('sha256').update(body).digest('hex')
const folder = temporaryFolder()
const file = join(folder.path, 'body.bin')
let target: Server
let args: string[]
/** Hashes of all bodies that the target received. */
let got: string[]

beforeAll(async () => {
  writeFileSync(file, body)
  target = createServer((request, response) => {
    const hash = createHash('sha256')
    request
      .on('data', (chunk: Buffer) => hash.update(chunk))
      .on('end', () => {
        got.push(hash.digest('hex'))
        response.end()
      })
  }).listen(0, '127.0.0.1')
  await once(target, 'listening')
  args = [
    'run',
    `http://127.0.0.1:${(target.address() as AddressInfo).port}/`,
    '-X',
    'POST',
    '--data-file',
    file,
    '-r',
    '4',
    '-d',
    '2s',
    '--json',
    '-Q',
  ]
})
beforeEach(() => {
  got = []
})
afterAll(() => {
  target.closeAllConnections()
  target.close()
  folder.remove()
})

function expectAllSent({ ledger, events }: Summary): void {
  expect([ledger.completed, ledger.failed, got]).toEqual([8, 0, Array.from({ length: 8 }, () => sent)])
  expect(events.filter(({ kind }) => kind === 'master-changed')).toEqual([])
}

test('a large body is stored once for all runs that send it, and appears in no list', async () => {
  const dataDir = join(folder.path, 'alone')
  const sizes: number[] = []
  for (let run = 0; run < 2; run++) {
    got = []
    expectAllSent(summaryOf(await runCommand(args, { dataDir })))
    sizes.push(readdirSync(dataDir).reduce((sum, name) => sum + statSync(join(dataDir, name)).size, 0))
  }
  expect(sizes[0]).toBeLessThan(6 * MB)
  expect(sizes[1]! - sizes[0]!).toBeLessThan(0.2 * MB)
  const list = await runCommand(['history', '--json'], { dataDir })
  expect(list.stdout.length).toBeLessThan(10_000)
  const [{ id }] = JSON.parse(list.stdout) as [{ id: string }]
  expect((await runCommand(['report', id.slice(-8), '--format', 'md'], { dataDir })).code).toBe(0)
})

test('a large body is stored once in Redis and sent by every node of a cluster', async () => {
  const redis = await startRedis()
  const env = { STAMPEDE_REDIS_URL: redis.url }
  const worker = startCli(['worker', '--name', 'w1'], { dataDir: join(folder.path, 'w1'), env })
  await worker.waitForOutput(/joined/)
  const summary = summaryOf(await runCommand([...args, '--workers', '1'], { dataDir: join(folder.path, 'desk'), env }))
  expectAllSent(summary)
  expect(summary.nodes.map(({ completed }) => completed > 0)).toEqual([true, true])
  const client = new Redis(redis.port)
  const sizes = await Promise.all(
    (await client.keys('*')).map(async (key) => [key, Number(await client.call('MEMORY', 'USAGE', key))] as const),
  )
  const kept = []
  // Its copy in pieces expires a few seconds after the workers have read it.
  for (const [key, size] of sizes) if (size > MB && (await client.pttl(key)) === -1) kept.push(key)
  expect(kept).toEqual([expect.stringContaining(':store:text:')])
  client.disconnect()
  worker.child.kill('SIGINT')
  await worker.ended
  await redis.stop()
})
