import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { listen } from '../../../src/main/api/http/listen.ts'
import { bottleneckTask } from '../../../src/main/demo/bottleneck-task.ts'
import { createDemoServer } from '../../../src/main/demo/server.ts'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

test('the demo target answers every step of the bottleneck task, and its monitor counts them', async () => {
  const server = createDemoServer()
  await listen(server, { host: '127.0.0.1', port: 0 })
  onTestFinished(() => server.close().closeAllConnections())
  const parsed = parseTaskSpec(bottleneckTask(`http://127.0.0.1:${(server.address() as AddressInfo).port}/demo`))
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  const { steps = [], monitors = [] } = parsed.value
  for (const { request } of steps) {
    const { status, headers } = await fetch(request.url, { method: request.method })
    expect([status, headers.get('server-timing')]).toEqual([200, expect.stringContaining('total;dur=')])
  }
  expect(await (await fetch(monitors[0]!.url)).text()).toContain('http_server_requests_seconds_count 3\n')
})
