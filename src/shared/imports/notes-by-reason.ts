import { translate, translateField } from '../locales/translate.ts'
import type { Language, MessageData } from '../messages/message.ts'
import type { Skipped } from './marks.ts'
import { hasReason, type Reason } from './reasons.ts'

/** At most this many items are listed for one reason. */
const MAX_LISTED = 8
/** Reasons that are grouped by key alone, because their sentences differ only in the variable given as an example. */
const MISSING: readonly Reason[] = [
  'no-value',
  'no-property',
  'empty-secret',
  'as-written',
  'secret-as-written',
  'made-up-id',
]

/** What an import left out: each gap and each record that a trial has left first, then the other items in the order of the file, together by their reason. */
export function notesByReason(
  skipped: readonly Skipped[],
  language: Language,
): { what: string; sentence: string; message: MessageData }[] {
  const isUrgent = ({ gap, sentence }: Skipped): boolean =>
    gap !== undefined || hasReason(sentence, 'left-behind', 'list-grown')
  const sorted = skipped.toSorted((a, b) => Number(isUrgent(b)) - Number(isUrgent(a)))
  const groups = Map.groupBy(sorted, (one) =>
    one.gap !== undefined ? one : hasReason(one.sentence, ...MISSING) ? one.sentence.key : JSON.stringify(one.sentence),
  )
  return [...groups.values()].map((items) => {
    const names = items.map((item) => translateField(language, item, 'what'))
    // An item such as `+75` stands for that many others.
    const others = names.slice(MAX_LISTED).reduce((sum, name) => sum + (/^\+\d+$/.test(name) ? Number(name) : 1), 0)
    const more = others > 0 ? `, +${others}` : ''
    const message = items[0]!.sentence
    return { message, what: names.slice(0, MAX_LISTED).join(', ') + more, sentence: translate(language, message) }
  })
}
