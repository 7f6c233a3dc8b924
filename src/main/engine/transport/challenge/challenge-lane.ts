import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { decorated } from '../../../../shared/decorated.ts'
import { channelBindingOf } from '../../../auth/channel-binding.ts'
import type { NtlmTarget } from '../../../auth/ntlm-messages.ts'
import type { CompiledRequest } from '../common/compiled-request.ts'
import { NOT_RESENT } from '../common/iteration-queue.ts'
import type { AnsweredChallenge } from '../common/answered-challenge.ts'
import type { Lane, LaneOptions, LaneSink } from '../common/lane.ts'
import { SerialLane, type MakeConnection, type SerialConnection } from '../common/serial-lane.ts'
import { latin1Text } from '../http1/http1-bytes.ts'
import { Http1Connection, http1PartsOf } from '../http1/http1-connection.ts'
import { DigestHandshake } from './digest-handshake.ts'
import { withField, type Handshake, type HandshakeConnection } from './handshake.ts'
import { accountKey, LaneAccounts, type LaneAccount } from './lane-accounts.ts'
import { NtlmHandshake } from './ntlm-handshake.ts'

/**
 * The HTTP/1.1 lane for requests with Digest or NTLM. It answers challenges itself, and reports each further attempt as
 * `resent`. So the sink gets one response, whose times and timeout include the handshake.
 */
export function createChallengeLane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  return new ChallengeLane(request, options, sink)
}

/** A request, from the moment that the lane gets it until its end. */
interface Exchange {
  /** Null for a request without a login. */
  handshake: Handshake | null
  /** The key of its NTLM account. Empty for all other requests, because these leave no trace on a connection. */
  account: string
  owner: LaneAccount
  /** The challenge that its next attempt answers. */
  challenge?: AnsweredChallenge | undefined
}

class ChallengeLane extends SerialLane {
  readonly #target: CompiledRequest
  readonly #accounts: LaneAccounts
  readonly #exchanges: Map<number, Exchange>
  #certificate: { raw: Buffer; binding: Buffer } | undefined

  constructor(target: CompiledRequest, options: LaneOptions, sink: LaneSink) {
    const exchanges = new Map<number, Exchange>()
    const { traits, destination } = http1PartsOf(target, options, sink)
    const make: MakeConnection = (owner, dial, address, deadline) =>
      new ChallengeConnection(owner, dial, address, traits, deadline)
    // The run changes the limits in `options`, so it is not copied.
    const byAccount = Object.create(options) as LaneOptions
    Object.defineProperty(byAccount, 'connectionsOf', { value: (n: number) => exchanges.get(n)!.owner })
    super(make, destination, byAccount, watchedSink(sink, exchanges))
    this.#target = target
    this.#accounts = new LaneAccounts(options)
    this.#exchanges = exchanges
  }

  override send(dueAt: number, n = 0, spentMs = 0): boolean {
    this.#exchanges.set(n, this.#exchangeFor(n))
    const isAccepted = super.send(dueAt, n, spentMs)
    if (!isAccepted) this.#exchanges.delete(n)
    return isAccepted
  }

  handshakeOf(n: number): Handshake | null {
    return this.#exchanges.get(n)!.handshake
  }

  /** Sends the next attempt, on the same connection if it can. */
  answer(connection: ChallengeConnection, challenge: AnsweredChallenge, isReusable: boolean): void {
    const { dueAt, n } = connection
    const exchange = this.#exchanges.get(n)!
    exchange.challenge = challenge
    this.collectors.reclaim(connection)
    const cookies = this.#target.source?.cookiesAfter?.(n, challenge.head)
    if (cookies !== undefined) connection.setCookies(cookies)
    const stays = exchange.handshake!.needsConnection || (this.options.keepAlive && !this.doubtsReuse)
    if (isReusable && stays && !this.closed && this.options.maySend?.(challenge.endedAt) !== false)
      this.sink.resent?.(dueAt, connection.resume(connection), n)
    else this.returned(connection, NOT_RESENT)
  }

  /** At the limit of connections, a request is given any free one. If another account has logged in on it, it is replaced. */
  protected override start(connection: SerialConnection, dueAt: number, n: number, since: number, now: number): void {
    const { account } = connection as ChallengeConnection
    if (account === null || account === this.#exchanges.get(n)!.account)
      return super.start(connection, dueAt, n, since, now)
    this.lost(connection)
    this.queue.add(dueAt, since, n)
  }

  #exchangeFor(n: number): Exchange {
    const { source, login: loginFor } = this.#target
    const login = source?.loginFor === undefined ? loginFor?.(n) : source.loginFor(n)
    if (login?.type === 'ntlm') {
      const account = accountKey(login)
      const handshake = new NtlmHandshake(login, account, this.#ntlmTarget)
      return { handshake, account, owner: this.#accounts.find(account, n) }
    }
    const handshake = login && new DigestHandshake(login, this.#accounts.find(accountKey(login), n).nonces)
    return { handshake: handshake ?? null, account: '', owner: this.#accounts.find('', n) }
  }

  readonly #ntlmTarget = (socket: Socket): NtlmTarget => {
    const { secure, host, tls } = this.#target
    // A resumed session has no certificate, so the last one applies.
    const raw = secure ? ((socket as TLSSocket).getPeerCertificate()?.raw as Buffer | undefined) : undefined
    if (raw !== undefined && this.#certificate?.raw.equals(raw) !== true)
      this.#certificate = { raw, binding: channelBindingOf(raw) }
    return { service: `HTTP/${tls?.servername ?? host}`, binding: this.#certificate?.binding ?? null }
  }
}

/** Forgets each exchange before its end is reported, because the sink may use its number again at once. */
function watchedSink(sink: LaneSink, exchanges: Map<number, Exchange>): LaneSink {
  const end = (n: number): void => {
    exchanges.get(n)?.handshake?.end?.()
    exchanges.delete(n)
  }
  return decorated(sink, {
    resent(dueAt, bytes, n) {
      const exchange = exchanges.get(n)!
      const { challenge } = exchange
      exchange.challenge = undefined
      sink.resent?.(dueAt, bytes, n, challenge)
    },
    done(...result) {
      end(result[8])
      sink.done(...result)
    },
    failed(...result) {
      end(result[6])
      sink.failed(...result)
    },
    cancelled(dueAt, sentAt, n) {
      end(n)
      sink.cancelled(dueAt, sentAt, n)
    },
    dropped(dueAt, n) {
      end(n)
      sink.dropped(dueAt, n)
    },
  })
}

/** Adds the login only to the bytes that it writes, so that no sample and no log can show it. */
class ChallengeConnection extends Http1Connection implements HandshakeConnection {
  account: string | null = null
  #head = ''

  get channel(): Socket {
    return this.socket
  }

  setCookies(cookies: string): void {
    this.text = withField(this.text, 'Cookie', cookies === '' ? null : cookies)
  }

  override onStatus(status: number): boolean {
    super.onStatus(status)
    this.#head = ''
    return true
  }

  override onHeadLines(bytes: Uint8Array, start: number, end: number): void {
    super.onHeadLines(bytes, start, end)
    this.#head += latin1Text(bytes, start, end)
  }

  override onFold(bytes: Uint8Array, start: number, end: number): void {
    super.onFold(bytes, start, end)
    this.#head = `${this.#head.trimEnd()} ${latin1Text(bytes, start, end)}`
  }

  protected override write(message: Buffer | string): number {
    this.failure = null
    return super.write(this.#lane.handshakeOf(this.n)?.attempt(message.toString('latin1'), this) ?? message)
  }

  protected override completed(status: number, reusable: boolean, endedAt = this.readAt): void {
    const head = this.#head
    const handshake = this.#lane.handshakeOf(this.n)
    const outcome = handshake?.read(status, head, this) ?? null
    this.#head = ''
    if (outcome !== 'again') {
      this.failure ??= outcome
      // After a refused answer, Apache accepts no new handshake on the connection.
      return super.completed(status, reusable && !(status === 401 && handshake?.needsConnection), endedAt)
    }
    this.wasIdle = true
    this.responses++
    this.#lane.answer(this, { head, headAt: this.headAt, endedAt, bytesReceived: this.received }, reusable)
  }

  get #lane(): ChallengeLane {
    return this.owner as ChallengeLane
  }
}
