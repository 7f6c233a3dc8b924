import type { Extension } from '@codemirror/state'
import { looksLikeJson } from '../fields/json-text.ts'
import { looksLikeMarkup } from '../fields/markup-text.ts'

/** Each language is a file of its own, which is loaded at its first use. */
export const LANGUAGES = {
  text: async () => [],
  json: async () => (await import('@codemirror/lang-json')).json(),
  xml: async () => (await import('@codemirror/lang-xml')).xml({ autoCloseTags: false }),
  yaml: async () => (await import('@codemirror/lang-yaml')).yaml(),
  javascript: async () => (await import('@codemirror/lang-javascript')).javascript(),
  typescript: async () => (await import('@codemirror/lang-javascript')).javascript({ typescript: true }),
} satisfies Record<string, () => Promise<Extension>>

export type CodeLanguage = keyof typeof LANGUAGES

export function languageOfBody(text: string): CodeLanguage {
  if (looksLikeJson(text)) return 'json'
  return looksLikeMarkup(text) ? 'xml' : 'text'
}
