import { createHash, createHmac, randomBytes } from 'node:crypto'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { md4 } from '../../src/main/auth/md4.ts'
import { closing, portOf } from './closing.ts'

/** A request that the server has received. */
export interface Attempt {
  /** From 1. */
  connection: number
  path: string
  status: number
  /** The account as which it was served; empty if none. */
  user: string
  authorization: string
  cookie: string
  body: string
}

export interface ChallengeServer {
  url: string
  attempts: Attempt[]
  /** Makes all nonces of Digest stale. */
  expire(): void
}

interface Options {
  /** `Digest`, `NTLM` or `Negotiate`. */
  scheme: string
  qop?: string
  /** Called before each response, which has its status by then. May change or end it. */
  change?: (response: ServerResponse, attempt: Attempt) => void
}

const hmac = (key: Uint8Array, ...parts: Buffer[]) => createHmac('md5', key).update(Buffer.concat(parts)).digest()
const md5 = (text: string) => createHash('md5').update(text).digest('hex')

/** The second message of NTLM, with a time as its only detail. */
export function ntlmChallenge(nonce: Buffer): Buffer {
  const [before, after] = [
    '4e544c4d535350000200000000000000300000000582882',
    '0000000000000000100010003000000007000800',
  ]
  return Buffer.from(`${before}0${nonce.toString('hex')}${after}${'11'.repeat(8)}00000000`, 'hex')
}

export function readNtlmAnswer(message: Buffer, password?: string) {
  const part = (at: number) => message.subarray(message.readUInt32LE(at + 4)).subarray(0, message.readUInt16LE(at))
  const [domain, user, workstation] = [28, 36, 44].map((at) => part(at).toString('utf16le'))
  const ofPassword = md4(Buffer.from(password ?? `secret-${user}`, 'utf16le'))
  const key = hmac(ofPassword, Buffer.from(user.toUpperCase() + domain, 'utf16le'))
  return { domain, user, workstation, key, proof: part(20).subarray(0, 16), blob: part(20).subarray(16) }
}

/** What the server knows of a connection. */
interface Session {
  number: number
  user: string
  nonce?: Buffer
}

/** Returns the challenge, or null if the connection is logged in. */
function checkNtlm(session: Session, scheme: string, authorization: string): string | null {
  if (!authorization.startsWith(`${scheme} `)) return session.user === '' ? scheme : null
  const message = Buffer.from(authorization.slice(scheme.length), 'base64')
  const { nonce } = session
  session.user = ''
  session.nonce = message[8] === 1 ? randomBytes(8) : undefined
  if (session.nonce) return `${scheme} ${ntlmChallenge(session.nonce).toString('base64')}`
  const { user, key, proof, blob } = readNtlmAnswer(message)
  if (nonce && hmac(key, nonce, blob).equals(proof)) session.user = user
  return session.user === '' ? scheme : null
}

/**
 * Starts a server for a test. The password of each account is `secret-NAME`. Paths below `/open` need no login. The realm
 * of Digest is the first folder of the path, and the counts of a nonce must arrive in order.
 */
export async function startChallengeServer({ scheme, qop = 'auth', change }: Options): Promise<ChallengeServer> {
  const attempts: Attempt[] = []
  const sessions = new Map<unknown, Session>()
  const counts = new Map<string, number>()
  const checkDigest = (session: Session, { method, url }: IncomingMessage, { authorization, body }: Attempt) => {
    const pairs = [...authorization.matchAll(/(\w+)="?([^",]*)/g)].map(([, name, value]) => [name, value])
    const { username, nonce, nc, cnonce, response } = Object.fromEntries(pairs)
    const realm = /^\/(\w+)\//.exec(url)?.[1] ?? 'all'
    const target = md5(`${method}:${url}${qop === 'auth' ? '' : `:${md5(body)}`}`)
    const isRight =
      response === md5([md5(`${username}:${realm}:secret-${username}`), nonce, nc, cnonce, qop, target].join(':'))
    session.user = isRight && Number.parseInt(nc, 16) > counts.get(nonce) ? username : ''
    const next = session.user === '' ? randomBytes(8).toString('hex') : nonce
    counts.set(next, next === nonce ? Number.parseInt(nc, 16) : 0)
    return next === nonce ? null : `Digest realm="${realm}", nonce="${next}", qop="${qop}", stale=${isRight}`
  }
  const server = createServer(async (request, response) => {
    const session = sessions.get(request.socket) ?? { number: sessions.size + 1, user: '' }
    sessions.set(request.socket, session)
    const { authorization = '', cookie = '' } = request.headers
    const body = (await buffer(request)).toString()
    const attempt = { connection: session.number, path: request.url, status: 0, user: '', authorization, cookie, body }
    const challenge =
      scheme === 'Digest' ? checkDigest(session, request, attempt) : checkNtlm(session, scheme, authorization)
    if (challenge !== null && !request.url.startsWith('/open'))
      response.setHeader('WWW-Authenticate', challenge).statusCode = 401
    Object.assign(attempt, { user: session.user, status: response.statusCode })
    change?.(response, attempt)
    attempts.push(Object.assign(attempt, { status: response.statusCode }))
    if (!response.writableEnded) response.end(session.user)
  })
  const port = await portOf(server)
  closing({ close: () => server.close().closeAllConnections() })
  return { url: `http://127.0.0.1:${port}`, attempts, expire: () => counts.clear() }
}
