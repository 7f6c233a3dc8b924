import { containsMessage, type MessageData } from '../messages/message.ts'
import { outcomeOfCause, type Cause, type Ending } from './ending.ts'
import type { Run } from './run.ts'
import type { Verdict } from './summary.ts'

/**
 * Reads the ending of results that have none: runs stored by older versions, and runs of a master of such a version.
 * They show their cause only in the key of their sentence. No other file may depend on these keys.
 */

const CAUSE_BY_KEY: readonly [RegExp, Cause][] = [
  [/^verdict\.imbalance/, 'counts-differ'],
  [/^(verdict|live)\.(overload|lost|missing-users)/, 'load-differs'],
  [/^verdict\.generator\.cpu/, 'generator-cpu'],
  [/^verdict\.doubt\.figure/, 'delayed-figures'],
  [/^(verdict|live)\.(generator|unsent|doubt)/, 'generator-late'],
  [/^verdict\.script-ended/, 'script-aborted'],
  [/^verdict\.script-failed/, 'script-marked-failed'],
  [/^verdict\.error-limit/, 'error-limit'],
  [/^verdict\.threshold-stop/, 'threshold-stopped-run'],
  [/^verdict\.no-response(?!\.script)/, 'no-response'],
]

const CAUSE_BY_VERDICT: Record<Verdict, Cause> = {
  passed: 'thresholds-met',
  failed: 'threshold-failed',
  'no-thresholds': 'no-thresholds',
  'not-trustworthy': 'generator-late',
}

/** Keys of the sentences that contain a warning. */
const WITH_WARNING =
  /^verdict\.(remark|timeouts|stopped|scenario|no-response|nothing-sent|only-warmup|(passed|done)\.(?!one))/

/** Such results have their warnings in the sentence, so the list of warnings is empty. */
export function olderEnding(run: Pick<Run, 'status' | 'verdict' | 'sentence'>): Ending {
  const cause = olderCause(run)
  const hasWarning = WITH_WARNING.test(run.sentence?.key ?? '')
  return { outcome: outcomeOfCause(cause, hasWarning), cause, warnings: [] }
}

function olderCause({ status, verdict, sentence }: Pick<Run, 'status' | 'verdict' | 'sentence'>): Cause {
  if (status === 'aborted') return 'aborted'
  if (status === 'failed') return sentence == null ? 'could-not-run' : causeOfFailure(sentence)
  const byVerdict = CAUSE_BY_VERDICT[verdict ?? 'no-thresholds']
  if (sentence == null) return byVerdict
  if (byVerdict === 'no-thresholds' && sentence.key.startsWith('verdict.no-response.script'))
    return 'script-no-response'
  return causeInSentence(sentence) ?? byVerdict
}

/** Undefined if the sentence names no problem other than thresholds. */
export function causeInSentence({ key, messages }: MessageData): Cause | undefined {
  const inner = messages?.['sentence']
  if (inner === undefined) return CAUSE_BY_KEY.find(([pattern]) => pattern.test(key))?.[1]
  const cause = causeInSentence(inner)
  // The other scenarios did get responses.
  return key === 'verdict.scenario' && cause === 'no-response' ? undefined : cause
}

/** Why a run could not be executed. Nodes of all versions report this only as a message. */
export function causeOfFailure(failure: MessageData): Cause {
  if (containsMessage(failure, 'script.throwsAtStart')) return 'script-error-at-start'
  return containsMessage(failure, 'script.abortsAtStart') ? 'script-aborted-at-start' : 'could-not-run'
}
