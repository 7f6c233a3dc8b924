import { STOP_SIGNALS } from './stop-signals.ts'

/** The link of a restricted process (restricted-process.ts) to the process that started it. */
export interface ParentLink<Sent, Received> {
  send(message: Sent): void
  onMessage(listener: (message: Received) => void): void
}

/** Call this first in the entry file. From then on, the process runs until its parent kills it or exits. */
export function connectToParent<Sent, Received>(): ParentLink<Sent, Received> {
  // Unlike exit(), this also ends threads that are busy in native code.
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'))
  // Ignore stop signals. A terminal or service manager sends them to the whole group, and the parent handles them.
  for (const signal of STOP_SIGNALS) process.on(signal, () => undefined)
  // Bound now, because foreign code could replace it.
  const send = process.send?.bind(process)
  return {
    send: (message) => void send?.(message, undefined, undefined, () => undefined),
    onMessage: (listener) => void process.on('message', (message) => listener(message as Received)),
  }
}
