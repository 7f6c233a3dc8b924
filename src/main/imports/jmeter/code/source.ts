import { textParts, type Reference, type TextPart } from '../../../java/jmeter-text.ts'
import { parseScript } from '../../../java/parse.ts'
import type { Language, Node, Statement } from '../../../java/syntax.ts'

/** Gives the text of a `${…}`; null if it is only known during the run. */
export type Fixed = (written: string) => string | null

const LANGUAGES: [RegExp, Language][] = [
  [/^groovy$/i, 'groovy'],
  [/^(?:beanshell|bsh|java)$/i, 'beanshell'],
  [/^jexl[23]?$/i, 'jexl'],
  [/^(?:javascript|js|ecmascript|nashorn|rhino)$/i, 'javascript'],
]

/** @param name of a script engine, or of a function without `__`. */
export function languageNamed(name: string): Language | undefined {
  return LANGUAGES.find(([names]) => names.test(name))?.[1]
}

/** Null if the code cannot be parsed. As in JMeter, values are inserted into its text. */
export function treeOf(code: string | readonly TextPart[], language: Language, fixed?: Fixed): Statement[] | null {
  const source = (typeof code === 'string' ? textParts(code) : code).map((part) =>
    typeof part === 'string' ? part : (fixed?.(part.written) ?? { written: part.written, code: '' }),
  )
  const script = parseScript(source, language)
  return script.ok ? script.body : null
}

/** The variables and calls in a text, also those within calls. */
export function referencesIn(text: string | readonly TextPart[]): Reference[] {
  return (typeof text === 'string' ? textParts(text) : text).flatMap((part) =>
    typeof part === 'string' ? [] : [part, ...referencesIn(part.given?.flat() ?? [])],
  )
}

/** `vars.put` for a call of it, `java.io.File` for these names. */
export function dottedName(node: Node | null): string {
  if (node?.kind === 'name' || (node?.kind === 'call' && node.target === null)) return node.name
  return node?.kind === 'call' || node?.kind === 'property' ? `${dottedName(node.target)}.${node.name}` : ''
}
