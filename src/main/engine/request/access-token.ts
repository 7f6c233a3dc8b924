import { mapText, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { OAuth2Spec } from '../../../shared/task/task.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { Timers } from '../schedule/pacer.ts'
import { compileRequest } from './compile-request.ts'
import { mayStillReachFor } from './destination.ts'
import { scrubberOf } from './scrubber.ts'
import { constantText } from './variables.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { EXPRESSIONS } from '../../../shared/task/masking.ts'
import { inUrl } from './variable-places.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** An access token issued by an authorization server. */
export interface AccessToken {
  text: string
  /** Lifetime, counted from the request for the token, ms; null: not given. */
  lifetimeMs: number | null
}

/** Is told about each request for a token, for the request log. */
export type TokenWatcher = (request: CompiledRequest, response: Promise<{ status: number }>) => void

const MAX_REASON = 200
/** Upper limit of the timeout for a token request, because the start of a run waits for the token. */
const MAX_TIMEOUT_MS = 10_000
const HINT = msg('token.check')

/**
 * Requests a token with client credentials (RFC 6749 §4.4), using the transport settings of the task (proxy,
 * certificates, connection rules). Throws AppError `cannot-start` with a message that contains no secret.
 * @param allowedHosts for renewals during a run, when the name of the server can have got another address.
 */
export async function fetchToken(
  spec: Workload,
  auth: OAuth2Spec,
  watch?: TokenWatcher,
  allowedHosts?: readonly string[],
): Promise<AccessToken> {
  const timeoutMs = Math.min(MAX_TIMEOUT_MS, parseDuration(spec.transport.timeout) ?? MAX_TIMEOUT_MS)
  const request = compileRequest(tokenTask(spec, auth))
  const refuse = (reason: Text): AppError =>
    new AppError(
      'cannot-start',
      mapText(msg('token.missing', { host: new URL(auth.tokenUrl).origin, reason }), scrubberOf(spec)),
      { hint: HINT },
    )
  const { requestOnce } = await import('../transport/request-once.ts')
  const response = requestOnce(request, timeoutMs, allowedHosts && { mayStillReach: mayStillReachFor(allowedHosts) })
  watch?.(request, response)
  const { status, body } = await response.catch((error: unknown) => {
    throw error instanceof AppError ? error : refuse(errorReason(error))
  })
  const fields = objectOf(body)
  if (status < 200 || status > 299) throw refuse(`${status}${errorIn(fields)}`)
  const { access_token: text, token_type: type = 'Bearer', expires_in: seconds } = fields
  if (typeof text !== 'string' || text === '' || /[^\u0021-\u007e]/.test(text)) throw refuse(msg('token.notInResponse'))
  if (String(type).toLowerCase() !== 'bearer')
    throw refuse(msg('token.typeWrong', { type: JSON.stringify(String(type).slice(0, 40)) }))
  return { text, lifetimeMs: Number(seconds) > 0 ? Number(seconds) * 1000 : null }
}

/** The request for a token as a task. SNI and key exchange are left out, because they are meant for the target of the load. */
function tokenTask(spec: Workload, auth: OAuth2Spec): Workload {
  const { sni: _sni, keyExchange: _groups, ...transport } = spec.transport
  const [id, secret, scope, audience] = [auth.clientId, auth.clientSecret, auth.scope, auth.audience].map((text) =>
    text === undefined ? undefined : (constantText(text, spec) ?? ''),
  )
  const inBody = auth.credentialsIn === 'body'
  const fields = {
    grant_type: 'client_credentials',
    ...(inBody ? { client_id: id, client_secret: secret } : {}),
    scope,
    audience,
  }
  // Encoded here instead of passed as the task's `form`, so that braces in a secret are not read as a template.
  const body = new URLSearchParams(
    Object.entries(fields).filter((field): field is [string, string] => field[1] !== undefined),
  ).toString()
  const headers = {
    accept: 'application/json',
    'content-type': 'application/x-www-form-urlencoded',
    ...(inBody ? {} : { authorization: clientCredentials(id ?? '', secret ?? '') }),
  }
  return {
    schema: spec.schema,
    name: spec.name,
    load: {},
    request: {
      method: 'POST',
      url: auth.tokenUrl.replace(EXPRESSIONS, (variable) => inUrl(constantText(variable, spec) ?? '')),
      headers,
      body,
    },
    checks: [],
    thresholds: [],
    transport: { ...transport, protocol: 'http1', follow: false },
    tags: {},
  }
}

/** The Basic header of a client. Id and secret are form-encoded first (RFC 6749 §2.3.1). */
function clientCredentials(id: string, secret: string): string {
  return `Basic ${Buffer.from([id, secret].map((text) => new URLSearchParams({ x: text }).toString().slice(2)).join(':')).toString('base64')}`
}

function objectOf(body: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(body)
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
  } catch {
    return {}
  }
}

/** The error in a response (RFC 6749 §5.2). */
function errorIn({ error, error_description: description }: Record<string, unknown>): string {
  const texts = [error, description]
    .filter((text) => typeof text === 'string')
    .map((text) => text.replace(/[^\x20-\x7e]+/g, ' ').replace(/\.$/, ''))
  return texts.length === 0 ? '' : `, ${texts.join(': ').slice(0, MAX_REASON)}`
}

export interface TokenKeeperOptions {
  fetch: () => Promise<AccessToken>
  timers?: Timers
}

/** How long before it expires a token is renewed, ms; at most a quarter of its lifetime. */
const AHEAD_MS = 60_000
/** Time between attempts to renew a token, ms. */
const PAUSE_MS = 1_000

/**
 * Keeps a valid access token: requests the next one before the current one expires, and retries until then. Requests
 * use the current token meanwhile, so there is no gap. A token without a given lifetime is never renewed.
 */
export class TokenRenewer {
  text = ''
  readonly #fetch: () => Promise<AccessToken>
  readonly #timers: Timers
  #timer: unknown
  #endsAt = Infinity
  #renewed: (text: string) => void = () => {}
  #lost: (error: Error) => void = () => {}
  #stopped = false

  constructor({ fetch, timers = SYSTEM_TIMERS }: TokenKeeperOptions) {
    this.#fetch = fetch
    this.#timers = timers
  }

  /** Requests the first token. Rejects with the error of `fetch`. */
  async begin(): Promise<void> {
    const askedAt = this.#timers.now()
    this.#store(await this.#fetch(), askedAt)
  }

  /** @param lost called when the token has expired and could not be renewed. */
  watch(renewed: (text: string) => void, lost: (error: Error) => void): void {
    this.#renewed = renewed
    this.#lost = lost
  }

  stop(): void {
    this.#stopped = true
    this.#timers.clear(this.#timer)
  }

  #store({ text, lifetimeMs }: AccessToken, askedAt: number): void {
    this.text = text
    if (lifetimeMs === null || this.#stopped) return
    this.#endsAt = askedAt + lifetimeMs
    this.#renewAt(this.#endsAt - Math.min(AHEAD_MS, lifetimeMs / 4))
  }

  /** A timer can wait at most 24 days, so a token that lives longer is renewed early. */
  #renewAt(at: number): void {
    const inMs = Math.min(at - this.#timers.now(), 2 ** 31 - 1)
    this.#timer = this.#timers.set(() => void this.#renew(), inMs)
  }

  async #renew(): Promise<void> {
    const askedAt = this.#timers.now()
    try {
      const next = await this.#fetch()
      if (this.#stopped) return
      // Some servers return the same token until it expires, with `expires_in: 0` during its last second. Retry with a
      // growing pause, in case the token never changes.
      const isExpiring = next.lifetimeMs === null && next.text === this.text
      if (isExpiring) return this.#renewAt(this.#timers.now() + Math.max(PAUSE_MS, askedAt - this.#endsAt) / 4)
      this.#store(next, askedAt)
      this.#renewed(next.text)
    } catch (error) {
      if (this.#stopped) return
      if (this.#timers.now() >= this.#endsAt) this.#lost(error as Error)
      else this.#renewAt(Math.min(this.#timers.now() + PAUSE_MS, this.#endsAt))
    }
  }
}
