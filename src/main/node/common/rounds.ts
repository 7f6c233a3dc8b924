/**
 * Options of a loop that runs a round at once, then after each wake-up, and at the latest after `everyMs`. Several
 * wake-ups during a round cause one more round. Rounds never overlap.
 */
export interface RoundsOptions {
  /** Longest wait for the next round, ms. If it is a function, it is called after each round. */
  everyMs: number | (() => number)
  signal: AbortSignal
  /** Minimum pause after a round, ms. Wake-ups wait for its end. */
  restMs?: () => number
  /** Subscribes `wake` to whatever should start a round; returns the function that unsubscribes. */
  subscribe?: (wake: () => void) => () => void
  /** Called when a round throws; the loop goes on. */
  onError: (error: unknown) => void
}

/** Resolves when the signal is aborted and the last round has ended. */
export async function rounds(round: () => Promise<void>, options: RoundsOptions): Promise<void> {
  const wakeup = new Wakeup()
  const unsubscribe = options.subscribe?.(() => wakeup.wake())
  const wake = (): void => wakeup.wake()
  options.signal.addEventListener('abort', wake)
  while (!options.signal.aborted) {
    wakeup.reset()
    await round().catch(options.onError)
    await rest(options.restMs?.() ?? 0, options.signal)
    const everyMs = typeof options.everyMs === 'number' ? options.everyMs : options.everyMs()
    await wakeup.wait(options.signal.aborted ? 0 : everyMs)
  }
  options.signal.removeEventListener('abort', wake)
  unsubscribe?.()
}

async function rest(ms: number, signal: AbortSignal): Promise<void> {
  if (ms <= 0 || signal.aborted) return
  const wakeup = new Wakeup()
  const wake = (): void => wakeup.wake()
  signal.addEventListener('abort', wake)
  await wakeup.wait(ms)
  signal.removeEventListener('abort', wake)
}

/** Remembers a wake-up call, so that none between `reset` and `wait` is lost. */
class Wakeup {
  #isPending = false
  #resolve: (() => void) | null = null

  wake(): void {
    this.#isPending = true
    this.#resolve?.()
  }

  reset(): void {
    this.#isPending = false
  }

  async wait(atMostMs: number): Promise<void> {
    if (this.#isPending) return
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, atMostMs)
      this.#resolve = () => {
        clearTimeout(timer)
        resolve()
      }
    })
    this.#resolve = null
  }
}
