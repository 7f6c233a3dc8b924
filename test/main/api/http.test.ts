import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { request, type IncomingHttpHeaders } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { EventHub } from '../../../src/main/api/events.ts'
import { startHttp, type HttpServer } from '../../../src/main/api/http/server.ts'
import { keptSession } from '../../../src/main/api/http/sign-in.ts'
import type { SecretStore } from '../../../src/main/api/parts.ts'
import type { Api } from '../../../src/shared/contract/contract.ts'
import type { Run, RunView } from '../../../src/shared/results/run.ts'
import { AppError } from '../../../src/shared/errors.ts'

interface Answer {
  status: number
  headers: IncomingHttpHeaders
  text: string
}

let folder: string
let hub: EventHub
let server: HttpServer
let errors: unknown[]

const run = { id: 'r1', taskName: 'check "out"', endedAt: null } as Run
const unmeasured = { targetRate: null, p50: null, p90: null, p95: null, p99: null, p999: null, lagP99: null }
const view = {
  run,
  totals: { ...unmeasured, planned: 10, started: 9 },
  recent: { ...unmeasured, p50: 2, achievedRate: 99.5 },
} as RunView
const api = {
  'app.capabilities': async () => ({ version: '1.2.3', recording: true }),
  'record.start': async () => ({ state: 'recording' }),
  'task.list': async () => [{ task: { id: 't1' } }],
  'task.create': async ({ spec }: { spec: unknown }) => ({ id: 't2', spec }),
  'task.get': async () => {
    throw new AppError('not-found', 'There is no task x.', { hint: 'Look at the list.' })
  },
  'task.update': async () => {
    throw new AppError('bad-input', 'The task has a problem.', {
      problems: [{ path: 'load.rate', message: 'It must be at least 0.1.' }],
    })
  },
  'task.delete': async () => {
    throw new Error('a secret detail')
  },
  'task.start': async () => {
    throw new AppError('target-not-allowed', 'example.com is a public host.')
  },
  'run.list': async () => [run, { ...run, id: 'r0', endedAt: 5 }],
  'run.get': async () => view,
  'share.list': async () => [
    { ids: ['r0'], path: '/shared/one' },
    { ids: ['r0', 'r1'], path: '/shared/both' },
    { ids: ['deleted'], path: '/shared/deleted' },
  ],
  'run.report': async ({ id, language }: { id: string; language: string }) => {
    if (id === 'deleted') throw new AppError('not-found', 'There is no such run.')
    return { text: `${language} report of ${id}` }
  },
  'run.compareReport': async ({ ids }: { ids: string[] }) => ({ text: `comparison of ${ids.join(' and ')}` }),
} as unknown as Api

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'stampede-http-'))
  await mkdir(join(folder, 'renderer', 'assets'), { recursive: true })
  await writeFile(join(folder, 'renderer', 'index.html'), '<!doctype html>console')
  await writeFile(join(folder, 'renderer', 'assets', 'index-abc.js'), 'export {}')
  await writeFile(join(folder, 'secret.txt'), 'not for the web')
  hub = new EventHub()
  errors = []
  server = await startHttp({
    api,
    on: hub.on,
    host: '127.0.0.1',
    port: 0,
    staticDir: pathToFileURL(join(folder, 'renderer/')),
    onError: (error) => errors.push(error),
  })
})

afterEach(async () => {
  await server.close()
  await rm(folder, { recursive: true, force: true })
})

function ask(
  method: string,
  path: string,
  headers: Record<string, string> = {},
  body?: string | Buffer,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const exchange = request({ host: '127.0.0.1', port: server.port, method, path, headers }, (response) => {
      let text = ''
      response
        .setEncoding('utf8')
        .on('data', (chunk) => (text += chunk))
        .on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }))
    })
    exchange.on('error', reject).end(body)
  })
}

const bearer = (): Record<string, string> => ({ authorization: `Bearer ${server.token}` })
const command = (name: string, input: unknown): Promise<Answer> =>
  ask('POST', `/api/${name}`, { ...bearer(), 'content-type': 'application/json' }, JSON.stringify(input))
const cookieOf = ({ headers }: Answer): string => headers['set-cookie']?.[0]?.split(';')[0] ?? ''

test('opens browser windows only for users of the same machine', async () => {
  expect(JSON.parse((await command('app.capabilities', {})).text)).toMatchObject({ recording: true })
  expect((await command('record.start', { url: 'http://127.0.0.1/' })).status).toBe(200)
  const headers = { ...bearer(), 'content-type': 'application/json', 'x-forwarded-for': '192.0.2.7' }
  const capabilities = await ask('POST', '/api/app.capabilities', headers, '{}')
  expect(JSON.parse(capabilities.text)).toMatchObject({ version: '1.2.3', recording: false })
  const refused = await ask('POST', '/api/record.start', headers, '{"url":"http://127.0.0.1/"}')
  expect([refused.status, JSON.parse(refused.text).message]).toEqual([
    503,
    'The browser would open on the machine that serves this console, not on yours.',
  ])
})

test('a link to a result shows only this result, without signing in, and allows no access to the console', async () => {
  const one = await ask('GET', '/shared/one', { 'accept-language': 'zh-CN' })
  expect([one.status, one.text]).toEqual([200, 'zh-CN report of r0'])
  expect(one.headers).toMatchObject({
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-store',
    'content-security-policy': expect.stringMatching(/^sandbox (?!.*allow-same-origin)/),
  })
  expect(one.headers['set-cookie']).toBeUndefined()
  expect((await ask('GET', '/shared/both')).text).toBe('comparison of r0 and r1')
  expect((await ask('HEAD', '/shared/one')).text).toBe('')
  expect((await ask('POST', '/shared/one')).status).toBe(405)
  for (const path of ['/shared/', '/shared/on', '/shared/one/', '/shared/deleted', '/shared/one/../../api/task.list'])
    expect((await ask('GET', path)).status, path).toBeGreaterThanOrEqual(400)
  expect((await ask('GET', '/shared/none')).text).toContain('Ask the sender for a new link.')
  expect((await ask('GET', '/shared/one', { host: 'evil.test' })).status).toBe(421)
})

test('app.capabilities reports that results can be shared, but only on this machine', async () => {
  expect(JSON.parse((await command('app.capabilities', {})).text)).toMatchObject({ sharing: { address: null } })
})

describe('authentication', () => {
  test('the printed link works once, sets an HttpOnly cookie and removes the token from the address', async () => {
    const link = new URL(server.url)
    const entered = await ask('GET', link.pathname + link.search)
    expect(entered.status).toBe(303)
    expect(entered.headers.location).toBe('/')
    expect(entered.headers['set-cookie']?.[0]).toMatch(/; HttpOnly; SameSite=Strict/)
    expect(cookieOf(entered)).not.toContain(server.token)
    expect((await ask('GET', '/', { cookie: cookieOf(entered) })).text).toContain('console')
    expect((await ask('GET', link.pathname + link.search)).status).toBe(401)
    expect((await ask('GET', link.pathname + link.search, { cookie: cookieOf(entered) })).status).toBe(303)
  })

  test('every path returns 401 without a token or cookie', async () => {
    for (const path of ['/', '/assets/index-abc.js', '/api/events', '/api/openapi.json', '/metrics'])
      expect((await ask('GET', path)).status).toBe(401)
    expect((await ask('POST', '/api/task.list', { 'content-type': 'application/json' }, '{}')).status).toBe(401)
    expect((await ask('GET', '/?token=wrong')).status).toBe(401)
    expect((await ask('GET', '/', { authorization: 'Bearer wrong' })).status).toBe(401)
  })

  test('a browser gets a sign-in page, which accepts the printed link or its token more than once', async () => {
    const browser = { accept: 'text/html,*/*', 'accept-language': 'zh-CN,zh;q=0.9' }
    const page = await ask('GET', '/', { accept: 'text/html,*/*' })
    expect([page.status, page.headers['content-type']]).toEqual([401, 'text/html; charset=utf-8'])
    expect(page.text).toContain('Paste the link that')
    expect((await ask('GET', '/?token=old', browser)).text).toContain('该链接已被使用')
    const form = { ...browser, 'content-type': 'application/x-www-form-urlencoded' }
    const enter = (text: string): Promise<Answer> =>
      ask('POST', '/sign-in', form, new URLSearchParams({ token: text }).toString())
    expect(await enter('wrong')).toMatchObject({ status: 401 })
    expect(await enter('x'.repeat(5000))).toMatchObject({ status: 401 })
    for (const text of [server.url, ` ${server.token} `]) {
      const entered = await enter(text)
      expect([entered.status, entered.headers.location]).toEqual([303, '/'])
      expect((await ask('GET', '/', { cookie: cookieOf(entered) })).text).toContain('console')
    }
  })

  test('a stored session survives restarts for a week', async () => {
    const stored = new Map<string, string | null>()
    const secrets: SecretStore = {
      place: 'file',
      get: async (name) => stored.get(name) ?? null,
      set: async (name, value) => void stored.set(name, value),
    }
    const first = await keptSession(secrets, 0)
    expect(await keptSession(secrets, 6 * 86_400_000)).toBe(first)
    expect(await keptSession(secrets, 8 * 86_400_000)).not.toBe(first)
  })

  test('a foreign Host header is refused, to prevent DNS rebinding', async () => {
    expect((await ask('GET', '/', { ...bearer(), host: 'evil.example' })).status).toBe(421)
    expect((await ask('GET', '/', { ...bearer(), host: `localhost:${server.port}` })).status).toBe(200)
    expect((await ask('GET', '/', { ...bearer(), host: '10.0.0.1' })).status).toBe(421)
  })
})

describe('commands', () => {
  test('return their result as JSON', async () => {
    const { status, text } = await command('task.create', { spec: { name: 'x' } })
    expect([status, JSON.parse(text)]).toEqual([200, { id: 't2', spec: { name: 'x' } }])
    expect(JSON.parse((await command('task.list', {})).text)).toHaveLength(1)
  })

  test('return an error with code, message, hint and all problems', async () => {
    expect(await command('task.get', { id: 'x' })).toMatchObject({
      status: 404,
      text: '{"code":"not-found","message":"There is no task x.","hint":"Look at the list."}',
    })
    const { status, text } = await command('task.update', {})
    expect([status, JSON.parse(text)]).toEqual([
      400,
      {
        code: 'bad-input',
        message: 'The task has a problem.',
        problems: [{ path: 'load.rate', message: 'It must be at least 0.1.' }],
      },
    ])
    expect((await command('task.start', { id: 'x' })).status).toBe(403)
  })

  test('return no details of an unexpected error, but log them', async () => {
    const { status, text } = await command('task.delete', { id: 'x' })
    expect(status).toBe(500)
    expect(text).not.toMatch(/secret|at .*\.ts/)
    expect(errors).toHaveLength(1)
  })

  test('return 404 for unknown names and inherited properties', async () => {
    for (const name of ['task.fly', 'toString', '__proto__', 'constructor'])
      expect((await command(name, {})).status).toBe(404)
  })

  test('require POST, the JSON content type and valid JSON', async () => {
    const get = await ask('GET', '/api/task.list', bearer())
    expect([get.status, get.headers.allow]).toEqual([405, 'POST'])
    expect((await ask('POST', '/api/task.list', bearer(), '{}')).status).toBe(415)
    expect((await ask('POST', '/api/task.list', { ...bearer(), 'content-type': 'text/plain' }, '{}')).status).toBe(415)
    expect(
      (await ask('POST', '/api/task.list', { ...bearer(), 'content-type': 'application/json; charset=utf-8' }, '{}'))
        .status,
    ).toBe(200)
    const broken = await ask('POST', '/api/task.list', { ...bearer(), 'content-type': 'application/json' }, '{"a":')
    expect([broken.status, JSON.parse(broken.text).code]).toEqual([400, 'bad-input'])
  })

  test('refuse deep nesting before the rest of the body is parsed', async () => {
    const headers = { ...bearer(), 'content-type': 'application/json' }
    const { status, text } = await ask('POST', '/api/task.create', headers, `{"spec":${'['.repeat(64)} not JSON`)
    expect([status, JSON.parse(text).message]).toEqual([400, 'The input is nested more than 64 levels deep.'])
  })

  test('refuse bodies over 24 MiB, with or without a content length', async () => {
    const headers = { ...bearer(), 'content-type': 'application/json' }
    const large = Buffer.alloc(24 * 2 ** 20 + 1, 32)
    expect(
      (await ask('POST', '/api/task.list', { ...headers, 'content-length': String(large.length) }, large)).status,
    ).toBe(413)
    expect((await ask('POST', '/api/task.list', { ...headers, 'transfer-encoding': 'chunked' }, large)).status).toBe(
      413,
    )
  })
})

describe('static files', () => {
  test('are sent with a content security policy and cache headers', async () => {
    const page = await ask('GET', '/', bearer())
    expect(page.headers['content-security-policy']).toMatch(/default-src 'self'.*frame-ancestors 'none'/)
    expect(page.headers['cache-control']).toBe('no-store')
    expect((await ask('GET', '/assets/index-abc.js', bearer())).headers['cache-control']).toContain('immutable')
    expect((await ask('POST', '/', bearer())).status).toBe(405)
    expect((await ask('HEAD', '/', bearer())).text).toBe('')
  })

  test('are served only from the folder of the console', async () => {
    for (const path of [
      '/../secret.txt',
      '/%2e%2e/secret.txt',
      '/..%2fsecret.txt',
      '/assets/..%5c..%5csecret.txt',
      '//secret.txt',
      '/%00',
      '/%E0%A4%A',
      '/assets',
    ]) {
      expect((await ask('GET', path, bearer())).status).toBe(404)
    }
  })
})

describe('event stream', () => {
  const message = async (
    lastEventId?: string,
  ): Promise<{ id: string; event: string; data: string; stop: () => void }> => {
    const controller = new AbortController()
    const headers = { ...bearer(), ...(lastEventId === undefined ? {} : { 'last-event-id': lastEventId }) }
    const response = await fetch(`http://127.0.0.1:${server.port}/api/events`, { headers, signal: controller.signal })
    expect(response.headers.get('content-type')).toContain('text/event-stream')
    const text = response.body?.pipeThrough(new TextDecoderStream()) as ReadableStream<string>
    let seen = ''
    for await (const chunk of text) {
      seen += chunk
      const found = /id: (.*)\nevent: (.*)\ndata: (.*)\n\n/.exec(seen)
      if (found !== null)
        return { id: found[1] ?? '', event: found[2] ?? '', data: found[3] ?? '', stop: () => controller.abort() }
    }
    throw new Error('the stream ended')
  }

  test('sends events as they happen, and the missed ones after a reconnect', async () => {
    hub.emit('notice', { id: 'n1', level: 'bad', sentence: { key: 'k', params: {} } })
    const first = await message()
    expect(first).toMatchObject({
      event: 'notice',
      data: '{"id":"n1","level":"bad","sentence":{"key":"k","params":{}}}',
    })
    first.stop()
    hub.emit('task:changed', { id: 't1' })
    const second = await message(first.id)
    expect(second).toMatchObject({ event: 'task:changed', data: '{"id":"t1"}' })
    second.stop()
  })

  test('sends a reset when the missed events are no longer stored', async () => {
    const stranger = await message('former-12')
    expect(stranger.event).toBe('reset')
    stranger.stop()
    for (let n = 0; n < 300; n++) hub.emit('task:changed', { id: `t${n}` })
    const late = await message(stranger.id.replace(/\d+$/, '1'))
    expect(late.event).toBe('reset')
    late.stop()
  })
})

test('/metrics lists runs in progress, and leaves out values that were not measured', async () => {
  const { text, headers } = await ask('GET', '/metrics', bearer())
  expect(headers['content-type']).toContain('version=0.0.4')
  expect(text).toContain('stampede_info{version="1.2.3"} 1')
  expect(text).toContain('stampede_iterations_planned_total{run="r1",task="check \\"out\\""} 10')
  expect(text).toContain('stampede_response_time_seconds{run="r1",task="check \\"out\\"",quantile="0.5"} 0.002')
  expect(text).not.toMatch(/r0|quantile="0.99"|target_rate\{/)
})

test('a port that is in use is reported with its number', async () => {
  await expect(
    startHttp({ api, on: hub.on, host: '127.0.0.1', port: server.port, staticDir: pathToFileURL(folder) }),
  ).rejects.toMatchObject({ code: 'cannot-start', message: `Port ${server.port} on 127.0.0.1 is already in use.` })
})
