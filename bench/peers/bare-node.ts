// The least that a workload costs on Node: sockets, TLS, gzip and JSON, and nothing else. It measures nothing, keeps no
// body that it does not read, and looks only at the framing of a response. Its argument is a `BarePlan` as JSON.
import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import http2 from 'node:http2'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { gunzipSync } from 'node:zlib'

export interface BareIteration {
  /** `get` ignores the body, and `text` decodes it. `signed` is the collection of that name. `browse` is the user of `crowd-files.ts`, and reports its lag. */
  kind: 'get' | 'text' | 'visit' | 'signed' | 'browse'
  url: string
  /** Pauses for 1 to 3 s after each iteration. */
  thinks?: boolean
  /** Uses the HTTP/2 client of Node. */
  http2?: boolean
}

export interface BarePlan extends BareIteration {
  /** Path of the trusted certificate. */
  root: string
  /** Opens a connection for each request. */
  closes: boolean
  users: number
  /** Each user goes on until both this time and this number are reached. */
  seconds: number
  iterations: number
  /** Only for `browse`. */
  rampSeconds?: number
  pauseSeconds?: number
}

const plan = JSON.parse(process.argv[2]!) as BarePlan
const { protocol, hostname: host, port, pathname } = new URL(plan.url)
// The same offer as Stampede's: without `DEFAULT`, the machine's openssl.cnf chooses the key exchange.
const ciphers = `TLS_AES_128_GCM_SHA256:${tls.DEFAULT_CIPHERS}`
const secureContext = tls.createSecureContext({ ca: readFileSync(plan.root), ciphers, ecdhCurve: 'DEFAULT' })
const buffer = Buffer.allocUnsafeSlow(65_536)
const counts = { done: 0, failed: 0 }
const lags: number[] = []

const CR = 13
const LF = 10

class Client {
  #socket: net.Socket | null = null
  #resolve: (body: Buffer) => void = () => {}
  /** Where the body is collected, if it is read. */
  readonly #body = Buffer.allocUnsafeSlow(plan.kind === 'get' ? 0 : plan.kind === 'browse' ? 128 : 2 ** 17)
  #length = 0
  #state: 'head' | 'content' | 'size' | 'chunk' | 'last chunk' = 'head'
  /** Bytes of the content, or of the chunk with its line end. */
  #left = 0

  send(method: string, path: string, fields = '', body = ''): Promise<Buffer> {
    const length = body === '' ? '' : `Content-Length: ${body.length}\r\n`
    const close = plan.closes ? 'Connection: close\r\n' : ''
    this.#socket ??= this.#connect()
    this.#socket.write(`${method} ${path} HTTP/1.1\r\nHost: ${host}\r\n${fields}${length}${close}\r\n${body}`, 'latin1')
    return new Promise((resolve) => (this.#resolve = resolve))
  }

  async open(): Promise<void> {
    await once((this.#socket = this.#connect()), 'connect')
  }

  close(): void {
    this.#socket?.destroy()
    this.#socket = null
  }

  #connect(): net.Socket {
    const options = { host, port: Number(port), onread: { buffer, callback: (count: number) => this.#read(count) } }
    if (protocol === 'http:') return net.connect(options).setNoDelay()
    // The chain is verified, but not the name.
    const socket = tls.connect({ ...options, secureContext, checkServerIdentity: () => undefined })
    return Object.assign(socket, { getPeerCertificate: () => null }).setNoDelay()
  }

  #read(end: number): boolean {
    for (let at = this.#state === 'head' ? this.#readHead() : 0; at < end;)
      at = this.#state === 'size' ? this.#readSize(at) : this.#readContent(at, end)
    return true
  }

  /** nginx sends a head in one piece. */
  #readHead(): number {
    const end = buffer.indexOf('\r\n\r\n') + 4
    const head = buffer.toString('latin1', 0, end)
    if (!head.startsWith('HTTP/1.1 200')) counts.failed++
    this.#left = Number(/Content-Length: (\d+)/.exec(head)?.[1] ?? 0)
    this.#state = this.#left > 0 ? 'content' : 'size'
    this.#length = 0
    return end
  }

  #readSize(at: number): number {
    const byte = buffer[at]!
    if (byte === LF) {
      this.#state = this.#left === 0 ? 'last chunk' : 'chunk'
      this.#left += 2
    } else if (byte !== CR) this.#left = this.#left * 16 + parseInt(String.fromCharCode(byte), 16)
    return at + 1
  }

  #readContent(at: number, end: number): number {
    const count = Math.min(end - at, this.#left)
    const content = this.#state === 'content' ? count : Math.min(count, this.#left - 2)
    if (content > 0 && plan.kind !== 'get') this.#length += buffer.copy(this.#body, this.#length, at, at + content)
    this.#left -= count
    if (this.#left === 0 && this.#state === 'chunk') this.#state = 'size'
    else if (this.#left === 0) this.#complete()
    return at + count
  }

  #complete(): void {
    this.#state = 'head'
    counts.done++
    if (plan.closes) this.close()
    this.#resolve(this.#body.subarray(0, this.#length))
  }
}

class Http2Client {
  readonly #session = http2.connect(plan.url, { secureContext })

  send(method: string, path: string, fields = '', body = ''): Promise<Buffer> {
    const headers: http2.OutgoingHttpHeaders = { ':method': method, ':path': path }
    for (const [, name, value] of fields.matchAll(/(.+?): (.*)/g)) headers[name!] = value
    const stream = this.#session.request(headers)
    if (body !== '') stream.end(body)
    const chunks: Buffer[] = []
    stream.on('response', (head) => counts[head[':status'] === 200 ? 'done' : 'failed']++)
    stream.on('data', (chunk: Buffer) => chunks.push(chunk))
    return new Promise((resolve) => stream.on('end', () => resolve(Buffer.concat(chunks))))
  }

  close(): void {
    this.#session.close()
  }
}

async function visit(client: Client | Http2Client): Promise<void> {
  const json = 'Content-Type: application/json\r\n'
  const login = await client.send('POST', '/login', json, JSON.stringify({ user: 'ada' }))
  const { token } = JSON.parse(login.toString()) as { token: string }
  const fields = `${json}Accept-Encoding: gzip\r\nAuthorization: Bearer ${token}\r\n`
  const list = gunzipSync(await client.send('GET', '/items', fields), { chunkSize: 40_000 })
  const { items } = JSON.parse(list.toString()) as { items: { id: number }[] }
  await client.send('POST', '/orders', fields, JSON.stringify({ id: items.at(-1)!.id }))
}

/** Returns the token for the next request. */
async function signed(client: Client | Http2Client, previous: string): Promise<string> {
  const time = Date.now()
  const body = `{"previous":"${previous}","lines":[{"sku":"tea-1","count":2},{"sku":"cup-4","count":1}]}`
  const signature = createHmac('sha256', 'secret').update(`POST\n/login\n${time}\n${body}`).digest('base64')
  const fields = `Content-Type: application/json\r\nX-Time: ${time}\r\nX-Signature: ${signature}\r\n`
  return (JSON.parse((await client.send('POST', '/login', fields, body)).toString()) as { token: string }).token
}

async function user(until: number): Promise<void> {
  const client = plan.http2 === true ? new Http2Client() : new Client()
  let token = 'none'
  for (let done = 0; done < plan.iterations || performance.now() < until; done++) {
    if (plan.kind === 'visit') await visit(client)
    else if (plan.kind === 'signed') token = await signed(client, token)
    else if (plan.kind === 'get') await client.send('GET', pathname)
    else if (!(await client.send('GET', pathname)).toString().includes('csrf')) counts.failed++
    if (plan.thinks === true && plan.seconds > 0) await sleep(1000 + 2000 * Math.random())
  }
  client.close()
}

async function browse(client: Client, until: number): Promise<void> {
  let dueAt = performance.now()
  const read = async (method: string, path: string, fields?: string): Promise<Record<string, string>> => {
    lags.push(Math.max(0, performance.now() - dueAt))
    const body = await client.send(method, path, fields, method === 'POST' ? 'u=1' : '')
    dueAt = performance.now()
    return JSON.parse(body.toString()) as Record<string, string>
  }
  const pause = async (): Promise<boolean> => {
    dueAt += 1000 * plan.pauseSeconds! * (1 + Math.random())
    return dueAt < until && sleep(Math.ceil(dueAt - performance.now()), true)
  }
  await client.open()
  const { token } = await read('POST', '/login')
  do {
    const { id } = await read('GET', '/list', `Authorization: Bearer ${token}\r\n`)
    if (await pause()) await read('GET', `/item/${id}`)
  } while (await pause())
}

async function crowd(until: number): Promise<object> {
  const clients = Array.from({ length: plan.users }, () => new Client())
  const startedAt = performance.now()
  const visits: Promise<void>[] = []
  for (const [i, client] of clients.entries()) {
    const waitMs = startedAt + (1000 * plan.rampSeconds! * i) / plan.users - performance.now()
    if (waitMs > 0) await sleep(waitMs)
    visits.push(browse(client, until))
  }
  await Promise.all(visits)
  for (const client of clients) client.close()
  const sorted = Float64Array.from(lags).sort()
  return { p99: sorted[Math.floor(0.99 * lags.length)], 'p99.9': sorted[Math.floor(0.999 * lags.length)] }
}

const until = performance.now() + plan.seconds * 1000
if (plan.kind === 'browse') Object.assign(counts, { scheduleLag: await crowd(until) })
else await Promise.all(Array.from({ length: plan.users }, () => user(until)))
console.log(JSON.stringify(counts))
