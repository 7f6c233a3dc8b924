/** The user whose iteration lasts until its loop is empty. */
interface LoopOwner {
  /** It is replaced after a cancelled iteration. */
  readonly loop: EventLoop
  readonly isOver: boolean
  hold(): void
  release(): void
}

/** Microtasks until a callback of `then()` that had to wait has passed on its result. */
const TICKS_OF_CALLBACK = 3

/**
 * In k6, a blocking call stops the event loop of its virtual user. Node's loop goes on, so whatever becomes due in that
 * time queues here, and then runs one at a time: first the callbacks of promises (jobs), then events such as timers.
 */
export class EventLoop {
  /** Blocking calls in progress. The handlers of `ws.connect()` make theirs within that call. */
  calls = 0
  /** Stays set after a call, because its callers go on in later microtasks. Only code that queues resets it. */
  hasBlocked = false
  readonly #owner: LoopOwner
  #queued: Record<'job' | 'event', (() => void)[]> | null = null
  #callEnded: PromiseWithResolvers<void> | null = null

  constructor(owner: LoopOwner) {
    this.#owner = owner
  }

  /** Whether a job or an event has to wait for its {@link turn}. */
  get isBusy(): boolean {
    return this.hasBlocked || this.#queued !== null
  }

  beginCall(): void {
    this.calls++
    this.hasBlocked = true
  }

  endCall(): void {
    this.calls--
    this.#callEnded?.resolve()
    this.#callEnded = null
  }

  /** Executes a blocking call that calls the script itself. */
  within<T>(call: () => T): T {
    let result: T | undefined
    this.beginCall()
    try {
      result = call()
      return result instanceof Promise ? (result.finally(() => this.endCall()) as T) : result
    } finally {
      if (!(result instanceof Promise)) this.endCall()
    }
  }

  /** Waits until at most `depth` calls are in progress, and the script does not start another one right away. */
  async untilFree(depth = 0): Promise<void> {
    do {
      while (this.calls > depth) await (this.#callEnded ??= Promise.withResolvers()).promise
      await nextTurn()
    } while (this.calls > depth)
  }

  /** The turn lasts for one microtask, so the script must go on directly after this promise. */
  turn(kind: 'job' | 'event'): Promise<void> {
    return new Promise((resolve) => {
      const isFirst = this.#queued === null
      const queued = (this.#queued ??= { job: [], event: [] })
      queued[kind].push(resolve)
      if (isFirst) void this.#drain(queued.job, queued.event)
    })
  }

  async #drain(jobs: (() => void)[], events: (() => void)[]): Promise<void> {
    this.#owner.hold()
    while (jobs.length + events.length > 0) {
      if (this.hasBlocked || jobs.length === 0) await this.untilFree()
      if (this.#owner.loop !== this) return
      if (this.#owner.isOver) break
      if (this.calls > 0) continue
      this.hasBlocked = false
      const run = jobs.shift() ?? events.shift()!
      run()
      for (let ticks = jobs.length > 0 ? TICKS_OF_CALLBACK : 1; ticks > 0; ticks--) await Promise.resolve()
    }
    this.#queued = null
    this.#owner.release()
  }
}

export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
