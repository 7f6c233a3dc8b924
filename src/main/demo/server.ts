import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

/**
 * Runs the demo target: an HTTP server on the loopback address with a known latency. Prints its port, and ends the
 * process when stdin closes.
 * @param port 0 takes any free port.
 */
export async function serveDemoTarget(port: number): Promise<never> {
  const bornAt = performance.now()
  const server = createServer((_request, response) => {
    const fails = demoFails(Math.random)
    setTimeout(answer, demoLatencyMs(performance.now() - bornAt, Math.random), response, fails)
  })
  server.keepAliveTimeout = 60_000
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(port, '127.0.0.1', resolve))
  process.on('SIGINT', () => undefined)
  process.stdout.write(`${(server.address() as AddressInfo).port}\n`)
  await new Promise((resolve) => process.stdin.once('close', resolve).resume())
  process.exit(0)
}

const OK = Buffer.from('{"ok":true,"item":"demo","price":1.25}\n')
const BUSY = Buffer.from('{"error":"pool exhausted"}\n')

function answer(response: ServerResponse, fails: boolean): void {
  const body = fails ? BUSY : OK
  response.writeHead(fails ? 503 : 200, { 'content-type': 'application/json', 'content-length': body.length })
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
