import { jsonTexts, regexMatches } from './matches.ts'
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
    const found = jsonTexts(path, text)
    if (rule === undefined) return found.length > 0
    const items = found.length === 1 && found[0]!.startsWith('[') ? jsonTexts('$[*]', found[0]!) : []
    return [...found, ...items].some((json) => {
      if (expected === null) return json === 'null'
      // Unless it is a pattern, JMeter reads what it expects as JSON, so 5 is not "5".
      if (json.startsWith('"'))
        return !(rule === 'equals' && NO_TEXT.test(expected)) && RULES[rule](JSON.parse(json) as string, expected)
      return RULES[rule](numberText(json), rule === 'equals' ? numberText(expected) : expected)
    })
  },
}

const NO_TEXT = /^(?:-?\d+(?:\.\d+)?|true|false)$/
const FRACTIONS = new Intl.NumberFormat('en', {
  useGrouping: false,
  minimumFractionDigits: 1,
  maximumFractionDigits: 100,
})

/** JMeter writes `1.2E7` as `12000000.0`, and `1.50` as `1.5`. Whole numbers and those of over 18 characters stay. */
function numberText(json: string): string {
  const isDouble = json.length <= 18 && /^-?\d+(?=[.eE])(?:\.\d+)?(?:[eE][-+]?\d+)?$/.test(json)
  return isDouble ? FRACTIONS.format(Number(json)) : json
}
