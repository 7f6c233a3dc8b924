import { translate, translateField } from '../../../shared/locales/translate.ts'
import type { Language, MessageData, Translatable } from '../../../shared/messages/message.ts'
import { computed, type ComputedRef } from 'vue'
import { createI18n, useI18n } from 'vue-i18n'
import { messagesOf, type TextKey } from './index.ts'

type Texts<K extends string> = Translatable & { readonly [N in K]?: string | null | undefined }

export interface Text {
  /** Translates a text of the screens. The parameter `n` also selects singular or plural. */
  t: (key: TextKey, params?: Record<string, string | number>) => string
  /** Translates a message from the backend. */
  sentenceText: (sentence: MessageData) => string
  /** Joins sentences. Chinese has no space between them. */
  sentences: (parts: readonly string[]) => string
  /** Translates the message and the hint of an error or a problem. */
  messageText: (problem: Texts<'message' | 'hint'> | undefined) => string
  /** Translates a single text field, such as the reason in a result. */
  fieldText: <K extends string>(object: Texts<K>, field: K) => string
  language: ComputedRef<Language>
}

/** Caches texts without parameters. Translating them again for every list row and every second of a run is slow. */
const plainTexts: Record<Language, Map<TextKey, string>> = { en: new Map(), 'zh-CN': new Map() }

export function useText(): Text {
  const { t, locale } = useI18n()
  const language = computed(() => locale.value as Language)
  const sentences = (parts: readonly string[]): string =>
    parts.filter(Boolean).join(language.value === 'zh-CN' ? '' : ' ')
  const fieldText = <K extends string>(object: Texts<K>, field: K): string =>
    translateField(language.value, object, field)
  const plainText = (key: TextKey): string => {
    const texts = plainTexts[language.value]
    return texts.getOrInsertComputed(key, () => t(key, {}))
  }
  return {
    t: (key, params) => {
      if (params === undefined) return plainText(key)
      return typeof params.n === 'number' ? t(key, params, params.n) : t(key, params)
    },
    sentenceText: (sentence) => translate(language.value, sentence),
    sentences,
    messageText: (problem) =>
      problem === undefined ? '' : sentences([fieldText(problem, 'message'), fieldText(problem, 'hint')]),
    fieldText,
    language,
  }
}

/** The texts for the app. The keys are flat (`run.stop`), so the resolver does not split them at the dots. */
export function createTexts(language: Language) {
  return createI18n({
    legacy: false,
    locale: language,
    fallbackLocale: 'en',
    messages: { en: messagesOf('en'), 'zh-CN': messagesOf('zh-CN') },
    messageResolver: (messages, key) => (messages as Record<string, string>)[key] ?? null,
  })
}
