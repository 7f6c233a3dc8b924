import { once } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import type { AddressInfo, Socket } from 'node:net'
import { diceOf, type Dice } from './dice.ts'

/** A request that the server has received, with its answer. */
export interface Entry {
  scenario: string
  step: string
  method: string
  query: Partial<
    Record<'iteration' | 'user' | 'row' | 'code' | 'value' | 'nonce' | 'device' | 'verifier' | 'order', string>
  >
  authorization: string | undefined
  mark: unknown
  /** Sorted. */
  cookies: string[]
  answer: Answer
}

export interface Answer {
  /** 0: the answer is lost. */
  status: number
  /** How it is lost: before its head, or within its body. */
  loss?: 'reset' | 'cut'
  body: Record<string, string | string[]>
  cookie?: [name: string, value: string]
}

export interface LedgerServer {
  origin: string
  /** In the order of arrival. */
  ledger: Entry[]
  close(): void
}

type Request = http.IncomingMessage | http2.Http2ServerRequest
type Response = http.ServerResponse | http2.Http2ServerResponse

/** No fault is a timeout: on a busy machine, a short one would also hit requests that were answered. */
const FAULTS = [500, 401, 401, 302, 307, 'empty', 'reset', 'cut', 503, 503] as const
type Fault = (typeof FAULTS)[number]

/** Starts the target of one task. An answer depends on the seed, the step, the iteration and how often it has asked. */
export async function startServer(seed: number, protocol: 'http1' | 'http2'): Promise<LedgerServer> {
  const { chance } = diceOf(`faults ${seed}`)
  const faults = FAULTS.filter(() => chance(0.6))
  const ledger: Entry[] = []
  const asked = new Map<string, number>()
  const serve = (request: Request, response: Response): void => {
    const seen = read(request)
    const key = `${seen.scenario}.${seen.step}.${seen.query.iteration ?? 0}`
    asked.set(key, (asked.get(key) ?? 0) + 1)
    const id = `${key}.${asked.get(key)}`
    const dice = diceOf(`${seed} ${id}`)
    const answer = answerTo(seen, id, faults, dice)
    ledger.push({ ...seen, answer })
    request.resume()
    // Different delays mix the responses of users and of parallel steps.
    setTimeout(() => send(answer, request, response), dice.pick([0, 0, 2, 10]))
  }
  const server = protocol === 'http2' ? http2.createServer(serve) : http.createServer({ keepAliveTimeout: 0 }, serve)
  const sockets: Socket[] = []
  server.on('connection', (socket: Socket) => sockets.push(socket))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const close = (): void => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
  return { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, ledger, close }
}

function read({
  url = '',
  method = '',
  headers: { authorization, cookie, 'x-mark': mark },
}: Request): Omit<Entry, 'answer'> {
  const [, scenario = '', step = '', search] = url.split(/[/?]/)
  const query = Object.fromEntries(new URLSearchParams(search))
  return { scenario, step, method, query, authorization, mark, cookies: cookie?.split('; ').sort() ?? [] }
}

/** @param id is part of all values, so that each shows where it came from. */
function answerTo(seen: Omit<Entry, 'answer'>, id: string, faults: readonly Fault[], { chance, pick }: Dice): Answer {
  const fault = seen.query.iteration !== undefined && chance(0.25) ? pick(faults) : undefined
  // Whether a lost GET is sent again depends on its connection.
  if ((fault === 'reset' || fault === 'cut') && seen.method === 'POST') return { status: 0, loss: fault, body: {} }
  const list = ['a', 'b', 'c'].slice(pick([0, 1, 2, 3])).map((letter) => id + letter)
  return {
    status: typeof fault === 'number' ? fault : 200,
    body: fault === undefined ? { value: id, flag: pick(['yes', 'no']), list } : {},
    ...(!seen.step.startsWith('parallel') && chance(0.4) && { cookie: [pick(['a', 'b']), id] }),
  }
}

function send({ status, loss, body, cookie }: Answer, request: Request, response: Response): void {
  const reset = (): void =>
    void ('stream' in request ? request.stream.destroy(new Error('lost')) : request.socket.resetAndDestroy())
  const output: NodeJS.WritableStream = response
  if (loss === 'reset') return reset()
  if (loss === 'cut') return void output.write('{', reset)
  response.statusCode = status
  if (cookie !== undefined) response.setHeader('set-cookie', `${cookie.join('=')}; Path=/`)
  if (status === 302 || status === 307) response.setHeader('location', request.url!)
  output.end(JSON.stringify(body))
}
