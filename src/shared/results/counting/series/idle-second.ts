import type { Point } from '../../summary.ts'

/** Whether no iteration started, ended or was in progress. After the end of the load, such a second gets no point. */
export function isIdleSecond({ started, completed, dropped, cancelled, inFlight, queued }: Point): boolean {
  return started + completed + dropped + cancelled + inFlight + queued === 0
}
