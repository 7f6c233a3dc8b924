import { formatDuration } from '../../../shared/duration.ts'
import { msg } from '../../../shared/messages/en/flow.ts'
import { MAX_RETRY_WAIT_MS, backoffMs, retryRule, type RetryRule } from '../../../shared/task/steps/retry.ts'
import { statusMeantBy } from '../../../shared/task/protocol.ts'
import { endsByTime } from '../../../shared/task/steps/with-others.ts'
import type { RetrySpec } from '../../../shared/task/task.ts'
import type { Exchange } from '../measure/checks.ts'
import { numberInTurn, seededRandom } from '../request/random-values.ts'
import type { RunWaits } from '../schedule/run-time.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { headerValues } from '../transport/common/response-head.ts'
import type { Flight } from './state/flight.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Whether the response was a refusal, and the request is yet to be sent again. */
export function awaitsRetry({ attempts }: Pick<Flight, 'attempts'>): boolean {
  return attempts !== null && attempts.waitMs !== null
}

/**
 * The `retry` of a step. A refused attempt counts as a request of the step, but is neither checked nor failed. The next one
 * sends the same request: its `before` code is not executed again, and its random values, UUIDs and times stay.
 */
export class Retries {
  readonly #rule: RetryRule
  readonly #seed: number

  constructor(retry: true | RetrySpec, seed: number) {
    this.#rule = retryRule(retry)
    this.#seed = seed
  }

  /** Called before the first attempt is sent. */
  begin(flight: Flight): void {
    const { mustPrepare } = flight.user
    flight.generated ??= new Map()
    flight.attempts = { retries: 0, waitMs: null, dueAt: 0, spentMs: 0, values: new Map(), mustPrepare }
  }

  /** Whether the head of a response with this status may be needed. A refused gRPC call has the status 200. */
  wantsHead(status: number, { grpc }: CompiledRequest): boolean {
    return grpc !== undefined || this.#rule.statuses.includes(status)
  }

  /**
   * Returns false if the response is the last one, which is checked as usual. Otherwise it plans the next attempt, or fails
   * the step if the server asks for too long a wait.
   */
  refuses(flight: Flight, exchange: Exchange): boolean {
    const { status: ofHttp, head } = exchange
    const attempts = flight.attempts!
    const status = statusMeantBy(exchange)
    if (attempts.retries >= this.#rule.times || !this.#rule.statuses.includes(status)) {
      attempts.values = null
      return false
    }
    const askedMs = head === null ? null : retryAfterMs(head.toString('latin1'), Date.now())
    if (askedMs !== null && askedMs > MAX_RETRY_WAIT_MS) {
      const message = msg('retry.tooLong', { status, most: formatDuration(MAX_RETRY_WAIT_MS) })
      flight.failure = { kind: 'check', status: ofHttp, message, hasNoResponse: false }
      return true
    }
    // Steps of a sequence have the same seed number, but each has its own seed.
    const random = seededRandom(this.#seed, numberInTurn(flight.seedNumber, attempts.retries + 1))
    attempts.waitMs = askedMs ?? backoffMs(this.#rule, attempts.retries, random)
    return true
  }
}

/** Called when a refused attempt has ended. Returns when the next one is due. */
export function planRetry(flight: Flight, now: number): number {
  const attempts = flight.attempts!
  attempts.spentMs += now - flight.dueAt
  // A refused WebSocket asks for a new login, which would open it again. The retry does that.
  if (flight.request?.message != null) flight.user.mustPrepare = attempts.mustPrepare
  return (attempts.dueAt = now + attempts.waitMs!)
}

/**
 * Once the load has ended, only retries that are due within the timeout of a request are sent. Until then users wait, or
 * they would begin their next iteration earlier than the server has asked.
 */
export function withRetries(
  waits: RunWaits | undefined,
  spec: Workload,
  lane: { cancelRetriesAfter(at: number, now: number): void },
  timeoutMs: number,
): RunWaits | undefined {
  if (spec.steps?.some(({ retry }) => retry) !== true) return waits
  return {
    tick(now, time) {
      waits?.tick(now, time)
      const endsAt = time.startedAt + (endsByTime(spec) ? Math.min(time.endMs, time.stopMs) : time.stopMs)
      if (now >= endsAt) lane.cancelRetriesAfter(endsAt + timeoutMs, now)
    },
    get holdsUsers() {
      return waits?.holdsUsers === true
    },
    get tooLate() {
      return waits?.tooLate ?? 0
    },
  }
}

/** After a redirect, it is the refused request that is sent again: the one before may have placed an order. */
export function beginRetry(flight: Flight, dueAt: number): void {
  const { attempts, own, generated, redirect, redirects, passed } = flight
  flight.begin(dueAt)
  Object.assign(flight, { attempts, own, generated, redirect, redirects, passed })
  attempts!.retries++
  attempts!.waitMs = null
}

/**
 * The wait that `Retry-After` asks for (RFC 9110 §10.2.3); null if it is missing or invalid. A date is compared with the
 * `Date` of the response, because the clock of the server may differ from ours.
 */
export function retryAfterMs(head: string, now: number): number | null {
  const written = headerValues(head, 'retry-after')[0]?.trim() ?? ''
  if (/^\d+(?:\.\d+)?$/.test(written)) return Number(written) * 1000
  const at = httpDate(written)
  return at === null ? null : Math.max(0, at - (httpDate(headerValues(head, 'date')[0] ?? '') ?? now))
}

/** `Date.parse` alone would also accept texts such as `-1`, and read the form without a zone as local time. */
function httpDate(text: string): number | null {
  if (!/^[A-Za-z]{3}.*\d\d:\d\d:\d\d/.test(text)) return null
  const at = Date.parse(/:\d\d \d{4}$/.test(text) ? `${text} GMT` : text)
  return Number.isNaN(at) ? null : at
}
