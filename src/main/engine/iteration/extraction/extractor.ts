import { decodeAttribute, loadDecoding, loadEncoding } from '../../../content/html/entities.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/engine.ts'
import { inputError, problem } from '../../../../shared/errors.ts'
import { javaScriptText } from '../../../../shared/javascript-text.ts'
import { formatExtraction, MAX_MATCHES, parseExtraction } from '../../../../shared/task/expressions/extraction.ts'
import type { Extraction, Near, Which } from '../../../../shared/task/expressions/extraction.ts'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'
import type { Selector } from '../../../../shared/task/expressions/selector.ts'
import { parseTemplate } from '../../../../shared/task/expressions/template-text.ts'
import { compileSelector } from '../../../content/selectors.ts'
import { JsonReader } from '../../json/json-reader.ts'
import type { Exchange } from '../../measure/checks.ts'
import { compileFinder, compileGroupFinder } from '../../transport/common/pattern.ts'
import { seededRandom } from '../../request/random-values.ts'
import { variableValue, type ValueSources } from '../../request/variables.ts'
import { utf8Of } from '../../request/variable-places.ts'
import { headerValues } from '../../transport/common/response-head.ts'
import type { CookieJar } from '../../../../shared/cookies.ts'
import { msg as expressionMsg } from '../../../../shared/messages/en/expressions.ts'
import { exact } from '../../../../shared/quantity.ts'
import { sum } from '../../../../shared/sum.ts'
import { parseServerTiming } from '../../measure/tracing/server-timing.ts'
import { htmlValues } from './html-values.ts'
import { placeOfText } from './text-place.ts'
import { mapExtraction } from '../../../../shared/task/expressions/map-texts.ts'
import { isJsonText, typeNameOf, VALUE_TYPES } from '../../../../shared/task/expressions/value-types.ts'
import { compileWithValues } from '../../request/expression-values.ts'
import { fieldsDefined, isField } from '../../../../shared/task/expressions/field-names.ts'

const IN_BODY: ReadonlySet<Extraction['source']> = new Set(['json', 'markup', 'body', 'input', 'meta'])

/** Extracts one value from a response. */
export interface Extractor {
  /** Name of the variable. */
  name: string
  extraction: Extraction
  /** Error message when nothing is found; null: the earlier value is kept. */
  failure: Text | null
  /** Error message when the value may be in a part of the body that was not read. */
  notFound: Text
  /** Needs the body of the response, not only its head. */
  readsBody: boolean
  /**
   * Returns null when nothing is found.
   * @param n seeds the choice of a random match.
   * @param row number of the iteration, which selects its data row; `n` by default.
   */
  find(exchange: Exchange & Item, jar: CookieJar | null, n: number, row?: number): string | null
  /** What `find` has last taken from a response; null if it has returned the fallback. */
  lastFound(): string | null
}

/** Finds at most this many values. */
type FindAll = (exchange: Exchange, max: number) => readonly string[]

/**
 * @param path of the expressions in the task.
 * @param json reads the bodies, shared with the checks of the step.
 * @param seed of random matches.
 * @param sources values of variables; by default there are none. A type in its `stepNames` gets an extractor too.
 * Throws AppError `bad-input` for an expression that cannot be matched in linear time.
 */
export function compileExtractors(
  extract: Readonly<Record<string, string>>,
  path: string,
  json: JsonReader,
  seed = 0,
  sources: ValueSources = { vars: {}, env: {}, seed, data: new Map() },
): Extractor[] {
  const expressions = Object.values(extract)
  return Object.entries(extract).flatMap(([name, expression], place): Extractor[] => {
    if (isField(name)) return []
    const field = `${path}.${name}`
    const parsed = parseExtraction(expression)
    if (!parsed.ok) throw inputError([{ ...parsed.problem, path: field }])
    const { extraction } = parsed
    loadTablesFor(extraction)
    const i = randomSequenceOf(extraction, expressions) ?? place
    const ownSeed = seed ^ Math.imul(i + 1, 0x27d4eb2f)
    const defined = fieldsDefined(extract, name)
    const fields = compileExtractors(defined, field, json, ~ownSeed, sources).filter((one) => one.name in defined)
    const context: Context = { json, seed: ownSeed, sources, fields, last: { type: null, found: null } }
    const variant = compileWithValues(extraction, mapExtraction, sources, (filled) => {
      const reader = new JsonReader()
      return reader.releasing(compileFind(filled, field, { ...context, json: reader }))
    })
    const find: Extractor['find'] =
      variant === null
        ? compileFind(extraction, field, context)
        : (exchange, jar, n, row = n) => {
            context.last.type = context.last.found = null
            return variant(row)?.(exchange, jar, n, row) ?? null
          }
    const notFound = msg('extract.notFound', { name, extraction: formatExtraction(extraction) })
    const ofValue = {
      name,
      extraction,
      failure: extraction.keeps ? null : notFound,
      notFound,
      readsBody: IN_BODY.has(extraction.source),
      find,
      lastFound: () => context.last.found,
    }
    const ofType = {
      ...ofValue,
      name: typeNameOf(name),
      failure: null,
      readsBody: false,
      find: () => context.last.type,
    }
    return sources.stepNames?.includes(ofType.name) === true ? [ofValue, ofType] : [ofValue]
  })
}

function loadTablesFor(extraction: Extraction): void {
  if (extraction.isDecoded || extraction.source === 'input' || extraction.source === 'meta') loadDecoding()
  if (extraction.source === 'body' && extraction.near !== undefined) loadEncoding()
}

interface Context {
  json: JsonReader
  seed: number
  sources: ValueSources
  /** They make an object of each match. */
  fields: readonly Extractor[]
  /** The type of the value that was found last, see value-types.ts; null if none was found. */
  last: { type: string | null; found: string | null }
}

/** Compiles an extraction whose variables are filled in. */
function compileFind(extraction: Extraction, path: string, context: Context): Extractor['find'] {
  const find = (context.fields.length > 0 ? objectFinderOf : finderOf)(extraction, path, context)
  const which = 'which' in extraction ? extraction.which : 1
  const decode = which === 'all' ? decodedList : decodedText
  const readsBody = IN_BODY.has(extraction.source)
  const { source, isJson } = extraction
  const isTyped = which === 'all' || context.fields.length > 0 || source === 'status' || source === 'timing'
  // `$.count or "0"` stands for a number.
  const typeOfFallback =
    isTyped || isJson || source === 'json' ? typeByLook(extraction.otherwise ?? '') : VALUE_TYPES.string
  return (exchange, jar, n, row) => {
    context.last.type = isTyped ? VALUE_TYPES.json : VALUE_TYPES.string
    const found = find(exchange, jar, n, row)
    let value = extraction.isDecoded ? decode(found) : found
    context.last.found = value
    if (value === null) context.last.type = typeOfFallback
    else if (isJson) context.last.type = typeByLook(value)
    // A part of a body shows neither that a value is missing nor which is the last.
    if (!readsBody || exchange.unread == null) value ??= extraction.otherwise ?? null
    else if (which === 'last' || which === 'all' || reachesEnd(found, exchange)) value = null
    if (value === null) context.last.type = context.last.found = null
    return value
  }
}

function typeByLook(text: string): string {
  return isJsonText(text) || /^-?[1-9]\d*$/.test(text) ? VALUE_TYPES.json : VALUE_TYPES.string
}

/** Whether a value may go on in the part of the body that was not read. */
function reachesEnd(value: string | null, { body }: Exchange): boolean {
  return value !== null && value !== '' && body !== null && body.subarray(-1024).toString().endsWith(value.slice(-200))
}

/**
 * For a value extracted `as json`, finds another extraction that takes a random match of the same path as text. Returns
 * its index, or null. Both then use the same seed, so they choose the same match.
 */
function randomSequenceOf(extraction: Extraction, expressions: readonly string[]): number | null {
  if (extraction.source !== 'json' || extraction.form !== 'as json') return null
  const path = formatJsonPath(extraction.path)
  const index = expressions.findIndex((expression) => {
    const parsed = parseExtraction(expression)
    const other = parsed.ok && parsed.extraction.source === 'json' ? parsed.extraction : null
    return other?.which === 'random' && other.form === undefined && formatJsonPath(other.path) === path
  })
  return index === -1 ? null : index
}

function finderOf(extraction: Extraction, path: string, { json, seed, sources, last }: Context): Extractor['find'] {
  switch (extraction.source) {
    case 'json': {
      const { which, form } = extraction
      const place = json.add(extraction.path, path)
      return ({ body }, _, n) => {
        const values = json.values(body, place) ?? []
        if (which === 'all' && form === 'joined') {
          const texts = values.map((value, i) => (value === null ? null : json.textOf(body!, place, value, i)))
          last.type = VALUE_TYPES.string
          return texts.every((text) => text === null) ? null : texts.join('')
        }
        if (which === 'all') return values.length === 0 ? null : jsonList(json, body!, place, values)
        const index = indexOf(values.length, which, seed, n)
        const value = values[index]
        if (value === undefined || (value === null && (form === undefined || form === 'joined'))) return null
        if (form === 'as string' || form === 'joined')
          return typeof value === 'object' ? javaScriptText(value) : json.textOf(body!, place, value, index)
        last.type = typeof value === 'string' && form === undefined ? VALUE_TYPES.string : VALUE_TYPES.json
        if (form === 'as json' && typeof value === 'string') return JSON.stringify(value)
        return json.writtenTextOf(body!, place, value, index)
      }
    }
    case 'body': {
      const find = compileFinder(extraction.pattern, path)
      if (extraction.near !== undefined) return nearest(find, extraction.near, sources)
      return choosing(({ body }, max) => (body === null ? [] : find(body.toString('utf8'), max)), extraction, seed)
    }
    case 'header': {
      const { name, pattern } = extraction
      const find = pattern === null ? (text: string) => [text] : compileFinder(pattern, path)
      return choosing(
        (exchange, max) => fieldsOf(exchange, name).flatMap((field) => find(field, max)),
        extraction,
        seed,
      )
    }
    case 'input':
    case 'meta': {
      const { source, name } = extraction
      return choosing(
        ({ body }, max) => (body === null ? [] : htmlValues(body.toString('utf8'), source, name, max)),
        extraction,
        seed,
      )
    }
    case 'markup':
      return choosing(selecting(extraction.selector, path), extraction, seed)
    case 'cookie':
      return (exchange, jar) => cookieOf(exchange, extraction.name, jar)
    case 'timing':
      return (exchange) => timingOf(exchange, extraction.name)
    case 'group':
      return ({ groups }) => groups?.get(extraction.name) ?? null
    case 'status':
      return ({ status }) => (status === 0 ? null : String(status))
  }
}

/** Finds matches as JSON objects. A field that is not found is left out. */
function objectFinderOf(extraction: Extraction, path: string, { fields, seed }: Context): Extractor['find'] {
  const findItems = compileItems(
    extraction,
    fields.map((field) => field.extraction),
    path,
  )
  const which = 'which' in extraction ? extraction.which : 1
  return (exchange, jar, n, row) => {
    const objectOf = (item: Item): string => {
      const scope = { ...exchange, ...item, unread: null }
      const members = fields.flatMap((field) => {
        const value = field.find(scope, jar, n, row)
        if (value === null) return []
        const { extraction: own } = field
        const isJson = own.isJson
          ? typeByLook(value) === VALUE_TYPES.json
          : 'which' in own && own.which === 'all' && value !== own.otherwise
        return [`"${field.name}":${isJson ? value : JSON.stringify(value)}`]
      })
      return `{${members.join(',')}}`
    }
    const items = findItems(exchange, typeof which === 'number' ? which + 1 : MAX_MATCHES)
    // The last item in a part of a body may be incomplete.
    if (exchange.unread != null && IN_BODY.has(extraction.source)) items.pop()
    if (which === 'all') return items.length === 0 ? null : `[${items.map(objectOf).join(',')}]`
    const item = chosen(items, which, seed, n)
    return item === undefined ? null : objectOf(item)
  }
}

/** The values at a path as a JSON array. Numbers keep their digits. */
function jsonList(json: JsonReader, body: Buffer, place: number, values: readonly unknown[]): string {
  const items = values.map((value, i) =>
    typeof value === 'string' ? JSON.stringify(value) : json.writtenTextOf(body, place, value, i),
  )
  return `[${items.join(',')}]`
}

function selecting(selector: Selector, path: string): FindAll {
  const select = compileSelector(selector, path)
  // XPath can count and sum, which a part of the body would falsify.
  const needsWhole = selector.language === 'xpath'
  return (exchange, max) =>
    needsWhole && exchange.unread != null ? [] : (select(exchange)?.values.slice(0, max) ?? [])
}

/** Picks the match that `which` selects. For the nth match, the search stops after n matches. */
function choosing(find: FindAll, { which }: { which: Which }, seed: number): Extractor['find'] {
  if (which === 'all')
    return (exchange) => {
      const matches = find(exchange, MAX_MATCHES)
      return matches.length === 0 ? null : JSON.stringify(matches)
    }
  const max = typeof which === 'number' ? which : MAX_MATCHES
  return (exchange, _, n) => own(chosen(find(exchange, max), which, seed, n) ?? null)
}

/** Searches only this many characters before or after the text. */
const NEAR = 10_000

function nearest(
  find: ReturnType<typeof compileFinder>,
  { side, text }: Near,
  sources: ValueSources,
): Extractor['find'] {
  const parsed = parseTemplate(text)
  const parts = (parsed.ok ? parsed.parts : [text]).map((part, i) =>
    typeof part === 'string' ? part : variableValue(part, sources, i),
  )
  return ({ body }, _, n, row = n) => {
    const html = body?.toString('utf8') ?? ''
    const place = placeOfText(
      html,
      parts.map((part) => (typeof part === 'string' ? part : part.text(row))).join(''),
      true,
    )
    if (place === null) return null
    const matches =
      side === 'before'
        ? find(html.slice(Math.max(0, place.start - NEAR), place.start), MAX_MATCHES)
        : find(html.slice(place.end, place.end + NEAR), 1)
    return own(matches.at(-1) ?? null)
  }
}

function chosen<T>(matches: readonly T[], which: Exclude<Which, 'all'>, seed: number, n: number): T | undefined {
  return matches[indexOf(matches.length, which, seed, n)]
}

function indexOf(matches: number, which: Exclude<Which, 'all'>, seed: number, n: number): number {
  if (typeof which === 'number') return which - 1
  return which === 'last' ? matches - 1 : Math.floor(seededRandom(seed, n) * matches)
}

function cookieOf(exchange: Exchange, name: string, jar: CookieJar | null): string | null {
  const set = fieldsOf(exchange, 'set-cookie').findLast((field) => field.startsWith(`${name}=`))
  if (set !== undefined)
    return own(
      set
        .slice(name.length + 1)
        .split(';', 1)[0]!
        .trim(),
    )
  const kept = jar?.valueOf(name)
  return kept == null ? null : own(utf8Of(kept))
}

/** The duration of an entry of Server-Timing, in ms. Entries with the same name add up. */
function timingOf(exchange: Exchange, name: string): string | null {
  const times = fieldsOf(exchange, 'server-timing')
    .flatMap(parseServerTiming)
    .flatMap((entry) => (entry.name === name ? (entry.ms ?? []) : []))
  return times.length === 0 ? null : String(exact(sum(times)))
}

/** Values of a header, decoded as UTF-8 like the headers we send. */
function fieldsOf({ head }: Exchange, name: string): string[] {
  return head === null ? [] : headerValues(head.toString('latin1'), name).map(utf8Of)
}

/** Copies a string. A substring would keep its parent string, here the whole body, in memory. */
function own(text: string | null): string | null {
  return text === null ? null : Buffer.from(text, 'utf8').toString('utf8')
}

const CONTROLS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

/** Decodes HTML character references, JavaScript and JSON escapes, and percent-encoding. */
function decodedText(text: string | null): string | null {
  if (text === null || !/[&\\%]/.test(text)) return text
  const plain = decodeAttribute(text).replace(
    /\\(?:u([\da-f]{4})|x([\da-f]{2})|([^]))/gi,
    (_, unicode?: string, byte?: string, sign: string = '') =>
      unicode === undefined && byte === undefined
        ? (CONTROLS[sign] ?? sign)
        : String.fromCharCode(parseInt(unicode ?? byte!, 16)),
  )
  return plain.replace(/(?:%[\da-f]{2})+/gi, (bytes) => {
    const decoded = Buffer.from(bytes.replaceAll('%', ''), 'hex')
    return decoded.equals(Buffer.from(decoded.toString('utf8'), 'utf8')) ? decoded.toString('utf8') : bytes
  })
}

function decodedList(list: string | null): string | null {
  return list === null ? null : JSON.stringify((JSON.parse(list) as string[]).map(decodedText))
}

/** One match of an extraction that has fields: a node of the document, or the groups of a regular expression. */
export interface Item {
  within?: object
  groups?: ReadonlyMap<string, string | null>
}

/** Throws AppError `bad-input`, also if one of the fields names a group that does not exist. */
function compileItems(
  extraction: Extraction,
  fields: readonly Extraction[],
  path: string,
): (exchange: Exchange, max: number) => Item[] {
  if (extraction.source === 'markup') {
    const select = compileSelector(extraction.selector, path)
    return (exchange, max) => (select(exchange)?.nodes?.() ?? []).slice(0, max).map((within) => ({ within }))
  }
  const finder = compileGroupFinder(('pattern' in extraction && extraction.pattern) || '', path)
  for (const field of fields)
    if (field.source === 'group' && !finder.names.includes(field.name))
      throw inputError([
        problem(
          path,
          expressionMsg('extract.groupUnknown', { value: field.name }),
          expressionMsg('extract.groupExample'),
        ),
      ])
  return ({ head, body }, max) => {
    const texts =
      extraction.source === 'header'
        ? headerValues(head?.toString('latin1') ?? '', extraction.name).map(utf8Of)
        : body === null
          ? []
          : [body.toString('utf8')]
    return texts.flatMap((text) => finder.find(text, max)).map((groups) => ({ groups }))
  }
}
