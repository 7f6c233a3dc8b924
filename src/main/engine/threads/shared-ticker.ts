import type { Ticker } from '../schedule/pacer.ts'

export type ReadyTicker = Ticker & { readonly ready: Promise<void> }

/** Lets the runs of one engine thread use the same ticker, which is always armed for the earliest of their requests. */
export class SharedTicker {
  readonly #ticker: ReadyTicker
  readonly #now: () => number
  readonly #requests: { at: number; user: Ticker }[] = []
  #armedFor = Infinity
  #isTicking = false

  constructor(ticker: ReadyTicker, now: () => number = () => performance.now()) {
    this.#ticker = ticker
    this.#now = now
    ticker.onTick = () => this.#tick()
  }

  /** Returns the ticker of one more run. */
  join(): ReadyTicker {
    const ticker = this.#ticker
    const arm = (at: number): void => {
      request.at = at
      if (!this.#isTicking && at <= this.#armedFor) this.#arm(at)
    }
    const user: ReadyTicker = {
      ready: ticker.ready,
      get precise() {
        return ticker.precise
      },
      onTick: () => {},
      arm,
      close: () => arm(Infinity),
    }
    const request = { at: Infinity, user }
    this.#requests.push(request)
    return user
  }

  #tick(): void {
    // If the ticker has ended, all runs must wake up to set their timers.
    const until = this.#ticker.precise ? Math.max(this.#now(), this.#armedFor) : Infinity
    this.#isTicking = true
    for (const request of this.#requests) {
      if (request.at > until) continue
      request.at = Infinity
      request.user.onTick()
    }
    this.#isTicking = false
    this.#arm(this.#requests.reduce((earliest, { at }) => Math.min(earliest, at), Infinity))
  }

  #arm(at: number): void {
    this.#armedFor = at
    if (at !== Infinity) this.#ticker.arm(at)
  }
}
