import {
  CAUSES,
  OUTCOME_MARKS,
  type Cause,
  type Ending,
  type Outcome,
  type Remark,
  type WarningKind,
} from './ending.ts'
import type { Run, RunView } from './run.ts'
import type { Summary } from './summary.ts'
import { causeInSentence, olderEnding } from './older-endings.ts'

/** A run that has ended, its summary, or that of a scenario. */
export type EndedRun = Pick<Run, 'status' | 'verdict' | 'sentence' | 'ending'>

/** Looks up how a run ended. Results of older versions have no ending, and newer ones may have an unknown cause. */
export function endingOf(run: EndedRun): Ending {
  const { ending } = run
  if (ending === undefined) return olderEnding(run)
  const { outcome, cause, causeOfLoad = cause, warnings } = ending
  const isKnown =
    Object.hasOwn(OUTCOME_MARKS, outcome) && [cause, causeOfLoad].every((one) => Object.hasOwn(CAUSES, one))
  return isKnown ? ending : { ...olderEnding(run), warnings }
}

export function outcomeOf(run: EndedRun): Outcome {
  return endingOf(run).outcome
}

/** How the load ended, whatever the teardown and the baseline have added. */
export function causeOfLoad(run: EndedRun): Cause {
  const ending = endingOf(run)
  return ending.causeOfLoad ?? ending.cause
}

/** The cause behind the sentence of a view, also while the run continues. */
export function causeOfView({ cause, sentence }: Pick<RunView, 'cause' | 'sentence'>): Cause | undefined {
  return cause ?? causeInSentence(sentence)
}

/** The lines below the headline: first the warnings, then the remarks. */
export function notesOf({ ending }: Pick<EndedRun, 'ending'>): (Remark & { isWarning: boolean; kind?: WarningKind })[] {
  return [
    ...(ending?.warnings ?? []).map((note) => ({ ...note, isWarning: true })),
    ...(ending?.remarks ?? []).map((note) => ({ ...note, isWarning: false })),
  ]
}

/** Whether the process that started the run has not reported its teardown yet, so that the ending can still change. */
export function awaitsTeardown({ ending }: Pick<EndedRun, 'ending'>): boolean {
  return ending?.warnings.some(({ kind }) => kind === 'teardown-missing') === true
}

/** Whether no request of the run got a response. For a script with thresholds, that is only a warning. */
export function endedWithoutResponse(run: EndedRun): boolean {
  return (
    CAUSES[causeOfLoad(run)] === 'no-response' ||
    endingOf(run).warnings.some(({ kind, scenario }) => kind === 'no-response' && scenario === undefined)
  )
}

/** True if a run has sent nothing and reported no problem. Nobody then knows whether its generators were fast enough. */
export function isHealthUnknown({ health, ledger }: Pick<Summary, 'health' | 'ledger'>): boolean {
  return health.ok && ledger.started === 0
}
