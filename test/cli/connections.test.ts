import net from 'node:net'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing, portOf } from '../support/closing.ts'
import { runCommand } from '../support/command.ts'

/** Runs the real command line against servers that close connections the way common servers do. */

const folder = temporaryFolder()
const options = { dataDir: folder.path }

afterAll(() => folder.remove())

const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'

describe.each([
  ['after each response', (socket: net.Socket) => socket.on('data', () => socket.end(OK))],
  [
    'when a second request arrives',
    (socket: net.Socket) => socket.once('data', () => socket.write(OK, () => socket.once('data', () => socket.end()))),
  ],
])('server that closes the connection %s without notice', (when, behave) => {
  const server = net.createServer((socket) => void behave(socket.on('error', () => {})))
  let url = ''
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  })
  afterAll(() => server.close())

  test('causes no failed request, and the summary counts the requests sent again', async () => {
    const summary = summaryOf(await runCommand(['run', url, '-c', '1', '-n', '20', '--json'], options))
    expect(summary.ledger).toMatchObject({ completed: 20, failed: 0 })
    const { sent, resent = 0 } = summary.requests
    expect(sent).toBe(20)
    if (when === 'after each response') return
    expect(resent).toBeGreaterThan(0)
    const shown = await runCommand(['run', url, '-c', '1', '-n', '20'], options)
    expect(shown.stdout).toMatch(/\d +sent again, because the server had closed the connection/)
  })

  test('causes no failed step', async () => {
    const task = join(folder.path, 'steps.yaml')
    writeFileSync(
      task,
      `schema: stampede.task/1\nname: steps\nload: { connections: 2, requests: 10 }\nsteps:\n  - { name: a, request: { url: '${url}' } }\n  - { name: b, request: { url: '${url}' } }\n`,
    )
    const summary = summaryOf(await runCommand(['run', task, '--json'], options))
    expect(summary.ledger).toMatchObject({ completed: 10, failed: 0 })
    expect(summary.requests.sent).toBe(20)
  })
})

describe.runIf(process.platform === 'linux')('with fewer file descriptors than virtual users', () => {
  test.each(['a URL', 'a script'])('%s ends as not trustworthy, and the verdict names the limit', async (kind) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => {}).on('data', () => setTimeout(() => socket.write(OK), 200))
    })
    const url = `http://127.0.0.1:${await portOf(closing(server))}/`
    const script = join(folder.path, 'users.js')
    writeFileSync(script, `import http from 'k6/http'\nexport default () => void http.get('${url}')`)
    const args = ['run', kind === 'a URL' ? url : script, '-c', '300', '-d', '2s', '-l', 'p95<9s', '--json']
    const env = { STAMPEDE_ALLOW_SATURATED: 'false' }
    const ended = await runCli(args, { ...options, env, launcher: ['prlimit', '--nofile=200'] })
    expect(ended.stderr).toContain('needs about 340 open files on this machine, but the limit is 200')
    expect(summaryOf(ended).reason).toContain('ran out of open files')
    expect(ended.code).toBe(98)
  })
})
