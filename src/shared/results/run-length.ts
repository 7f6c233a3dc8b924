import type { Summary } from './summary.ts'

/** Whether a run was stopped before its planned end: by a user, a threshold or the limit for errors. */
export function wasStopped({ events }: Pick<Summary, 'events'>): boolean {
  return events.some(({ kind }) => kind === 'stop-requested')
}

/** The length of a run without its warm-up, which is the time that its counts belong to; at least 1 ms. */
export function measuredMs({ run, points = [] }: Pick<Summary, 'run'> & Partial<Pick<Summary, 'points'>>): number {
  return Math.max(1, run.durationMs - (points.findLast(({ warmup }) => warmup)?.atMs ?? 0))
}
