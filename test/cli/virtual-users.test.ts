import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { ClusterProcesses } from '../support/cluster.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

/** Holds all responses until `count` requests are waiting at the same time. */
async function startGatheringServer(count: number) {
  const waiting = new Set<ServerResponse>()
  const seen = { most: 0, requests: 0 }
  let isOpen = false
  const server = createServer((_, response) => {
    waiting.add(response)
    seen.requests++
    seen.most = Math.max(seen.most, waiting.size)
    isOpen ||= waiting.size === count
    if (isOpen) for (const each of waiting) each.end('ok', () => waiting.delete(each))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, seen, server }
}

test('the example of virtual users over time in docs/reference/tasks.md reaches exactly its number of users', async () => {
  const docs = readFileSync(new URL('../../docs/reference/tasks.md', import.meta.url), 'utf8')
  const [, load = ''] = /^(load: .*50users.*\})/m.exec(docs) ?? []
  const { url, seen, server } = await startGatheringServer(50)
  const task = join(folder.path, 'users.yaml')
  // Shortens each minute to 300 ms.
  const short = load.replace(/(\d)m:/g, (_, minutes: string) => `${Number(minutes) * 300}ms:`)
  writeFileSync(task, `${short}\nrequest: { url: '${url}' }\n`)
  const summary = summaryOf(await runCommand(['run', task, '--threads', '2', '--json'], { dataDir: folder.path }))
  server.close()
  expect(seen.most).toBe(50)
  expect(summary.ledger).toMatchObject({ failed: 0, dropped: 0, completed: seen.requests })
})

test('several nodes together reach exactly the planned number of users', async () => {
  const cluster = await ClusterProcesses.start()
  const { url, seen, server } = await startGatheringServer(30)
  try {
    await Promise.all([cluster.worker('w1'), cluster.worker('w2')])
    const ended = await runCli(
      ['run', url, '-s', '1s:30users', '-s', '3s:30users', '-s', '1s:0users', '--workers', '2', '--json'],
      { dataDir: folder.path, env: { STAMPEDE_REDIS_URL: cluster.redis.url, STAMPEDE_NAMESPACE: cluster.namespace } },
    )
    const { ledger, nodes } = summaryOf(ended)
    expect(seen.most).toBe(30)
    expect(ledger).toMatchObject({ failed: 0, dropped: 0, lost: 0, completed: seen.requests })
    expect(nodes).toHaveLength(3)
    expect(nodes.every(({ started }) => started > 0)).toBe(true)
  } finally {
    server.close()
    await cluster.stop()
  }
})

test('--stage with users replaces the load of a task file', async () => {
  const { url, seen, server } = await startGatheringServer(3)
  const task = join(folder.path, 'replaced.yaml')
  writeFileSync(task, `load: { connections: 7, duration: 1h }\nrequest: { url: '${url}' }\n`)
  const args = ['run', task, '-s', '0s:3users', '-s', '1s:3users', '--json']
  const summary = summaryOf(await runCommand(args, { dataDir: folder.path }))
  server.close()
  expect(seen.most).toBe(3)
  expect(summary.ledger).toMatchObject({ failed: 0, completed: seen.requests })
})
