import { afterEach, beforeEach, expect, test } from 'vitest'
import { startHealthServer, type HealthServer } from '../../../../src/main/api/http/health-server.ts'

let reason: string | null
let fault: string | null
let server: HealthServer
beforeEach(async () => {
  reason = 'waiting for Redis'
  fault = null
  server = await startHealthServer({
    host: '127.0.0.1',
    port: 0,
    broken: () => fault,
    notReady: () => reason,
    metrics: async () => {
      if (reason !== null) throw new Error('not connected')
      return 'stampede_info 1\n'
    },
  })
})
afterEach(() => server.close())

async function ask(path: string, method = 'GET'): Promise<[status: number, text: string]> {
  const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method })
  return [response.status, await response.text()]
}

test('a process that waits for Redis is alive, but not ready', async () => {
  expect(await ask('/healthz')).toEqual([200, 'ok\n'])
  expect(await ask('/readyz')).toEqual([503, 'waiting for Redis\n'])
  expect(await ask('/metrics')).toEqual([503, 'the metrics cannot be read at the moment\n'])
  reason = null
  expect(await ask('/readyz')).toEqual([200, 'ready\n'])
  expect(await ask('/metrics?x=1')).toEqual([200, 'stampede_info 1\n'])
})

test('a process that needs a restart says why', async () => {
  fault = 'has stopped trying to connect to Redis'
  expect(await ask('/healthz')).toEqual([503, `${fault}\n`])
})

test('other addresses and methods are refused', async () => {
  expect((await ask('/api/task.list'))[0]).toBe(404)
  expect((await ask('/metrics', 'POST'))[0]).toBe(405)
  await expect(
    startHealthServer({ host: '127.0.0.1', port: server.port, notReady: () => null, metrics: async () => '' }),
  ).rejects.toMatchObject({ code: 'cannot-start', message: `Port ${server.port} on 127.0.0.1 is already in use.` })
})
