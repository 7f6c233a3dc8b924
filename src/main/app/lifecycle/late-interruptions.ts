import { interruptionEvent, interruptionsIn, type Interruption } from '../../../shared/results/interruptions.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { decideEnding, judgedBy } from '../../../shared/results/verdict/decide-ending.ts'
import { decisiveAmong, failedSoFar, interruptedBy } from '../../../shared/results/verdict/first-cause.ts'

/**
 * Adds the cause of a stop that the master has not recorded: the shutdown of this process, or a stop by another machine
 * that has ended the workers before the master had read the command.
 */
export function withLateInterruption(summary: Summary, by: Omit<Interruption, 'atMs'> | null): Summary {
  const stop = summary.events.find(({ kind }) => kind === 'stop-requested')
  if (stop === undefined || by === null || summary.status !== 'finished') return summary
  if (decisiveAmong(interruptionsIn(summary.events)) !== undefined) return summary
  const judged = judgedBy(summary)
  const found: Interruption = { ...by, atMs: stop.atMs }
  const events = [...summary.events.filter((event) => event !== stop), interruptionEvent(found)]
  const warnings = [...failedSoFar(judged), ...judged.warnings.filter(({ kind }) => kind !== 'stopped')]
  return {
    ...summary,
    ...decideEnding({ ...judged, ...interruptedBy(found), warnings }),
    events: events.sort((a, b) => a.atMs - b.atMs),
  }
}
