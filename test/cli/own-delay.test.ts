import { writeFileSync } from 'node:fs'
import { createSecureServer } from 'node:http2'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { certificates } from '../support/certificates.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { closing, portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'

/** Requests are sent late because the target is slow with its handshakes, or because the generator is blocked. */

const folder = temporaryFolder()
afterAll(() => folder.remove())

const SLOW_MS = 400
const LOAD = { users: 8, ramp: '3s', duration: '4s' }

async function serverWithHandshake(ms: number): Promise<string> {
  const secure = createSecureServer({ ...certificates().good, allowHTTP1: true }, (_, response) => response.end('ok'))
  const slow = createServer({ pauseOnConnect: true }, (socket) => {
    socket.on('error', () => {})
    void sleep(ms, null, { ref: false }).then(() => socket.destroyed || secure.emit('connection', socket))
  })
  return `https://127.0.0.1:${await portOf(closing(slow))}/`
}

async function run(name: string, content: string): Promise<Summary> {
  const file = join(folder.path, name)
  writeFileSync(file, content)
  return summaryOf(await runCli(['run', file, '--insecure', '--threads', '2', '--json'], { dataDir: folder.path }))
}

function taskOf(url: string, step: object, transport = {}): string {
  return JSON.stringify({ load: LOAD, transport, steps: [{ request: { url }, thinkTime: '500ms', ...step }] })
}

test.each<[string, string, (url: string) => string]>([
  ['a task over HTTP/1.1', 'task.json', (url) => taskOf(url, {}, { protocol: 'http1' })],
  ['a task with code', 'code.json', (url) => taskOf(url, { after: `pm.test('ok', () => {})` })],
  [
    'a script',
    'script.js',
    (url) => `import http from 'k6/http'
      import { sleep } from 'k6'
      export const options = { stages: [{ duration: '3s', target: 8 }, { duration: '1s', target: 8 }] }
      export default function () { http.get('${url}'); sleep(0.5) }`,
  ],
])('a slow handshake is schedule lag, but not the own delay of %s', async (_, name, contentOf) => {
  const { scheduleLag, points } = await run(name, contentOf(await serverWithHandshake(SLOW_MS)))
  expect(scheduleLag.max).toBeGreaterThan(0.9 * SLOW_MS)
  const connecting = points.filter(({ connectMs = 0, lagP99 }) => Math.min(connectMs, lagP99 ?? 0) > 0.9 * SLOW_MS)
  // A busy machine makes the generator late in some seconds.
  expect(Math.min(...connecting.map(({ ownLagMs, lagP99 }) => ownLagMs! / lagP99!))).toBeLessThan(0.5)
})

test('a blocked generator is reported', async () => {
  const after = `for (const until = Date.now() + ${SLOW_MS}; Date.now() < until; );`
  const { points, health } = await run('blocked.json', taskOf(await serverWithHandshake(0), { after }))
  expect(Math.max(...points.map(({ ownLagMs }) => ownLagMs!))).toBeGreaterThan(SLOW_MS / 2)
  expect(health.problems).not.toEqual([])
})
