import http from 'node:http'
import https from 'node:https'
import { once } from 'node:events'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { fetchToken } from '../../../../src/main/engine/request/access-token.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import type { AppError } from '../../../../src/shared/errors.ts'
import type { OAuth2Spec, TaskSpec } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../conformance/lane-driver.ts'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runTask } from '../../../support/engine-run.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'
import { useProxy } from '../../../support/http-proxy.ts'

const made = certificates()
const proxy = useProxy()
const SECRET = 'gehe&im:1'

interface Server {
  url: string
  /** Token requests in the order of arrival. */
  asked: { authorization: string | undefined; body: string }[]
  /** Expiry time of each token. */
  expiresAt: Map<string, number>
}

/** Starts an authorization server with tokens that are valid for `seconds`, or with a fixed answer. */
async function authorizationServer(
  seconds: number | null = null,
  answer?: { status: number; body: string },
  secure = false,
): Promise<Server> {
  const seen: Server = { url: '', asked: [], expiresAt: new Map() }
  const listener: http.RequestListener = (request, response) => {
    let body = ''
    request
      .on('data', (chunk) => (body += String(chunk)))
      .on('end', () => {
        seen.asked.push({ authorization: request.headers.authorization, body })
        const token = `token-${seen.asked.length}`
        seen.expiresAt.set(token, seconds === null ? Infinity : Date.now() + seconds * 1000)
        response.writeHead(answer?.status ?? 200, { 'content-type': 'application/json' })
        response.end(
          answer?.body ??
            JSON.stringify({
              access_token: token,
              token_type: 'bearer',
              ...(seconds === null ? {} : { expires_in: seconds }),
            }),
        )
      })
  }
  const server = secure
    ? https.createServer({ ...made.wrongHost, ca: made.ca, requestCert: true, rejectUnauthorized: true }, listener)
    : http.createServer(listener)
  seen.url = `${secure ? 'https' : 'http'}://127.0.0.1:${await portOf(closing(server))}/token`
  return seen
}

function authOf(tokenUrl: string, more: Partial<OAuth2Spec> = {}): OAuth2Spec {
  return {
    type: 'oauth2',
    tokenUrl,
    clientId: 'my client',
    clientSecret: '{{env.SECRET}}',
    credentialsIn: 'header',
    ...more,
  }
}

const spec: TaskSpec = { ...specOf({ url: 'http://127.0.0.1:1/' }), env: { SECRET } }

describe('fetchToken', () => {
  it('sends the request of RFC 6749, with the credentials in the header or in the body', async () => {
    const server = await authorizationServer(30)
    expect(
      await fetchToken(spec, authOf(server.url, { scope: 'read write', audience: 'https://api.example.com' })),
    ).toEqual({ text: 'token-1', lifetimeMs: 30_000 })
    await fetchToken(spec, authOf(server.url, { credentialsIn: 'body' }))
    expect(server.asked).toEqual([
      {
        authorization: `Basic ${Buffer.from('my+client:gehe%26im%3A1').toString('base64')}`,
        body: 'grant_type=client_credentials&scope=read+write&audience=https%3A%2F%2Fapi.example.com',
      },
      {
        authorization: undefined,
        body: 'grant_type=client_credentials&client_id=my+client&client_secret=gehe%26im%3A1',
      },
    ])
  })

  it('uses the TLS and connection settings of the task', async () => {
    const server = await authorizationServer(null, undefined, true)
    const port = new URL(server.url).port
    const transport = {
      ...spec.transport,
      cacert: made.ca,
      cert: made.client.cert,
      key: made.client.key,
      sni: 'target.example',
      connectTo: [`::127.0.0.1:${port}`],
    }
    expect(await fetchToken({ ...spec, transport }, authOf('https://other.example/token'))).toEqual({
      text: 'token-1',
      lifetimeMs: null,
    })
    await expect(
      fetchToken({ ...spec, transport: { ...transport, connectTo: [] } }, authOf(server.url)),
    ).rejects.toThrow(/No access token from https:\/\/127.0.0.1:\d+: .*ERR_TLS_CERT_ALTNAME_INVALID/)
  })

  it.each([
    [
      'an error response',
      { status: 401, body: `{"error":"invalid_client","error_description":"bad secret ${SECRET}."}` },
      /: 401, invalid_client: bad secret •••\.$/,
    ],
    ['an error response without details', { status: 500, body: '<html>' }, /: 500\.$/],
    ['a response without a token', { status: 200, body: '{"token":"x"}' }, /the response contains no access_token/],
    ['a response that is not JSON', { status: 200, body: 'hello' }, /the response contains no access_token/],
    [
      'a token with a line break',
      { status: 200, body: '{"access_token":"a\\r\\nb"}' },
      /the response contains no access_token/,
    ],
    [
      'a token of another type',
      { status: 200, body: '{"access_token":"x","token_type":"mac"}' },
      /the token has the type "?mac"?, not Bearer/,
    ],
    ['a redirect', { status: 302, body: '' }, /: 302\.$/],
  ])('reports %s clearly and without the secret', async (_, answer, words) => {
    const { url } = await authorizationServer(null, answer)
    const error = await fetchToken(spec, authOf(url)).catch((caught: unknown) => caught as AppError)
    expect(error).toMatchObject({ code: 'cannot-start', message: expect.stringMatching(words) })
    expect(JSON.stringify(error)).not.toContain(SECRET)
  })

  it('reports an authorization server that cannot be reached', async () => {
    const silent = await holdRefusingPort()
    await expect(fetchToken(spec, authOf(`${silent.url}token`))).rejects.toThrow(
      /No access token from http:\/\/127.0.0.1:\d+: /,
    )
    await silent.release()
  })
})

describe('a run with OAuth 2.0', () => {
  /** Starts a server that accepts only valid tokens. */
  async function target(server: Server): Promise<{ url: string; tokens: Set<string> }> {
    const tokens = new Set<string>()
    const guarded = http.createServer((request, response) => {
      const token = request.headers.authorization?.replace('Bearer ', '') ?? ''
      tokens.add(token)
      response.writeHead((server.expiresAt.get(token) ?? 0) > Date.now() ? 200 : 401).end()
    })
    return { url: `http://127.0.0.1:${await portOf(closing(guarded))}/`, tokens }
  }

  it('renews the token on each thread before it expires, so that no request is refused', async () => {
    const server = await authorizationServer(4)
    const { url, tokens } = await target(server)
    const counts = await runTask(url, {
      load: { rate: 100, duration: '6500ms' },
      threads: 2,
      auth: authOf(server.url),
      env: { SECRET },
    })
    expect(counts).toMatchObject({ lane: { lane: 'http1' }, completed: 650, failed: 0, statuses: { 200: 650 } })
    expect(server.asked.length).toBeGreaterThanOrEqual(3)
    expect(tokens.size).toBeGreaterThanOrEqual(2)
  })

  it('gets and sends the token through a proxy, and sends it over WebSocket', async () => {
    const server = await authorizationServer()
    const { url, tokens } = await target(server)
    expect(
      await runTask(url, {
        load: { connections: 2, requests: 20 },
        transport: { proxy: proxy.url },
        auth: authOf(server.url),
        env: { SECRET },
      }),
    ).toMatchObject({ statuses: { 200: 20 } })
    expect([proxy.seen.length, proxy.seen[0].line]).toEqual([21, `POST ${server.url}`])
    expect([...tokens]).toEqual(['token-1'])
    const sockets = new WebSocketServer({
      port: 0,
      host: '127.0.0.1',
      verifyClient: ({ req }: { req: http.IncomingMessage }) =>
        server.expiresAt.has(req.headers.authorization?.replace('Bearer ', '') ?? ''),
    })
    onTestFinished(() => sockets.close())
    sockets.on('connection', (socket) => socket.on('message', (data, binary) => socket.send(data, { binary })))
    await once(sockets, 'listening')
    const chat = `ws://127.0.0.1:${(sockets.address() as { port: number }).port}/`
    expect(
      await runTask(chat, {
        load: { connections: 2, requests: 20 },
        request: { send: 'n {{seq}}', expect: 'echo' },
        auth: authOf(server.url),
        env: { SECRET },
      }),
    ).toMatchObject({ completed: 20, failed: 0 })
  })

  it('does not start without a token, and fails when the token expires and cannot be renewed', async () => {
    const refusing = await authorizationServer(null, { status: 403, body: '' })
    await expect(
      runTask(refusing.url, { load: { connections: 1, requests: 1 }, auth: authOf(refusing.url), env: { SECRET } }),
    ).rejects.toMatchObject({ code: 'cannot-start', message: expect.stringContaining('403') })
    const asked: unknown[] = []
    const server = await authorizationServer(1, {
      get status() {
        return asked.push(0) === 1 ? 200 : 503
      },
      body: '{"access_token":"only","expires_in":1}',
    })
    const { url } = await target(server)
    const run = runTask(url, { load: { rate: 10, duration: '30s' }, auth: authOf(server.url), env: { SECRET } })
    await expect(run).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringMatching(
        /^The access token expired and could not be renewed. No access token from .*: 503/,
      ),
    })
  })

  it('hides the token and the secret when the task is tried once', async () => {
    const server = await authorizationServer()
    const echo = http.createServer(
      (request, response) =>
        void response
          .setHeader('x-echo', request.headers.authorization ?? '')
          .end(`${request.headers.authorization} ${SECRET}`),
    )
    const url = `http://127.0.0.1:${await portOf(closing(echo))}/`
    const result = await tryOnce({
      ...spec,
      request: { ...spec.request, url },
      checks: ['body contains "x"', 'header x-echo contains "y"'],
      auth: authOf(server.url),
    })
    expect(result).toMatchObject({ status: 200, body: 'Bearer ••• •••' })
    expect(result.checks.map(({ actual }) => actual)).toEqual(expect.arrayContaining(['Bearer ••• •••', 'Bearer •••']))
    expect(JSON.stringify(result)).not.toMatch(/token-1|gehe/)
  })
})
