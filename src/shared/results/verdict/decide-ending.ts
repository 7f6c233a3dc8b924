import { msg } from '../../messages/en/results.ts'
import { Message, texts, type Text } from '../../messages/message.ts'
import { CAUSES, outcomeOfCause, type Cause, type Remark, type Warning } from '../ending.ts'
import { missingLinesTexts, type LoggedLines } from '../logged-lines.ts'
import type { Summary, Verdict } from '../summary.ts'

/** The judgement of the load of a run or a scenario. */
export interface Judged {
  cause: Cause
  verdict: Verdict
  sentence: Message
  warnings: readonly Warning[]
  remarks?: readonly Remark[]
}

/** What only the process that started a run knows, and only after the load has ended. */
export interface AfterLoad {
  /** The reason that `setup()` or `teardown()` gave to `exec.test.fail()`. */
  markedAsFailed?: string | undefined
  /** Set when the teardown was executed, or there is none. */
  teardown?: TeardownResult
  /** Set with `--fail-on worse`. */
  baseline?: BaselineResult
  requestLog?: LoggedLines[] | undefined
}

export interface TeardownResult {
  /** Why the `teardown()` of a script has failed. */
  failure: { cause: Extract<Cause, `teardown-${string}` | 'script-aborted'>; reason: Text } | null
  /** Why teardown steps have failed. */
  failedSteps: readonly Text[]
}

export interface BaselineResult {
  failure?: { cause: 'worse-than-baseline' | 'not-compared'; sentence: Message } | undefined
  /** There is no baseline yet, or it says little. */
  warning: Message | null
}

export type Decision = Pick<Summary, 'verdict' | 'reason' | 'sentence' | 'ending'>

/** Decides how a run ended. Returns the fields of its summary that say so. */
export function decideEnding(load: Judged, after: AfterLoad = {}): Decision {
  const { markedAsFailed, teardown, baseline, requestLog = [] } = after
  const ofLog = missingLinesTexts(requestLog).map((text) => warning('request-log', text))
  let judged: Judged = { ...load, warnings: [...load.warnings, ...ofLog] }
  if (markedAsFailed !== undefined) judged = withMark(judged, markedAsFailed)
  if (teardown !== undefined) judged = withTeardown(judged, teardown)
  if (baseline !== undefined) judged = withBaseline(judged, baseline)
  const { cause, verdict, sentence, warnings, remarks = [] } = judged
  return {
    verdict,
    reason: sentence.text,
    sentence,
    ending: {
      outcome: outcomeOfCause(cause, warnings.length > 0),
      cause,
      ...(cause === load.cause ? {} : { causeOfLoad: load.cause }),
      warnings: [...warnings],
      ...(remarks.length === 0 ? {} : { remarks: [...remarks] }),
    },
  }
}

/** The judgement in a summary, so that it can be decided again with further results. */
export function judgedBy(summary: Pick<Summary, 'status' | keyof Decision>): Judged {
  const { cause, warnings, remarks = [] } = summary.ending
  return { cause, verdict: summary.verdict, sentence: new Message(summary.sentence, summary.reason), warnings, remarks }
}

export function warning(kind: Warning['kind'], text: Text): Warning {
  return { kind, ...texts({ text }) }
}

/** Whether nothing has failed a run with this cause. It may still have warnings. */
export function isSuccess(cause: Cause): boolean {
  return cause === 'thresholds-met' || cause === 'no-thresholds'
}

/** The mark does not replace a cause that makes the whole result meaningless. */
function withMark(judged: Judged, reason: string): Judged {
  const { cause, verdict } = judged
  if (verdict === 'not-trustworthy' || CAUSES[cause] === 'could-not-run' || cause === 'script-aborted') return judged
  return {
    ...judged,
    cause: 'script-marked-failed',
    verdict: 'failed',
    sentence: msg('verdict.script-failed', { reason }),
  }
}

/** As in k6, an error in `teardown()` decides the exit code, whatever happened before. */
function withTeardown(judged: Judged, { failure, failedSteps }: TeardownResult): Judged {
  const warnings = [
    ...judged.warnings.filter(({ kind }) => kind !== 'teardown-missing'),
    ...failedSteps.map((reason) => warning('failed-steps', reason)),
  ]
  if (failure === null) return { ...judged, warnings }
  return {
    ...judged,
    cause: failure.cause,
    // Comparisons and trends must still know that the figures cannot be trusted.
    verdict: judged.verdict === 'not-trustworthy' ? judged.verdict : 'failed',
    sentence: msg('verdict.teardown', { reason: failure.reason }),
    warnings: isSuccess(judged.cause) ? warnings : [warning('earlier-failure', judged.sentence), ...warnings],
  }
}

/** The run keeps its `verdict`, which is about its thresholds. */
function withBaseline(judged: Judged, { failure, warning: text }: BaselineResult): Judged {
  return {
    ...judged,
    ...failure,
    warnings: [...judged.warnings, ...(text === null ? [] : [warning('baseline', text)])],
  }
}
