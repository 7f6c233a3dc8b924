import http from 'node:http'
import https from 'node:https'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { fetchFromWeb } from '../../../src/main/system/fetch-from-web.ts'
import { closing, portOf } from '../../support/closing.ts'
import { PROXY_CREDENTIALS, useProxy } from '../../support/http-proxy.ts'

const proxy = useProxy()
let port: number

beforeEach(async () => {
  port = await portOf(closing(http.createServer((_, response) => response.setHeader('connection', 'close').end('ok'))))
  proxy.seen.length = 0
  proxy.refusal = null
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy'].flatMap((one) => [one, one.toUpperCase()]))
    vi.stubEnv(name, undefined)
})
afterEach(() => vi.unstubAllEnvs())

const textOf = async (url: string): Promise<string> => (await fetchFromWeb(url)).text()

test.each([
  ['HTTP_PROXY', ''],
  ['http_proxy', 'http://'],
])('a download goes through %s, also without "%s"', async (name, omitted) => {
  vi.stubEnv(name, proxy.url.replace(omitted, ''))
  expect(await textOf(`http://docs.invalid:${port}/`)).toBe('ok')
  expect(proxy.seen).toEqual([
    { line: expect.stringContaining(`docs.invalid:${port}`), credentials: PROXY_CREDENTIALS },
  ])
})

test('a download over TLS asks HTTPS_PROXY for a tunnel, and names its refusal', async () => {
  vi.stubEnv('HTTPS_PROXY', proxy.url)
  proxy.refusal = 403
  await expect(textOf(`https://docs.invalid:${port}/`)).rejects.toMatchObject({
    cause: { message: expect.stringMatching(/proxy of HTTPS_PROXY.*403/) },
  })
  expect(proxy.seen).toMatchObject([{ line: `CONNECT docs.invalid:${port}` }])
})

test('this machine is reached directly', async () => {
  vi.stubEnv('HTTP_PROXY', proxy.url)
  expect(await textOf(`http://127.0.0.1:${port}/`)).toBe('ok')
  expect(proxy.seen).toEqual([])
})

test('no other connection gets the proxy, during a download or after it', async () => {
  vi.stubEnv('HTTP_PROXY', proxy.url)
  vi.stubEnv('HTTPS_PROXY', proxy.url)
  const agents = [http.globalAgent, https.globalAgent]
  const response = await fetchFromWeb(`http://docs.invalid:${port}/`)
  expect([http.globalAgent, https.globalAgent].map((agent, i) => agent === agents[i])).toEqual([true, true])
  await response.text()
  await (await fetch(`http://127.0.0.1:${port}/`)).text()
  expect(proxy.seen).toHaveLength(1)
})
