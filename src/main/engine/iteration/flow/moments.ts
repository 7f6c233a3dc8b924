import { keepsUsers } from '../../../../shared/task/users/user-rows.ts'
import type { Timers } from '../../schedule/pacer.ts'
import type { RunTime } from '../../schedule/run-time.ts'
import type { WaitInstruction } from './flow-instructions.ts'
import type { Iteration } from '../state/iteration.ts'
import { ThinkQueue } from './think-queue.ts'
import type { VirtualUser } from '../state/virtual-user.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

type Until = Extract<WaitInstruction, { do: 'until' }>

export interface MomentParts {
  spec: Workload
  timers: Timers
  /** @param at on the thread's clock. */
  count: (what: 'punctualUsers' | 'lateUsers', at: number) => void
  /** See `WaitingLane`. */
  goOn: (iteration: Iteration, dueAt: number, givesUp: boolean) => void
}

interface Waiter {
  iteration: Iteration
  /** Ms of the run. Null if its only moment is over, so that it goes on at once. */
  momentMs: number | null
}

/**
 * Holds iterations until the moments of `pauseUntil`, which are numbered from 0. A user is late if the moment at which
 * it was expected is over. It then waits for the next one, or goes on if there is none.
 */
export class Moments {
  readonly #parts: MomentParts
  readonly #queue: ThinkQueue
  /** By slot. */
  readonly #waiters = new Map<number, Waiter>()
  /** For each pause: at which moment a user is expected, and the iteration in which that was noted. */
  readonly #expected = new Map<Until, WeakMap<VirtualUser, { moment: number; n: number }>>()
  /** Null outside a run, where nobody waits. */
  #time: RunTime | null = null

  constructor(parts: MomentParts) {
    this.#parts = parts
    this.#queue = new ThinkQueue(parts.timers, (slot, at) => this.#wake(slot, at))
  }

  /** @param dueAt when the iteration should have got here. A busy thread does not make it late. */
  add(iteration: Iteration, until: Until, dueAt: number): void {
    const time = this.#time
    const momentMs = time && this.#momentFor(iteration, until, dueAt, time)
    this.#waiters.set(iteration.slot, { iteration, momentMs })
    this.#queue.add(iteration.slot, momentMs === null ? dueAt : time!.startedAt + momentMs)
  }

  /** While the machine slept, the time of the run went on. Users whose moment has passed meanwhile are late. */
  follow(time: RunTime, now: number): void {
    const hasSlept = time.startedAt !== this.#time?.startedAt
    this.#time = time
    if (!hasSlept) return
    for (const slot of this.#queue.clear()) {
      const waiter = this.#waiters.get(slot)!
      const at = time.startedAt + (waiter.momentMs ?? -Infinity)
      if (at < now && waiter.momentMs !== null) this.#parts.count('lateUsers', now)
      if (at < now) waiter.momentMs = null
      this.#queue.add(slot, Math.max(at, now))
    }
  }

  /** Lets some users give up. */
  end(mustEnd: (user: VirtualUser) => boolean, now: number): void {
    // A moment just before the end still takes place.
    this.#queue.sweep(now)
    const ending = [...this.#waiters.values()].filter(({ iteration }) => mustEnd(iteration.user))
    for (const waiter of ending) waiter.momentMs = Infinity
    if (ending.length > 0) this.#queue.wakeEarly((slot) => this.#waiters.get(slot)!.momentMs === Infinity, now)
  }

  #momentFor({ user, n, dueAt: beganAt }: Iteration, until: Until, dueAt: number, time: RunTime): number | null {
    const { spec, count } = this.#parts
    const { atMs, everyMs } = until
    const isSingle = everyMs === Infinity
    const firstFrom = (ms: number): number => (ms <= atMs ? 0 : isSingle ? 1 : Math.ceil((ms - atMs) / everyMs))
    const ofUsers = this.#expected.get(until) ?? this.#expected.set(until, new WeakMap()).get(until)!
    const [known, isKept] = [ofUsers.get(user), keepsUsers(spec.load)]
    const beganMs = beganAt - time.startedAt
    // A user that has moved here may have acted elsewhere. At a plain rate, a user exists only from its iteration on.
    const sinceMs = isKept ? Math.min(time.joinedMs, beganMs) : beganMs
    const expected = known !== undefined && (isKept || known.n === n) ? known.moment : firstFrom(sinceMs)
    const moment = Math.max(expected, firstFrom(dueAt - time.startedAt))
    ofUsers.set(user, { moment: isSingle ? 1 : moment + 1, n })
    if (moment > expected) count('lateUsers', dueAt)
    return moment === 0 ? atMs : isSingle ? null : atMs + moment * everyMs
  }

  #wake(slot: number, at: number): void {
    const { iteration, momentMs } = this.#waiters.get(slot)!
    const givesUp = momentMs !== null && momentMs >= this.#time!.endMs
    this.#waiters.delete(slot)
    if (momentMs !== null && !givesUp) this.#parts.count('punctualUsers', at)
    this.#parts.goOn(iteration, at, givesUp)
  }
}
