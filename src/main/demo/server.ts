import { createServer, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ShopReply } from './shop-reply.ts'
import { SHOP_PATH, shopReply } from './shop.ts'
import { DemoMcp, MCP_PATH } from './mcp.ts'
import { DemoModel, MODEL_PATH } from './model.ts'
import { POOLED_SHOP_PATH, PooledShop } from './pooled-shop.ts'

/**
 * The demo target. Except for the shop with a pool, its metrics, the language model and the MCP server, all paths have the
 * same known latency. Those outside of the shops also fail now and then.
 */
export function createDemoServer(): Server {
  const bornAt = performance.now()
  const pooled = new PooledShop()
  const services = new Map<string | undefined, DemoModel | DemoMcp>([
    [MODEL_PATH, new DemoModel()],
    [MCP_PATH, new DemoMcp()],
  ])
  const server = createServer((request, response) => {
    const latencyMs = demoLatencyMs(performance.now() - bornAt, Math.random)
    const service = services.get(request.url)
    if (service !== undefined) service.answer(request, response).catch(() => response.destroy())
    else if (request.url?.startsWith(SHOP_PATH) === true)
      shopReply(request).then(
        (reply) => setTimeout(answerForShop, latencyMs, response, reply),
        () => response.destroy(),
      )
    else if (request.url?.startsWith(POOLED_SHOP_PATH) === true)
      void pooled
        .reply(`${request.method} ${request.url.split('?')[0]}`)
        .then((reply) => answerForShop(response.setHeader('server-timing', reply.serverTiming), reply))
    else if (request.url === '/metrics')
      response.setHeader('content-type', 'text/plain; version=0.0.4').end(pooled.metrics())
    else if (demoFails(Math.random)) setTimeout(answer, latencyMs, response, 503, BUSY)
    else setTimeout(answer, latencyMs, response, 200, OK)
  })
  server.keepAliveTimeout = 60_000
  return server
}

/**
 * Runs the demo target: an HTTP server on the loopback address with a known latency. Prints its port, and ends the
 * process when stdin closes.
 * @param port 0 takes any free port.
 */
export async function serveDemoTarget(port: number): Promise<never> {
  const server = createDemoServer()
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(port, '127.0.0.1', resolve))
  process.on('SIGINT', () => undefined)
  process.stdout.write(`${(server.address() as AddressInfo).port}\n`)
  await new Promise((resolve) => process.stdin.once('close', resolve).resume())
  process.exit(0)
}

const OK = Buffer.from('{"ok":true,"item":"demo","price":1.25}\n')
const BUSY = Buffer.from('{"error":"pool exhausted"}\n')

function answerForShop(response: ServerResponse, { status, body, cookie, location }: ShopReply): void {
  if (location !== undefined) response.setHeader('location', location)
  if (cookie !== undefined) response.setHeader('set-cookie', cookie)
  if (typeof body !== 'string') answer(response, status, Buffer.from(JSON.stringify(body)))
  else
    answer(response, status, Buffer.from(`<!doctype html><title>Shop</title>\n${body}\n`), 'text/html; charset=utf-8')
}

function answer(response: ServerResponse, status: number, body: Buffer, type = 'application/json'): void {
  response.writeHead(status, { 'content-type': type, 'content-length': body.length })
  response.end(body)
}

/**
 * The latency distribution of the built-in target. It is known, so that the results of a run can be checked against it.
 *
 * Log-normal with a median of 4 ms (σ = 0.35: p95 ≈ 7.1 ms, p99 ≈ 9.0 ms). For 2 s in every 40 s a slow phase
 * multiplies it by 8. 0.4 % of the responses are `503 Service Unavailable`.
 */
const DEMO_LATENCY = {
  medianMs: 4,
  sigma: 0.35,
  slowEveryMs: 40_000,
  slowForMs: 2_000,
  slowFactor: 8,
  failureRate: 0.004,
} as const

/** @param uptimeMs age of the target. The slow phase is at the end of each period, so that a short demo stays fast. */
function demoLatencyMs(uptimeMs: number, random: () => number): number {
  const base = DEMO_LATENCY.medianMs * Math.exp(DEMO_LATENCY.sigma * standardNormal(random))
  return isSlow(uptimeMs) ? base * DEMO_LATENCY.slowFactor : base
}

function demoFails(random: () => number): boolean {
  return random() < DEMO_LATENCY.failureRate
}

function isSlow(uptimeMs: number): boolean {
  return uptimeMs % DEMO_LATENCY.slowEveryMs >= DEMO_LATENCY.slowEveryMs - DEMO_LATENCY.slowForMs
}

/** Box–Muller transform; `1 - random()` avoids the logarithm of 0. */
function standardNormal(random: () => number): number {
  return Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
}
