import { describe, expect, it, onTestFinished } from 'vitest'
import { runTask } from '../../support/engine-run.ts'
import { startNghttpd } from '../../support/nghttpd.ts'
import { startNginx } from '../../support/nginx.ts'

/** Runs the engine over HTTP/2 against nginx and nghttpd, and compares the counts of both sides. */

async function nginx(options: Parameters<typeof startNginx>[0] = {}) {
  const server = await startNginx(options)
  onTestFinished(() => server.stop())
  return server
}

async function nghttpd() {
  const server = await startNghttpd()
  onTestFinished(() => server.stop())
  return server
}

describe('HTTP/2 lane with nginx over TLS', () => {
  it('detects HTTP/2, keeps the target rate and counts every request', async () => {
    const server = await nginx()
    const counts = await runTask(server.http2Url, { load: { rate: 500, duration: '2s' } })
    expect(counts).toMatchObject({
      lane: { lane: 'http2', reason: 'the server supports HTTP/2' },
      planned: 1000,
      completed: 1000,
      failed: 0,
      statuses: { 200: 1000 },
    })
    expect(await server.requests()).toBe(1000)
  })

  it('shares a few connections among many virtual users, on two threads', async () => {
    const server = await nginx()
    const counts = await runTask(server.http2Url, {
      load: { connections: 60, requests: 6000 },
      threads: 2,
      transport: { protocol: 'http2' },
    })
    expect(counts).toMatchObject({ completed: 6000, failed: 0, connections: 2 })
    expect(await server.requests()).toBe(6000)
  })

  it('loses no request when the server closes connections with GOAWAY', async () => {
    const server = await nginx({ keepaliveRequests: 50 })
    const counts = await runTask(server.http2Url, { load: { connections: 20, requests: 5000 } })
    expect(counts.errors).toEqual([])
    expect(counts).toMatchObject({ completed: 5000, failed: 0, statuses: { 200: 5000 } })
    expect(await server.requests()).toBe(5000)
    // Requests that the server had not processed are sent again.
    expect(counts.requests).toBeGreaterThanOrEqual(5000)
  })

  it('checks response headers and content', async () => {
    const server = await nginx()
    const good = await runTask(server.http2Url, {
      load: { connections: 5, requests: 200 },
      checks: ['body contains "ok"', 'header server contains "nginx"', 'size == 100b'],
    })
    expect(good).toMatchObject({ completed: 200, failed: 0 })
    const poor = await runTask(server.http2Url, {
      load: { connections: 5, requests: 200 },
      checks: ['header x-none exists'],
    })
    expect(poor).toMatchObject({ completed: 200, failed: 200, errors: ['check: header x-none exists'] })
  })

  it('sends request bodies', async () => {
    const server = await nginx()
    const counts = await runTask(server.http2Url, {
      load: { connections: 10, requests: 300 },
      request: { method: 'POST', body: 'x'.repeat(200_000) },
    })
    expect(counts).toMatchObject({ completed: 300, failed: 0 })
    expect(await server.requests()).toBe(300)
  })
})

describe('HTTP/2 lane with nghttpd without TLS', () => {
  it('counts the same requests as the server, with a target rate and with virtual users', async () => {
    const server = await nghttpd()
    expect(
      await runTask(server.url, { load: { rate: 300, duration: '1s' }, transport: { protocol: 'http2' } }),
    ).toMatchObject({ lane: { lane: 'http2' }, completed: 300, failed: 0, statuses: { 200: 300 } })
    await expect.poll(() => server.requests()).toBe(300)
    expect(
      await runTask(server.url, { load: { connections: 30, requests: 1000 }, transport: { protocol: 'http2' } }),
    ).toMatchObject({ completed: 1000, failed: 0, connections: 1 })
    await expect.poll(() => server.requests()).toBe(1300)
  })

  it('sends request bodies larger than the initial flow-control window', async () => {
    const server = await nghttpd()
    const counts = await runTask(server.url, {
      load: { connections: 4, requests: 40 },
      request: { method: 'POST', body: 'x'.repeat(1_000_000) },
      transport: { protocol: 'http2' },
    })
    expect(counts).toMatchObject({ completed: 40, failed: 0 })
    await expect.poll(() => server.requests()).toBe(40)
  })
})
