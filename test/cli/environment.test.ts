import { writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { portOf } from '../support/closing.ts'
import { runCommand } from '../support/command.ts'

/** Variables as pipelines set them, and small files as Windows saves them. */

const folder = temporaryFolder()
const dataDir = join(folder.path, 'data')
const received: IncomingMessage[] = []
const server = createServer((request, response) => {
  received.push(request)
  response.end()
})
const url = `http://127.0.0.1:${await portOf(server)}/`
afterAll(() => {
  server.close()
  folder.remove()
})

async function sendOne(args: string[], env = {}) {
  const ended = await runCommand(['run', url, '-c', '1', '-n', '1', '-Q', ...args], { dataDir, env })
  return { ...ended, request: received.pop() }
}

test.each([
  ['false', false],
  ['0', false],
  ['Off', false],
  ['', false],
  ['true', true],
  ['1', true],
])('STAMPEDE_EXPLAIN=%s turns the switch on: %s', async (value, isOn) => {
  const { code, request } = await sendOne([], { STAMPEDE_EXPLAIN: value })
  expect([code, request === undefined]).toEqual([0, isOn])
})

test.each(['STAMPEDE_TARGET', 'STAMPEDE_RATE'])('an empty %s is refused, and nothing is sent', async (name) => {
  const { code, request } = await sendOne([], { [name]: '' })
  expect([code, request]).toEqual([2, undefined])
})

test('an empty secret is sent, with a warning', async () => {
  const { stderr, request } = await sendOne(['--user', 'key'], { STAMPEDE_AUTH_SECRET: '' })
  expect(request?.headers.authorization).toBe(`Basic ${btoa('key:')}`)
  expect(stderr).toContain('STAMPEDE_AUTH_SECRET is empty')
})

test.each(['utf8', 'utf16le'] as const)(
  'a password and a configuration with a byte order mark in %s are read',
  async (encoding) => {
    const [password, config] = [join(folder.path, 'password'), join(folder.path, 'config.yaml')]
    writeFileSync(password, '\ufeffsesame\r\n', encoding)
    writeFileSync(config, '\ufeffnodeName: desk\r\n', encoding)
    const { request, stdout } = await sendOne(['--user', 'ann', '--auth-secret-file', password, '--json'], {
      STAMPEDE_CONFIG: config,
    })
    expect(request?.headers.authorization).toBe(`Basic ${btoa('ann:sesame')}`)
    expect(JSON.parse(stdout).nodes).toMatchObject([{ name: 'desk' }])
  },
)
