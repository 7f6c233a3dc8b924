import { compileExtractors, type Extractor } from '../../engine/iteration/extraction/extractor.ts'
import { htmlValues } from '../../engine/iteration/extraction/html-values.ts'
import { JsonReader } from '../../engine/json/json-reader.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { jsonSources } from './json-sources.ts'
import { headerOf, type Answer } from '../traffic/recorded-request.ts'
import type { Place } from '../traffic/request-places.ts'
import { ResponseCache } from '../traffic/response-cache.ts'
import { source, type Searched, type Source } from './source.ts'
import {
  besideSources,
  escapedFieldSources,
  MAX_FIELDS,
  onlySources,
  optionSources,
  textAreaSources,
  textSources,
} from './text-sources.ts'

/** Finds the sources of values. Each expression is evaluated by the code that later extracts the value in a load test. */

/** Longest value whose sources are cached, in characters. */
const MAX_CACHED = 100

/** Whether a value is long enough for a token. */
export function isLong(value: string): boolean {
  return value.length >= 8 && !/\s|:\/\//.test(value)
}

/** Whether a value is so long and mixed that it does not occur in a response by chance. */
export function isDistinct(value: string): boolean {
  if (!isLong(value)) return false
  if (isRandomText(value)) return true
  return /\d/.test(value) && !value.startsWith('/') && (/[a-z]/i.test(value) || /^"?\d{8,}"?$/.test(value))
}

/** In random text, capital letters and digits follow small letters far more often than in words. */
export function isRandomText(value: string): boolean {
  const changes = value.match(/[a-z](?=[A-Z\d])|\d(?=[A-Za-z])/g)?.length ?? 0
  return changes >= 3 && changes >= value.length * 0.18
}

const extractedValues = new ResponseCache<string | null>()

/** Returns the value that an expression extracts; null if it finds nothing or is invalid. */
export function extracted(answer: Answer, expression: string): string | null {
  return extractedValues.of(answer, expression, () => extract(answer, expression))
}

/** Cached extractors with a regular expression. Each runs on many responses, and compiling is slower than running. */
const patterns = new Map<string, Extractor>()
const MAX_PATTERNS = 200

function extract({ exchange }: Answer, expression: string): string | null {
  if (patterns.size >= MAX_PATTERNS) patterns.clear()
  try {
    const extractor =
      patterns.get(expression) ?? compileExtractors({ value: expression }, 'extract', new JsonReader())[0]!
    if (expression.startsWith('body ')) patterns.set(expression, extractor)
    return extractor.find(exchange, null, 1)
  } catch {
    return null
  }
}

/** Whether a source extracts exactly this value from the response. */
export function yieldsValue(answer: Answer, { expression }: Source, value: string): boolean {
  return extracted(answer, expression) === value
}

/** Cached, because pages send the same value in the same field again and again. */
const foundSources = new ResponseCache<Source[]>()

/**
 * Candidate expressions for extracting the value of a place. `yieldsValue` tests which of them work.
 * @param path of the request that the response belongs to.
 */
export function sourcesOf(place: Place, searched: Searched, answer: Answer, path: string): Source[] {
  const { where, name, before, value, within } = place
  const ownPath = where === 'path' ? searched.path : ''
  const key = JSON.stringify([where, name, before, value, within === undefined, searched.isToken, ownPath])
  const search = (): Source[] => searchSources(place, searched, answer, path)
  return value.length > MAX_CACHED ? search() : foundSources.of(answer, key, search)
}

function searchSources(place: Place, searched: Searched, answer: Answer, path: string): Source[] {
  const value = searched.text
  const named = [
    ...fieldSources(place, searched, answer),
    ...(value === '' ? [] : [...redirectSources(place, answer), ...jsonSources(place, searched, answer.json, path)]),
    ...(value === '' || !answer.hasPage
      ? []
      : [...besideSources(place, searched, answer), ...onlySources(place, searched.path, answer.body)]),
    ...(searched.isToken || isVersion(place) ? headSources(place, value, answer) : []),
  ]
  const isInText = value !== '' && (!answer.json.isJson || named.length === 0)
  return [...named, ...(isInText ? textSources(place, searched, answer) : [])]
}

/** Whether the place is an `If-Match` header, whose value is the `ETag` of an earlier response. */
function isVersion({ where, name }: Place): boolean {
  return where === 'header' && /^if-match$/i.test(name)
}

/** Finds the form field on the page that has the same name as the place. */
function fieldSources({ where, name, within }: Place, searched: Searched, { body }: Answer): Source[] {
  const value = searched.text
  const isField = (where === 'form' || where === 'part') && within === undefined
  if (name === '' || !body.includes('<') || (!isField && value === '')) return []
  const place = htmlValues(body, 'input', name, MAX_FIELDS).indexOf(value)
  if (place >= 0) return [source(1, { source: 'input', name, which: place + 1 })]
  if (!isField) return []
  const named = { name }
  return [
    ...textAreaSources(named, body),
    ...optionSources(named, searched, body),
    ...escapedFieldSources(named, value, body),
  ]
}

/** A redirect with the same text before the value. */
function redirectSources({ before }: Place, answer: Answer): Source[] {
  return before.length < 2 || headerOf(answer, 'location') === undefined
    ? []
    : [source(2, { source: 'header', name: 'location', pattern: `${escaped(before)}([^/?&#]*)`, which: 1 })]
}

function headSources(place: Place, value: string, { headers }: Answer): Source[] {
  return headers.flatMap(([name, held]) => {
    if (name === 'set-cookie') {
      const [pair = ''] = held.split(';')
      const equals = pair.indexOf('=')
      const cookie = { source: 'cookie', name: pair.slice(0, equals) } as const
      const text = pair.slice(equals + 1)
      if (text === value) return [source(3.2, cookie)]
      return text.includes('%') ? [source(3.2, { ...cookie, isDecoded: true })] : []
    }
    if (/^(?:date|last-modified)$/.test(name) || (name === 'etag' && place.where !== 'header')) return []
    if (held === value && name !== 'location') return [source(3.3, { source: 'header', name, pattern: null, which: 1 })]
    const at = held.indexOf(value)
    const [before = ''] = at < 1 ? [] : (/[\w-]*\W{1,3}$/.exec(held.slice(0, at)) ?? [])
    // The value can be a part of the header: a token after `Bearer`, or after `#` in an address.
    return before === ''
      ? []
      : [source(3.4, { source: 'header', name, pattern: `${escaped(before)}([^&;,\\s]*)`, which: 1 })]
  })
}
