import { metricValue } from '../../../shared/compare/change-text.ts'
import type { ComparableRun, Comparison } from '../../../shared/compare/compare.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { limitingData } from '../../../shared/task/workload/task-load.ts'
import { AppError } from '../../../shared/errors.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { changeOf } from '../../../shared/overview/change.ts'
import { differenceWords } from '../../../shared/overview/difference/wording.ts'
import { wasStopped } from '../../../shared/results/run-length.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { terminalLanguage } from '../../config/language.ts'
import { msg } from '../../../shared/messages/en/results.ts'
import { Message, type Language, type MessageData, type Text } from '../../../shared/messages/message.ts'
import {
  decideEnding,
  isSuccess,
  judgedBy,
  type BaselineResult,
} from '../../../shared/results/verdict/decide-ending.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { messageOf } from '../../../shared/results/scenarios/parent-verdict.ts'
import { doubtOfBaseline } from '../../../shared/compare/baseline.ts'
import { gateResultOf, isWeakBaseline } from '../../../shared/compare/gate.ts'
import { whyNotPlannedAlike } from '../../../shared/compare/planned-run.ts'
import { shareableSpec } from '../../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { shareable, shareableBaseline } from '../../report/shareable-comparison.ts'
import { requireTolerances } from '../../../shared/compare/tolerate.ts'
import type { App } from '../app.ts'

/** `run --fail-on worse`: fails a run that is clearly worse than its baseline, or could not be compared with it. */
export interface BaselineGate {
  /** Compares a run that has not failed for another reason, stores that, and returns the result with its new ending. */
  judge(summary: Summary, app: Pick<App, 'addComparison'>): Promise<Summary>
  /** Whether another run must confirm this result. If so, says so. */
  needsAnotherRun(summary: Summary): boolean
  /** Prints the result of the comparison. */
  explain(): void
}

/**
 * Other programs on the machine can disturb a whole run, and a single run does not reveal that. So the command fails
 * only after this many runs in a row that are worse, not trustworthy, or too unsteady to tell.
 */
const RUNS_TO_FAIL = 3

/**
 * Throws AppError `bad-input` for invalid flags, and if the plan of the task shows that nothing could be compared.
 * @param baseline null if there is none. Only `--baseline last` may begin without one.
 * @param notices those of the store after the search for the baseline.
 */
export function openGate(
  { failOn, baseline: wanted, lang }: Pick<RunFlags, 'failOn' | 'baseline' | 'lang'>,
  baseline: ComparableRun | null,
  spec: TaskSpec,
  print: (line: string) => void,
  notices: readonly Text[] = [],
): BaselineGate {
  requireFailOn(failOn)
  if (wanted === undefined)
    throw new AppError('bad-input', '--fail-on needs a run to compare with.', { hint: 'Add --baseline FILE.' })
  if (baseline === null && wanted !== 'last')
    throw new AppError('bad-input', msg('baseline.missing'), { hint: msg('baseline.create', { path: wanted }) })
  const damaged = notices.find((text) => text instanceof Message && text.key === 'run.skipped')
  if (baseline === null && damaged !== undefined)
    throw new AppError('bad-input', msg('baseline.damaged'), { hint: damaged })
  const obstacle = baseline && whyNotPlannedAlike(shareable(baseline), shareableSpec(spec))
  if (obstacle)
    throw new AppError('bad-input', msg('baseline.otherPlan', { reason: obstacle }), { hint: msg('baseline.renew') })
  // The task of a script does not know the names of its requests, but its baseline does.
  if (baseline !== null && spec.script !== undefined) requireTolerances(spec.tolerances ?? [], [baseline], 'tolerances')
  const language = terminalLanguage(lang)
  // Another run would send the same unique rows again.
  const canRepeat = workloadsIn(spec).every((one) => limitingData(one.spec) === null)
  let runs = 0
  let last: Comparison | null = null
  let needsNewBaseline = false
  const compare = (summary: Summary): BaselineResult => {
    if (baseline === null) return { warning: msg('warning.no-baseline') }
    last = shareableBaseline(baseline, { summary, spec })
    needsNewBaseline = gateResultOf(last) === 'cannot-tell' && isWeakBaseline(baseline.summary, summary)
    return { failure: failureOf(last, needsNewBaseline), warning: doubtOfBaseline(baseline) }
  }
  return {
    async judge(summary, app) {
      const { cause } = summary.ending
      // A script without responses has not failed yet, as in k6.
      if (!isSuccess(cause) && cause !== 'script-no-response') return summary
      const result = compare(summary)
      await app.addComparison(summary.run.id, result)
      // Not read back from the store: the verdict must be right even if that is not available.
      return { ...summary, ...decideEnding(judgedBy(summary), { baseline: result }) }
    },
    needsAnotherRun(summary) {
      const { outcome, cause } = summary.ending
      const isInDoubt =
        cause === 'not-compared'
          ? last?.comparable === true && !needsNewBaseline
          : ['worse', 'not-trustworthy', 'aborted'].includes(outcome)
      // A run that the user has stopped is not repeated.
      if (!isInDoubt || !canRepeat || ++runs === RUNS_TO_FAIL || wasStopped(summary)) return false
      print(
        `${translate(language, summary.sentence)} Running it again to confirm this (${runs + 1} of ${RUNS_TO_FAIL}).`,
      )
      last = null
      return true
    },
    explain() {
      if (last === null) return
      print(`Compared with the baseline: ${changeLine(last, language)}`)
    },
  }
}

function changeLine(comparison: Comparison, language: Language): string {
  const words = differenceWords(language)
  const sentence = (message: MessageData): string => translate(language, message)
  const { changes, note } = changeOf(comparison, comparison.stepResults?.[1] ?? [], { words, sentence })
  const figures = changes.map(({ tone, text }) => `${tone === 'bad' ? '✕' : '✓'} ${text}`).join('; ')
  if (!comparison.comparable) return `${words('comparison.not-comparable')} ${note}`.trim()
  return [figures, note].filter(Boolean).join('. ')
}

function failureOf(comparison: Comparison, needsNewBaseline: boolean): BaselineResult['failure'] {
  switch (gateResultOf(comparison)) {
    case 'not-worse':
      return undefined
    case 'worse':
      return { cause: 'worse-than-baseline', sentence: msg('verdict.worse', { figures: worseFigures(comparison) }) }
    case 'cannot-tell':
      return { cause: 'not-compared', sentence: msg(needsNewBaseline ? 'baseline.weak' : 'warning.cannot-tell') }
    case 'not-comparable': {
      const [reason = ''] = comparison.warnings.map(messageOf)
      return { cause: 'not-compared', sentence: msg('warning.not-comparable', { reason }) }
    }
  }
}

/** The headline names at most this many steps and scenarios. The comparison below it has all of them. */
const NAMED_PARTS = 3

/** The first worse figure of the run and of each of its parts, such as `login p50 20 ms → 200 ms`. */
function worseFigures({ metrics, scenarios = [], steps = [] }: Comparison): string {
  const ofSteps = steps.map((step) => ({ ...step, name: [step.scenario, step.step].filter(Boolean).join(' › ') }))
  const worse = [{ name: '', metrics }, ...ofSteps, ...scenarios].flatMap((part) => {
    const found = part.metrics.find(({ figures }) => figures[1]?.verdict === 'worse')
    if (found === undefined) return []
    const values = found.figures.map(({ value }) => metricValue(found, value))
    return [`${part.name} ${found.metric} ${values.join(' → ')}`.trim()]
  })
  return [
    ...worse.slice(0, NAMED_PARTS),
    ...(worse.length > NAMED_PARTS ? [`+${worse.length - NAMED_PARTS}`] : []),
  ].join(', ')
}

/** Throws AppError `bad-input` for a verdict other than `worse`. */
export function requireFailOn(verdict: string | undefined): void {
  if (verdict !== undefined && verdict !== 'worse')
    throw new AppError('bad-input', `--fail-on: "${verdict}" is not a valid verdict.`, {
      hint: 'Write --fail-on worse.',
    })
}
