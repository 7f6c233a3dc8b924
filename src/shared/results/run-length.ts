import type { Point, RunEvent, Summary } from './summary.ts'

/** Whether a run was stopped before its planned end: by a user, a threshold or the limit for errors. */
export function wasStopped({ events }: { events: readonly RunEvent[] }): boolean {
  return events.some(({ kind }) => kind === 'stop-requested')
}

/** The length of a run without its warm-up, at least 1 ms. Divide a count by it to get a rate. */
export function measuredMs({
  run,
  points = [],
}: {
  run: Pick<Summary['run'], 'durationMs' | 'measuredFromMs'>
  points?: readonly Point[]
}): number {
  return Math.max(1, run.durationMs - (run.measuredFromMs ?? points.findLast(({ warmup }) => warmup)?.atMs ?? 0))
}

/** Names the failed threshold that has stopped the run (`abortOnFail`) in the event of that stop. */
export function withStoppingThreshold(events: readonly RunEvent[], threshold: string | undefined): readonly RunEvent[] {
  if (threshold === undefined) return events
  return events.map((event) =>
    event.kind === 'stop-requested' && event.detail['cause'] === undefined
      ? { ...event, detail: { ...event.detail, threshold } }
      : event,
  )
}

/** The failed threshold that has stopped a run that has ended, if any. */
export function stoppedByThreshold({ events }: { events: readonly RunEvent[] }): string | undefined {
  return events
    .find(({ kind, detail }) => kind === 'stop-requested' && 'threshold' in detail)
    ?.detail['threshold']?.toString()
}
