import { AppError, changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { openGaps, skippedIn, type Skipped } from '../../../shared/imports/marks.ts'
import { notesByReason } from '../../../shared/imports/notes-by-reason.ts'
import { hasReason, kindOfReason, reasonOf } from '../../../shared/imports/reasons.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { Message, type MessageData } from '../../../shared/messages/message.ts'
import { quoteForAnyShell, quotePosix } from '../../../shared/shell-command.ts'
import type { Purpose } from '../../../shared/task/running/prepared-task.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/** Turns what an import has left out into the warnings of a run, or into its refusal. */

export function importWarnings(skipped: readonly Skipped[]): Problem[] {
  const warns = ({ sentence, gap }: Skipped): boolean =>
    gap !== undefined || kindOfReason(reasonOf(sentence)) !== 'note'
  return notesByReason(skipped.filter(warns), 'en').map(({ what, message }) =>
    warningOf(what, message, kindOfReason(reasonOf(message)) !== 'advice'),
  )
}

export function scriptWarnings(skipped: readonly Skipped[]): Problem[] {
  // Of the options of a script, these concern its load or its thresholds. The script itself is executed whole.
  const isOfLoad = ({ what, sentence }: Skipped): boolean =>
    hasReason(sentence, 'abort', 'executor', 'metric', 'one-scenario', 'submetric') || /^hosts\b/.test(what)
  return skipped.map((one) => warningOf(one.what, one.sentence, isOfLoad(one)))
}

/**
 * Throws AppError `bad-input` if the task has gaps that refuse its purpose. Returns the others as warnings.
 * @param enabled the task without its disabled parts.
 * @param scrub masks the secrets that a reason may quote.
 */
export function requireNoGaps(
  written: TaskSpec,
  enabled: TaskSpec,
  { purpose = 'run', scenario }: { purpose?: Purpose | undefined; scenario?: string | undefined },
  scrub: (text: string) => string,
): Problem[] {
  const gaps = openGaps(written, enabled, scenario)
  const refusing = gaps.filter(({ gap }) => purpose === 'run' || (purpose === 'try' && gap === 'write'))
  if (refusing.length > 0)
    throw new AppError('bad-input', msg('gaps.refused'), {
      problems: [...refusing, ...processorCauses(skippedIn(written.imported))].map(({ what, sentence }) =>
        problem(what, messageOf(sentence)),
      ),
      hint: msg('gaps.drop', { flags: dropFlags(refusing) }),
    }).mapMessages(scrub)
  return gaps.map((one) =>
    changingResult(problem(one.what, messageOf(one.sentence), msg('gaps.refusesRun', { flags: dropFlags([one]) }))),
  )
}

/** Why the processor of an Artillery script is not loaded. Mending that closes the gaps of its functions. */
export function processorCauses(skipped: readonly Skipped[]): Skipped[] {
  return skipped.filter(({ sentence }) =>
    hasReason(
      sentence,
      'processor-package',
      'processor-built-in',
      'processor-unreadable',
      'processor-syntax',
      'processor-elsewhere',
    ),
  )
}

/** What to type to drop these gaps. Labels often have a `${variable}`, which a shell must not replace. */
export function dropFlags(gaps: readonly Skipped[]): string {
  const quoted = (name: string): string =>
    !/[$`"\\!]/.test(name)
      ? quoteForAnyShell(name)
      : process.platform === 'win32'
        ? `'${name.replaceAll("'", "''")}'`
        : quotePosix(name)
  return [...new Set(gaps.map(({ what }) => `--drop ${quoted(what)}`))].join(' ')
}

/** Warns of the names in `--drop` that are not those of gaps. A mistyped name leaves its gap, which refuses the run. */
export function unusedDrops(names: readonly string[], skipped: readonly Skipped[]): Problem[] {
  const known = new Set(skipped.flatMap(({ what, gap }) => (gap === undefined ? [] : what)))
  return names.filter((name) => !known.has(name)).map((name) => problem('--drop', msg('gaps.unknown', { name })))
}

function warningOf(what: string, sentence: MessageData, changesResult: boolean): Problem {
  const found = problem(what, messageOf(sentence))
  return changesResult ? changingResult(found) : found
}

function messageOf(sentence: MessageData): Message {
  return new Message(sentence, translate('en', sentence))
}
