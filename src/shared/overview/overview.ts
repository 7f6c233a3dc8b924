import type { Comparison } from '../compare/comparison.ts'
import { elapsed } from '../format.ts'
import type { OverviewWords, Wording } from '../locales/overview.ts'
import type { Finding } from '../results/diagnosis.ts'
import { OUTCOME_MARKS, type Outcome } from '../results/ending.ts'
import type { RunView } from '../results/run.ts'
import type { JudgedThreshold } from '../results/counting/figures/evidence.ts'
import { linkOfWarning, type ManualLink } from '../results/manual-links.ts'
import { notesOf } from '../results/outcome.ts'
import { shownResult } from '../results/counting/figures/threshold-value.ts'
import { withstoodText } from '../results/views/withstood-text.ts'
import { judgedLabel, thresholdValue } from '../results/views/labels.ts'
import { changeOf, type BaselineChange } from './change.ts'
import type { RunFacts } from './run-facts.ts'
import { answerFigures, keyFigures, type KeyFigure } from './figures.ts'
import { generatorOf, mattersOf, waitingText, type GeneratorStatement, type Matters } from './generator.ts'
import { slowestOf, type Slowest } from './parts.ts'
import { verdictSentence } from './verdict.ts'

/** What a result says first. The run screen, the reports and the terminal only lay these statements out. */
export interface Overview {
  /** Null while the run continues. */
  outcome: { name: Outcome; mark: string; label: string } | null
  tone: RunView['tone']
  /** One sentence: whether the run held and at what load, or else why it ended as it did. It follows the outcome. */
  verdict: string
  /** Warnings, then remarks. */
  notes: { text: string; isWarning: boolean; link?: ManualLink }[]
  /** The thresholds of the run, then those of its scenarios. */
  goals: Goal[]
  /** For a ramp: from which load a goal was missed, and how certain that is. Otherwise empty. */
  limit: string
  figures: KeyFigure[]
  /** A second row of key figures, for a language model. */
  answers: KeyFigure[]
  slowest: Slowest
  findings: { text: string; finding: Finding }[]
  /** Null without a baseline. */
  change: BaselineChange | null
  generator: GeneratorStatement
  /** How long requests waited to be sent, if the service time matters. Otherwise empty. */
  waiting: string
  matters: Matters
}

export interface Goal {
  key: string
  /** For example `writing: p95 < 1 s`. */
  label: string
  value: string
  state: keyof typeof GOAL_MARKS
  mark: string
  tone: RunView['tone']
  /** The state in words, for screen readers. */
  stateText: string
  /** Since when it has not been met; otherwise empty. */
  since: string
  /** The range of the true value, if the delay of the generators may have changed the state. Otherwise empty. */
  doubt: string
}

export const GOAL_MARKS = {
  holds: { mark: '✓', tone: 'ok' },
  partly: { mark: '▲', tone: 'warn' },
  fails: { mark: '✕', tone: 'bad' },
  pending: { mark: '○', tone: 'pending' },
  unknown: { mark: '○', tone: 'pending' },
} as const

/**
 * @param facts from `factsOfView` or `factsOfSummary`.
 * @param baseline the comparison of the baseline with this run.
 */
export function overviewOf(facts: RunFacts, baseline: Comparison | null, wording: Wording): Overview {
  const { state, diagnosis, steps } = facts
  const { words, sentence } = wording
  const change = baseline === null ? null : changeOf(baseline, steps, wording)
  return {
    ...outcomeIn(state, words),
    verdict: verdictSentence(facts, change, wording),
    notes: ('ended' in state ? notesOf(state.ended) : []).map(({ text, messages, isWarning, kind }) => {
      const link = linkOfWarning(kind)
      const shown = messages?.['text'] === undefined ? text : sentence(messages['text'], text)
      return { text: shown, isWarning, ...(link && { link }) }
    }),
    goals: facts.thresholds.map((threshold) => goalOf(threshold, 'live' in state, words)),
    limit: withstoodText(diagnosis, words),
    figures: keyFigures(facts, words),
    answers: answerFigures(facts, words),
    slowest: slowestOf(steps, words),
    findings: (diagnosis?.findings ?? []).map((finding) => ({
      text: sentence(finding.sentence, finding.text),
      finding,
    })),
    change,
    generator: generatorOf(facts, words),
    waiting: waitingText(facts, words),
    matters: mattersOf(facts),
  }
}

function outcomeIn(state: RunFacts['state'], words: OverviewWords): Pick<Overview, 'outcome' | 'tone'> {
  if ('live' in state) return { outcome: null, tone: state.live.tone }
  const name = state.ended.ending.outcome
  const { mark, tone } = OUTCOME_MARKS[name]
  return { outcome: { name, mark, label: words(`outcome.${name}`) }, tone }
}

export function goalOf(result: JudgedThreshold, isLive: boolean, words: OverviewWords): Goal {
  const { scenario = '', expression, failingSinceMs } = result
  const state = stateOf(result, isLive)
  return {
    key: `${scenario} ${expression}`,
    label: judgedLabel(result, words),
    value: goalValue(result, words),
    state,
    ...GOAL_MARKS[state],
    stateText: words(`threshold.${state}`),
    since: failingSinceMs === null ? '' : words('run.failingSince', { time: elapsed(failingSinceMs) }),
    doubt: doubtOf(result, words),
  }
}

/** Says what the value counts, if the key figure beside it counts something else. */
function goalValue(result: JudgedThreshold, words: OverviewWords): string {
  const value = thresholdValue(result)
  if (result.includes !== undefined) return words(`result.includes.${result.includes}`, { value })
  return result.failedRequests === undefined ? value : words('result.ofIterations', { share: value })
}

/** `withoutDelay` is only the far end of what is possible. Shown alone, it would seem to clear the target. */
function doubtOf(result: JudgedThreshold, words: OverviewWords): string {
  if (result.withoutDelay == null || result.value === null) return ''
  const [low = '', high = ''] = [result.withoutDelay, result.value]
    .sort((a, b) => a - b)
    .map((value) => shownResult({ ...result, value }))
  return words('result.withoutDelay', { low, high })
}

function stateOf({ value, ok, pending, missedBy }: JudgedThreshold, isLive: boolean): Goal['state'] {
  if (isLive && value === null) return 'unknown'
  if (ok && missedBy !== undefined) return 'partly'
  return pending === true ? 'pending' : ok ? 'holds' : 'fails'
}
