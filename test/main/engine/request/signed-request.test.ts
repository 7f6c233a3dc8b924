import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { awsAuthorization } from '../../../../src/main/engine/request/aws-signature.ts'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runCode } from '../../../support/code-run.ts'

const keysOf = (id) => ({ accessKeyId: id, secretAccessKey: `secret-${id}`, region: 'eu-west-1', service: 's3' })
const aws = (id, more = {}) => ({ type: 'aws', ...keysOf(id), ...more })
const load = { rate: 1, duration: '1s' }

/** Notes for each request who has signed it as it has arrived, and its session token. `/to?URL` redirects. */
async function checkingServer(create = createServer) {
  const seen = []
  const server = create(async (request, response) => {
    const { method, url: path, headers: all } = request
    const { authorization, 'x-amz-date': time, 'x-amz-security-token': token } = all
    const hash = createHash('sha256')
      .update(await buffer(request))
      .digest('hex')
    const raw = request.rawHeaders.map((text) => Buffer.from(text, 'latin1').toString())
    const headers = raw.flatMap((name, i) => (i % 2 === 0 ? [[name.replace(':authority', 'host'), raw[i + 1]]] : []))
    const id = /Credential=(\w+)/.exec(authorization)?.[1]
    const isRight = id && authorization === awsAuthorization({ method, path, headers }, hash, keysOf(id), time)
    seen.push(
      [method, path.replace(/\?.*/, ''), isRight ? id : (authorization ?? time ?? 'nobody'), token]
        .filter(Boolean)
        .join(' '),
    )
    const [, status, location] = /^\/to(\d+)\?(.*)/.exec(path) ?? []
    response.writeHead(Number(status ?? 200), {
      'content-type': 'text/html',
      'set-cookie': 'a=1',
      ...(location && { location }),
    })
    response.end(path === '/page' ? '<img src="/logo.png">' : '{"id":"temp","key":"secret-temp"}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { seen, url: `http://127.0.0.1:${server.address().port}` }
}

describe('steps with auth of the type aws', () => {
  it.each([
    ['http1', createServer],
    ['http2', createHttp2Server],
  ])('are signed as they are sent over %s, with the keys of each user', async (protocol, create) => {
    const [{ url, seen }, other] = [await checkingServer(create), await checkingServer(create)]
    const requests = [
      {
        method: 'PUT',
        url: `${url}/{{u.id}}?b={{uuid}}&a=ä+ö`,
        body: '{{uuid}}',
        headers: { 'X-Amz-Meta-A': ['ä  b', 'c'] },
      },
      { method: 'POST', url: `${url}/form`, form: { a: '{{uuid}} &' } },
      { method: 'POST', url: `${url}/parts`, multipart: [{ name: 'a', value: '{{uuid}}' }] },
      { method: 'POST', url: `${url}/to303?/seen`, body: 'x' },
      { method: 'PUT', url: `${url}/to307?/again`, body: 'x' },
      { url: `${url}/to302?${other.url}/away` },
    ]
    await runCode(
      {
        transport: { protocol, follow: true },
        data: { u: { csv: 'u.csv', content: 'id\nada\nbob\n', mode: 'user' } },
        auth: aws('{{u.id}}', { sessionToken: 't-{{u.id}}' }),
        steps: [...requests.map((request) => ({ request })), { request: { url: `${url}/page` }, embedded: true }],
      },
      { users: 2 },
    )
    for (const id of ['ada', 'bob'])
      expect(
        seen
          .filter((line) => line.endsWith(` ${id} t-${id}`))
          .map((line) => line.split(' ', 2).join(' '))
          .join(', '),
      ).toBe(
        `PUT /${id}, POST /form, POST /parts, POST /to303, GET /seen, PUT /to307, PUT /again, GET /to302, GET /page, GET /logo.png`,
      )
    expect(other.seen).toEqual(['GET /away nobody', 'GET /away nobody'])
  })

  it('use the keys of a login or their own, and keep their own header', async () => {
    const { url, seen } = await checkingServer()
    await runCode({
      auth: aws('{{step.id}}', { secretAccessKey: '{{step.key}}' }),
      steps: [
        { request: { url: `${url}/login` }, extract: { id: '$.id', key: '$.key' } },
        { request: { url: `${url}/task` } },
        { request: { url: `${url}/own` }, auth: aws('own') },
        { request: { url: `${url}/none` }, auth: 'none' },
        { request: { url: `${url}/header`, headers: { authorization: 'mine' } } },
      ],
    })
    expect(seen).toEqual([
      'GET /login nobody',
      'GET /task temp',
      'GET /own own',
      'GET /none nobody',
      'GET /header mine',
    ])
  })

  it('are signed after their code, whose own requests are signed only if they say so', async () => {
    const { url, seen } = await checkingServer()
    const awsv4 = Object.entries({ accessKey: 'code', secretKey: 'secret-code', region: 'eu-west-1', service: 's3' })
    const auth = JSON.stringify({ type: 'awsv4', awsv4: awsv4.map(([key, value]) => ({ key, value })) })
    const step = (path, before, more) => ({ request: { method: 'PUT', url: url + path, body: 'a' }, before, ...more })
    await runCode({
      auth: aws('ada'),
      steps: [
        step('/read', 'pm.request.url.toString()'),
        step(
          '/changed',
          `pm.request.body.raw = 'b'; pm.request.url.addQueryParams('z=1'); pm.request.headers.add('X-Amz-Acl: private')`,
        ),
        step('/header', `pm.request.headers.add('Authorization: mine')`),
        step(
          '/last',
          `await pm.sendRequest('${url}/plain'); await pm.sendRequest({ url: '${url}/signed', auth: ${auth} })`,
        ),
        step('/postman', `pm.variables.set('who', 'bob')`, { postman: {}, auth: aws('{{pm who}}') }),
      ],
    })
    expect(seen.join(', ')).toBe(
      'PUT /read ada, PUT /changed ada, PUT /header mine, GET /plain nobody, GET /signed code, PUT /last ada, PUT /postman bob',
    )
  })
})

describe('a single request with auth of the type aws', () => {
  it('gets a new signature each second, and a new key each day', () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2030, 0, 1, 23, 59, 59) })
    onTestFinished(() => void vi.useRealTimers())
    const { source } = compileRequest(requireTaskSpec({ load, request: { url: 'http://s3.test/a' }, auth: aws('ada') }))
    const both = () => [source.textFor(1), source.requestFor(1).wire.toString()]
    expect(both()).toEqual(Array(2).fill(expect.stringMatching(/20300101T235959Z.*ada\/20300101\//s)))
    vi.advanceTimersByTime(1000)
    expect(both()).toEqual(Array(2).fill(expect.stringMatching(/20300102T000000Z.*ada\/20300102\//s)))
  })

  it('cannot get further headers from its keys', () => {
    const auth = aws('ada', { sessionToken: '{{vars.t}}' })
    const spec = {
      ...requireTaskSpec({ load, request: { url: 'http://s3.test/' }, auth, vars: { t: '' } }),
      vars: { t: 'a\r\nX: 1' },
    }
    expect(compileRequest(spec).source.textFor(1)).toContain('X-Amz-Security-Token: a  X: 1\r\n')
  })

  it('signs the opening of a WebSocket, and keeps its message', () => {
    const request = { url: 'ws://api.test/', send: 'hi' }
    const { source } = compileRequest(requireTaskSpec({ load, request, auth: aws('ada') }))
    expect(Object.fromEntries(source.requestFor(0).headers).Authorization).toContain('Credential=ada/')
    expect(source.payloadFor(1).toString()).toBe('hi')
  })

  it.each([
    [{ request: { url: 'grpc://api.test:1/a.B/C' } }, 'auth.type'],
    [{ request: { url: 'tcp://api.test:1' } }, 'auth'],
    [{ monitors: [{ name: 'm', url: 'http://m.test/', auth: aws('ada') }] }, 'monitors[0].auth.type'],
    [{ auth: aws('ada', { region: '' }) }, 'auth.region'],
  ])('is refused with %j', (task, path) => {
    const { problems } = parseTaskSpec({ load, request: { url: 'http://s3.test/' }, auth: aws('ada'), ...task })
    expect(problems.map((one) => one.path)).toEqual([path])
  })
})
