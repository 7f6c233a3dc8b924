import { english } from '../messages/en/all.ts'
import { write, type Catalog, type Language, type MessageData, type Translatable } from '../messages/message.ts'

/** English is always loaded. Code that shows Chinese imports `load-chinese.ts`. */
const catalogs: Record<Language, Catalog> = { en: english, 'zh-CN': {} }

export function addLanguage(language: Language, texts: Catalog): void {
  catalogs[language] = texts
}

/**
 * A message in the language of the reader.
 *
 * @param text the English text, if known. It is the fallback for an unknown message from a newer version.
 */
export function translate(language: Language, message: MessageData, text?: string): string {
  return write(catalogs[language], message, text)
}

/** A text field of an object in the language of the reader. A field without a message is returned unchanged. */
export function translateField<K extends string>(
  language: Language,
  object: Translatable & { readonly [N in K]?: string | null | undefined },
  field: K,
): string {
  const text = object[field] ?? ''
  const message = object.messages?.[field]
  if (message === undefined || (language === 'en' && !isReworded(message))) return text
  return translate(language, message, text)
}

/** Whether the English text of a message differs from the one that is stored with it, as it can on a screen. */
function isReworded(message: MessageData): boolean {
  return catalogs.en !== english && keysOf(message).some((key) => catalogs.en[key] !== (english as Catalog)[key])
}

/** The catalog entries for these messages in every language, to embed in a report that can switch its language. */
export function textsFor(messages: readonly MessageData[]): Record<Language, Catalog> {
  const keys = messages.flatMap(keysOf)
  const chosen = (texts: Catalog): Catalog =>
    Object.fromEntries(keys.flatMap((key) => (Object.hasOwn(texts, key) ? [[key, texts[key] ?? '']] : [])))
  return { en: chosen(catalogs.en), 'zh-CN': chosen(catalogs['zh-CN']) }
}

function keysOf({ key, messages = {} }: MessageData): string[] {
  return [key, ...Object.values(messages).flatMap(keysOf)]
}
