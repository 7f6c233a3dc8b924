import type { Change } from '../../../shared/compare/compare.ts'
import { answersOf } from '../../../shared/results/counting/totals/answers.ts'

import type { Run, RunView } from '../../../shared/results/run.ts'
import type { TaskStatus } from '../../../shared/task/task.ts'
import type { TextKey } from '../locales/index.ts'
import { OUTCOME_MARKS, type Outcome } from '../../../shared/results/ending.ts'
import type { TaskRow } from '../../../shared/contract/contract.ts'

export type Tone = 'ok' | 'bad' | 'warn' | 'pending' | 'plain'

/** The label of a state: a symbol, a colour and a text. */
export interface StateLabel {
  shape: '●' | '◐' | '✓' | '✕' | '■' | '▲' | '○'
  tone: Tone
  key: TextKey
  params?: Record<string, number>
}

/** Labels while nodes have not yet confirmed a command. */
const ORDERS = {
  start: 'state.startingOf',
  rate: 'state.changingRateOf',
  stop: 'state.stoppingOf',
} as const satisfies Record<NonNullable<RunView['pending']>['order'], TextKey>

/** Symbol and colour of the change between two runs. */
export const CHANGES: Record<Change, { mark: string; tone: string }> = {
  better: { mark: '✓', tone: 'ok' },
  worse: { mark: '✕', tone: 'bad' },
  tolerated: { mark: '≈', tone: 'dim' },
  'within-noise': { mark: '=', tone: 'dim' },
  'not-judged': { mark: '', tone: 'dim' },
}

/** A run, or its short form in the list of tasks. */
type ListedRun = Pick<Run, 'status' | 'ending'> | TaskRow['recent'][number]

/** Returns the label of a run in a list. */
export function runState(run: ListedRun): StateLabel {
  switch (run.status) {
    case 'starting':
      return { shape: '◐', tone: 'pending', key: 'state.starting' }
    case 'running':
      return { shape: '●', tone: 'ok', key: 'state.running' }
    case 'stopping':
      return { shape: '◐', tone: 'pending', key: 'state.stopping' }
    case 'failed':
    case 'aborted':
    case 'finished':
      return outcomeLabel(('runId' in run ? run.outcome : run.ending?.outcome) ?? 'no-thresholds')
  }
}

export function outcomeLabel(outcome: Outcome): StateLabel {
  const { mark, tone } = OUTCOME_MARKS[outcome]
  return { shape: mark, tone, key: `outcome.${outcome}` }
}

/** Returns the label of the open run, with the number of nodes that have not confirmed the last command yet. */
export function viewState(view: RunView): StateLabel {
  const { pending, run } = view
  if (pending === null || pending.of < 2)
    return pending?.order === 'rate' ? { shape: '◐', tone: 'pending', key: 'state.changingRate' } : runState(run)
  const left = pending.waitingFor.length
  return {
    shape: '◐',
    tone: 'pending',
    key: ORDERS[pending.order],
    params: { ready: pending.of - left, left, of: pending.of },
  }
}

/** Returns the label of a task: its state, or the result of its last run if it is not running. */
export function taskState(status: TaskStatus, last: ListedRun | undefined): StateLabel {
  if (status === 'pending-run') return { shape: '◐', tone: 'pending', key: 'state.starting' }
  if (status === 'running') return { shape: '●', tone: 'ok', key: 'state.running' }
  if (status === 'pending-rate-change') return { shape: '◐', tone: 'pending', key: 'state.changingRate' }
  if (status === 'pending-stop') return { shape: '◐', tone: 'pending', key: 'state.stopping' }
  return last === undefined ? { shape: '○', tone: 'plain', key: 'state.draft' } : runState(last)
}

/** Returns true if a run failed before its first iteration, so that it has no figures. */
export function failedToStart({ run, totals, elapsedMs }: RunView): boolean {
  return run.status === 'failed' && totals.started === 0 && elapsedMs === 0
}

/** The text for a card without responses. It says "yet" only while the run goes on. */
export function noResponsesKey({ run }: RunView): TextKey {
  return run.endedAt === null ? 'run.noAnswersYet' : 'silent.title'
}

/** Returns true if a run got no response at all. A card then explains why, in place of empty charts. */
export function gotNoResponse(view: RunView): boolean {
  return view.totals.completed > 0 && answersOf(view.totals, view.errors, view.statusCodes) <= 0
}
