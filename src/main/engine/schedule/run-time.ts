/** What users who wait need to know of their run. */
export interface RunTime {
  /** The start of the run on the thread's clock. */
  startedAt: number
  /** When the load ends, and when it was told to stop; ms of the run. */
  endMs: number
  stopMs: number
  /** No further iteration will begin. */
  startsNoMore: boolean
  /** When the load began, or users have last come from another thread or node, ms of the run. */
  joinedMs: number
  /** When the load begins, ms of the run. */
  loadStartMs: number
  /** The users of the thread that are active at a time on its clock. */
  activeUsers(at: number): number
  /** Whether more users are in an iteration or a pause than the load has by then. */
  hasSurplus(at: number): boolean
}

/** The users of a thread who wait for values, moments or rate limits, or on their connections. */
export interface RunWaits {
  /** Called at the start, and with each housekeeping. */
  tick(now: number, time: RunTime): void
  /** Some wait for longer than the timeouts of their iteration allow. */
  readonly holdsUsers?: boolean
  readonly tooLate?: number
}
