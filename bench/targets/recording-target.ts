import { randomUUID } from 'node:crypto'
import { createServer, type AddressInfo, type Socket } from 'node:net'

/**
 * A target that records when each request arrived. It uses raw sockets, so that 20,000 requests per second are far below
 * its limit. Each response has a new id. Started by `start-recording.ts`, which communicates with it over IPC.
 *
 *   recording-target.ts [freeze ms = 0] [every ms = 5000] [first after ms = 2000]
 *
 * With a freeze, requests that arrive during it are answered at its end, so the correct response times are known.
 */
const [freezeMs = 0, everyMs = 5000, firstMs = 2000] = process.argv.slice(2).map(Number)

const END_OF_HEAD = Buffer.from('\r\n\r\n')
const NOTHING = Buffer.alloc(0)
const bodyOf = (id: string): string => `{"ok":true,"id":"${id}","pad":"${'0'.repeat(36)}"}`
const HEAD = `HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: ${bodyOf(randomUUID()).length}\r\n`
/** Further arrivals are counted and answered, but not recorded. */
const KEPT = 1_000_000

const arrivals = new Float64Array(KEPT)
let count = 0
let frozen: Socket[] = []

function arrive(socket: Socket): void {
  const now = performance.timeOrigin + performance.now()
  if (count < KEPT) arrivals[count] = now
  count++
  const thawsIn = freezeMs > 0 ? delayAt(now - (arrivals[0] ?? now)) : 0
  if (thawsIn === 0) return answer(socket)
  if (frozen.push(socket) === 1) setTimeout(answerFrozen, thawsIn)
}

function answer(socket: Socket): void {
  const id = randomUUID()
  socket.write(`${HEAD}x-request-id: ${id}\r\n\r\n${bodyOf(id)}`, 'latin1')
}

/** How long a request must wait that arrives `ms` after the first one. */
function delayAt(ms: number): number {
  const phase = (ms - firstMs) % everyMs
  return ms >= firstMs && phase < freezeMs ? freezeMs - phase : 0
}

function answerFrozen(): void {
  const waiting = frozen
  frozen = []
  for (const socket of waiting) answer(socket)
}

const server = createServer({ noDelay: true }, (socket) => {
  let rest: Buffer = NOTHING
  socket.on('error', () => socket.destroy())
  socket.on('data', (chunk: Buffer) => {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    let from = 0
    for (let at = bytes.indexOf(END_OF_HEAD); at >= 0; at = bytes.indexOf(END_OF_HEAD, from)) {
      from = at + END_OF_HEAD.length
      arrive(socket)
    }
    rest = from === bytes.length ? NOTHING : bytes.subarray(from)
  })
})

server.listen({ port: 0, host: '127.0.0.1', backlog: 4096 }, () =>
  process.send?.({ port: (server.address() as AddressInfo).port }),
)
process.on('message', () => {
  process.send?.({ count, arrivals: arrivals.slice(0, Math.min(count, KEPT)) })
  count = 0
})
process.on('disconnect', () => process.exit(0))
