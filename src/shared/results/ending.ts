import type { Translatable } from '../messages/message.ts'

/**
 * How a run ended. `decideEnding` computes it, and it is stored with the run. Exit code, headline, JUnit and screens
 * look it up.
 */
export interface Ending {
  outcome: Outcome
  cause: Cause
  /** How the load itself ended. Only set if the teardown or the baseline changed `cause` afterwards. */
  causeOfLoad?: Cause
  /** Reasons for a second look. They change neither the verdict nor the exit code. */
  warnings: Warning[]
  /** Facts that are worth knowing, but too small for a warning. Missing if there are none. */
  remarks?: Remark[]
}

/** The labels of headlines and lists, with their symbols and colours. */
export const OUTCOME_MARKS = {
  passed: { mark: '✓', tone: 'ok' },
  'passed-with-warnings': { mark: '▲', tone: 'warn' },
  failed: { mark: '✕', tone: 'bad' },
  worse: { mark: '✕', tone: 'bad' },
  'not-trustworthy': { mark: '▲', tone: 'warn' },
  'no-thresholds': { mark: '■', tone: 'plain' },
  'finished-with-warnings': { mark: '▲', tone: 'warn' },
  'no-response': { mark: '✕', tone: 'bad' },
  aborted: { mark: '✕', tone: 'bad' },
  'could-not-run': { mark: '✕', tone: 'bad' },
} as const

export type Outcome = keyof typeof OUTCOME_MARKS
export const OUTCOMES = Object.keys(OUTCOME_MARKS) as Outcome[]

/** All causes, each with its outcome if there are no warnings. `scripts/manual/endings.ts` explains them. */
export const CAUSES = {
  'thresholds-met': 'passed',
  'no-thresholds': 'no-thresholds',
  'threshold-failed': 'failed',
  'threshold-stopped-run': 'failed',
  'error-limit': 'failed',
  'fell-behind': 'failed',
  'no-response': 'no-response',
  'script-no-response': 'no-response',
  'script-marked-failed': 'failed',
  'script-aborted': 'failed',
  'teardown-error': 'failed',
  'teardown-timeout': 'failed',
  'teardown-could-not-run': 'failed',
  'worse-than-baseline': 'worse',
  'not-compared': 'failed',
  'counts-differ': 'not-trustworthy',
  'load-differs': 'not-trustworthy',
  'generator-cpu': 'not-trustworthy',
  'generator-late': 'not-trustworthy',
  'delayed-figures': 'not-trustworthy',
  aborted: 'aborted',
  'stopped-by-other': 'aborted',
  'endless-code': 'aborted',
  'not-stored': 'aborted',
  'could-not-run': 'could-not-run',
  'script-error-at-start': 'could-not-run',
  'script-aborted-at-start': 'could-not-run',
} as const

export type Cause = keyof typeof CAUSES

/** The causes of a run that has reached its end, and was judged by nothing but its thresholds. */
export const BY_THRESHOLDS: ReadonlySet<Cause> = new Set(['thresholds-met', 'no-thresholds', 'threshold-failed'])

export function outcomeOfCause(cause: Cause, hasWarnings: boolean): Outcome {
  if (hasWarnings && cause === 'thresholds-met') return 'passed-with-warnings'
  return hasWarnings && cause === 'no-thresholds' ? 'finished-with-warnings' : CAUSES[cause]
}

export interface Remark extends Translatable {
  /** In English; `messages.text` can be translated. */
  text: string
}

export interface Warning extends Remark {
  /** A stored result keeps its kind, also one that this release no longer gives. Its stored text is then shown. */
  kind: WarningKind | 'other'
  /** The scenario that the warning is about; missing if it is about the whole run. */
  scenario?: string
}

/** The kinds that this release gives. `scripts/manual/warnings.ts` explains them. */
export const WARNING_KINDS = [
  'stopped',
  /** An interruption that the verdict does not name. */
  'interrupted',
  'paused',
  'rate-not-reached',
  'errors',
  'cut-short',
  'rate-limit',
  'slow-part',
  'pacing-missed',
  'cleanup-missed',
  'queue',
  'users-late',
  'users-held-back',
  'users-idle',
  'users-added',
  'load-raised',
  'refresh-refused',
  'retried',
  'only-redirects',
  'threshold-not-measured',
  'names-grouped',
  'nothing-sent',
  'no-response',
  'connections-lost',
  'empty-streams',
  'extra-replies',
  'failed-steps',
  'teardown-missing',
  'baseline',
  'monitor',
  'request-log',
  /** A part of the task was left out, or its load went to a server that the environment does not mention. */
  'task',
  /** The load had not passed, but the headline names a later interruption or the teardown. */
  'earlier-failure',
] as const

export type WarningKind = (typeof WARNING_KINDS)[number]
