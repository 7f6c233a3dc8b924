import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const TOKEN = 'abc123def456ghi789'
const seen: string[] = []
let firstPollAt: number | undefined
const server = createServer(({ url }, response) => {
  seen.push(url!)
  if (url === '/broken') response.writeHead(500).end('the database\nis \u001b[2Jdown')
  else if (url === '/time')
    response.end(JSON.stringify({ ms: performance.now() - (firstPollAt ??= performance.now()) }))
  else response.end(JSON.stringify(url === '/login' ? { t: TOKEN, id: 7 } : { items: 3 }))
}).listen(0, '127.0.0.1')
new WebSocketServer({ server }).on('connection', (socket) => socket.on('message', () => socket.send('welcome')))
await once(server, 'listening')
const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
const folder = temporaryFolder()

beforeEach(() => void seen.splice(0))
afterAll(() => {
  server.close()
  folder.remove()
})

function tried(name: string, text: string, ...flags: string[]) {
  writeFileSync(join(folder.path, name), text)
  return runCommand(['try', join(folder.path, name), ...flags], { dataDir: folder.path })
}

const visit = (items: number) => `
load: { rate: 100, duration: 1h }
steps:
  - { name: create, once: setup, request: { url: ${base}/create } }
  - name: login
    request: { url: ${base}/login, method: POST, form: { pwd: hunter2-hunter2 } }
    extract: { t: $.t, id: $.id }
  - name: cart
    request: { url: "${base}/cart/{{step.id}}", headers: { authorization: "Bearer {{step.t}}" } }
    checks: ["$.items == ${items}"]
  - { name: delete, once: teardown, request: { url: ${base}/delete } }`

test('prints one iteration between setup and teardown, without secrets', async () => {
  const { code, stdout } = await tried('visit.yaml', visit(3))
  expect(seen).toEqual(['/create', '/login', '/cart/7', '/delete'])
  expect(stdout).toMatch(/Setup.*create.*Iteration.*id = 7.*> GET \S+cart\/7.*< \{"items":3\}.*✓ \$.items.*Teardown/s)
  expect(stdout).not.toMatch(/hunter2|abc123/)
  expect(code).toBe(0)
})

test('leaves out disabled steps and scenarios, and refuses to select such a scenario', async () => {
  const task = `
steps:
  - { name: create, once: setup, disabled: true, request: { url: ${base}/create } }
  - { name: cart, request: { url: ${base}/cart } }
scenarios:
  old: { load: { rate: 1, duration: 1s }, disabled: true }
  new: { load: { rate: 1, duration: 1s } }`
  expect([(await tried('disabled.yaml', task)).code, seen]).toEqual([0, ['/cart']])
  expect((await tried('disabled.yaml', task, '--scenario', 'old')).stderr).toContain('"old" is disabled')
})

test('fails with a check, and shows tokens on request', async () => {
  const { code, stdout } = await tried('visit.yaml', visit(4), '--show-tokens')
  expect(stdout).toContain('✕ $.items == 4 (found: 3)')
  expect(stdout).toContain(`Bearer ${TOKEN}`)
  expect(stdout).not.toContain('hunter2')
  expect(seen.at(-1)).toBe('/delete')
  expect(code).toBe(99)
})

test('tries each scenario of a script, with its checks, messages and errors', async () => {
  const { code, stdout } = await tried(
    'script.js',
    `import http from 'k6/http'
    import ws from 'k6/ws'
    import { check } from 'k6'
    const load = { executor: 'constant-vus', vus: 9, duration: '1h' }
    export const options = { scenarios: { buy: load, chat: { ...load, exec: 'chat' } } }
    export const setup = () => http.get('${base}/login').json('id')
    export default (id) => { check(http.get('${base}/cart/' + id), { full: (r) => r.json('items') === 3 }) }
    export function chat() {
      ws.connect('${base.replace('http', 'ws')}', (s) => { s.on('open', () => s.send('hello')); s.on('message', () => s.close()) })
      throw new Error('oops')
    }`,
  )
  expect(seen, stdout).toEqual(['/login', '/cart/7'])
  expect(stdout).toMatch(
    /Setup.*Iteration: buy.*< HTTP\/1.1 200 OK.*✓ full.*Iteration: chat.*> hello.*< welcome.*✕ .*oops/s,
  )
  expect(code).toBe(99)
})

test('keeps the pauses of a loop that waits, and fills the variables of checks', async () => {
  const poll = { name: 'poll', request: { url: `${base}/time` }, extract: { ms: '$.ms' }, thinkTime: '300ms' }
  const cart = { name: 'cart', request: { url: base }, checks: ['$.items > {{seq}}'] }
  const flow = [{ until: 'step.ms > 200', limit: 2, do: ['poll'] }, 'cart']
  const { code, stdout } = await tried('job.json', JSON.stringify({ steps: [poll, cart], flow }))
  expect(stdout).not.toContain('✕')
  expect(code).toBe(0)
})

test('refuses the flags of a load', async () => {
  const { code } = await runCommand(['try', base, '--workers', '2'], { dataDir: folder.path })
  expect({ code, seen }).toEqual({ code: 2, seen: [] })
})

test.each([['try'], ['run', '-c', '1', '-n', '2']])('%s shows a failing response', async (command, ...flags) => {
  const { stdout } = await runCommand([command, `${base}/broken`, ...flags], { dataDir: folder.path })
  expect(stdout).toMatch(/500 Internal Server Error.*the database.*down/s)
  expect(stdout).not.toContain('\u001b')
})
