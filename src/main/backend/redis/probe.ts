import type { Message } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { lookup } from 'node:dns/promises'
import { connect, isIP } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { RedisLogin } from '../../../shared/cluster/redis-access.ts'
import { isLoopback, labelOf, parseRedisAddress, type RedisAddress } from '../../../shared/cluster/redis-address.ts'
import type { ConnectionStep } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { latency } from '../../../shared/format.ts'
import { tlsFor, type Place, type TlsOptions } from './link/clients.ts'
import {
  connectRedis,
  isNearlyFull,
  isTooOld,
  OLDEST_REDIS,
  serverFacts,
  type ConnectOptions,
  type RedisLink,
  type ServerFacts,
} from './link/connection.ts'
import { Envelopes } from './envelopes/envelopes.ts'
import { describeFailure, failureOf } from './link/failures.ts'
import { describeCodeFailure } from './join-code-failures.ts'
import { Rehearsal } from './rehearsal.ts'

/** What to test. Empty texts and null mean that nothing was given. */
export interface ProbeOptions extends Omit<RedisLogin, 'username' | 'password' | 'ca'> {
  address: string
  namespace: string
  username: string
  password: string | null
  secret: string | null
  ca: string
}

type Step = ConnectionStep['step']
type Found = Omit<ConnectionStep, 'step'>

const STEPS: readonly Step[] = [
  'dns',
  'tcp',
  'tls',
  'auth',
  'server',
  'policy',
  'secret',
  'commands',
  'scripts',
  'pubsub',
]
/** A certificate that expires in fewer days than this causes a warning. */
const SOON_DAYS = 14

/**
 * Tests the connection to Redis step by step, until one fails. Changes nothing in the cluster. Throws AppError
 * `bad-input` for an invalid address or namespace.
 */
export async function probeRedis(options: ProbeOptions): Promise<ConnectionStep[]> {
  const probe = new Probe(options)
  const steps: ConnectionStep[] = []
  try {
    for (const step of STEPS) {
      const found = steps.some(({ state }) => state === 'failed')
        ? skipped(msg('redis.step.skipped'))
        : await probe.take(step)
      steps.push({ step, ...found })
    }
    return steps
  } finally {
    probe.close()
  }
}

class Probe {
  readonly #options: ProbeOptions
  readonly #address: RedisAddress
  readonly #envelopes: Envelopes
  /** The first of several hosts that accepts a connection. */
  #host: { host: string; port: number }
  #link: RedisLink | null = null
  #facts: ServerFacts | null = null

  constructor(options: ProbeOptions) {
    this.#options = options
    this.#address = parseRedisAddress(options.address)
    this.#envelopes = new Envelopes(options.secret ?? '', options.namespace)
    const [first] = this.#address.hosts
    if (first === undefined) throw new AppError('bad-input', msg('redis.hostMissing'))
    this.#host = first
  }

  take(step: Step): Promise<Found> {
    switch (step) {
      case 'dns':
        return this.#dns()
      case 'tcp':
        return this.#tcp()
      case 'tls':
        return this.#tls()
      case 'auth':
        return this.#auth()
      case 'server':
        return this.#server()
      case 'policy':
        return this.#policy()
      case 'secret':
        return this.#secret()
      case 'commands':
        return this.#rehearse((rehearsal) => this.#commands(rehearsal))
      case 'scripts':
        return this.#rehearse((rehearsal) => rehearsal.scripts().then(() => ok(msg('redis.step.scripts'))))
      case 'pubsub':
        return this.#pubsub()
      default:
        return step satisfies never
    }
  }

  close(): void {
    this.#link?.close()
  }

  async #dns(): Promise<Found> {
    const names = this.#address.hosts.filter(({ host }) => isIP(host) === 0)
    if (names.length === 0) return skipped(msg('redis.step.literal'))
    try {
      const found = await Promise.any(names.map(async ({ host }) => lookup(host, { all: true })))
      return ok(msg('redis.step.dns', { addresses: [...new Set(found.map(({ address }) => address))].join(', ') }))
    } catch (error) {
      return this.#failed(error instanceof AggregateError ? error.errors[0] : error)
    }
  }

  async #tcp(): Promise<Found> {
    const since = performance.now()
    try {
      this.#host = await Promise.any(this.#address.hosts.map(async (host) => openTcp(host).then(() => host)))
      return ok(
        msg('redis.step.tcp', {
          host: this.#host.host,
          port: String(this.#host.port),
          time: latency(performance.now() - since),
        }),
      )
    } catch (error) {
      return this.#failed(error instanceof AggregateError ? error.errors[0] : error)
    }
  }

  async #tls(): Promise<Found> {
    if (!this.#address.tls)
      return {
        ...skipped(msg('redis.step.tls-off')),
        hint: isLoopback(this.#address) ? null : msg('redis.step.tls-off.cure'),
      }
    try {
      const { protocol, daysLeft } = await openTls(this.#host, tlsFor(this.#address, this.#login())(this.#host.host))
      const found = ok(msg('redis.step.tls', { protocol, days: daysLeft }))
      return daysLeft < SOON_DAYS ? warning(found, msg('redis.step.tls-soon.cure')) : found
    } catch (error) {
      return this.#failed(error)
    }
  }

  async #auth(): Promise<Found> {
    try {
      this.#link = await connectRedis({ ...this.#login(), anyServer: true })
    } catch (error) {
      return this.#failed(error)
    }
    const refusal = await this.#link.commands.ping().then(
      () => null,
      (error: unknown) => error,
    )
    if (refusal !== null && failureOf(refusal, true) !== 'refused-command') return this.#failed(refusal)
    if (this.#options.password === null && this.#options.passwordFile === undefined && this.#address.password === null)
      return isLoopback(this.#address)
        ? ok(msg('redis.step.auth-open'))
        : warning(ok(msg('redis.step.auth-open')), msg('redis.step.auth-open.cure'))
    return ok(msg('redis.step.auth', { user: this.#options.username || (this.#address.username ?? 'default') }))
  }

  async #server(): Promise<Found> {
    if (this.#link === null) return skipped(msg('redis.step.skipped'))
    const facts = await serverFacts(this.#link.commands)
    this.#facts = facts
    const name = { name: facts.name, version: facts.version ?? '' }
    if (facts.isReplica) return this.#failed(new Error('READONLY'))
    if (isTooOld(facts))
      return {
        state: 'failed',
        detail: msg('redis.step.too-old', name),
        hint: msg('redis.step.too-old.cure', { oldest: OLDEST_REDIS }),
      }
    if (facts.version === null) return skipped(msg('redis.step.server-untold'))
    const found = ok(msg('redis.step.server', name))
    return facts.isInWsl ? warning(found, msg('redis.step.wsl.cure')) : found
  }

  async #policy(): Promise<Found> {
    const policy = this.#facts?.policy ?? null
    if (policy === null)
      return { ...skipped(msg('redis.step.policy-untold')), hint: msg('redis.step.policy-untold.cure') }
    if (policy !== 'noeviction') return warning(ok(msg('redis.step.evicts', { policy })), msg('redis.step.evicts.cure'))
    return this.#facts !== null && isNearlyFull(this.#facts)
      ? warning(ok(msg('redis.step.nearly-full')), msg('redis.full.cure'))
      : ok(msg('redis.step.policy'))
  }

  /** Compares the fingerprint of the secret with the one that the first node of the cluster has stored. */
  async #secret(): Promise<Found> {
    const { namespace, secret } = this.#options
    if (secret === null && !isLoopback(this.#address))
      return { state: 'failed', detail: msg('redis.step.secret-needed'), hint: msg('redis.step.secret-needed.cure') }
    try {
      // A script, because a user that may not run scripts cannot take part in a cluster.
      const read = "return redis.call('HGET', KEYS[1], 'inc')"
      const incarnation = await this.#link?.commands.eval(read, 1, `{stampede:${namespace}}:meta`)
      if (typeof incarnation !== 'string') return ok(msg('redis.step.secret-new', { namespace }))
      if (incarnation.split('.')[0] === this.#envelopes.keyId) return ok(msg('redis.step.secret', { namespace }))
      return {
        state: 'failed',
        detail: msg('redis.step.secret-other', { namespace }),
        hint: msg('redis.step.secret-other.cure'),
      }
    } catch (error) {
      return this.#failed(error)
    }
  }

  async #commands(rehearsal: Rehearsal): Promise<Found> {
    const refused = await rehearsal.refusedCommands()
    if (refused.length === 0) return ok(msg('redis.step.commands'))
    return {
      state: 'failed',
      detail: msg('redis.step.refused', { commands: refused.join(', ') }),
      hint: msg('redis.step.refused.cure', { rules: refused.map((name) => `+${name.toLowerCase()}`).join(' ') }),
    }
  }

  /** Only a warning, because nodes also poll. */
  async #pubsub(): Promise<Found> {
    const found = await this.#rehearse(async (rehearsal) =>
      (await rehearsal.notification())
        ? ok(msg('redis.step.pubsub'))
        : { state: 'failed', detail: msg('redis.step.pubsub-silent'), hint: null },
    )
    return found.state === 'failed' ? warning(found, msg('redis.step.pubsub.cure')) : found
  }

  async #rehearse(part: (rehearsal: Rehearsal) => Promise<Found>): Promise<Found> {
    if (this.#link === null) return skipped(msg('redis.step.skipped'))
    return part(new Rehearsal(this.#link, this.#options.namespace)).catch((error: unknown) => this.#failed(error))
  }

  #login(): ConnectOptions {
    const { username, password, ca, namespace: _namespace, secret: _secret, ...more } = this.#options
    return {
      ...more,
      name: 'stampede-test',
      ...(username === '' ? {} : { username }),
      ...(password === null ? {} : { password }),
      ...(ca === '' ? {} : { ca }),
    }
  }

  #failed(error: unknown): Found {
    const cause = error instanceof AppError ? (error.cause ?? error) : error
    const label = labelOf(this.#address)
    const ofCode = this.#options.fromJoinCode === true ? describeCodeFailure(cause, label) : null
    const { sentence, cure } = ofCode ?? describeFailure(cause, label, true)
    return { state: 'failed', detail: sentence, hint: cure }
  }
}

function ok(detail: Message): Found {
  return { state: 'ok', detail, hint: null }
}

function skipped(detail: Message): Found {
  return { state: 'skipped', detail, hint: null }
}

function warning(found: Found, hint: Message): Found {
  return { ...found, state: 'warning', hint }
}

const TIMEOUT_MS = 3000
const DAY_MS = 86_400_000

/** Opens a TCP connection and closes it again. Rejects with the network's error, and with `ETIMEDOUT` after 3 s. */
async function openTcp({ host, port }: Place): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const socket = connect({ host, port, timeout: TIMEOUT_MS })
    socket.once('timeout', () => socket.destroy(new Error('ETIMEDOUT')))
    socket.once('error', reject)
    socket.once('connect', () => {
      resolve()
      socket.destroy()
    })
  })
}

/** Performs a TLS handshake and reads the certificate. */
async function openTls({ host, port }: Place, options: TlsOptions): Promise<{ protocol: string; daysLeft: number }> {
  return new Promise((resolve, reject) => {
    const socket = connectTls({ host, port, timeout: TIMEOUT_MS, ...options })
    socket.once('timeout', () => socket.destroy(new Error('ETIMEDOUT')))
    socket.once('error', reject)
    socket.once('close', () => reject(new Error('Connection is closed')))
    socket.once('secureConnect', () => {
      const { valid_to: until } = socket.getPeerCertificate()
      resolve({
        protocol: socket.getProtocol() ?? 'TLS',
        daysLeft: Math.floor((Date.parse(until) - Date.now()) / DAY_MS),
      })
      socket.destroy()
    })
  })
}
