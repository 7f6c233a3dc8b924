import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { withVariables } from '../common/check-variables.ts'
import { escaped, jsonExtraction, onlyGroup } from '../common/extractions.ts'
import type { ImportNotes } from '../common/notes.ts'
import { isValidExtraction } from '../common/selectors.ts'
import type { PlanElement } from './plan.ts'
import { plainScript } from './scripts.ts'
import { jsoupSelector, planXPath } from './selectors.ts'
import type { PlanValues } from './values.ts'

/** Post-processors, which take values from a response. */

/** A value that a request takes from its response. */
export interface Extracted {
  /** The variable of the plan. */
  name: string
  /** The extraction in the syntax of task steps; null if Stampede has no equivalent. */
  expression: string | null
  element: PlanElement
}

/** JMeter numbers several matches, and the groups of an expression: `id_1`, `id_g1`. `id all` is the list of all. */
const NUMBERED = /^(.*?)(?:_g(\d+)|_(\d+)| all)$/s

/** The variables that a plan uses, grouped by the name that the extractor sets: `id` → `id`, `id_1`, `id_g1`. */
export type UsedNames = ReadonlyMap<string, readonly string[]>

export function usedNames(names: Iterable<string>): UsedNames {
  const used = new Map<string, string[]>()
  const all = [...names].flatMap((name) => [name, name.replace(/_matchNr$/, '')])
  for (const name of new Set(all))
    for (const base of new Set([name, NUMBERED.exec(name)?.[1] ?? name]))
      used.set(base, [...(used.get(base) ?? []), name])
  return used
}

/** The variables that these elements set, limited to those that the plan uses. */
export function extractedBy(scope: readonly PlanElement[], values: PlanValues, used: UsedNames): Extracted[] {
  return scope.flatMap((element) =>
    usedRules(element, values, used).flatMap((rule) =>
      (used.get(rule.name) ?? []).map((name) => {
        const isWhole = name === rule.name
        const [, , group, number] = NUMBERED.exec(name) ?? []
        if (name === `${rule.name} all`) return { name, element, expression: allMatches(rule) }
        const which = isWhole || number === undefined ? rule.which : Number(number)
        const written = rule.write(isWhole || group === undefined ? null : Number(group), whichSuffix(which))
        // A default value would hide that there are no matches.
        const hasDefault = rule.otherwise !== undefined && isWhole && !used.has(`${name}_matchNr`)
        const expression = written === null || !hasDefault ? written : `${written} or ${JSON.stringify(rule.otherwise)}`
        return { name, element, expression: expression !== null && isValidExtraction(expression) ? expression : null }
      }),
    ),
  )
}

function usedRules(element: PlanElement, values: PlanValues, used: UsedNames): Rule[] {
  const rules = rulesOf(element, values)
  const needed = rules.filter(({ name }) => used.has(name))
  if (rules.length > 0 && needed.length === 0) element.properties.ignore()
  return needed
}

/**
 * Adds `or keep` to an extractor that applies to several requests and has no default. Most of their responses do not
 * contain the value, and JMeter then keeps the value from an earlier response.
 */
export function keepingEarlier(extracted: Extracted, isShared: boolean): Extracted {
  const { expression } = extracted
  const parsed = isShared && expression !== null ? parseExtraction(expression) : null
  return parsed?.ok === true && parsed.extraction.otherwise === undefined
    ? { ...extracted, expression: `${expression} or keep` }
    : extracted
}

/**
 * Turns the variables of the plan in a selector or a JSON path into those of the task. Null if one has no value here.
 * @param marked see `PlanValues.asserted`.
 */
export function withSelectorVariables(expression: string, marked: (text: string) => string | null): string | null {
  if (!/^(?:css |xpath |\$).*\$\{/s.test(expression)) return expression
  const pieces = expression.split(/(\$\{[^{}]*\})/).map((piece, i) => (i % 2 === 0 ? piece : marked(piece)))
  const converted = pieces.includes(null) ? null : withVariables(pieces.join(''))
  return converted !== null && isValidExtraction(converted) ? converted : null
}

/** Reports values that a task cannot extract. */
export function noteMissing(extracted: readonly Extracted[], notes: ImportNotes): void {
  for (const { element, name, expression } of extracted)
    if (expression === null) notes.skip(`${element.place}: ${name}`, 'extraction')
}

interface Rule {
  name: string
  /** Which match to take, from 1. 0 means a random match, and −1 all matches. */
  which: number
  /** The value if nothing is found. */
  otherwise?: string
  write: (group: number | null, which: string) => string | null
}

/** Without a match, JMeter skips the loop over them. */
function allMatches(rule: Rule): string | null {
  const written = rule.write(null, ' all')
  return written?.endsWith(' all') === true && parseExtraction(written).ok ? `${written} or "[]"` : null
}

function whichSuffix(which: number): string {
  return which === 0 ? ' random' : which > 1 ? ` ${which}` : ''
}

/** Reads the properties of an extractor. */
interface Fields {
  text: (name: string) => string
  /** @param isEmpty name of the checkbox property that makes the default an empty string. */
  defaultOf: (name: string, isEmpty?: string) => Pick<Rule, 'otherwise'>
  which: (name: string, otherwise: number) => number
}

function rulesOf(element: PlanElement, values: PlanValues): Rule[] {
  const { type, properties } = element
  const text = (name: string): string => values.fixed(properties.text(name)) ?? properties.text(name)
  const fields: Fields = {
    text,
    defaultOf: (name, isEmpty = '') => (text(name) !== '' || properties.flag(isEmpty) ? { otherwise: text(name) } : {}),
    which: (name, otherwise) => values.number(properties.text(name), otherwise),
  }
  return jsonRules(type, fields) ?? textRules(type, fields) ?? scriptRules(element)
}

/** The rules of a JSON extractor; null for other types. */
function jsonRules(type: string, { text, defaultOf, which }: Fields): Rule[] | null {
  switch (type) {
    case 'JSONPostProcessor': {
      const paths = text('JSONPostProcessor.jsonPathExprs').split(';')
      const numbers = text('JSONPostProcessor.match_numbers').split(';')
      const defaults = text('JSONPostProcessor.defaultValues').split(';')
      return text('JSONPostProcessor.referenceNames')
        .split(';')
        .map((name, i) => ({
          name: name.trim(),
          which: numbers[i]?.trim() ? Number(numbers[i]) : 1,
          ...(defaults[i] ? { otherwise: defaults[i] } : {}),
          write: (_, suffix) => jsonExtraction(paths[i] ?? paths[0] ?? '', suffix),
        }))
    }
    case 'JMESPathExtractor':
      return [
        {
          name: text('JMESExtractor.referenceName').trim(),
          which: which('JMESExtractor.matchNumber', 1),
          ...defaultOf('JMESExtractor.defaultValue'),
          write: (_, suffix) => jsonExtraction(text('JMESExtractor.jmesPathExpr'), suffix),
        },
      ]
    // This extractor comes from a plugin.
    case 'JSONPathExtractor':
      return [
        {
          name: text('VAR').trim(),
          which: 1,
          ...defaultOf('DEFAULT'),
          write: (_, suffix) => (text('SUBJECT') === 'VAR' ? null : jsonExtraction(text('JSONPATH'), suffix)),
        },
      ]
  }
  return null
}

/** The rules of a text, HTML or XML extractor; null for other types. */
function textRules(type: string, { text, defaultOf, which }: Fields): Rule[] | null {
  switch (type) {
    case 'RegexExtractor':
      return [
        {
          ...regexRule(text, which('RegexExtractor.match_number', 1)),
          ...defaultOf('RegexExtractor.default', 'RegexExtractor.default_empty_value'),
        },
      ]
    case 'BoundaryExtractor': {
      const [left, right] = ['lboundary', 'rboundary'].map((side) => escaped(text(`BoundaryExtractor.${side}`)))
      return [
        {
          name: text('BoundaryExtractor.refname').trim(),
          which: which('BoundaryExtractor.match_number', 1),
          ...defaultOf('BoundaryExtractor.default', 'BoundaryExtractor.default_empty_value'),
          write: (_, suffix) =>
            inResponse(text('BoundaryExtractor.useHeaders'), `(?s)${left}(.*?)${right || '$'}`, suffix),
        },
      ]
    }
    case 'HtmlExtractor':
      return [
        {
          name: text('HtmlExtractor.refname').trim(),
          which: which('HtmlExtractor.match_number', 1),
          ...defaultOf('HtmlExtractor.default', 'HtmlExtractor.default_empty_value'),
          write: (_, suffix) =>
            inPage(jsoupSelector(text('HtmlExtractor.expr'), text('HtmlExtractor.attribute').trim()), suffix),
        },
      ]
    case 'XPathExtractor':
    case 'XPath2Extractor': {
      const prefix = type === 'XPathExtractor' ? 'XPathExtractor' : 'XPathExtractor2'
      const selector = planXPath(
        text(`${prefix}.xpathQuery`),
        text(`${prefix}.namespaces`),
        text(`${prefix}.tolerant`) === 'true',
      )
      return [
        {
          name: text(`${prefix}.refname`).trim(),
          which: which(`${prefix}.matchNumber`, 1),
          ...defaultOf(`${prefix}.default`),
          write: (_, suffix) => (text(`${prefix}.fragment`) === 'true' ? null : inPage(selector, suffix)),
        },
      ]
    }
  }
  return null
}

function scriptRules(element: PlanElement): Rule[] {
  return (plainScript(element)?.extracts ?? []).map(({ name, path }) => ({
    name,
    which: 1,
    write: () => jsonExtraction(path, ''),
  }))
}

function inPage(selector: string | null, which: string): string | null {
  return selector === null ? null : `${selector}${which}`
}

function regexRule(text: (name: string) => string, which: number): Rule {
  const template = text('RegexExtractor.template').trim()
  const [place, regex] = [text('RegexExtractor.useHeaders'), text('RegexExtractor.regex')]
  const [, chosen] = /^\$(\d)\$$/.exec(template === '' ? '$1$' : template) ?? []
  return {
    name: text('RegexExtractor.refname').trim(),
    which,
    write: (group, suffix) => {
      const number = group ?? (chosen === undefined ? null : Number(chosen))
      return number === null ? null : inResponse(place, onlyGroup(regex, number), suffix)
    },
  }
}

/** @param place the part of the response, as JMeter names it. */
function inResponse(place: string, expression: string, which: string): string | null {
  if (['', 'false', 'unescaped', 'as_document'].includes(place)) return `body ${JSON.stringify(expression)}${which}`
  if (place === 'code') return 'status'
  if (place !== 'true') return null
  const [, flags = '', name, rest = ''] = /^(\(\?s\))?\^?([\w-]+):(?:\\s[*+]?| |\s)*([^]*)$/.exec(expression) ?? []
  if (name !== undefined) return `header ${name.toLowerCase()} ${JSON.stringify(`${flags}${rest}`)}${which}`
  return `header * ${JSON.stringify(expression)}${which}`
}
