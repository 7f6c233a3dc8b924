import { translate, translateField } from '../locales/translate.ts'
import type { Language, MessageData, Translatable } from '../messages/message.ts'
import { isUnchecked } from '../task/import-record.ts'

/** At most this many items are listed for one reason. */
const MAX_LISTED = 8
/** Reasons that are grouped by key alone, because their sentences differ only in the variable given as an example. */
const MISSING = /\.(?:no-value|no-property|empty-secret|(?:secret-)?as-written)$/

/** What an import left out: assertions first, then in the order of the file. Items with the same reason are listed together. */
export function notesByReason(
  skipped: readonly ({ what: string; sentence: MessageData } & Translatable)[],
  language: Language,
): { what: string; sentence: string; message: MessageData }[] {
  const sorted = skipped.toSorted((a, b) => Number(isUnchecked(b.sentence.key)) - Number(isUnchecked(a.sentence.key)))
  const groups = Map.groupBy(sorted, ({ sentence }) =>
    MISSING.test(sentence.key) ? sentence.key : JSON.stringify(sentence),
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
