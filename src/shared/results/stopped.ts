import type { Summary } from './summary.ts'

/** Whether a run was stopped before its planned end: by a user, a threshold or the limit for errors. */
export function wasStopped({ events }: Pick<Summary, 'events'>): boolean {
  return events.some(({ kind }) => kind === 'stop-requested')
}
