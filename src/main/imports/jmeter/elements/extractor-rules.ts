import { escaped, jsonExtraction, jsonPathOf, onlyGroup } from '../../common/extractions.ts'
import { jsonItemsOf } from './json-lists.ts'
import type { PlanElement } from '../document/plan.ts'
import { jsoupSelector, planXPath } from './selectors.ts'
import { readsRedirects } from './sub-samples.ts'
import type { PlanValues } from '../variables/values.ts'

/** Reads the settings of each kind of extractor. */

export interface Rule {
  name: string
  /** Which match to take, from 1. 0 means a random match, and −1 all matches. */
  which: number
  /** The value if nothing is found. */
  otherwise?: string
  /** The group of a regular expression that is the value. */
  group?: number
  /** @param group null for the value, `all` to keep all groups. */
  write: (group: number | 'all' | null, which: string) => string | null
}

/** Reads the properties of an extractor. */
interface Fields {
  text: (name: string) => string
  /** @param isEmpty name of the checkbox property that makes the default an empty string. */
  defaultOf: (name: string, isEmpty: string) => Pick<Rule, 'otherwise'>
  which: (name: string, otherwise: number) => number
}

export function rulesOf(element: PlanElement, values: PlanValues): Rule[] {
  const { type, properties } = element
  const text = (name: string): string => values.fixed(properties.text(name)) ?? properties.text(name)
  const fields: Fields = {
    text,
    defaultOf: (name, isEmpty) => (text(name) !== '' || properties.flag(isEmpty) ? { otherwise: text(name) } : {}),
    which: (name, otherwise) => values.number(properties.text(name), otherwise),
  }
  const rules = jsonRules(element, fields) ?? textRules(type, fields)
  if (rules === null) return []
  // A step reads only its last response.
  const isOther = /^(?:variable|children)$/.test(text('Sample.scope')) || readsRedirects(element)
  return isOther ? rules.map((rule) => ({ ...rule, write: () => null })) : rules
}

/** A path with at most one match needs no random choice. */
function jsonRule(path: string, which: number): Pick<Rule, 'which' | 'write'> {
  return {
    which: which === 0 && !/[*?:,]|\.\./.test(jsonPathOf(path)) ? 1 : which,
    write: (_, suffix) => jsonExtraction(path, suffix),
  }
}

/** The rules of a JSON extractor; null for other types. */
function jsonRules(element: PlanElement, { text, which }: Fields): Rule[] | null {
  switch (element.type) {
    case 'JSONPostProcessor':
      return jsonItemsOf(element, text).map(([name, path, match, otherwise]) => ({
        name: name.trim(),
        otherwise,
        ...jsonRule(path, Number(match)),
      }))
    case 'JMESPathExtractor':
      return [
        {
          name: text('JMESExtractor.referenceName').trim(),
          otherwise: text('JMESExtractor.defaultValue'),
          ...jsonRule(text('JMESExtractor.jmesPathExpr'), which('JMESExtractor.matchNumber', 0)),
        },
      ]
    // This extractor comes from a plugin.
    case 'JSONPathExtractor':
      return [
        {
          name: text('VAR').trim(),
          which: which('MATCH_NO', 1),
          otherwise: text('DEFAULT'),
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
          ...regexRule(text, which('RegexExtractor.match_number', 0)),
          ...defaultOf('RegexExtractor.default', 'RegexExtractor.default_empty_value'),
        },
      ]
    case 'BoundaryExtractor': {
      const [left, right] = ['lboundary', 'rboundary'].map((side) =>
        text(`BoundaryExtractor.${side}`)
          .split(/(\$\{[^{}]*\})/)
          .map((piece, i) => (i % 2 === 0 ? escaped(piece) : piece))
          .join(''),
      )
      return [
        {
          name: text('BoundaryExtractor.refname').trim(),
          which: which('BoundaryExtractor.match_number', 0),
          ...defaultOf('BoundaryExtractor.default', 'BoundaryExtractor.default_empty_value'),
          write: (_, suffix) =>
            inResponse(text('BoundaryExtractor.useHeaders'), `(?s)${left || '^'}(.*?)${right || '$'}`, suffix),
        },
      ]
    }
    case 'HtmlExtractor':
      return [
        {
          name: text('HtmlExtractor.refname').trim(),
          which: which('HtmlExtractor.match_number', 0),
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
          which: which(`${prefix}.matchNumber`, type === 'XPathExtractor' ? 1 : 0),
          otherwise: text(`${prefix}.default`),
          write: (_, suffix) => (text(`${prefix}.fragment`) === 'true' ? null : inPage(selector, suffix)),
        },
      ]
    }
  }
  return null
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
    ...(chosen === undefined ? {} : { group: Number(chosen) }),
    write: (group, suffix) => {
      if (group === 'all') return inResponse(place, regex, suffix)
      const number = group ?? (chosen === undefined ? null : Number(chosen))
      return number === null ? null : inResponse(place, onlyGroup(regex, number), suffix)
    },
  }
}

/** @param place the part of the response, as JMeter names it. */
function inResponse(place: string, expression: string, which: string): string | null {
  if (['', 'false', 'unescaped', 'as_document'].includes(place)) return `body ${JSON.stringify(expression)}${which}`
  if (place === 'code') return 'status'
  return place === 'true' ? inHeaders(expression, which) : null
}

/** An escape, a class or a character of a pattern, with its quantifier. */
const ATOM = /(\\[^]|\[(?:\\[^]|[^\]\\])*\]|[^])([*+?]\??)?/g
const LINE_END = /^(?:\n|\\[nsWD]|\[(?!\^|.*\\[Sw]).*\\[nsW].*\])$/
/** What only the status line or several lines can match. */
const BEYOND_HEADER = /^(?:\(\?\w+\))?\^?HTTP\\?\/|.\\s[*+]?[A-Z][\w-]+:/
/** Other names can be the end of a longer one, as `Token` is. */
const WHOLE_NAME = /^(?:location|set-cookie|etag|(?:x|content)-.*)$/i

/**
 * JMeter searches all headers as one text, with a line feed after each. A task searches each by itself, so the end of a
 * line becomes `$`. Null if the pattern needs more than one header.
 */
function inHeaders(written: string, which: string): string | null {
  const anchored = written.replace(/^(\(\?\w+\))?(?:\\n|\n|\\s(?=[\w-]+:))(?![*+?])/, '$1^')
  let spansLines = BEYOND_HEADER.test(anchored)
  const expression = anchored.replace(ATOM, (whole, atom: string, times: string | undefined, at: number) => {
    if (!LINE_END.test(atom) || /^[*?]/.test(times ?? '')) return whole
    const isLast = /^(?:[)$]|(?:\\\w|\.)[*?])*(?:\||$)/.test(anchored.slice(at + whole.length))
    spansLines ||= !isLast && /^(?:\n|\\n|\[(?:\\[rn])+\])$/.test(atom)
    // `(\D+)` is a value, which must not be empty.
    return isLast && (times === undefined || !/^\\[WD]|^\[.*\w-\w/.test(atom)) ? `(?:${whole}|$)` : whole
  })
  if (spansLines) return null
  const [, flags = '', name = '', rest = ''] =
    /^(\(\?s\))?\^?([\w-]+):(?:(?:\\s|\s)[*+?]?)*([^]*)$/.exec(expression) ?? []
  // Over HTTP/2, names arrive in lower case.
  const eitherCase = name.replace(/[A-Z]/g, (letter) => `[${letter}${letter.toLowerCase()}]`)
  return WHOLE_NAME.test(name)
    ? `header ${name.toLowerCase()} ${JSON.stringify(`${flags}${rest}`)}${which}`
    : `header * ${JSON.stringify(expression.replace(name, eitherCase))}${which}`
}
