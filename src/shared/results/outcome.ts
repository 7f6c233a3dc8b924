import { containsMessage, type MessageData } from '../messages/message.ts'
import { CAUSES, type Cause, type Remark } from './ending.ts'
import type { Run } from './run.ts'
import type { Summary } from './summary.ts'

/** A run that has ended, its summary, or that of a scenario. */
export type EndedRun = Pick<Summary, 'ending'>

/** Only a run that has ended has an ending. */
export function isEnded<T extends Pick<Run, 'ending'>>(run: T): run is T & EndedRun {
  return run.ending !== undefined
}

/** How the load ended, whatever the teardown and the baseline have added. */
export function causeOfLoad({ ending }: EndedRun): Cause {
  return ending.causeOfLoad ?? ending.cause
}

/** Why a run could not be executed. Nodes report this only as a message. */
export function causeOfFailure(failure: MessageData): Cause {
  if (containsMessage(failure, 'script.throwsAtStart')) return 'script-error-at-start'
  return containsMessage(failure, 'script.abortsAtStart') ? 'script-aborted-at-start' : 'could-not-run'
}

/** The lines below the headline: first the warnings, then the remarks. */
export function notesOf({ ending }: Pick<Run, 'ending'>): (Remark & { isWarning: boolean; kind?: string })[] {
  return [
    ...(ending?.warnings ?? []).map((note) => ({ ...note, isWarning: true })),
    ...(ending?.remarks ?? []).map((note) => ({ ...note, isWarning: false })),
  ]
}

/** Whether the process that started the run has not reported its teardown yet, so that the ending can still change. */
export function awaitsTeardown({ ending }: Pick<Run, 'ending'>): boolean {
  return ending?.warnings.some(({ kind }) => kind === 'teardown-missing') === true
}

/** Whether no request of the run got a response. For a script with thresholds, that is only a warning. */
export function endedWithoutResponse(run: EndedRun): boolean {
  return (
    CAUSES[causeOfLoad(run)] === 'no-response' ||
    run.ending.warnings.some(({ kind, scenario }) => kind === 'no-response' && scenario === undefined)
  )
}

/** True if a run has sent nothing and reported no problem. Nobody then knows whether its generators were fast enough. */
export function isHealthUnknown({ health, ledger }: Pick<Summary, 'health' | 'ledger'>): boolean {
  return health.ok && ledger.started === 0
}
