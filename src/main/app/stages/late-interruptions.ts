import { interruptionEvent, interruptionsIn, type Interruption } from '../../../shared/results/interruptions.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { decideEnding, judgedBy } from '../../../shared/results/verdict/decide-ending.ts'
import { decisiveAmong, failedSoFar, interruptedBy } from '../../../shared/results/verdict/first-cause.ts'

/**
 * Adds the stop by another machine that the master has not recorded, because the workers were stopped without it and
 * ended before it had read the command.
 * @param stopper see `otherStopper`.
 */
export function withLateInterruption(summary: Summary, stopper: string | null): Summary {
  const stop = summary.events.find(({ kind }) => kind === 'stop-requested')
  if (stop === undefined || stopper === null || summary.status !== 'finished') return summary
  if (decisiveAmong(interruptionsIn(summary.events)) !== undefined) return summary
  const judged = judgedBy(summary)
  const found: Interruption = { atMs: stop.atMs, cause: 'stopped-by-other', machine: stopper }
  const events = [...summary.events.filter((event) => event !== stop), interruptionEvent(found)]
  const warnings = [...failedSoFar(judged), ...judged.warnings.filter(({ kind }) => kind !== 'stopped')]
  return {
    ...summary,
    ...decideEnding({ ...judged, ...interruptedBy(found), warnings }),
    events: events.sort((a, b) => a.atMs - b.atMs),
  }
}
