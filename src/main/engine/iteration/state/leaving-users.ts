import { msg } from '../../../../shared/messages/en/engine.ts'
import type { Logouts, UserPool } from '../../schedule/user-pool.ts'
import type { Flight } from './flight.ts'
import type { Iteration } from './iteration.ts'
import type { IterationSink } from './iteration-sink.ts'
import type { VirtualUser } from './virtual-user.ts'

/** The `once: leave` steps of a task. */
export interface LeaveSteps {
  /** Their indexes; at least one. */
  steps: readonly number[]
  /** See `Logouts`. */
  keepsUnused: boolean
}

/** What leaving users need from the lane. */
interface LeavingLane {
  sink: Pick<IterationSink, 'stepEnded'>
  /** Returns the main flight of an unused iteration. */
  newIteration(): Flight
  /** Executes the current step. */
  send(flight: Flight, now: number): void
  release(iteration: Iteration): void
}

const WAVES = 10
const MIN_AT_ONCE = 8

/** How many users of a crowd clean up or log out at a time. All at once, they would be a spike that the task has not asked for. */
export function waveSize(users: number): number {
  return Math.max(MIN_AT_ONCE, users / WAVES)
}

/**
 * The users that are about to execute their `once: leave` steps, or are executing them. These steps use an `Iteration`
 * object, but are not counted as an iteration.
 */
export class LeavingUsers implements Logouts<VirtualUser> {
  readonly keepsUnused: boolean
  readonly #steps: readonly number[]
  readonly #pool: UserPool<VirtualUser>
  readonly #lane: LeavingLane
  readonly #waiting: VirtualUser[] = []
  #underway = 0
  #atOnce = 0
  #isStarting = false

  constructor({ steps, keepsUnused }: LeaveSteps, pool: UserPool<VirtualUser>, lane: LeavingLane) {
    this.keepsUnused = keepsUnused
    this.#steps = steps
    this.#pool = pool
    this.#lane = lane
    pool.logouts = this
  }

  get size(): number {
    return this.#waiting.length + this.#underway
  }

  add(user: VirtualUser): boolean {
    if (!user.isPrepared) return false
    this.#waiting.push(user)
    this.#atOnce = Math.max(this.#atOnce, waveSize(this.size))
    return true
  }

  /** Starts the users whose turn it is. Nobody waits while another node is about to use an account. */
  start(now: number, isUrgent = false): void {
    if (this.#isStarting) return
    this.#isStarting = true
    while (this.#waiting.length > 0 && (isUrgent || this.#pool.hasMoved || this.#underway < this.#atOnce)) {
      const user = this.#waiting.shift()!
      this.#underway++
      this.#pool.beginLogout(user, user.lastIteration)
      const flight = this.#lane.newIteration()
      flight.iteration.beginLeaving(user, this.#steps[0]!, now)
      flight.join(flight.iteration)
      this.#lane.send(flight, now)
    }
    this.#isStarting = false
  }

  /** Called after each step. @param stops true if it has failed, and the others are skipped. */
  continue(flight: Flight, stops: boolean, now: number): void {
    const { iteration } = flight
    const next = stops ? undefined : this.#steps.find((step) => step > iteration.step)
    if (next === undefined) {
      this.#end(iteration)
      return this.start(now)
    }
    iteration.step = next
    // Otherwise it could count as an iteration that is carried over from the warm-up.
    iteration.dueAt = now
    this.#lane.send(flight, now)
  }

  /** There is no iteration that could count as cancelled, so the step fails. */
  cancel(flight: Flight, now: number): void {
    const { iteration } = flight
    iteration.dueAt = now
    flight.moveTo(iteration)
    flight.begin(now)
    flight.failure = { kind: 'other', status: 0, message: msg('step.noTimeToLeave'), hasNoResponse: true }
    this.#lane.sink.stepEnded(flight, now)
    this.#end(iteration)
  }

  #end(iteration: Iteration): void {
    const { user, n } = iteration
    this.#underway--
    iteration.isActive = user.isPrepared = false
    this.#lane.release(iteration)
    this.#pool.loggedOut(user, n)
  }
}
