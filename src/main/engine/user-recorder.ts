import { Recorder, type RecorderOptions } from './measure/recorder.ts'
import { UserPool, type PooledUser, type UserPlan } from './schedule/user-pool.ts'
import type { Lane, LaneSink } from './transport/common/lane.ts'

/**
 * Records a task with a single request whose virtual users keep rows or count their iterations. A user is free again
 * when the end of its request is recorded. Other single requests need no users, and do not pay for them.
 */
export class UserRecorder extends Recorder {
  readonly users: UserPool
  /** By the number of the iteration. */
  readonly #busy = new Map<number, PooledUser>()

  constructor(options: RecorderOptions, plan: UserPlan) {
    super(options)
    this.users = new UserPool((number) => ({ number, disconnect: () => {} }), plan)
  }

  /** Makes a lane that reports to this recorder take a user for each request. */
  assignUsers(lane: Lane): Lane {
    const send = lane.send.bind(lane)
    lane.send = (dueAt, planned = 0, spentMs) => {
      const user = this.users.take(planned)
      if (user === undefined) return false
      const n = this.users.takenFor
      this.#busy.set(n, user)
      const isAccepted = send(dueAt, n, spentMs)
      if (!isAccepted) this.#release(n)
      return isAccepted
    }
    return lane
  }

  override done(...result: Parameters<LaneSink['done']>): void {
    super.done(...result)
    this.#release(result[8])
  }

  override failed(...result: Parameters<Recorder['failed']>): void {
    super.failed(...result)
    this.#release(result[6])
  }

  override cancelled(dueAt: number, sentAt: number, n?: number): void {
    super.cancelled(dueAt, sentAt)
    this.#release(n)
  }

  override dropped(dueAt: number, n?: number): void {
    super.dropped(dueAt)
    this.#release(n)
  }

  #release(n = -1): void {
    const user = this.#busy.get(n)
    if (user === undefined) return
    this.#busy.delete(n)
    this.users.release(user, n)
  }
}
