import { request } from 'node:https'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { pathToFileURL } from 'node:url'
import { request as send } from 'undici'
import { afterEach, expect, test } from 'vitest'
import type { Api } from '../../../src/shared/contract/contract.ts'
import { EventHub } from '../../../src/main/api/events.ts'
import { startHttp, type HttpOptions, type HttpServer } from '../../../src/main/api/http/server.ts'
import { certificates } from '../../support/certificates.ts'

let server: HttpServer | undefined
afterEach(() => server?.close())

async function start(options: Partial<HttpOptions>): Promise<HttpServer> {
  const hub = new EventHub()
  server = await startHttp({
    api: { 'task.list': async () => [] } as unknown as Api,
    on: (name, listener) => hub.on(name, listener),
    host: '127.0.0.1',
    port: 0,
    staticDir: pathToFileURL('/'),
    ...options,
  })
  return server
}

async function get(url: string, headers: Record<string, string> = {}): Promise<IncomingMessage> {
  const sent = request(url, { ca: certificates().ca, headers, agent: false, servername: 'localhost' }).end()
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  response.resume()
  return response
}

test('with a certificate, the console uses HTTPS, and the session cookie is Secure', async () => {
  const { url } = await start({ tls: certificates().good })
  expect(url).toMatch(/^https:\/\/127\.0\.0\.1:/)
  const { statusCode, headers } = await get(url)
  expect(statusCode).toBe(303)
  expect(headers['set-cookie']?.[0]).toContain('; Secure')
})

test('a key of another certificate is refused', async () => {
  const { good, client } = certificates()
  await expect(start({ tls: { cert: good.cert, key: client.key } })).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringContaining('cannot be used'),
  })
})

test('behind a proxy, only the name of the proxy is accepted, and links lead to it', async () => {
  const { url, remoteUrl, token } = await start({ tls: certificates().good, publicUrl: 'https://load.example.com/' })
  expect(remoteUrl).toBe(`https://load.example.com/?token=${token}`)
  const address = new URL('/openapi', url).href
  const statusFor = async (host: string): Promise<number | undefined> =>
    (await get(address, { host, authorization: `Bearer ${token}` })).statusCode
  expect(await statusFor('load.example.com')).not.toBe(421)
  expect(await statusFor('other.example.com')).toBe(421)
})

test.each([
  ['load.example.com', true],
  ['localhost', false],
])('behind a proxy with HTTPS, a browser at %s counts as remote and secure: %s', async (host, isProxied) => {
  const api = { 'app.capabilities': async () => ({ recording: true }) } as unknown as Api
  const { url, token } = await start({ api, publicUrl: 'https://load.example.com' })
  const cookie = (await send(url, { headers: { host } })).headers['set-cookie']
  expect(cookie?.includes('; Secure')).toBe(isProxied)
  const headers = { host, authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  const { body } = await send(new URL('/api/app.capabilities', url), { method: 'POST', headers, body: '{}' })
  expect(await body.json()).toMatchObject({ recording: !isProxied })
})
