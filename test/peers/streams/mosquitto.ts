// Debian's Mosquitto on loopback: one topic of MQTT 3.1.1 over WebSocket.
import { EventEmitter, once } from 'node:events'
import { connect } from 'node:net'
import { which } from '../../../scripts/process.mjs'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { freePort } from '../../support/ports.ts'
import { TIMEOUT, until } from '../../support/until.ts'
import { startProgram, type StreamServer } from './program.ts'

const TOPIC = 'news'
const SUBSCRIPTIONS = '$SYS/broker/subscriptions/count'
const SENT = '$SYS/broker/publish/messages/sent'
const PUBLISH = 0x30

function packet(first: number, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  const head = [first]
  let rest = body.length
  for (; rest > 127; rest >>= 7) head.push(0x80 | (rest & 127))
  return Buffer.concat([Buffer.from([...head, rest]), body])
}

const text = (value: string): Buffer => Buffer.from([0, value.length, ...Buffer.from(value)])
const subscribe = (...topics: string[]): Buffer =>
  packet(0x82, Buffer.of(0, 1), ...topics.flatMap((topic) => [text(topic), Buffer.of(0)]))
/** The broker chooses the client's id, so all can send the same bytes. It expects a ping only after 18 hours. */
const CONNECT = packet(0x10, text('MQTT'), Buffer.of(4, 2, 255, 255), text(''))

/** A subscriber sends `connectHex` and then `subscribeHex`. The broker answers each with one binary message. */
export const MQTT = {
  headers: { 'sec-websocket-protocol': 'mqtt' },
  connectHex: CONNECT.toString('hex'),
  connackHex: '20020000',
  subscribeHex: subscribe(TOPIC).toString('hex'),
  subackHex: '9003000100',
}

/** The broker reports its counts every 2 s, so `open` takes up to 2 s, and `publish` and `sent` up to 4 s. */
export interface Mosquitto extends StreamServer {
  url: string
  /** Publishes without waiting for a count. */
  send(text?: string): void
  /** Returns how many messages subscribers were sent since the last start. */
  sent(): Promise<number>
}

/** Returns the first packet of `bytes`, if it is complete. */
function firstPacket(bytes: Buffer): { body: Buffer; end: number } | undefined {
  for (let at = 1, length = 0; at < bytes.length; at++) {
    length += (bytes[at] & 127) << (7 * (at - 1))
    const end = at + 1 + length
    if (bytes[at] < 128) return end > bytes.length ? undefined : { body: bytes.subarray(at + 1, end), end }
  }
  return undefined
}

interface Counts {
  open: number
  sent: number
}

interface Observer {
  send(message: string): void
  nextCounts(): Promise<Counts>
}

/** A client over plain TCP that publishes, and reads the broker's counts less its own part. It ends with the broker. */
async function observe(port: number): Promise<Observer> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true })
  await once(socket, 'connect')
  const reports = new EventEmitter()
  let [unread, received, open] = [Buffer.alloc(0), 0, 0]
  const take = (first: number, body: Buffer): void => {
    if ((first & 0xf0) !== PUBLISH) return
    const topicEnd = 2 + body.readUInt16BE()
    const value = Number(body.toString('utf8', topicEnd))
    const retained = (first & 1) === 1
    // Only changed counts are reported. This one comes last, and always changes, because reports are messages too.
    if (body.toString('utf8', 2, topicEnd) === SUBSCRIPTIONS) open = value - 2
    else if (!retained) reports.emit('counts', { open, sent: value - received })
    received++
  }
  socket.on('error', () => {})
  socket.on('data', (data: Buffer) => {
    unread = Buffer.concat([unread, data])
    for (let next = firstPacket(unread); next !== undefined; next = firstPacket(unread)) {
      take(unread[0], next.body)
      unread = unread.subarray(next.end)
    }
  })
  socket.write(Buffer.concat([CONNECT, subscribe(SUBSCRIPTIONS, SENT)]))
  return {
    send: (message) => void socket.write(packet(PUBLISH, text(TOPIC), Buffer.from(message))),
    nextCounts: async () => (await once(reports, 'counts', { signal: AbortSignal.timeout(TIMEOUT.timeout) }))[0],
  }
}

function configuration(port: number, tcpPort: number): string {
  return `
allow_anonymous true
persistence false
sys_interval 1
log_dest none
set_tcp_nodelay true
listener ${tcpPort} 127.0.0.1
listener ${port} 127.0.0.1
protocol websockets
socket_domain ipv4
`
}

export async function startMosquitto(): Promise<Mosquitto> {
  if (!haveTestTools({ mosquitto: 'mosquitto' })) throw new Error('These cases need Mosquitto.')
  const [port, tcpPort] = [await freePort(), await freePort()]
  let observer: Observer
  const program = await startProgram({
    command: which('mosquitto')!,
    args: ['-c', 'mosquitto.conf'],
    files: { 'mosquitto.conf': configuration(port, tcpPort) },
    port,
    ready: async () => (observer = await until('Mosquitto', () => observe(tcpPort))),
  })
  const send = (message = 'news'): void => observer.send(message)
  /** A report can fall into the middle of a broadcast, so two in a row have to agree. */
  const sent = async (): Promise<number> => {
    for (let last = -1; ;) {
      const counts = await observer.nextCounts()
      if (counts.sent === last) return last
      last = counts.sent
    }
  }
  return {
    ...program,
    url: `ws://127.0.0.1:${port}/mqtt`,
    send,
    sent,
    open: async () => (await observer.nextCounts()).open,
    async publish(message) {
      const before = await observer.nextCounts()
      send(message)
      const after = await observer.nextCounts()
      return (after.sent - before.sent === after.open ? after.sent : await sent()) - before.sent
    },
  }
}
