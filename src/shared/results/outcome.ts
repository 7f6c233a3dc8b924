import type { Run } from './run.ts'
import type { Verdict } from './summary.ts'

/** How a run ended, in the one word that headlines and lists show. */
export type Outcome = Verdict | 'could-not-run' | 'aborted' | 'no-response'

export const OUTCOME_MARKS = {
  passed: { mark: '✓', tone: 'ok' },
  failed: { mark: '✕', tone: 'bad' },
  'could-not-run': { mark: '✕', tone: 'bad' },
  'no-response': { mark: '✕', tone: 'bad' },
  'not-trustworthy': { mark: '▲', tone: 'warn' },
  'no-thresholds': { mark: '■', tone: 'plain' },
  aborted: { mark: '■', tone: 'plain' },
} as const satisfies Record<Outcome, { mark: string; tone: string }>

/** The verdict of an ended run. Without thresholds the verdict says nothing, so the way the run ended is used. */
export function outcomeOf(run: Pick<Run, 'status' | 'verdict' | 'sentence'>): Outcome {
  if (run.status === 'failed') return 'could-not-run'
  if (run.verdict !== null && run.verdict !== 'no-thresholds') return run.verdict
  if (run.status === 'aborted') return 'aborted'
  return endedWithoutResponse(run) ? 'no-response' : 'no-thresholds'
}

/** Whether a run without thresholds has ended without any response. */
export function endedWithoutResponse({ verdict, sentence }: Pick<Run, 'verdict' | 'sentence'>): boolean {
  return verdict === 'no-thresholds' && sentence?.key.startsWith('verdict.no-response') === true
}
