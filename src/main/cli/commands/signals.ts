import { STOP_SIGNALS } from '../../system/stop-signals.ts'
import { EXIT, exitCodeOfSignal } from '../output/exit-codes.ts'

/**
 * A signal that follows the first within this time is ignored, ms. Under npm, one Ctrl-C arrives twice: from the
 * terminal, and forwarded by npm.
 */
const ECHO_MS = 250

/**
 * Handles Ctrl-C, SIGTERM and a closed terminal. The first signal stops the run, and its summary is still printed; a second within 3 s
 * ends the process at once.
 */
export function stopOnSignal(stop: () => Promise<unknown>): {
  received(): NodeJS.Signals | null
  cut: Promise<void>
  close(): void
} {
  const { promise: cut, resolve } = Promise.withResolvers<void>()
  let first: NodeJS.Signals | null = null
  let firstAt = 0
  const onSignal = (signal: NodeJS.Signals): void => {
    const now = performance.now()
    // When a terminal is closed, both it and the shell send SIGHUP.
    if (first !== null && (signal === 'SIGHUP' || now - firstAt < ECHO_MS)) return
    if (first !== null && now - firstAt < 3000) process.exit(exitCodeOfSignal(signal))
    first ??= signal
    firstAt = now
    process.stderr.write('\nStopping. Press Ctrl-C again within 3 s to exit at once, without a result or a teardown.\n')
    stop().catch(() => resolve())
  }
  for (const signal of STOP_SIGNALS) process.on(signal, onSignal)
  return {
    received: () => first,
    cut,
    close: () => {
      for (const signal of STOP_SIGNALS) process.off(signal, onSignal)
    },
  }
}

/** Resolves with the first signal. A second one ends the process. */
export function firstSignal(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    let firstAt: number | null = null
    const onSignal = (signal: NodeJS.Signals): void => {
      if (firstAt !== null && performance.now() - firstAt >= ECHO_MS) process.exit(EXIT.interrupted)
      firstAt ??= performance.now()
      resolve(signal)
    }
    for (const signal of STOP_SIGNALS) process.on(signal, onSignal)
  })
}

/** Joins a cluster. Resolves with null if a signal arrives first; the caller then has no cluster to leave. */
export async function unlessSignalled<T>(
  signalled: Promise<unknown>,
  join: (until: AbortSignal) => Promise<T>,
): Promise<T | null> {
  const waiting = new AbortController()
  void signalled.then(() => waiting.abort())
  try {
    return await join(waiting.signal)
  } catch (error) {
    if (waiting.signal.aborted) return null
    throw error
  }
}
