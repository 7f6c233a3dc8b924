import type { Socket } from 'node:net'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { hasScheme, type Challenge } from '../../../auth/challenges.ts'
import { NTLM_NEGOTIATE, ntlmAnswer, readNtlmChallenge } from '../../../auth/ntlm-messages.ts'
import type { NtlmChallenge, NtlmTarget } from '../../../auth/ntlm-messages.ts'
import type { Login } from '../common/compiled-request.ts'
import type { Failure } from '../common/failure.ts'
import { sentLength } from '../common/upload.ts'
import { LARGE_WIRE_BYTES } from '../http1/http1-connection.ts'
import { bodyStart, challengesIn, notOffered, withField } from './handshake.ts'
import type { Handshake, HandshakeConnection } from './handshake.ts'

/** Negotiate also takes the messages of NTLM, unless the server allows only Kerberos. */
const SCHEMES = ['NTLM', 'Negotiate']
/** A connection may reach its limit of requests within a handshake. The next one is new. */
const MAX_STARTS = 2

/**
 * As in browsers, a request is first sent without a login, because its connection may have one. After a 401 it is sent
 * with the first message of NTLM, and then with the answer to the server's challenge.
 */
export class NtlmHandshake implements Handshake {
  readonly #login: Login
  readonly #account: string
  readonly #targetOf: (socket: Socket) => NtlmTarget
  /** Null until the server has asked for a login. */
  #scheme: string | null = null
  #challenged: { challenge: NtlmChallenge; connection: HandshakeConnection } | null = null
  #starts = 0
  #lacksBody = false

  /** @param account identifies the login. */
  constructor(login: Login, account: string, targetOf: (socket: Socket) => NtlmTarget) {
    this.#login = login
    this.#account = account
    this.#targetOf = targetOf
  }

  get needsConnection(): boolean {
    return this.#challenged !== null
  }

  attempt(request: string, connection: HandshakeConnection): string {
    if (this.#scheme === null) return request
    connection.account = this.#account
    if (this.#challenged?.connection === connection) {
      const target = this.#targetOf(connection.channel)
      return this.#with(request, ntlmAnswer(this.#login, this.#challenged.challenge, target))
    }
    this.#challenged = null
    // The connection must outlast this attempt. It would not if the server responded in the middle of a large body.
    const kept = withField(request, 'Connection', 'keep-alive')
    const first = this.#with(kept, NTLM_NEGOTIATE)
    this.#lacksBody = sentLength(first) >= LARGE_WIRE_BYTES && bodyStart(first) < first.length
    return this.#lacksBody ? withField(first.slice(0, bodyStart(first)), 'Content-Length', '0') : first
  }

  read(status: number, head: string, connection: HandshakeConnection): 'again' | Failure | null {
    if (this.#challenged !== null) return null
    if (status !== 401)
      return this.#lacksBody && status < 400 ? { kind: 'protocol', message: msg('challenge.tookEmpty') } : null
    const challenges = challengesIn(head)
    if (this.#scheme !== null) return this.#readChallenge(this.#scheme, challenges, connection)
    this.#scheme = SCHEMES.find((scheme) => challenges.some((one) => hasScheme(one, scheme))) ?? null
    if (this.#scheme !== null) return 'again'
    // After a login, it is the application behind the server that asks for another one.
    return connection.account === null ? notOffered('NTLM', challenges) : null
  }

  #readChallenge(scheme: string, challenges: Challenge[], connection: HandshakeConnection): 'again' | Failure {
    const token = challenges.find((one) => hasScheme(one, scheme) && one.token !== '')?.token ?? ''
    const challenge = readNtlmChallenge(Buffer.from(token, 'base64'))
    if (challenge === null)
      return { kind: 'protocol', message: msg(scheme === 'NTLM' ? 'challenge.missing' : 'challenge.onlyKerberos') }
    if (++this.#starts > MAX_STARTS) return { kind: 'protocol', message: msg('challenge.closed') }
    this.#challenged = { challenge, connection }
    return 'again'
  }

  #with(request: string, message: Buffer): string {
    return withField(request, 'Authorization', `${this.#scheme} ${message.toString('base64')}`)
  }
}
