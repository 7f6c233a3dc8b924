import { parseDuration } from '../../../shared/duration.ts'
import { msg } from '../../../shared/messages/en/flow.ts'
import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { grpcStatusText, statusMeantBy } from '../../../shared/task/protocol.ts'
import type { ReloginSpec, StepSpec } from '../../../shared/task/task.ts'
import { Checks, type Exchange } from '../measure/checks.ts'
import type { Flight } from './state/flight.ts'
import type { Interruption, Iteration } from './state/iteration.ts'
import type { UserDraws } from './state/user-draws.ts'

/** How servers refuse a refresh token. OAuth 2.0 prescribes 400 (RFC 6749 §5.2). */
const REFUSED_REFRESH = [400, 401, 403]

/**
 * Interrupts an iteration whose login has expired: the user executes its `once: refresh` steps, or its `once: user` steps
 * if there are none or they are refused, and continues where it was. A step gets only one such renewal, so wrong
 * credentials still fail.
 */
export class Relogin {
  readonly #logins: readonly number[]
  readonly #refreshes: readonly number[]
  /** By step: the statuses that mean that the login has expired, or that the refresh is refused. */
  readonly #statuses: readonly (readonly number[])[]
  readonly #afterMs: number
  readonly #draws: UserDraws | undefined

  /** @param steps at least one has `once: user`. */
  constructor({ status = [], after }: ReloginSpec, steps: readonly StepSpec[], draws: UserDraws | undefined) {
    this.#logins = steps.flatMap(({ once }, i) => (once === 'user' ? i : []))
    this.#refreshes = steps.flatMap(({ once }, i) => (once === 'refresh' ? i : []))
    this.#statuses = steps.map((step) => {
      if (step.once === 'refresh') return unexpectedBy(step, [status, REFUSED_REFRESH].flat())
      return step.once === undefined ? unexpectedBy(step, [status].flat()) : []
    })
    this.#afterMs = after === undefined ? Infinity : parseDuration(after)!
    this.#draws = draws
  }

  /** Replaces the step that is due with a refresh or the login if the last one is too old. Returns whether it has. */
  replacesStep(flight: Flight, now: number): boolean {
    const { iteration } = flight
    const { user, interruption, isLeaving, isCleaning } = iteration
    // An iteration may have ended in the middle of a new login.
    const isTooOld = user.isPrepared ? now - user.loggedInAt >= this.#afterMs : isCleaning
    if (!isTooOld || isLeaving || interruption !== null) return false
    interrupt(iteration)
    iteration.step = this.next(flight)!
    return true
  }

  /** Whether the step is one that was replaced. It has had its turn at its rate limits. */
  resumesStep({ interruption }: Iteration): boolean {
    return interruption?.phase === 'resumed' && interruption.refused.length === 0
  }

  beforeStep(flight: Flight, now: number): void {
    const { user, step } = flight
    if (flight.iteration.isLeaving) return
    if (step === this.#logins[0] || step === this.#refreshes[0]) user.loggedInAt = now
    this.#draws?.count(flight, 1)
  }

  isRefusal({ step, iteration }: Flight, status: number, grpc?: Exchange['grpc']): boolean {
    if (!this.#statuses[step]!.includes(statusMeantBy({ status, grpc }))) return false
    // Only Try once refreshes a login that has not expired. It must show a refusal as a failure.
    return iteration.interruption !== null || !this.#refreshes.includes(step)
  }

  /** Plans a refresh or a new login, or fails the step if it has just had one. */
  refused(flight: Flight, status: number, grpc?: Exchange['grpc']): void {
    const { iteration } = flight
    const { phase, refused, isRefreshed } = iteration.interruption ?? interrupt(iteration)
    if (phase === 'resumed') {
      const shown = grpc == null ? status : grpcStatusText(grpc.code)
      const message = msg(isRefreshed ? 'refresh.refusedAgain' : 'relogin.refusedAgain', { status: shown })
      flight.failure = { kind: 'check', status: grpc == null ? status : 0, message, hasNoResponse: false }
      // Otherwise a user whose refreshes give useless tokens would never log in again.
      iteration.user.mustPrepare ||= isRefreshed
      return
    }
    flight.isRefused = true
    if (phase === 'refresh') return void iteration.refusedRefreshes++
    refused.push({ step: flight.step, seedNumber: iteration.newSeedNumber() })
    this.#draws?.count(flight, -1)
  }

  /** The next step of an interrupted iteration; undefined if the usual order applies. @param flight its main one. */
  next(flight: Flight): number | undefined {
    const { iteration } = flight
    const { interruption, user } = iteration
    if (interruption === null) return undefined
    if (interruption.phase === 'resumed') {
      iteration.interruption = null
      return undefined
    }
    if (interruption.phase === 'due') this.#begin(flight, this.#refreshes.length > 0 ? 'refresh' : 'login')
    else if (interruption.phase === 'refresh' && (flight.isRefused || flight.failure !== null))
      this.#begin(flight, 'login')
    iteration.seedNumber = iteration.newSeedNumber()
    const isRefresh = interruption.phase === 'refresh'
    const step = (isRefresh ? this.#refreshes : this.#logins)[interruption.done++]
    if (step !== undefined) return step
    if (isRefresh) iteration.refreshes++
    interruption.isRefreshed = isRefresh
    interruption.phase = 'resumed'
    user.isPrepared = true
    return interruption.step
  }

  #begin(flight: Flight, phase: 'refresh' | 'login'): void {
    const { iteration } = flight
    const { user, interruption } = iteration
    Object.assign(interruption!, { phase, done: 0 })
    // If it fails, the next iteration begins with the login.
    user.isPrepared = false
    this.#draws?.renew(flight)
    // A refresh token can be a cookie.
    if (phase === 'refresh') return
    iteration.relogins++
    user.jar?.clear()
  }
}

function interrupt(iteration: Iteration): Interruption {
  return (iteration.interruption = { step: iteration.step, phase: 'due', done: 0, isRefreshed: false, refused: [] })
}

/** Leaves out the statuses that a check of the step names and accepts, such as `status == 302`. */
function unexpectedBy({ checks = [] }: StepSpec, statuses: readonly number[]): number[] {
  const isExpected = (status: number, text: string): boolean => {
    const parsed = parseCheck(text)
    if (parsed.ok && parsed.check.subject === 'grpc-status') {
      const { operator, codes } = parsed.check
      return operator !== '!=' && codes.some((code) => statusMeantBy({ status: 200, grpc: { code } }) === status)
    }
    return (
      parsed.ok &&
      parsed.check.subject === 'status' &&
      text.includes(String(status)) &&
      !new Checks([parsed.check]).refusesStatus(status)
    )
  }
  return statuses.filter((status) => !checks.some((text) => isExpected(status, text)))
}
