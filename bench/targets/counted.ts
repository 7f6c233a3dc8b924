/** A server that counts what it answers, so that no contestant has to be believed. */
export interface Counted {
  /** Its processes, whose CPU time is not noise. */
  pids: number[]
  /** Number of requests or WebSocket messages so far. The calls of this function are not among them. */
  requests: () => Promise<number>
}
