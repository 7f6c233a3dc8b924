import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { formatSelector } from '../../../shared/task/expressions/selector.ts'
import { queryProblems } from '../../content/selectors.ts'
import { EXPRESSIONS } from '../../../shared/task/masking.ts'

/** Converts the CSS selectors and XPaths of other tools. */

/** @param attribute empty for the text of the element. */
export function cssSelector(written: string, attribute: string): string {
  const query = written.trim()
  // The usual selector for a token needs no tree of the page.
  const [, , name] = /^input\[name=(["']?)([\w.:$-]+)\1\]$/.exec(query) ?? []
  if (name !== undefined && attribute === 'value') return `input ${name}`
  return formatSelector({ language: 'css', query, ...(attribute !== '' && { attribute }) })
}

/** @param aliases lines of the form `prefix=URI`. */
export function xpathSelector(query: string, aliases = ''): string {
  const pairs = [...aliases.matchAll(/([^\s=]+)[ \t]*=[ \t]*(\S+)/g)].map(([, prefix, uri]) => [prefix!, uri!] as const)
  return formatSelector({ language: 'xpath', query: query.trim(), namespaces: Object.fromEntries(pairs) })
}

/** Whether a task can run this extraction. Other tools extend the languages, for example with XPath 2. */
export function isValidExtraction(expression: string): boolean {
  const parsed = parseExtraction(expression)
  return parsed.ok && queryProblems(parsed.extraction, '').length === 0
}

/** Like {@link isValidExtraction}. */
export function isValidCheck(expression: string): boolean {
  const parsed = parseCheck(expression)
  return parsed.ok && queryProblems(parsed.check, '', (query) => query.replace(EXPRESSIONS, '1')).length === 0
}
