import http from 'node:http'
import https from 'node:https'
import { describe, expect, it, onTestFinished } from 'vitest'
import { certificates } from '../../support/certificates.ts'
import { closing, portOf } from '../../support/closing.ts'
import { runTask } from '../../support/engine-run.ts'
import { startGrpcServer } from '../../support/grpc-server.ts'
import { PROXY_CREDENTIALS, useProxy } from '../../support/http-proxy.ts'
import { startNginxProxy } from '../../support/nginx-proxy.ts'

/** Runs the engine through proxies: every request uses the proxy, and only the proxy receives its credentials. */

const withCredentials = (url: string, credentials = 'me:secret'): string => url.replace('//', `//${credentials}@`)

it('HTTP requests through nginx as a proxy, over TCP and over TLS, are counted the same on all sides', async () => {
  const proxy = await startNginxProxy()
  onTestFinished(() => proxy.stop())
  const heads: http.IncomingHttpHeaders[] = []
  const target = http.createServer((request, response) => (heads.push(request.headers), void response.end('ok')))
  const url = `http://127.0.0.1:${await portOf(closing(target))}/cart?n={{seq}}`
  const job = { load: { connections: 4, requests: 100 } }
  for (const way of [proxy.url, proxy.secureUrl]) {
    const counts = await runTask(url, { ...job, transport: { proxy: withCredentials(way), cacert: certificates().ca } })
    expect(counts).toMatchObject({
      lane: { lane: 'http1', reason: 'a proxy is used' },
      completed: 100,
      failed: 0,
      statuses: { 200: 100 },
    })
  }
  expect(heads).toHaveLength(200)
  expect(heads.filter((head) => head['proxy-authorization'] !== undefined)).toEqual([])
  expect(proxy.requests()).toHaveLength(200)
  expect(proxy.requests()[0]).toMatch(/^GET http:\/\/127\.0\.0\.1:\d+\/cart\?n=\d+ HTTP\/1\.1 200$/)
  const refused = await runTask(url, { ...job, transport: { proxy: withCredentials(proxy.url, 'me:wrong') } })
  expect(refused).toMatchObject({ failed: 100, statuses: { 407: 100 } })
  expect(heads).toHaveLength(200)
})

describe.each(['http', 'https'] as const)('through an %s proxy', (scheme) => {
  const proxy = useProxy(scheme)

  it('a TLS target is reached through tunnels', async () => {
    const target = https.createServer(certificates().good, (_, response) => void response.end('ok'))
    const url = `https://localhost:${await portOf(closing(target))}/`
    const counts = await runTask(url, { load: { connections: 2, requests: 50 }, transport: { proxy: proxy.url } })
    expect(counts).toMatchObject({ completed: 50, failed: 0, statuses: { 200: 50 } })
    expect(new Set(proxy.seen.map(({ credentials }) => credentials))).toEqual(new Set([PROXY_CREDENTIALS]))
  })

  it('gRPC calls and their reflection use tunnels', async () => {
    const server = await startGrpcServer({ reflection: true })
    onTestFinished(() => server.stop())
    const counts = await runTask(`grpc://shop.invalid:${server.port}/shop.v1.Cart/Add`, {
      load: { connections: 2, requests: 50 },
      request: { message: '{"sku":"a"}' },
      transport: { proxy: proxy.url, cacert: certificates().ca },
    })
    expect([counts.completed, counts.failed, server.items.length]).toEqual([50, 0, 50])
  })
})
