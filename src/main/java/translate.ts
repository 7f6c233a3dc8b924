import { parse } from 'acorn'
import { adaptJavaScript } from './adapt-javascript.ts'
import { Insertions, withInterpolations } from './insertions.ts'
import { braced, onlyResult } from './js-text.ts'
import { FreshNames, Needs, type Accesses } from './needs.ts'
import { parseScript, refusalOf } from './parse.ts'
import { usesRequestHeaders } from './shown-values.ts'
import { refuseAt, type Language, type Refusal, type Source } from './syntax.ts'
import { writeScript } from './write-script.ts'

export type { Insertion, Language } from './syntax.ts'

export interface TranslateOptions {
  language: Language
  /** `body` gives statements that return the value of the script. An `expression` can be used as an argument. */
  as: 'statements' | 'expression' | 'body'
  /** JMeter's names for this kind of element, and the JavaScript for each. */
  globals: Record<string, string>
}

export interface Translation extends Accesses {
  ok: true
  code: string
  /** The names that it needs from `stampede/jmeter`. */
  imports: string[]
  /** It does more with the headers of the request than to show them. */
  usesRequestHeaders: boolean
}

const HEADERS_IN_JAVASCRIPT = /^(?!\s*(?:\/\/|log\.|[\w.]*(?:print|FailureMessage))).*\.(?:getR|[rR])equestHeaders\b/m

/** Translates a script wholly, or names the first thing that it does not know. */
export function translate(given: Source, options: TranslateOptions): Translation | Refusal {
  const { language } = options
  const source = language === 'groovy' ? withInterpolations(given) : given
  const script = language === 'javascript' ? undefined : parseScript(source, language)
  if (script?.ok === false) return script
  const text = source.map((part) => (typeof part === 'string' ? part : part.written)).join('')
  const globals = new Map(Object.entries(options.globals))
  const hasResult = options.as !== 'statements'
  const needs = new Needs()
  const loose = new Set<string>()
  const write = (): string[] => {
    needs.imports.clear()
    const names = new FreshNames(text, needs)
    const insertions = new Insertions(source, language, needs, names)
    const setting = { language, globals, needs, names, insertions }
    const lines = script ? writeScript(setting, script, loose, hasResult) : adaptJavaScript(setting, source, hasResult)
    return [...insertions.opening(), ...lines]
  }
  try {
    // A pass can find names and written variables that earlier lines must respect.
    const findings = (): string => JSON.stringify([needs.reserved.size, loose.size, needs.accesses])
    let lines: string[] = []
    for (let known = ''; known !== findings(); lines = write()) known = findings()
    const code = options.as === 'expression' ? asExpression(lines, needs.waits) : lines.join('\n')
    checkSyntax(code)
    const usesHeaders = script ? usesRequestHeaders(script.body) : HEADERS_IN_JAVASCRIPT.test(code)
    return { ok: true, code, imports: [...needs.imports].sort(), usesRequestHeaders: usesHeaders, ...needs.accesses }
  } catch (error) {
    return refusalOf(error)
  }
}

function asExpression(lines: string[], waits: boolean): string {
  return onlyResult(lines) ?? `${waits ? 'await (async ' : '('}() => ${braced(lines)})()`
}

/** Finds what the grammar allows but no compiler does, such as `break` outside of a loop. */
function checkSyntax(code: string): void {
  try {
    parse(`async () => {\n${code}\n}`, { ecmaVersion: 'latest' })
  } catch (error) {
    refuseAt({ line: 1 }, (error as Error).message.replace(/ \(\d+:\d+\)$/, ''))
  }
}
