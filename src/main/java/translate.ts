import { parseScript } from './parse.ts'
import type { Language, Refusal, Source } from './syntax.ts'

export type { Insertion, Language } from './syntax.ts'

export interface TranslateOptions {
  language: Language
  as: 'statements' | 'expression' | 'body'
  /** JMeter's names for this kind of element, and the JavaScript for each. */
  globals: Record<string, string>
}

export interface Translation {
  ok: true
  code: string
  /** The names that it needs from `stampede/jmeter`. */
  imports: string[]
  /** Names of variables and properties; null if some are computed. */
  reads: string[] | null
  writes: string[] | null
  propertyReads: string[] | null
  propertyWrites: string[] | null
}

export function translate(source: Source, options: TranslateOptions): Translation | Refusal {
  const script = parseScript(source, options.language)
  return script.ok ? { ok: false, line: 1, unknown: options.language } : script
}
