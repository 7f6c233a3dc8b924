// Debian's etcd on loopback: the changes of one key, as two gRPC streams.
import { join } from 'node:path'
import { which } from '../../../scripts/process.mjs'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { freePort } from '../../support/ports.ts'
import { until, wait } from '../../support/until.ts'
import { ask, startProgram, type StreamServer } from './program.ts'

const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** The oldest key below `news/` leads the election `news`, so one change reaches both kinds of streams. */
const KEY = base64('news/latest')
const ROOT = { name: 'root', password: 'root-password' }
const STREAMS = ['Watch', 'Observe']
const STILL_LOOKS = 20
/** Can read and write all keys. */
export const ETCD_USER = { name: 'tester', password: 'open-sesame' }

/** The fields of a request in a task. */
export interface GrpcRequest {
  url: string
  proto: string
  message: Record<string, unknown>
}

export interface Calls {
  started: number
  ended: number
  ok: number
  /** Messages, with the first one of each stream. */
  sent: number
}

export interface Etcd extends StreamServer {
  /** Its first message only has `created: true`. Without a needed token it adds `canceled: true`, and stays open. */
  watch: GrpcRequest
  /**
   * Its first message is the current value. After many of these calls were cancelled at once, etcd 3.4 sends no more
   * changes to the others, so prefer `watch`.
   */
  observe: GrpcRequest
  /** Logs in as `ETCD_USER`. Other calls send the `token` of its response as the header `token`. */
  authenticate: GrpcRequest
  /** Both use a key that no stream watches. */
  put: GrpcRequest
  range: GrpcRequest
  /** Returns the counts of gRPC methods since the last start. They include the starter's own calls. */
  calls(...methods: string[]): Promise<Calls>
}

function callsIn(metrics: string, methods: string[]): Calls {
  const lines = metrics.split('\n').filter((line) => methods.some((name) => line.includes(`grpc_method="${name}"`)))
  const sum = (name: string, label = ''): number =>
    lines
      .filter((line) => line.startsWith(`grpc_server_${name}_total{`) && line.includes(label))
      .reduce((total, line) => total + Number(line.split(' ').at(-1)), 0)
  return { started: sum('started'), ended: sum('handled'), ok: sum('handled', 'grpc_code="OK"'), sent: sum('msg_sent') }
}

/** Calls a method through etcd's gateway for JSON. */
async function call(url: string, path: string, message: object, token?: string): Promise<{ token?: string }> {
  const headers: Record<string, string> = token === undefined ? {} : { authorization: token }
  return JSON.parse(await ask(`${url}/v3/${path}`, JSON.stringify(message), headers))
}

async function requireLogin(url: string): Promise<void> {
  // A range from the byte 0 to the byte 0 means all keys.
  const perm = { permType: 'READWRITE', key: base64('\0'), range_end: base64('\0') }
  for (const user of [ROOT, ETCD_USER]) {
    await call(url, 'auth/user/add', user)
    await call(url, 'auth/role/add', { name: user.name })
    await call(url, 'auth/role/grant', { name: user.name, perm })
    await call(url, 'auth/user/grant', { user: user.name, role: user.name })
  }
  await call(url, 'auth/enable', {})
}

function requests(port: number): Pick<Etcd, 'watch' | 'observe' | 'authenticate' | 'put' | 'range'> {
  const request = (method: string, message: GrpcRequest['message'], file = 'etcd.proto'): GrpcRequest => ({
    url: `grpc://127.0.0.1:${port}/${method}`,
    proto: join(import.meta.dirname, file),
    message,
  })
  return {
    watch: request('etcdserverpb.Watch/Watch', { createRequest: { key: KEY } }),
    observe: request('v3electionpb.Election/Observe', { name: base64('news') }, 'election.proto'),
    authenticate: request('etcdserverpb.Auth/Authenticate', ETCD_USER),
    put: request('etcdserverpb.KV/Put', { key: base64('note'), value: base64('hello') }),
    range: request('etcdserverpb.KV/Range', { key: base64('note') }),
  }
}

function flags(url: string, peerUrl: string): string[] {
  return [
    '--data-dir=data',
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
    // The lowest cost, so that thousands of users can log in.
    '--bcrypt-cost=4',
    // A restart would end etcd's simple tokens, and users with `hold: end` keep theirs.
    '--auth-token=jwt,sign-method=HS256,priv-key=token.key,ttl=1h',
  ]
}

/** @param options with `login`, calls need a token. Keys, users and tokens outlast a restart. */
export async function startEtcd({ login = false } = {}): Promise<Etcd> {
  if (!haveTestTools({ etcd: 'etcd-server' })) throw new Error('These cases need etcd.')
  const [port, peerPort] = [await freePort(), await freePort()]
  const url = `http://127.0.0.1:${port}`
  const program = await startProgram({
    command: which('etcd')!,
    args: flags(url, `http://127.0.0.1:${peerPort}`),
    files: { 'token.key': 'the-key-of-the-tests' },
    port,
    ready: () => until('etcd', () => ask(`${url}/health`)),
  })
  const metrics = (): Promise<string> => ask(`${url}/metrics`)
  const calls = async (...methods: string[]): Promise<Calls> => callsIn(await metrics(), methods)
  /** Without the first message of each stream. */
  const changesSent = async (): Promise<number> => {
    const { sent, started } = await calls(...STREAMS)
    return sent - started
  }
  await call(url, 'kv/put', { key: KEY, value: base64('first') })
  if (login) await requireLogin(url)
  return {
    ...program,
    ...requests(port),
    calls,
    // Not etcd's count of watchers, which keeps those of ended calls of Observe.
    async open() {
      const { started, ended } = await calls(...STREAMS)
      return started - ended
    },
    async publish(text = 'news') {
      const { token } = login ? await call(url, 'auth/authenticate', ROOT) : {}
      const before = await changesSent()
      await call(url, 'kv/put', { key: KEY, value: base64(text) }, token)
      const { started, ended } = await calls(...STREAMS)
      // etcd answers before it sends. If it does not reach all, its count has to stand still for a while.
      let reached = 0
      for (let still = 0; reached < started - ended && still < STILL_LOOKS;) {
        await wait(100)
        const now = (await changesSent()) - before
        still = now === reached ? still + 1 : 0
        reached = now
      }
      return reached
    },
  }
}
