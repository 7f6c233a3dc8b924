import { describe, expect, it } from 'vitest'
import { startProblems } from '../../../../src/main/app/cluster/start-problems.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { readProto } from '../../../../src/main/proto/read-proto.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { withCommonHeaders } from '../../../../src/shared/task/users/common-headers.ts'
import { serve } from '../../../support/answering-server.ts'
import { runCode, type CodeRun } from '../../../support/code-run.ts'
import { grpcServer, SHOP_PROTO, type GrpcServer } from '../../../support/grpc-server.ts'

/** gRPC calls as steps, against a server of grpc-js. */

const read = await readProto(SHOP_PROTO)
const descriptor = read.ok ? read.descriptor : ''
const load = { users: 1, iterations: 1 }

function call({ url }: { url: string }, method: string, message: object | string = {}, more: object = {}) {
  return { name: method, request: { url: url + method, descriptor, message }, ...more }
}

const failures = ({ steps }: CodeRun) => steps.map(({ name, failure }) => (failure ? `${name}: ${failure}` : name))
const sent = ({ metadata }: GrpcServer, name: string) => metadata.map((one) => one.get(name).join())
const bearer = { type: 'bearer', token: '{{step.token}}' }

async function loginStep() {
  let logins = 0
  const { url } = await serve(() => JSON.stringify({ token: `token-${++logins}` }), { 'set-cookie': 'session=1' })
  return { name: 'login', once: 'user', request: { url }, extract: { token: '$.token' } }
}

describe('gRPC steps', () => {
  it("send their user's token and no cookies, between HTTP steps that follow redirects", async () => {
    const server = await grpcServer()
    const task = {
      auth: bearer,
      headers: { 'content-type': 'application/json', 'x-again': '{{step.id}}' },
      transport: { follow: true, protocol: 'http1' },
      checks: ['status == 200', 'grpc-status == OK'],
      steps: [await loginStep(), call(server, 'Add', {}, { extract: { id: '$.id' } })],
    }
    expect(failures(await runCode(task, { iterations: 2 }))).toEqual(['login', 'Add', 'Add'])
    expect(sent(server, 'authorization')).toEqual(['Bearer token-1', 'Bearer token-1'])
    expect(sent(server, 'x-again')[0]).toBe('')
    expect(sent(server, 'cookie')).toEqual(['', ''])
  })

  it('pass on values from the message, the metadata and the trailers, with JSON escapes', async () => {
    const server = await grpcServer()
    const sku = 'a "b" \\ ü\n'
    const extract = { sku: '$.item.sku', item: '$.item', head: 'header x-head', id: 'header x-id' }
    const message = { sku: '{{step.sku}}', count: '{{step.id}}', tags: ['{{step.head}}', '{{draw.n}}', '{{u.name}}'] }
    const run = await runCode({
      draw: { n: '{{int 7 7}}' },
      data: { u: { csv: 'u.csv', content: 'name\n"x ""y"""\n' } },
      steps: [
        call(server, 'Add', { sku }, { extract }),
        call(server, 'Watch', message, { checks: ['$.ok == true'] }),
        call(server, 'Wait', '{{json step.item}}'),
      ],
    })
    expect(failures(run)).toEqual(['Add', 'Watch', 'Wait'])
    expect(server.items).toMatchObject([{ sku }, { sku, count: 1, tags: ['yes', '7', 'x "y"'] }, { sku }])
  })

  it('fail by their gRPC status, unless a check accepts it, and by a value that does not fit', async () => {
    const server = await grpcServer()
    const goesOn = { onFailure: 'continue' }
    const steps = [
      call(server, 'Fail', { count: 5, sku: 'gone' }, goesOn),
      call(server, 'Fail', { count: 5 }, { name: 'meant', checks: ['grpc-status == NOT_FOUND'] }),
      call(server, 'Add', { sku: 'many' }, { extract: { sku: '$.item.sku' } }),
      call(server, 'Wait', { count: '{{step.sku}}' }),
    ]
    expect(failures(await runCode({ steps }))).toEqual([
      'Fail: grpc 5 NOT_FOUND: gone',
      'meant',
      'Add',
      expect.stringMatching(/^Wait: the message cannot be created: count: /),
    ])
  })

  it('record a time from Server-Timing in the trailers', async () => {
    const step = call(await grpcServer(), 'Add', {}, { extract: { db: 'timing db' }, metrics: { db: 'time' } })
    const run = await runCode({ headers: { 'trailer-server-timing': 'app;dur=9, db;dur=12.5' }, steps: [step] })
    expect(run.recorded).toEqual([['db', 12.5]])
  })

  it('with retry read the Retry-After of a refusal, although nothing else reads the response', async () => {
    const step = call(await grpcServer(), 'Fail', { count: 8 }, { retry: { backoff: '1ms' } })
    const run = await runCode({ headers: { 'trailer-retry-after': '121' }, steps: [step] })
    expect(failures(run)).toEqual([expect.stringContaining('status 429 with a Retry-After of more than 2m')])
  })

  it('run in parallel, each with its own method', async () => {
    const server = await grpcServer()
    const steps = [
      call(server, 'Watch', { count: 3 }, { checks: ['$.id == 3'] }),
      call(server, 'Add', { sku: 'a' }, { checks: ['$.item.sku == "a"'], after: 'console.log(pm.response.status)' }),
    ]
    const run = await runCode({ steps, flow: [{ parallel: ['Watch', 'Add'] }] }, { users: 3 })
    expect(run).toMatchObject({ iterations: [true, true, true], log: ['OK', 'OK', 'OK'] })
  })

  describe('with relogin', () => {
    const task = async (server: GrpcServer, more: object = {}) => ({
      auth: bearer,
      relogin: { status: 401 },
      steps: [await loginStep(), call(server, 'Add', {}, more)],
    })

    it('log in again after UNAUTHENTICATED', async () => {
      const server = await grpcServer({ lets: (metadata) => metadata.get('authorization')[0] === 'Bearer token-2' })
      expect(failures(await runCode(await task(server)))).toEqual(['login', 'Add', 'login', 'Add'])
    })

    it('fail if the new login is refused too, and do not log in if a check expects the refusal', async () => {
      const server = await grpcServer({ lets: () => false })
      expect(failures(await runCode(await task(server))).at(-1)).toBe(
        'Add: status 16 UNAUTHENTICATED even after a new login',
      )
      const meant = await task(server, { checks: ['grpc-status == UNAUTHENTICATED'] })
      expect(failures(await runCode(meant))).toEqual(['login', 'Add'])
    })

    it('take PERMISSION_DENIED for 403, after a login that is a gRPC call', async () => {
      const server = await grpcServer()
      const login = call(server, 'Add', {}, { once: 'user', extract: { token: '$.id' } })
      const steps = [login, call(server, 'Fail', { count: 7 })]
      await runCode({ auth: bearer, relogin: { status: 403 }, steps })
      expect(sent(server, 'authorization').slice(1)).toEqual(['Bearer 1', '', 'Bearer 2'])
    })
  })
})

describe('the code of a gRPC step', () => {
  it('reads and changes the message and the metadata', async () => {
    const server = await grpcServer()
    const before = `
      const item = JSON.parse(pm.request.body.raw)
      pm.variables.set('n', 4)
      pm.request.headers.upsert({ key: 'x-sku', value: item.sku + ' ' + pm.request.url })`
    const replaces = "pm.request.body.update(JSON.stringify({ sku: 'new' }))"
    const after = `
      console.log(pm.request.body.raw, pm.response.json().item.sku, pm.response.statusCode, pm.response.headers.get('x-id'))`
    const run = await runCode({
      steps: [
        call(server, 'Add', '{"sku":"a","count":"{{step.n}}"}', { before }),
        call(server, 'Add', { sku: 'old' }, { name: 'again', before: replaces, after }),
      ],
    })
    expect(failures(run)).toEqual(['Add', 'again'])
    expect(server.items).toMatchObject([{ sku: 'a', count: 4 }, { sku: 'new' }])
    expect(sent(server, 'x-sku')).toEqual([`a ${server.url}Add`, ''])
    expect(run.log).toEqual(['{"sku":"new"} new 0 2'])
  })

  it.each([
    ['pm.request.body.raw = \'{"skus":1}\'', 'skus'],
    ["pm.request.url = 'http://127.0.0.1:1/'", 'cannot change the URL'],
    ["pm.request.headers.upsert({ key: 'content-type', value: 'text/plain' })", 'cannot change the header'],
    ["pm.request.headers.add({ key: 'a-bin', value: '!' })", 'base64'],
  ])('sends nothing after %s', async (before, problem) => {
    const server = await grpcServer()
    const run = await runCode({ steps: [call(server, 'Add', {}, { before })] })
    expect(run.steps[0]!.failure).toContain(problem)
    expect(server.calls).toEqual({})
  })

  it.each([
    ['console.log(pm.response.statusCode)', false],
    ["pm.test('a', () => pm.response.to.have.status(200))", false],
    ["pm.test('a', () => pm.expect(pm.response.code).to.equal(200))", false],
    ["pm.test('a', () => pm.expect(pm.response.statusCode).to.equal(5))", true],
    ["pm.test('a', () => pm.response.to.have.status('NOT_FOUND'))", true],
  ])('accepts an error only by a test of the gRPC status: %s', async (after, passes) => {
    const server = await grpcServer()
    const step = call(server, 'Fail', { count: 5, sku: 'gone' }, { after, checks: ['status == 200'] })
    const run = await runCode({ steps: [step] })
    expect(run.steps[0]!.failure).toBe(passes ? null : 'grpc 5 NOT_FOUND: gone')
  })

  it('sends requests of its own over HTTP/1.1', async () => {
    const [server, { request }] = [await grpcServer(), await loginStep()]
    const before = `pm.variables.set('sku', (await pm.sendRequest('${request.url}')).json().token)`
    const run = await runCode({ steps: [call(server, 'Add', { sku: '{{step.sku}}' }, { before })] })
    expect(failures(run)).toEqual(['Add'])
    expect(server.items).toMatchObject([{ sku: 'token-1' }])
  })
})

describe('before the run', () => {
  const server = { url: 'grpc://127.0.0.1:1/shop.v1.Cart/' }
  const first = call(server, 'Wait', {}, { extract: { id: '$.id' } })
  const pathsOf = async (...steps: object[]) =>
    (await startProblems(requireTaskSpec({ load, steps: [first, ...steps] }))).map(({ path }) => path)

  it('an unknown method is refused', async () => {
    expect(await pathsOf(call(server, 'Ad', {}, { once: 'teardown' }))).toEqual(['steps[1].request.url'])
  })

  it.each([{ skus: 'a' }, { count: '{{uuid}}' }, { skus: '{{step.id}}' }, { sku: '{{step.id}}', size: 'HUGE' }])(
    'the message %j is refused',
    async (message) => expect(await pathsOf(call(server, 'Add', message))).toEqual(['steps[1].request.message']),
  )

  it('values of earlier steps can stand anywhere in a message', async () => {
    const id = '{{step.id}}'
    const message = { count: id, size: id, tags: [id], stock: { a: id, [id]: 1 }, at: id }
    const unquoted = call(server, 'Watch', `{"count":${id},"tags":{{json step.id}}}`)
    expect(await pathsOf(call(server, 'Add', message), unquoted)).toEqual([])
  })
})

describe('Try once', () => {
  it('shows the message, the response and the status of calls that reflection has described', async () => {
    const server = await grpcServer({ reflection: true })
    const steps = [
      await loginStep(),
      { name: 'add', request: { url: `${server.url}Add`, message: '{"sku":"{{seq}}"}' } },
      { name: 'fail', request: { url: `${server.url}Fail`, message: '{"count":5}' } },
    ]
    const result = await tryOnce(withCommonHeaders(requireTaskSpec({ load, auth: bearer, steps })))
    expect(result.steps!.slice(1)).toMatchObject([
      {
        ok: true,
        url: `${server.url}Add`,
        grpcStatus: '0 OK',
        sent: { body: '{"sku":"1"}' },
        body: expect.stringContaining('"sku":"1"'),
      },
      { ok: false, grpcStatus: '5 NOT_FOUND', checks: [{ ok: false }] },
    ])
  })
})
