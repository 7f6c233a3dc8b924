import type { Imported } from '../../../shared/contract/contract.ts'
import { changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { notesByReason } from '../../../shared/imports/notes-by-reason.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { Message, type MessageData } from '../../../shared/messages/message.ts'
import type { SkippedKey } from '../../imports/common/notes.ts'

/** Turns what an import has left out into the warnings of a run. */

/** The other tool does the same, or the user has asked for it, so a run does not warn. */
const SAME: readonly string[] = [
  'default-property',
  'disabled',
  'disabled-field',
  'no-users',
  'not-in-postman',
  'not-selected',
  'overridden',
  'saved-answers',
  'text-condition',
] satisfies SkippedKey[]

/** With these, the same load is sent and judged as the user expects. Any other reason counts as a change. */
const HARMLESS: readonly string[] = [
  'as-written',
  'automatic',
  'browser',
  'conditional',
  'connect-timeout',
  'cookie-header',
  'default-timeout',
  'deprecated',
  'ensure-ignored',
  'environment',
  'expect-ignored',
  'jar',
  'k6-inner',
  'local',
  'made-up-unselected',
  'no-header',
  'no-request',
  'next-loop',
  'not-proxied',
  'not-strict',
  'optional',
  'other-host',
  'output',
  'pause-spread',
  'preflight',
  'processor-metric',
  'proxied',
  'removed',
  'rows-drawn',
  'rows-saved',
  'secret-shown',
  'static',
  'status-checked',
  'stored-cookies',
  'tail',
  'tunnel',
  'webhook',
  'at-most',
] satisfies SkippedKey[]

/** Of the options of a script, these concern its load or its thresholds. The script itself is executed whole. */
const OF_LOAD: readonly string[] = ['abort', 'executor', 'metric', 'one-scenario', 'submetric'] satisfies SkippedKey[]

export function importWarnings(skipped: Imported['skipped']): Problem[] {
  const differing = skipped.filter(({ sentence }) => !SAME.includes(reasonIn(sentence)))
  return notesByReason(differing, 'en').map(({ what, message }) =>
    warningOf(what, message, !HARMLESS.includes(reasonIn(message))),
  )
}

export function scriptWarnings(skipped: Imported['skipped']): Problem[] {
  return skipped.map(({ what, sentence }) =>
    warningOf(what, sentence, OF_LOAD.includes(reasonIn(sentence)) || /^(?:executionSegment|hosts)\b/.test(what)),
  )
}

function warningOf(what: string, sentence: MessageData, changesResult: boolean): Problem {
  const found = problem(what, new Message(sentence, translate('en', sentence)))
  return changesResult ? changingResult(found) : found
}

function reasonIn({ key }: MessageData): string {
  return key.slice(key.lastIndexOf('.') + 1)
}
