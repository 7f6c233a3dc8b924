import { results } from '../messages/en/results.ts'
import { write, type MessageData } from '../messages/message.ts'
import { BY_THRESHOLDS, CAUSES, OUTCOME_MARKS, outcomeOfCause, type Cause, type Ending } from '../results/ending.ts'
import { causeOfFailure } from '../results/outcome.ts'
import type { Run } from '../results/run.ts'
import type { Verdict } from '../results/summary.ts'

/**
 * Gives results of 0.1.0 their ending. They show their cause and their warnings only in the key of their sentence. No
 * other file may depend on these keys.
 */

type Ended = Pick<Run, 'status' | 'verdict' | 'sentence' | 'ending'>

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

/** A result file can also come from a later release. An outcome or cause that is unknown here is replaced in the same way. */
export function upgradeEnding(run: Ended): Ending {
  const { ending, sentence } = run
  if (ending !== undefined && isKnown(ending)) return ending
  const cause = olderCause(run)
  // With any other cause, the stored sentence is shown, and so are the warnings in it.
  const hasWarning = sentence != null && BY_THRESHOLDS.has(cause) && WITH_WARNING.test(sentence.key)
  const warnings = ending?.warnings ?? (hasWarning ? [warningIn(sentence)] : [])
  return { outcome: outcomeOfCause(cause, warnings.length > 0), cause, warnings }
}

function isKnown({ outcome, cause, causeOfLoad = cause }: Ending): boolean {
  return Object.hasOwn(OUTCOME_MARKS, outcome) && Object.hasOwn(CAUSES, cause) && Object.hasOwn(CAUSES, causeOfLoad)
}

function warningIn(sentence: MessageData): Ending['warnings'][number] {
  return { kind: 'other', text: write(results, sentence), messages: { text: sentence } }
}

function olderCause({ status, verdict, sentence }: Ended): Cause {
  if (status === 'aborted') return 'aborted'
  if (status === 'failed') return sentence == null ? 'could-not-run' : causeOfFailure(sentence)
  const byVerdict = CAUSE_BY_VERDICT[verdict ?? 'no-thresholds']
  if (sentence == null) return byVerdict
  if (byVerdict === 'no-thresholds' && sentence.key.startsWith('verdict.no-response.script'))
    return 'script-no-response'
  return causeInSentence(sentence) ?? byVerdict
}

/** Undefined if the sentence names no problem other than thresholds. */
function causeInSentence({ key, messages }: MessageData): Cause | undefined {
  const inner = messages?.['sentence']
  if (inner === undefined) return CAUSE_BY_KEY.find(([pattern]) => pattern.test(key))?.[1]
  const cause = causeInSentence(inner)
  // The other scenarios did get responses.
  return key === 'verdict.scenario' && cause === 'no-response' ? undefined : cause
}
