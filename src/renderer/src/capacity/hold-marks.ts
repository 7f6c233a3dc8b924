import type { CapacityHold } from '../../../shared/results/capacity.ts'
import type { Tone } from '../labels/run-state.ts'
import type { TextKey } from '../locales/index.ts'

/** Symbol, colour and label for the result at one rate. */
export interface HoldMark {
  shape: string
  tone: Tone
  key: TextKey
}

const MARKS = {
  held: { shape: '✓', tone: 'ok', key: 'capacity.held' },
  failed: { shape: '✕', tone: 'bad', key: 'capacity.failed' },
  untrusted: { shape: '▲', tone: 'warn', key: 'capacity.untrusted' },
} as const satisfies Record<NonNullable<CapacityHold['outcome']>, HoldMark>

const HOLDING: HoldMark = { shape: '◐', tone: 'pending', key: 'capacity.holding' }
const STOPPED: HoldMark = { shape: '■', tone: 'plain', key: 'capacity.stopped' }

/** `isLive`: whether the search still runs. A rate without a result is being measured if so, and was stopped if not. */
export function holdMark({ outcome }: Pick<CapacityHold, 'outcome'>, isLive: boolean): HoldMark {
  if (outcome !== null) return MARKS[outcome]
  return isLive ? HOLDING : STOPPED
}
