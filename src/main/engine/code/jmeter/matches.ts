import { cached } from '../../../../shared/cached.ts'
import { inputError } from '../../../../shared/errors.ts'
import { parseExtraction, type Extraction } from '../../../../shared/task/expressions/extraction.ts'
import { compileSelector } from '../../../content/selectors.ts'
import { withLooseFilters } from '../../../java/json-filters.ts'
import { htmlValues } from '../../iteration/extraction/html-values.ts'
import { JsonReader } from '../../json/json-reader.ts'
import { compileGroupFinder } from '../../transport/common/pattern.ts'

/** Searches a text as the extractions of steps do. Expressions can be computed, so they are compiled when they are used. */

const MAX_COMPILED = 2000
const HTML_HEAD = Buffer.from('\ncontent-type: text/html')

const compiledOnce = <T>(compile: (text: string) => T): ((text: string) => T) => cached(compile, MAX_COMPILED)

function extractionOf(expression: string): Extraction {
  const parsed = parseExtraction(expression)
  if (!parsed.ok) throw inputError([parsed.problem])
  return parsed.extraction
}

const regexFinder = compiledOnce((pattern) => compileGroupFinder(pattern, 'code'))

/** The groups of each match, from group 0. */
export function regexMatches(pattern: string, text: string, max: number): (string | null)[][] {
  return regexFinder(pattern)
    .find(text, max)
    .map((groups) => [...groups].flatMap(([name, value]) => (/^\d+$/.test(name) ? [value] : [])))
}

const jsonFinder = compiledOnce((path) => {
  const extraction = extractionOf(withLooseFilters(path))
  if (extraction.source !== 'json') throw new TypeError(`${path} is no JSON path`)
  const json = new JsonReader()
  const place = json.add(extraction.path, 'code')
  return json.releasing((body: Buffer, asJson: boolean) =>
    json.values(body, place)?.map((value, i) => {
      if (typeof value === 'string') return asJson ? JSON.stringify(value) : value
      return value === null ? null : json.writtenTextOf(body, place, value, i)
    }),
  )
})

export function jsonMatches(path: string, text: string): (string | null)[] {
  return jsonFinder(path)(Buffer.from(text), false) ?? []
}

/** Each match as JSON. */
export function jsonTexts(path: string, text: string): string[] {
  return (jsonFinder(path)(Buffer.from(text), true) ?? []).map(String)
}

const markupFinder = compiledOnce((selector): ((text: string, isHtml: boolean) => readonly string[]) => {
  const extraction = extractionOf(selector)
  if (extraction.source === 'input' || extraction.source === 'meta')
    return (text) => htmlValues(text, extraction.source, extraction.name, Infinity)
  if (extraction.source !== 'markup') throw new TypeError(`${selector} is no selector`)
  const select = compileSelector(extraction.selector, 'code')
  return (text, isHtml) => select({ head: isHtml ? HTML_HEAD : null, body: Buffer.from(text) })?.values ?? []
})

/** @param selector as in the extraction of a step. */
export function markupMatches(selector: string, text: string, isHtml: boolean): readonly string[] {
  return markupFinder(selector)(text, isHtml)
}

/** An empty boundary is the start or the end of the text. */
export function matchesBetween(left: string, right: string, text: string): string[] {
  const found: string[] = []
  for (let at = text.trim() === '' ? -1 : text.indexOf(left); at >= 0; at = text.indexOf(left, at + 1)) {
    const end = right === '' ? text.length : text.indexOf(right, at + left.length)
    if (end >= 0) found.push(text.slice(at + left.length, end))
    if (end < 0 || left === '' || right === '') break
  }
  return found
}
