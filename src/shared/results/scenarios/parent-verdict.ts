import { elapsed } from '../../format.ts'
import { translate } from '../../locales/translate.ts'
import { msg } from '../../messages/en/results.ts'
import { Message, messageOfField, texts, type MessageData } from '../../messages/message.ts'
import { CAUSES, type Cause, type Remark, type Warning } from '../ending.ts'
import type { ScenarioSummary, ThresholdResult, Verdict } from '../summary.ts'
import { judgedBy, warning, type Judged } from '../verdict/decide-ending.ts'
import type { JudgedThreshold } from '../counting/figures/evidence.ts'
import { isByThresholds, type Headline, type LiveVerdict, type Tone } from '../verdict/verdict.ts'
import { judgesErrors } from '../verdict/warnings.ts'
import { isEndlessNote } from '../verdict/held-warnings.ts'
import { isAbsenceNote } from '../verdict/absence-notes.ts'

interface Scenario {
  name: string
  thresholds: readonly ThresholdResult[]
  cause?: Cause
}

export type JudgedScenario = Scenario & Judged

export function judgedScenario(summary: ScenarioSummary): JudgedScenario {
  return { name: summary.name, thresholds: summary.thresholds, ...judgedBy(summary) }
}

/**
 * The thresholds of the scenarios, for the verdict of the whole run. If a scenario has another problem, such as lost
 * load or a target that never responded, its thresholds mean nothing, and {@link judgeParent} reports that problem.
 */
export function decisiveThresholds(scenarios: readonly Scenario[]): JudgedThreshold[] {
  return scenarios
    .filter(({ cause }) => isByThresholds(cause))
    .flatMap(({ name, thresholds }) => thresholds.map((threshold) => ({ ...threshold, scenario: name })))
}

/** `failed` outranks `not-trustworthy`, because no other scenario can undo a failure. */
const SEVERITY: Record<Verdict, number> = { 'no-thresholds': 0, passed: 0, 'not-trustworthy': 1, failed: 2 }

/**
 * The verdict of a run with several scenarios: the worst of its own verdict and those of the scenarios. The sentence
 * names the deciding scenario.
 * @param thresholds those of the whole run.
 */
export function judgeParent(
  own: Headline,
  thresholds: readonly ThresholdResult[],
  scenarios: readonly JudgedScenario[],
): Headline {
  if (CAUSES[own.cause] === 'aborted' || CAUSES[own.cause] === 'could-not-run') return own
  const [worst] = withoutDelayedFigures(thresholds, scenarios).toSorted(
    (a, b) => SEVERITY[b.verdict] - SEVERITY[a.verdict],
  )
  if (worst === undefined || SEVERITY[worst.verdict] <= SEVERITY[own.verdict]) return own
  const { name, verdict, sentence } = worst
  if (own.cause === 'no-response' && verdict === 'failed') return { ...own, verdict }
  // Other scenarios did get responses, so the run fails for the limits of this one.
  const limit = worst.thresholds.length > 0 ? 'threshold-failed' : 'error-limit'
  return {
    cause: worst.cause === 'no-response' ? limit : worst.cause,
    verdict,
    sentence: msg('verdict.scenario', { name, sentence }),
  }
}

/**
 * The warnings of the whole run, then those of scenarios that the totals hide.
 * @param stoppedAtMs when each scenario was stopped while others continued; null if it was not.
 */
export function warningsOfParent(
  own: Judged,
  thresholds: readonly ThresholdResult[],
  scenarios: readonly JudgedScenario[],
  stoppedAtMs: readonly (number | null)[],
): Warning[] {
  const covered = new Set(own.warnings.map(({ kind }) => kind))
  // That of a scenario is about other thresholds.
  covered.delete('slow-part')
  if (thresholds.some(judgesErrors)) covered.add('errors')
  if (CAUSES[own.cause] === 'no-response') covered.add('no-response')
  const ofScenarios = scenarios.flatMap(({ name, cause, verdict, sentence, warnings }, place) =>
    [
      ...(CAUSES[cause] === 'no-response' && verdict !== 'failed' ? [warning('no-response', sentence)] : []),
      ...warnings.filter(({ kind }) => kind !== 'stopped'),
      ...(stoppedAtMs[place] == null || cause === 'error-limit'
        ? []
        : [warning('stopped', msg('warning.stopped', { at: elapsed(stoppedAtMs[place]) }))]),
    ]
      .filter(({ kind }) => !covered.has(kind))
      .map((one) => ({
        ...warning(one.kind, msg('verdict.scenario', { name, sentence: messageOfField(one, 'text') })),
        scenario: name,
      })),
  )
  return [...own.warnings, ...ofScenarios]
}

/** The remarks of the whole run, then those on absent users and endless responses, which only scenarios know. */
export function remarksOfParent(own: Judged, scenarios: readonly JudgedScenario[]): Remark[] {
  const ofScenarios = scenarios.flatMap(({ name, remarks = [] }) =>
    remarks
      .filter((one) => isAbsenceNote(one) || isEndlessNote(one))
      .map((one) => texts({ text: msg('verdict.scenario', { name, sentence: messageOfField(one, 'text') }) })),
  )
  return [...(own.remarks ?? []), ...ofScenarios]
}

const URGENCY: Record<Tone, number> = { pending: 0, plain: 0, ok: 0, warn: 1, bad: 2 }

/** Like {@link judgeParent}, while the run continues. */
export function judgeLiveParent(
  own: LiveVerdict,
  thresholds: readonly ThresholdResult[],
  scenarios: readonly (Scenario & LiveVerdict)[],
): LiveVerdict {
  const [worst] = withoutDelayedFigures(thresholds, scenarios).toSorted((a, b) => URGENCY[b.tone] - URGENCY[a.tone])
  if (worst === undefined || URGENCY[worst.tone] <= URGENCY[own.tone]) return own
  const { name, sentence, thresholds: _, ...state } = worst
  return { ...state, sentence: msg('verdict.scenario', { name, sentence }) }
}

/**
 * Leaves out scenarios that have no thresholds and whose only problem is generator delay. This applies only if the run
 * has thresholds, because delay then matters only where it may have decided a threshold.
 */
function withoutDelayedFigures<T extends Scenario>(
  thresholds: readonly ThresholdResult[],
  scenarios: readonly T[],
): readonly T[] {
  return [{ thresholds }, ...scenarios].every((one) => one.thresholds.length === 0)
    ? scenarios
    : scenarios.filter(({ cause }) => cause !== 'delayed-figures')
}

/** Adds the English text to the sentence of a stored or sent view, which lacks it. */
export function messageOf(sentence: MessageData): Message {
  return sentence instanceof Message ? sentence : new Message(sentence, translate('en', sentence))
}
