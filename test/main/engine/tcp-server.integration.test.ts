import { afterAll, describe, expect, it } from 'vitest'
import { tryOnce } from '../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { runTask } from '../../support/engine-run.ts'
import { startRedis } from '../../support/redis.ts'

/** Runs the engine over TCP against Redis, and compares the counts of both sides. */

/** The tests run at the same time, so their servers stop after the last one. */
const stops: (() => unknown)[] = []
afterAll(async () => void (await Promise.all(stops.map((stop) => stop()))))

async function redis() {
  const server = await startRedis()
  stops.push(() => server.stop())
  return { url: `tcp://127.0.0.1:${server.port}`, server }
}

describe.concurrent('TCP lane with Redis', () => {
  it('sends PING at the target rate and counts each reply', async () => {
    const { url, server } = await redis()
    const before = await pingCount(server.port)
    const counts = await runTask(url, {
      load: { rate: 500, duration: '2s' },
      request: { send: 'PING\r\n', expect: 'until "\\r\\n"' },
      checks: ['body == "+PONG\\r\\n"'],
    })
    expect(counts).toMatchObject({ lane: { lane: 'tcp' }, planned: 1000, completed: 1000, failed: 0, statuses: {} })
    expect((await pingCount(server.port)) - before).toBe(1000)
  })

  it('finds the end of a reply by length or by regular expression', async () => {
    const { url } = await redis()
    const load = { connections: 10, requests: 1000 }
    expect(
      await runTask(url, {
        load,
        request: { send: 'ECHO hello\r\n', expect: 'bytes 11' },
        checks: ['body contains "hello"'],
      }),
    ).toMatchObject({ completed: 1000, failed: 0, connections: 10 })
    expect(
      await runTask(url, {
        load,
        request: { send: 'ECHO hello\r\n', expect: 'matches "\\\\$5\\\\r\\\\nhello\\\\r\\\\n$"' },
      }),
    ).toMatchObject({ completed: 1000, failed: 0 })
  })

  it('fills variables into each command', async () => {
    const { url } = await redis()
    expect(
      await runTask(url, {
        load: { connections: 4, requests: 200 },
        request: { send: 'INCRBY total {{seq}}\r\n', expect: 'until "\\r\\n"' },
      }),
    ).toMatchObject({ completed: 200, failed: 0 })
    const total = await tryOnce(
      requireTaskSpec({
        load: { rate: 1, duration: '1s' },
        request: { url, send: 'GET total\r\n', expect: 'matches "\\\\d{5}"' },
      }),
    )
    expect(total.body).toContain('20100')
  })

  it('tries a command once', async () => {
    const { url } = await redis()
    const result = await tryOnce(
      requireTaskSpec({ load: { rate: 1, duration: '1s' }, request: { url, send: 'PING\r\n' } }),
    )
    expect(result).toMatchObject({
      lane: { lane: 'tcp' },
      ok: true,
      status: null,
      head: '',
      body: '+PONG\r\n',
      checks: [],
    })
  })
})

/** Returns how many PING commands Redis has counted. */
async function pingCount(port: number): Promise<number> {
  const result = await tryOnce(
    requireTaskSpec({
      load: { rate: 1, duration: '1s' },
      request: {
        url: `tcp://127.0.0.1:${port}`,
        send: 'INFO commandstats\r\n',
        expect: 'matches "cmdstat[^$]*\\\\r\\\\n$"',
      },
    }),
  )
  return Number(/cmdstat_ping:calls=(\d+)/.exec(result.body)?.[1] ?? 0)
}
