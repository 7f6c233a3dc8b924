import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import type { RunFlags } from '../../../src/main/task-files/sources/run-flags.ts'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { reachedHosts } from '../../../src/shared/task/running/route.ts'
import { withServers } from '../../../src/shared/environments/apply-environment.ts'
import { unreadScriptTask } from '../../../src/shared/task/schema/unread-script.ts'

const folder = mkdtempSync(join(tmpdir(), 'stampede-target-'))
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => void vi.unstubAllEnvs())

function file(name: string, content: unknown): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content))
  return join(folder, name)
}

/** The URLs of all requests when the task is sent to a target. */
async function moved(urls: string[], target: string | undefined, more: object = {}) {
  const sent = urls.length === 1 ? { request: { url: urls[0] } } : { steps: urls.map((url) => ({ request: { url } })) }
  const task = file('task.json', { schema: 'stampede.task/1', ...sent, ...more })
  const flags = { keepalive: true, color: false, ...(target === undefined ? {} : { target }) } as RunFlags
  const { spec, warnings } = await prepareTarget(task, flags, { process: new URL('file:///none') })
  return { spec, warnings, urls: spec.steps?.map(({ request }) => request.url) ?? [spec.request.url] }
}

const SHOP = 'https://shop.example/orders/{{seq}}?page=2'

describe('--target', () => {
  it.each([
    ['http://127.0.0.1:8081', 'http://127.0.0.1:8081/orders/{{seq}}?page=2'],
    ['127.0.0.1:8081', 'http://127.0.0.1:8081/orders/{{seq}}?page=2'],
    ['https://previews.example/pr-12/', 'https://previews.example/pr-12/orders/{{seq}}?page=2'],
    ['http://[::1]:8081', 'http://[::1]:8081/orders/{{seq}}?page=2'],
  ])('%s replaces scheme, host and port, and precedes the path', async (target, url) => {
    expect((await moved([SHOP], target)).urls).toEqual([url])
  })

  it('moves the requests for the main host of the task, and reports which hosts are not moved', async () => {
    const { urls, warnings, spec } = await moved(
      ['https://login.example/token', SHOP, 'https://SHOP.example:443/pay', 'https://shop.example:9000/admin'],
      'http://127.0.0.1:8081',
    )
    expect(urls).toEqual([
      'https://login.example/token',
      'http://127.0.0.1:8081/orders/{{seq}}?page=2',
      'http://127.0.0.1:8081/pay',
      'https://127.0.0.1:9000/admin',
    ])
    expect(warnings).toMatchObject([
      { message: 'Requests stay on https://login.example, which --target does not mention.', changesResult: true },
    ])
    // A list of allowed hosts is checked against the new host, not the original one.
    expect(reachedHosts(spec).map(({ host }) => host)).toEqual(['login.example', '127.0.0.1'])
  })

  it('moves the server of the iterations, however many requests the login has', async () => {
    const login = { once: 'user', request: { url: 'https://login.example/' } }
    const steps = [login, login, { request: { url: 'https://shop.example/' } }]
    const { urls, warnings } = await moved([], 'http://127.0.0.1:81', { steps })
    expect(urls).toEqual([login.request.url, login.request.url, 'http://127.0.0.1:81/'])
    expect(warnings.map(({ changesResult }) => changesResult)).toEqual([undefined])
  })

  it('keeps the protocol of WebSocket, gRPC and TCP addresses, with TLS as in the target', async () => {
    for (const [url, target, expected] of [
      ['wss://shop.example/chat', 'http://127.0.0.1:81', 'ws://127.0.0.1:81/chat'],
      ['grpc://shop.example:50051/shop.v1.Cart/Add', 'https://a.example', 'grpcs://a.example:443/shop.v1.Cart/Add'],
      ['tls://shop.example:7000', 'http://127.0.0.1:7001', 'tcp://127.0.0.1:7001'],
    ] as const)
      expect((await moved([url], target)).urls).toEqual([expected])
    await expect(
      moved(['grpc://shop.example:50051/shop.v1.Cart/Add'], 'https://a.example/pr-12'),
    ).rejects.toMatchObject({ problems: [{ path: '--target' }] })
  })

  it('moves scenarios, the token of OAuth 2.0, and headers that name the server', async () => {
    const request = { url: SHOP, headers: { origin: 'https://shop.example', referer: 'https://shop.example/cart' } }
    const load = { connections: 1, requests: 1 }
    const { spec } = await moved([], 'http://127.0.0.1:81/pr', {
      steps: undefined,
      scenarios: { buy: { load, request }, look: { load, request: { url: 'https://shop.example/' } } },
      auth: { type: 'oauth2', tokenUrl: 'https://shop.example/token', clientId: 'a', clientSecret: 'b' },
    })
    expect(spec.scenarios?.['buy']?.request).toMatchObject({
      url: 'http://127.0.0.1:81/pr/orders/{{seq}}?page=2',
      headers: { origin: 'http://127.0.0.1:81', referer: 'http://127.0.0.1:81/pr/cart' },
    })
    expect(spec.scenarios?.['look']?.request?.url).toBe('http://127.0.0.1:81/pr/')
    expect(spec.auth).toMatchObject({ tokenUrl: 'http://127.0.0.1:81/pr/token' })
  })

  it('is refused if it is not a server URL, or if it is not clear which requests to move', async () => {
    for (const target of ['ftp://x.example', 'http://a:b@x.example', 'http://x.example/?a=1', ''])
      await expect(moved([SHOP], target)).rejects.toMatchObject({ code: 'bad-input', message: /^--target: / })
    await expect(moved([SHOP, 'https://login.example/'], 'http://127.0.0.1:81')).rejects.toMatchObject({
      message: 'It is not clear which server --target should replace: shop.example, login.example.',
    })
  })
})

describe('{{env.TARGET}} in the host', () => {
  const urls = ['{{env.TARGET}}/orders', 'https://shop.example/', 'https://shop.example/cart']

  it('is the value of --target, and then only these requests are moved', async () => {
    vi.stubEnv('TARGET', 'http://127.0.0.1:1')
    const { urls: sent, warnings } = await moved(urls, 'http://127.0.0.1:81/')
    expect(sent).toEqual(['http://127.0.0.1:81/orders', ...urls.slice(1)])
    expect(warnings).toMatchObject([{ message: expect.stringContaining('stay on https://shop.example,') }])
  })

  it('is a value of the environment or of the task; without one the task is refused', async () => {
    vi.stubEnv('TARGET', 'http://127.0.0.1:1')
    expect((await moved(urls, undefined)).urls[0]).toBe('http://127.0.0.1:1/orders')
    expect((await moved(urls, undefined, { env: { TARGET: 'http://127.0.0.1:2' } })).urls[0]).toBe(
      'http://127.0.0.1:2/orders',
    )
    expect((await moved(['http://{{vars.host}}:81/'], undefined, { vars: { host: 'localhost' } })).urls).toEqual([
      'http://localhost:81/',
    ])
    vi.stubEnv('TARGET', undefined)
    await expect(moved(urls, undefined)).rejects.toMatchObject({ problems: [{ path: 'steps[0].request.url' }] })
  })
})

describe('--target of a script', () => {
  const environment = { name: '', target: 'http://127.0.0.1:81', hasTargetFlag: true }
  const move = (text: string, env = {}, variables = {}) =>
    withServers(unreadScriptTask({ file: 'a.js', modules: { 'a.js': text }, env }), { ...environment, variables }, {})
  const textOf = (text: string): string | undefined => move(text)?.script.modules['a.js']

  it('changes the addresses in its text, but not those of imported modules', () => {
    expect(
      textOf(
        "import { a } from 'https://jslib.k6.io/a.js'\nconst base = __ENV.BASE || 'https://shop.example'\nws.connect(`wss://shop.example/${id}`)",
      ),
    ).toBe(
      "import { a } from 'https://jslib.k6.io/a.js'\nconst base = __ENV.BASE || 'http://127.0.0.1:81'\nws.connect(`ws://127.0.0.1:81/${id}`)",
    )
    expect(
      textOf("import grpc from 'k6/net/grpc'\nclient.connect('shop.example:50051', { plaintext: true })"),
    ).toContain("connect('127.0.0.1:81', {")
    expect(move('http.get(__ENV.BASE)', { BASE: 'https://shop.example/a' })?.script.env).toMatchObject({
      BASE: 'http://127.0.0.1:81/a',
    })
  })

  it('overrides the server that a variable of the environment names', () => {
    const { script } = move("http.get(__ENV.BASE || 'https://shop.example')", {}, { BASE: 'https://qa.example/a' })
    expect(script.env).toMatchObject({ BASE: 'http://127.0.0.1:81/a' })
  })

  it('leaves a script that uses __ENV.TARGET as it is, and refuses one whose server is not clear', () => {
    expect(textOf("http.get(`${__ENV.TARGET}/a`); http.get('https://login.example/')")).toContain('login.example')
    expect(() => move("http.get('https://login.example/'); http.get('https://shop.example/')")).toThrow(
      'which server --target should replace: login.example, shop.example.',
    )
    expect(() => move('http.get(`http://${host}/`)')).toThrow('contains no address')
  })
})
