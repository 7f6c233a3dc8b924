import { readFileSync, writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'
import { temporaryFolder } from '../../../support/folder.ts'

/** Single requests over WebSocket and TCP. */

const folder = temporaryFolder()
afterAll(() => folder.remove())

const TOKEN = 'tok-4f9a1c77e2'

function execute(command: string, task: object, ...flags: string[]): ReturnType<typeof runCommand> {
  writeFileSync(join(folder.path, 'task.yaml'), JSON.stringify({ load: { users: 1, iterations: 2 }, ...task }))
  const options = { dataDir: join(folder.path, 'data'), cwd: folder.path }
  return runCommand([command, 'task.yaml', '-e', `T=${TOKEN}`, ...flags], options)
}

test('a WebSocket is opened with values that never change, and no output shows the secret', async () => {
  const opened: unknown[] = []
  const server = closing(createHttpServer())
  new WebSocketServer({ server }).on('connection', (socket, { url, headers }) => {
    opened.push([url, headers['x-a']])
    socket.on('message', (text: Buffer) => socket.send(`${text.toString()} at ${url}`))
  })
  const url = `ws://127.0.0.1:${await portOf(server)}/{{vars.room}}?t={{env.T}}`
  const task = {
    vars: { room: 'lobby' },
    request: { url, headers: { 'x-a': '{{env.T}}' }, send: 'hello {{seq}}' },
    checks: ['body contains nothing'],
  }
  const tried = await execute('try', task)
  expect(tried.stdout).toMatch(/> GET ws:.*\/lobby\?t=•••\n.*> hello \d+\n/s)
  const files = ['result.json', 'report.html']
  const ran = await execute('run', task, '--allow-saturated', ...files.flatMap((name) => ['-o', name]))
  expect(opened).toEqual(Array.from({ length: 2 }, () => [`/lobby?t=${TOKEN}`, TOKEN]))
  const written = files.map((name) => readFileSync(join(folder.path, name), 'utf8'))
  expect(JSON.stringify([tried, ran, written]).includes(TOKEN)).toBe(false)
})

test.each([
  ['PING\r\n', 'PING'],
  ['AUTH {{env.T}}\r\n', 'AUTH •••'],
])('a try over TCP shows no method, and the message %j', async (send, shown) => {
  const server = closing(
    createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write('+OK\r\n'))),
  )
  const url = `tcp://127.0.0.1:${await portOf(server)}`
  const { stdout } = await execute('try', { request: { url, send } })
  expect(stdout).toContain(`✓ ${url} `)
  expect(stdout).toContain(`  > ${url}\n  >\n  > ${shown}\n`)
})
