import { comparisonText } from '../../../shared/compare/change-text.ts'
import { compareRuns, type ComparableRun, type Comparison } from '../../../shared/compare/compare.ts'
import { AppError } from '../../../shared/errors.ts'
import { comparisonText as comparisonWords } from '../../../shared/locales/comparison.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { wasStopped } from '../../../shared/results/run-length.ts'
import type { RunFlags } from '../input/run-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import { languageOf } from '../output/terminal.ts'

/** `run --fail-on worse`: fails a run that is clearly worse than its baseline. */
export interface BaselineGate {
  /**
   * Returns the exit code of the command, or `repeat` if another run must confirm the result.
   * @param exitCode the exit code that the run would have without the comparison.
   */
  decide(run: ComparableRun, exitCode: number): 'repeat' | number
  /** Prints the result of the comparison on stderr. */
  explain(): void
}

/**
 * Other programs on the machine can disturb a whole run, and a single run does not reveal that. So the command fails
 * only after this many runs in a row that are worse or not trustworthy.
 */
const RUNS_TO_FAIL = 3

/** Throws AppError `bad-input` for invalid flags. @param baseline null if there is no baseline yet. */
export function openGate(
  { failOn, baseline: wanted, lang }: Pick<RunFlags, 'failOn' | 'baseline' | 'lang'>,
  baseline: ComparableRun | null,
): BaselineGate {
  requireFailOn(failOn)
  if (wanted === undefined)
    throw new AppError('bad-input', '--fail-on needs a run to compare with.', { hint: 'Add --baseline FILE.' })
  const language = languageOf(lang)
  const words = wordsIn(language, comparisonWords)
  const print = (text: string): void => void process.stderr.write(`${text}\n`)
  let runs = 0
  let last: Comparison | null = null
  const repeated = ({ summary }: ComparableRun, exitCode: number, reason: string): 'repeat' | number => {
    // A run that the user has stopped is not repeated.
    if (++runs === RUNS_TO_FAIL || wasStopped(summary)) return exitCode
    print(`${reason} Running it again to confirm this (${runs + 1} of ${RUNS_TO_FAIL}).`)
    return 'repeat'
  }
  return {
    decide(run, exitCode) {
      if (exitCode === EXIT.notTrustworthy) return repeated(run, exitCode, translate(language, run.summary.sentence))
      if (exitCode !== EXIT.passed || baseline === null) return exitCode
      last = compareRuns([baseline, run])
      return last.verdict === 'worse' ? repeated(run, EXIT.worseThanBaseline, comparisonText(last, words)) : EXIT.passed
    },
    explain() {
      if (last === null) return
      print(`Compared with the baseline: ${comparisonText(last, words)}`)
      if (!last.comparable) for (const warning of last.warnings) print(translate(language, warning))
    },
  }
}

/** Throws AppError `bad-input` for a verdict other than `worse`. */
export function requireFailOn(verdict: string | undefined): void {
  if (verdict !== undefined && verdict !== 'worse')
    throw new AppError('bad-input', `--fail-on: "${verdict}" is not a valid verdict.`, {
      hint: 'Write --fail-on worse.',
    })
}
