/** The reads of one value on a screen. Their answers can arrive in any order, and after the value has changed. */
export interface Reads {
  /**
   * Shows an answer unless it is late: a newer read has been shown, or `outdate` was called. Resolves with whether it
   * was shown.
   * @param fail gets an error that is not late. Without it, every error is thrown.
   */
  read: <T>(answer: Promise<T>, show: (value: T) => void, fail?: (error: unknown) => void) => Promise<boolean>
  /** Ignores the pending answers. Call it when another value is wanted, or an event or a write has replaced it. */
  outdate: () => void
  /** Changes a part of the value now, and again after each pending answer, which may lack the change. */
  patch: (change: () => void) => void
}

export function createReads(): Reads {
  /** Oldest first. */
  let pending: { patches: (() => void)[] }[] = []
  return {
    read(answer, show, fail) {
      const own: (typeof pending)[number] = { patches: [] }
      pending.push(own)
      return answer.then(
        (value) => {
          if (!pending.includes(own)) return false
          pending = pending.slice(pending.indexOf(own) + 1)
          show(value)
          for (const change of own.patches) change()
          return true
        },
        (error: unknown) => {
          const isLate = !pending.includes(own)
          pending = pending.filter((other) => other !== own)
          if (fail === undefined) throw error
          if (!isLate) fail(error)
          return false
        },
      )
    },
    outdate() {
      pending = []
    },
    patch(change) {
      change()
      for (const { patches } of pending) patches.push(change)
    },
  }
}
