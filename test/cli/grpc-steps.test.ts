import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { summaryOf } from '../support/cli.ts'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'
import { grpcServer, SHOP_PROTO } from '../support/grpc-server.ts'

/** Task files with gRPC steps, against a server of grpc-js. */

const folder = temporaryFolder()
const options = { dataDir: folder.path }
copyFileSync(SHOP_PROTO, join(folder.path, 'shop.proto'))
afterAll(() => folder.remove())

function file(name: string, text: string): string {
  writeFileSync(join(folder.path, name), text)
  return join(folder.path, name)
}

/** Longer than the part of a server's text that errors show. */
const TOKEN = `token-of-the-user${'x'.repeat(300)}`

async function afterLogin(url: string, message = '{ sku: tea }'): Promise<string> {
  const site = await serve(JSON.stringify({ token: TOKEN }))
  return `load: { users: 2, iterations: 10 }
auth: { type: bearer, token: '{{step.token}}' }
steps:
  - { name: login, once: user, request: { url: '${site.url}' }, extract: { token: $.token } }
  - { name: call, request: { url: '${url}', proto: shop.proto, message: ${message} } }
`
}

test('a call follows a login', async () => {
  const server = await grpcServer({ lets: (metadata) => metadata.get('authorization')[0] === `Bearer ${TOKEN}` })
  const task = file('login.yaml', await afterLogin(`${server.url}Add`))
  const ended = await runCommand(['run', task, '--json'], options)
  expect(summaryOf(ended).ledger).toMatchObject({ completed: 10, failed: 0 })
  expect(server.calls).toEqual({ Add: 10 })
  const tried = await runCommand(['try', task], options)
  expect(tried.stdout).toMatch(/call {2}gRPC 0 OK[^]*> POST grpc:[^]*> \{"sku":"tea"\}[^]*< \{"id":"11"/)
  expect(tried.stdout).not.toContain(TOKEN)
  expect((await runCommand(['run', task, '--explain'], options)).stdout).toMatch(/descriptor: \(\d+ characters\)/)
})

test('the errors and the request log have the gRPC status, but not the token', async () => {
  const server = await grpcServer()
  const task = file('fail.yaml', await afterLogin(`${server.url}Fail`, "{ count: 5, sku: 'no {{step.token}}' }"))
  const log = join(folder.path, 'requests.jsonl')
  const ended = await runCommand(['run', task, '--json', '--request-log', log], options)
  expect(summaryOf(ended).errors).toMatchObject([{ count: 10, message: expect.stringContaining('grpc 5 NOT_FOUND') }])
  const lines = readFileSync(log, 'utf8')
  expect(lines.split('\n').filter((line) => line.includes(`"${server.url}Fail"`))).toHaveLength(10)
  const tried = await runCommand(['try', task], options)
  expect(ended.stdout + ended.stderr + lines + tried.stdout).not.toContain(TOKEN.slice(0, 17))
})

test('a wrong field is named with its step, and nothing is sent', async () => {
  const server = await grpcServer()
  const task = file('wrong.yaml', await afterLogin(`${server.url}Add`, "{ skew: '{{step.token}}' }"))
  const { code, stderr } = await runCommand(['run', task], options)
  expect([code, stderr]).toEqual([2, expect.stringMatching(/steps\[1\]\.request\.message: .*no field "skew"/)])
  expect(server.calls).toEqual({})
})

test('scenarios with a setup, a teardown, code and reflection call the server of --target', async () => {
  const server = await grpcServer({ reflection: true })
  const url = 'grpc://shop.test:50051/shop.v1.Cart/'
  const task = file(
    'scenarios.yaml',
    `scenarios:
  plain:
    load: { users: 2, iterations: 4 }
    steps:
      - { once: setup, request: { url: ${url}Add, proto: shop.proto }, extract: { id: $.id } }
      - { request: { url: ${url}Watch, proto: shop.proto, message: { count: '{{step.id}}' } } }
      - { once: teardown, request: { url: ${url}Wait } }
  coded:
    load: { users: 2, iterations: 6 }
    steps:
      - request: { url: ${url}Add }
        before: pm.request.body.raw = '{"sku":"of code"}'
        after: pm.test('echo', () => pm.response.json().item.sku === 'of code')
`,
  )
  const target = `http://127.0.0.1:${server.port}`
  const ended = await runCommand(['run', task, '--target', target, '--json'], options)
  expect(ended.code, ended.stderr).toBe(0)
  expect(summaryOf(ended).ledger).toMatchObject({ completed: 10, failed: 0 })
  expect([server.calls, server.written]).toEqual([{ Add: 7, Watch: 4, Wait: 1 }, 4])
})
