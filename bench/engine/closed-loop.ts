import { english } from '../../src/shared/messages/message.ts'
/**
 * Drives a single lane: each of N connections sends the next request when it has received its response.
 *
 *   node bench/engine/closed-loop.ts URL [connections = 50] [seconds = 3] [warm-up seconds = 1]
 *
 * Prints requests per second, CPU microseconds per request (user + system of the whole process) and peak memory, all
 * measured after the warm-up. Certificates are verified. With VARIABLES=1 each request is built with three values;
 * with VARIABLES=0 it has the same length and never changes. PROTOCOL is http1 (default) or http2. Over `ws:` it sends
 * the text SEND, and waits for a reply. With JSON=1 it prints only {"requests", "failed", "cpuUs"}.
 */
import { chooseLane } from '../../src/main/engine/transport/choose-lane.ts'
import { compileRequest } from '../../src/main/engine/request/compile-request.ts'
import { loadLane } from '../../src/main/engine/transport/load-lane.ts'
import type { Lane, LaneSink } from '../../src/main/engine/transport/common/lane.ts'
import type { Workload } from '../../src/shared/task/workload.ts'

const TICK_MS = 25
const [url = 'http://127.0.0.1:18080/', connections = '50', seconds = '3', warmUp = '1'] = process.argv.slice(2)
const bodyBytes = Number(process.env.BODY ?? 0)
const variables = process.env.VARIABLES
const users = Number(connections)

const spec: Workload = {
  schema: 'stampede.task/1',
  name: 'closed loop',
  load: { connections: users },
  request: {
    method: bodyBytes > 0 ? 'POST' : 'GET',
    url:
      variables === undefined ? url : `${url}?${variables === '1' ? 'id={{seq}}&n={{int 1 1000}}' : 'id=123456&n=789'}`,
    headers:
      variables === undefined
        ? {}
        : { 'x-request': variables === '1' ? '{{uuid}}' : '0b5c1d3e-6a7f-4f0e-9c1b-2d3e4f5a6b7c' },
    ...(process.env.SEND === undefined ? {} : { send: process.env.SEND, expect: 'any' }),
    ...(bodyBytes > 0 ? { body: 'x'.repeat(bodyBytes) } : {}),
  },
  checks: [],
  thresholds: [],
  transport: {
    protocol: process.env.PROTOCOL === 'http2' ? 'http2' : url.startsWith('ws') ? 'auto' : 'http1',
    timeout: '10s',
    keepAlive: process.env.CLOSE === undefined,
    insecure: false,
    follow: false,
  },
  tags: {},
}

let sent = 0
let done = 0
let failed = 0
let serviceMs = 0
let running = true
const messages = new Map<string, number>()

const sink: LaneSink = {
  wantsContent: () => false,
  sent: () => undefined,
  done: (_dueAt, sentAt, _headAt, now) => {
    done++
    serviceMs += now - sentAt
  },
  failed: (_dueAt, _sentAt, _now, kind, message) => {
    failed++
    const text = `${kind}: ${english(message)}`
    messages.set(text, (messages.get(text) ?? 0) + 1)
  },
  cancelled: () => undefined,
  dropped: () => undefined,
  connected: () => undefined,
  idle: (now) => {
    if (running) lane.send(now, ++sent)
  },
}

const options = {
  maxConnections: users,
  maxInFlight: users,
  timeoutMs: 10_000,
  keepAlive: spec.transport.keepAlive,
  maxBodyBytes: 0,
  connectsPerTurn: 8,
}
const lane: Lane = (await loadLane(chooseLane(spec).lane))(compileRequest(spec), options, sink)
const ticker = setInterval(() => lane.tick(performance.now()), TICK_MS)

await lane.warm(users)
for (let i = 0; i < users; i++) lane.send(performance.now(), ++sent)
await sleep(Number(warmUp))
const before = { cpu: process.cpuUsage(), at: performance.now(), done, serviceMs }
await sleep(Number(seconds))
const cpu = process.cpuUsage(before.cpu)
const count = done - before.done
const elapsed = (performance.now() - before.at) / 1000
running = false
lane.cancel(performance.now())
lane.close()
clearInterval(ticker)

if (process.env.JSON !== undefined) {
  console.log(JSON.stringify({ requests: count, failed, cpuUs: (cpu.user + cpu.system) / count }))
  process.exit(0)
}
const perRequest = (us: number): string => (us / count).toFixed(2)
console.log(
  `${Math.round(count / elapsed)} requests/s  ${perRequest(cpu.user + cpu.system)} us CPU per request (user ${perRequest(cpu.user)}, system ${perRequest(cpu.system)})` +
    `  mean service ${((serviceMs - before.serviceMs) / count).toFixed(3)} ms  failed ${failed}  peak ${Math.round(process.resourceUsage().maxRSS / 1024)} MB`,
)
for (const [message, times] of messages) console.log(`  ${times} x ${message}`)

function sleep(span: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, span * 1000))
}
