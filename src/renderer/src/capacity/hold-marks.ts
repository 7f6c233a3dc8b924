import type { CapacityHold } from '../../../shared/results/capacity.ts'
import { outcomeLabel, type StateLabel } from '../labels/run-state.ts'

const OUTCOMES = { held: 'passed', failed: 'failed', untrusted: 'not-trustworthy' } as const

/**
 * Returns the symbol, colour and label for the result at one rate.
 * @param isLive whether the search is still running. A rate without a result is then shown as running, not as stopped.
 */
export function holdMark({ outcome }: Pick<CapacityHold, 'outcome'>, isLive: boolean): StateLabel {
  if (outcome !== null) return outcomeLabel(OUTCOMES[outcome])
  return isLive
    ? { shape: '◐', tone: 'pending', key: 'state.running' }
    : { shape: '■', tone: 'plain', key: 'capacity.stopped' }
}
