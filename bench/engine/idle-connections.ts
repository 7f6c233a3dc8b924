import { english } from '../../src/shared/messages/message.ts'
/**
 * Measures the memory per idle connection of a lane: HTTP/1.1, WebSocket or TCP, depending on the URL. Over WebSocket
 * and TCP the text SEND is echoed.
 *
 *   node --expose-gc bench/engine/idle-connections.ts URL [connections = 5000]
 *
 * Warms up on a few connections, reads the resident memory, opens the others, sends one request on each, waits for all
 * responses, and prints the added memory: {"connections", "addedKb"}.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { chooseLane } from '../../src/main/engine/transport/choose-lane.ts'
import { loadLane } from '../../src/main/engine/transport/load-lane.ts'
import type { Lane, LaneSink } from '../../src/main/engine/transport/common/lane.ts'
import { compileRequest } from '../../src/main/engine/request/compile-request.ts'
import { parseTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { onlyWorkload } from '../../src/shared/task/workload.ts'

const [url = 'http://127.0.0.1:18080/', wanted = '5000'] = process.argv.slice(2)
const connections = Number(wanted)
const FEW = 10
const WARM_UP_REQUESTS = 5000

let sent = 0
let done = 0
let onDone = (): void => undefined
const sink: LaneSink = {
  wantsContent: () => false,
  sent: () => undefined,
  done: () => void done++,
  failed: (_dueAt, _sentAt, _now, kind, message) => {
    throw new Error(`${kind}: ${english(message)}`)
  },
  cancelled: () => undefined,
  dropped: () => undefined,
  connected: () => undefined,
  idle: () => onDone(),
}

const warmUp = await laneOf(FEW)
await requests(warmUp, WARM_UP_REQUESTS, FEW)
const lane = await laneOf(connections)
const before = await settledKb()
const ticker = setInterval(() => lane.tick(performance.now()), 25)
await lane.warm(connections)
await requests(lane, connections, connections)
clearInterval(ticker)
console.log(JSON.stringify({ connections: lane.connections, addedKb: (await settledKb()) - before }))
lane.close()
warmUp.close()

async function laneOf(maxConnections: number): Promise<Lane> {
  const echoed = process.env.SEND === undefined ? {} : { send: process.env.SEND, expect: 'echo' }
  const parsed = parseTaskSpec({
    schema: 'stampede.task/1',
    name: 'idle',
    load: { connections: 1, duration: '1s' },
    request: { url, ...echoed },
  })
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  const spec = onlyWorkload(parsed.value)
  const createLane = await loadLane(chooseLane(spec).lane)
  return createLane(
    compileRequest(spec),
    {
      maxConnections,
      maxInFlight: maxConnections,
      timeoutMs: 30_000,
      keepAlive: true,
      maxBodyBytes: 0,
      connectsPerTurn: 32,
    },
    sink,
  )
}

/** Sends `count` requests, at most `atOnce` at a time. Resolves when all have been answered. */
async function requests(lane: Lane, count: number, atOnce: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  let left = count - atOnce
  done = 0
  onDone = () => {
    if (left-- > 0) lane.send(performance.now(), ++sent)
    else if (done === count) resolve()
  }
  for (let i = 0; i < atOnce; i++) lane.send(performance.now(), ++sent)
  await promise
}

/** Resident memory after garbage collection, KB. */
async function settledKb(): Promise<number> {
  for (let i = 0; i < 4; i++) {
    globalThis.gc?.()
    await sleep(100)
  }
  return process.memoryUsage.rss() / 1024
}
