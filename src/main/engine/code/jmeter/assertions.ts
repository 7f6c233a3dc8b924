import { jsonMatches, regexMatches } from './matches.ts'
import type { Thread } from './thread.ts'

/** JMeter's assertions, for those that depend on code and so cannot be the checks of a step. */

type Rule = 'matches' | 'contains' | 'equals' | 'substring'

const RULES: Readonly<Record<Rule, (text: string, pattern: string) => boolean>> = {
  matches: (text, pattern) => regexMatches(`^(?:${pattern})$`, text, 1).length > 0,
  contains: (text, pattern) => regexMatches(pattern, text, 1).length > 0,
  equals: (text, pattern) => text === pattern,
  substring: (text, pattern) => text.includes(pattern),
}

/** Each returns whether the assertion holds. */
export const ASSERTIONS = {
  textFits(_: Thread, text: string | null, rule: Rule, patterns: string[], { not = false, any = false } = {}): boolean {
    if (text === null || text === '') return not || patterns.length === 0
    const fits = (pattern: string): boolean => RULES[rule](text, pattern) !== not
    return any ? patterns.some(fits) : patterns.every(fits)
  },

  /** Without a rule, the path only has to exist. */
  jsonFits(_: Thread, text: string, path: string, rule?: Rule, expected: string | null = null): boolean {
    const found = jsonMatches(path, text)
    if (rule === undefined) return found.length > 0
    const items = found.length === 1 && found[0]?.startsWith('[') === true ? jsonMatches('$[*]', found[0]) : []
    return [...found, ...items].some((value) =>
      expected === null ? value === null : RULES[rule](value ?? 'null', expected),
    )
  },
}
