import type { CapacityHold } from '../../../shared/results/capacity.ts'
import { outcomeLabel, type StateLabel } from '../labels/run-state.ts'

const OUTCOMES = { held: 'passed', failed: 'failed', untrusted: 'not-trustworthy' } as const

/**
 * Symbol, colour and label for the result at one rate.
 * @param isLive whether the search still runs. A rate without a result is being measured if so, and was stopped if not.
 */
export function holdMark({ outcome }: Pick<CapacityHold, 'outcome'>, isLive: boolean): StateLabel {
  if (outcome !== null) return outcomeLabel(OUTCOMES[outcome])
  return isLive
    ? { shape: '◐', tone: 'pending', key: 'state.running' }
    : { shape: '■', tone: 'plain', key: 'capacity.stopped' }
}
