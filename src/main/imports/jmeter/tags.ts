import { escaped } from '../common/extractions.ts'

/**
 * Finds an attribute or the text of a tag in a page, for selectors of a single tag with conditions on its attributes:
 * `input[title=New]`, `a.seat`, `//a[contains(@class, 'seat')]`.
 */

interface Condition {
  attribute: string
  /** A regular expression that the value of the attribute must match. */
  value: string
}

const SOME = `[^"']*`
const CSS = /^([a-z][a-z0-9]*|\*)?((?:[.#][\w-]+|\[[^\]]*\])+)$/i
const CSS_CONDITION = /([.#])([\w-]+)|\[\s*([\w-]+)\s*(?:([*^$~]?=)\s*(?:"([^"]*)"|'([^']*)'|([^\]"']*?))\s*)?\]/g
const XPATH = /^\.?\/\/([a-z][a-z0-9]*|\*)((?:\[[^\]]*\])+)(?:\/text\(\))?$/i
const XPATH_CONDITIONS: readonly (readonly [RegExp, (value: string) => string])[] = [
  [/^@([\w-]+)$/, () => SOME],
  [/^@([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')$/, escaped],
  [/^contains\(\s*@([\w-]+)\s*,\s*(?:"([^"]*)"|'([^']*)')\s*\)$/, containing],
  [/^starts-with\(\s*@([\w-]+)\s*,\s*(?:"([^"]*)"|'([^']*)')\s*\)$/, (value) => escaped(value) + SOME],
  [
    /^contains\(\s*concat\(\s*' '\s*,\s*(?:normalize-space\(\s*)?@([\w-]+)\s*\)?\s*,\s*' '\s*\)\s*,\s*(?:" ([^"]*) "|' ([^']*) ')\s*\)$/,
    word,
  ],
]

/**
 * Converts a selector to a step extraction. Returns null if the selector is unsupported.
 * @param attribute the attribute to extract; empty for the tag's text.
 */
export function attributeExtraction(selector: string, attribute: string, which: string): string | null {
  const [tag, conditions] = readCss(selector.trim()) ?? readXPath(selector.trim()) ?? []
  if (tag === undefined || conditions === undefined) return null
  const wanted = attribute.toLowerCase()
  const isKnown = conditions.some((one) => one.attribute === wanted)
  const pairs = conditions.map((one) => pair(one.attribute, one.attribute === wanted ? `(${one.value})` : one.value))
  if (wanted !== '' && !isKnown) pairs.push(pair(wanted, `(${SOME})`))
  const text = wanted === '' ? '[^>]*>\\s*([^<]*?)\\s*<' : ''
  // Attributes can come in any order, but each only once.
  const all = pairs.length === 1 ? `[^>]*?\\s${pairs[0]}` : `(?:[^>]*?\\s(?:${pairs.join('|')})){${pairs.length}}`
  return `body ${JSON.stringify(`(?i)<${tag === '*' ? '\\w+' : `${tag}\\b`}${all}${text}`)}${which}`
}

function pair(attribute: string, value: string): string {
  return `${attribute}\\s*=\\s*["']${value}["']`
}

function readCss(selector: string): [string, Condition[]] | null {
  const [, tag = '*', written] = CSS.exec(selector) ?? []
  if (written === undefined) return null
  const found = [...written.matchAll(CSS_CONDITION)]
  const conditions = found.map(([, sign, name = '', attribute, operator, double, single, bare]): Condition => {
    if (sign !== undefined)
      return sign === '#' ? { attribute: 'id', value: name } : { attribute: 'class', value: word(name) }
    const value = double ?? single ?? bare ?? ''
    return { attribute: attribute!.toLowerCase(), value: valueOf(operator, value) }
  })
  return found.map(([text]) => text).join('') === written ? withoutRepetition(tag, conditions) : null
}

function valueOf(operator: string | undefined, value: string): string {
  switch (operator) {
    case undefined:
      return SOME
    case '*=':
      return containing(value)
    case '^=':
      return escaped(value) + SOME
    case '$=':
      return SOME + escaped(value)
    case '~=':
      return word(value)
  }
  return escaped(value)
}

function readXPath(path: string): [string, Condition[]] | null {
  const [, tag, written] = XPATH.exec(path) ?? []
  if (tag === undefined || written === undefined) return null
  const conditions = written
    .slice(1, -1)
    .split(/\]\[|\s+and\s+/)
    .map((text): Condition | null => {
      for (const [form, write] of XPATH_CONDITIONS) {
        const [, attribute, double, single] = form.exec(text.trim()) ?? []
        if (attribute !== undefined) return { attribute: attribute.toLowerCase(), value: write(double ?? single ?? '') }
      }
      return null
    })
  return conditions.includes(null) ? null : withoutRepetition(tag, conditions as Condition[])
}

/** Two conditions on the same attribute cannot be searched for at once. */
function withoutRepetition(tag: string, conditions: Condition[]): [string, Condition[]] | null {
  return new Set(conditions.map(({ attribute }) => attribute)).size === conditions.length ? [tag, conditions] : null
}

function containing(value: string): string {
  return SOME + escaped(value) + SOME
}

/** A pattern that finds a word in a space-separated list, such as a class name. */
function word(value: string): string {
  return `(?:${SOME}\\s)?${escaped(value)}(?:\\s${SOME})?`
}
