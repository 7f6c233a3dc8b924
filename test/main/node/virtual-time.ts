import { AsyncLocalStorage } from 'node:async_hooks'

/**
 * A simulated process. It can be suspended (SIGSTOP), sleep with its machine and die (kill -9), together with its
 * timers.
 */
export interface VirtualProcess {
  readonly id: string
  /** Start and end of its last suspension. */
  stoppedFrom: number
  stoppedUntil: number
  dead: boolean
  /** When it began, ms of the virtual time. Its monotonic clock started at 0 then. */
  readonly since: number
  /** How far its monotonic clock is behind because it stood still while the machine slept, ms. */
  sleptMs: number
  /** Error of its wall clock, ms. */
  wallOffMs: number
}

export interface Timer {
  at: number
  /** When it was first due. */
  due: number
  order: number
  callback: () => void
  owner: VirtualProcess | null
  /** True if the process set the timer itself. It then follows the monotonic clock, which stops during sleep. */
  own: boolean
  cancelled: boolean
}

/** Wall clock at the start of the virtual time, ms since the epoch. */
export const BORN = 1_700_000_000_000

/** How long {@link VirtualTime.until} waits by default, ms. */
const WAIT_MS = 30_000

/** The process whose code is running. Shared by all instances, because each `run` copies the values of all storages. */
const OWNER = new AsyncLocalStorage<VirtualProcess>()

/**
 * Virtual time for programs that use the global timers and clocks. It moves only in {@link passTo}, from one timer to
 * the next, and all promises settle in between. A simulated minute takes milliseconds, and the same seed always leads
 * to the same events.
 */
export class VirtualTime {
  now = 0
  #order = 0
  readonly #timers = new TimerHeap()
  readonly #real = { setTimeout, clearTimeout, setInterval, clearInterval }
  readonly #clocks = { dateNow: Date.now, performanceNow: performance.now }

  install(): void {
    const { setTimeout, clearTimeout, setInterval } = this.#real
    const set = (callback: () => void, ms = 0): unknown => {
      const owner = OWNER.getStore()
      return owner === undefined ? setTimeout(callback, ms) : withUnref(this.#add(ms, callback, owner, true))
    }
    const clear = (timer: Timer | NodeJS.Timeout | undefined): void => {
      if (timer !== undefined && 'cancelled' in timer) this.cancel(timer)
      else clearTimeout(timer)
    }
    const repeat = (callback: () => void, ms = 0): unknown => {
      const owner = OWNER.getStore()
      return owner === undefined ? setInterval(callback, ms) : this.#repeat(ms, callback, owner)
    }
    Object.assign(globalThis, { setTimeout: set, clearTimeout: clear, setInterval: repeat, clearInterval: clear })
    const { dateNow, performanceNow } = this.#clocks
    Date.now = () => this.#mine(this.wall, dateNow)
    performance.now = () => this.#mine(this.monotonic, () => performanceNow.call(performance))
  }

  uninstall(): void {
    Object.assign(globalThis, this.#real)
    Date.now = this.#clocks.dateNow
    performance.now = this.#clocks.performanceNow
  }

  /** Runs `main`. All timers that it sets, now and later, belong to the process. */
  run<T>(process: VirtualProcess, main: () => T): T {
    return OWNER.run(process, main)
  }

  process(id: string): VirtualProcess {
    return { id, stoppedFrom: 0, stoppedUntil: 0, dead: false, since: this.now, sleptMs: 0, wallOffMs: 0 }
  }

  /**
   * The clocks of a process, ms: wall clock, monotonic clock without the sleep of the machine, and uptime that includes
   * it.
   */
  readonly wall = ({ wallOffMs }: VirtualProcess): number => BORN + this.now + wallOffMs
  readonly monotonic = ({ since, sleptMs }: VirtualProcess): number => this.now - since - sleptMs
  readonly uptime = ({ since }: VirtualProcess): number => this.now - since

  /** Suspends the process for `ms`, as SIGSTOP does. */
  stop(process: VirtualProcess, ms: number): void {
    if (process.stoppedUntil <= this.now) process.stoppedFrom = this.now
    process.stoppedUntil = Math.max(process.stoppedUntil, this.now + ms)
  }

  /** Lets the machine of the process sleep for `ms`. Its monotonic clock and the timers on it stand still. */
  sleep(process: VirtualProcess, ms: number): void {
    this.stop(process, ms)
    process.sleptMs += ms
    this.#timers.delay(process, ms)
  }

  /** `owner` is null for timers of the simulation itself, which never stops. */
  after(ms: number, callback: () => void, owner: VirtualProcess | null): Timer {
    return this.#add(ms, callback, owner, false)
  }

  cancel(timer: Timer): void {
    timer.cancelled = true
  }

  passTo(instant: number): Promise<void> {
    // Runs in a separate turn of the event loop: promises cannot be settled while others are being settled.
    return new Promise((resolve, reject) =>
      setImmediate(() => {
        try {
          this.#pass(instant)
          resolve()
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)))
        }
      }),
    )
  }

  /**
   * Moves the time from one timer to the next until `look` returns a truthy value, and returns that. The time is then
   * the first instant at which it did. Throws after `withinMs`.
   */
  async until<T>(look: () => T | Promise<T>, withinMs = WAIT_MS): Promise<NonNullable<T>> {
    const deadline = this.now + withinMs
    for (await this.passTo(this.now); ; await this.passTo(Math.min(this.#timers.nextAt, deadline))) {
      const found = await look()
      if (found) return found
      if (this.now >= deadline) throw new Error(`waited ${withinMs} ms of virtual time for ${String(look)}`)
    }
  }

  /** Moves the time until the promise is settled, and returns its value. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    const note = (): void => void (isSettled = true)
    promise.then(note, note)
    await this.until(() => isSettled)
    return promise
  }

  #pass(instant: number): void {
    settle()
    for (let timer = this.#timers.take(instant); timer !== null; timer = this.#timers.take(instant)) {
      const { owner, callback } = timer
      if (timer.cancelled || owner?.dead === true) continue
      this.now = Math.max(this.now, timer.at)
      if (owner !== null && owner.stoppedUntil > this.now) {
        timer.at = owner.stoppedUntil
        this.#timers.add(timer)
        continue
      }
      if (owner === null) callback()
      else OWNER.run(owner, callback)
      settle()
    }
    this.now = instant
  }

  #add(ms: number, callback: () => void, owner: VirtualProcess | null, own: boolean): Timer {
    const at = this.now + Math.max(0, ms)
    const timer: Timer = { at, due: at, order: this.#order++, callback, owner, own, cancelled: false }
    this.#timers.add(timer)
    return timer
  }

  #repeat(ms: number, callback: () => void, owner: VirtualProcess): Timer {
    const tick = (): void => {
      timer.at = timer.due = this.now + Math.max(1, ms)
      this.#timers.add(timer)
      callback()
    }
    const timer = this.#add(ms, tick, owner, true)
    return withUnref(timer)
  }

  #mine(clock: (process: VirtualProcess) => number, real: () => number): number {
    const owner = OWNER.getStore()
    return owner === undefined ? real() : clock(owner)
  }
}

/** Timers in the order of their time, then of their original time, then of their creation. */
class TimerHeap {
  readonly #heap: Timer[] = []

  get nextAt(): number {
    return this.#heap[0]?.at ?? Infinity
  }

  add(timer: Timer): void {
    const heap = this.#heap
    let index = heap.length
    heap.push(timer)
    while (index > 0) {
      const parent = (index - 1) >> 1
      if (!isBefore(timer, heap[parent]!)) break
      heap[index] = heap[parent]!
      index = parent
    }
    heap[index] = timer
  }

  /** Returns the first timer that is due by `until`, or null. */
  take(until: number): Timer | null {
    const first = this.#heap[0]
    if (first === undefined || first.at > until) return null
    const last = this.#heap.pop()!
    if (this.#heap.length > 0) this.#sink(last)
    return first
  }

  delay(process: VirtualProcess, ms: number): void {
    const timers = this.#heap.splice(0)
    for (const timer of timers) {
      if (timer.owner === process && timer.own) timer.at = timer.due += ms
      this.add(timer)
    }
  }

  #sink(timer: Timer): void {
    const heap = this.#heap
    let index = 0
    for (let child = 1; child < heap.length; child = 2 * index + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++
      if (!isBefore(heap[child]!, timer)) break
      heap[index] = heap[child]!
      index = child
    }
    heap[index] = timer
  }
}

function isBefore(a: Timer, b: Timer): boolean {
  return a.at - b.at < 0 || (a.at === b.at && (a.due - b.due || a.order - b.order) < 0)
}

/**
 * Settles every promise that waits only for other promises, as Node does between two callbacks. There is no other way
 * to do this within one turn of the event loop, and a separate turn each time would be far slower.
 */
const settle = (process as unknown as { _tickCallback: () => void })._tickCallback

/** Returns a generator of random numbers in [0, 1) that depend only on the seed (mulberry32). */
export function randomOf(seed: number): () => number {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}

function withUnref(timer: Timer): Timer {
  return Object.assign(timer, { unref: itself })
}

function itself(this: Timer): Timer {
  return this
}
