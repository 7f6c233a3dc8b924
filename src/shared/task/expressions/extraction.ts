import { msg } from '../../messages/en/expressions.ts'
import { msg as metricMsg } from '../../messages/en/own-metrics.ts'
import { refuse } from '../../errors.ts'
import { expressionProblem } from './check.ts'
import { parseFullJsonPath } from './full-json-path.ts'
import { formatJsonPath } from './json-path.ts'
import { IN_QUOTES, unquoteExpression, unquotePattern } from './quotes.ts'
import { formatSelector, parseSelector, type Selector } from './selector.ts'
import { didYouMean, show } from '../../suggest.ts'
import type { Problem } from '../../errors.ts'
import type { JsonPath } from './json-path.ts'

/**
 * An extraction: a value that a step takes from its response for later steps. Each is written as one line of text:
 *
 *     $.token · $.items[0].id       the first value at the path (see json-path.ts); null counts as missing
 *     body "token=(\w+)"            the first group of the regular expression, or the whole match if it has no group
 *     header location · header location "/orders/(\d+)"
 *     css "#list a" @href · xpath "//order/@id"   (see selector.ts)
 *     input csrf_token              the value of an HTML input with this name, decoded
 *     meta csrf-token               the content of an HTML meta tag with this name, decoded
 *     cookie session                from the response, otherwise from the cookie jar of the iteration
 *     timing db                     the duration of this entry of Server-Timing, in ms
 *     status
 *     group 2                       only for a field such as `item.id`: a group of the match of `item`, by number or name
 *
 * A path, an expression or the name of a tag can be followed by `2`, `last` or `random` to take another match than the
 * first. An expression for the body can be followed by `before "text"` or `after "text"`, which take the match that is
 * nearest to a text. A cookie and an expression in quotes can be followed by `decoded`. All can end with `or "text"`,
 * which is the value if nothing is found, or with `or keep`, which then keeps the value of an earlier step.
 *
 * A path and its choice can be followed by a {@link JsonForm}. What the others find is a text, unless `as json` follows.
 *
 * {@link parseExtraction} parses it, {@link formatExtraction} writes the canonical form, which parses to the same
 * extraction.
 */
export type Extraction = (
  | { source: 'json'; path: JsonPath; which: Which; form?: JsonForm }
  | { source: 'body'; pattern: string; which: Which; near?: Near }
  /** `name` is in lower case. If `pattern` is null, the whole value is taken. */
  | { source: 'header'; name: string; pattern: string | null; which: Which }
  | { source: 'input' | 'meta'; name: string; which: Which }
  | { source: 'markup'; selector: Selector; which: Which }
  | { source: 'cookie'; name: string }
  | { source: 'timing'; name: string }
  | { source: 'status' }
  | { source: 'group'; name: string }
) & {
  /** Undoes the encoding of the value in a URL, in HTML or in a script. */
  isDecoded?: true
  /** Not for a path. A text that is valid JSON, such as a number, has that type for code and for `{{json …}}`. */
  isJson?: true
  /** The fallback if nothing is found. Without it, the step fails, or keeps the earlier value if `keeps` is set. */
  otherwise?: string
  keeps?: true
}

/**
 * How a JSON value is converted to text. By default, strings are taken as they are and other values as JSON.
 * - `as json`: strings keep their quotes too. Null is a value.
 * - `as string`: like `String()` in JavaScript, so a list becomes `1,2`. Null is a value.
 * - `joined`: like `as string`, but null counts as missing. After `all`: one text of all values, such as a streamed answer.
 */
export type JsonForm = 'as json' | 'as string' | 'joined'

/** Selects the match nearest to the last occurrence of `text`, before or after it. `text` can contain variables. */
export interface Near {
  side: 'before' | 'after'
  text: string
}

/** Which match to take: the nth (counted from 1), the last, a random one in each iteration, or all as a JSON array. */
export type Which = number | 'last' | 'random' | 'all'

/** Later matches are not considered. */
export const MAX_MATCHES = 10_000

/** `problem.path` is empty; the caller fills in the path of the expression. */
export type ParsedExtraction = { ok: true; extraction: Extraction } | { ok: false; problem: Problem }

const SOURCES = ['$.path', 'css', 'xpath', 'body', 'header', 'input', 'meta', 'cookie', 'timing', 'status', 'group']
const JSON_FORMS: readonly JsonForm[] = ['as json', 'as string', 'joined']
const MAX_LENGTH = 4096
const OTHERWISE = /^([^]*\S)\s+or\s+("(?:[^"\\]|\\.)*"|'[^']*')$/
const KEEPS = /^([^]*\S)\s+or\s+keep$/i
const DECODED = /^((?:cookie|group)\s+\S+|(?:body|header\s+\S+)\s+(?:matches\s+)?["'][^]*["'](?:\s+\w+)?)\s+decoded$/i
const NEAR = new RegExp(String.raw`^(body\s+(?:matches\s+)?["'][^]*["'])\s+(before|after)\s+(${IN_QUOTES})$`, 'i')
const TOKEN = /^[!#$%&'*+.^_`|~\w-]+/

export function parseExtraction(expression: string): ParsedExtraction {
  const kept = expression.length > MAX_LENGTH ? undefined : KEEPS.exec(expression.trim())?.[1]
  const keeping = kept === undefined ? null : parseSource(kept)
  if (keeping?.ok === true) return accept({ ...keeping.extraction, keeps: true })
  const [, found, text] = expression.length > MAX_LENGTH ? [] : (OTHERWISE.exec(expression.trim()) ?? [])
  const otherwise = text === undefined ? null : unquoteExpression(text)
  const parsed = found === undefined || otherwise === null ? null : parseSource(found)
  return parsed?.ok === true ? accept({ ...parsed.extraction, otherwise: otherwise! }) : parseSource(expression.trim())
}

function parseSource(written: string): ParsedExtraction {
  const isTyped = !written.startsWith('$') && written.length <= MAX_LENGTH
  const typed = isTyped ? /^([^]*\S)\s+as\s+json$/i.exec(written)?.[1] : undefined
  const parsed = parseDecoded(typed ?? written)
  return typed === undefined || !parsed.ok ? parsed : accept({ ...parsed.extraction, isJson: true })
}

function parseDecoded(written: string): ParsedExtraction {
  const encoded = written.length > MAX_LENGTH ? undefined : DECODED.exec(written)?.[1]
  const parsed = parseNear(encoded ?? written)
  return encoded === undefined || !parsed.ok ? parsed : accept({ ...parsed.extraction, isDecoded: true })
}

function parseNear(written: string): ParsedExtraction {
  const [, source, side, quoted = ''] = written.length > MAX_LENGTH ? [] : (NEAR.exec(written) ?? [])
  const text = unquoteExpression(quoted)
  const parsed = source === undefined || text === null || text === '' ? null : parsePlain(source)
  return parsed?.ok === true && parsed.extraction.source === 'body'
    ? accept({ ...parsed.extraction, near: { side: side!.toLowerCase() as Near['side'], text: text! } })
    : parsePlain(written)
}

function parsePlain(text: string): ParsedExtraction {
  if (text.length > MAX_LENGTH)
    return refuse(msg('expression.tooLong', { most: MAX_LENGTH }), msg('extract.jsonExample'))
  if (text.startsWith('$')) return parseJson(text)
  const [, word = '', rest = ''] = /^([^\s"']*)\s*([^]*)$/.exec(text) ?? []
  switch (word.toLowerCase()) {
    case 'body':
      return parsePattern(rest, 'body "token=(\\w+)"', (pattern, which) => ({ source: 'body', pattern, which }))
    case 'header':
      return parseHeader(rest)
    case 'input':
    case 'meta':
      return parseTag(word.toLowerCase() as 'input' | 'meta', rest)
    case 'css':
    case 'xpath':
      return parseMarkup(word.toLowerCase() as Selector['language'], rest)
    case 'cookie':
      return TOKEN.exec(rest)?.[0] === rest && rest !== ''
        ? accept({ source: 'cookie', name: rest })
        : refuse(msg('extract.cookieInvalid', { value: show(rest) }), msg('extract.cookieExample'))
    case 'timing':
      return TOKEN.exec(rest)?.[0] === rest
        ? accept({ source: 'timing', name: rest })
        : refuse(
            metricMsg('metric.timingInvalid', { value: show(rest) }),
            msg('hint.exampleAfterColon', { example: 'timing db' }),
          )
    case 'group':
      return /^\w+$/.test(rest)
        ? accept({ source: 'group', name: rest })
        : refuse(msg('extract.groupUnknown', { value: show(rest) }), msg('extract.groupExample'))
    case 'status':
      return rest === ''
        ? accept({ source: 'status' })
        : refuse(msg('extract.afterStatus'), msg('extract.statusExample'))
    default:
      return refuse(
        text === ''
          ? msg('expression.empty')
          : msg('extract.sourceUnknown', { value: show(word === '' ? text : word) }),
        didYouMean(word, SOURCES),
      )
  }
}

/** Writes an extraction in its canonical form. */
export function formatExtraction(extraction: Extraction): string {
  const { isDecoded, isJson, otherwise, keeps } = extraction
  return (
    formatSource(extraction) +
    (isDecoded ? ' decoded' : '') +
    (isJson ? ' as json' : '') +
    (keeps ? ' or keep' : '') +
    (otherwise === undefined ? '' : ` or ${JSON.stringify(otherwise)}`)
  )
}

function formatSource(extraction: Extraction): string {
  switch (extraction.source) {
    case 'json':
      return (
        formatJsonPath(extraction.path) + suffixOf(extraction.which) + (extraction.form ? ` ${extraction.form}` : '')
      )
    case 'body':
      return `body ${JSON.stringify(extraction.pattern)}${suffixOf(extraction.which)}${
        extraction.near === undefined ? '' : ` ${extraction.near.side} ${JSON.stringify(extraction.near.text)}`
      }`
    case 'header':
      return `header ${extraction.name}${extraction.pattern === null ? '' : ` ${JSON.stringify(extraction.pattern)}${suffixOf(extraction.which)}`}`
    case 'input':
    case 'meta':
      return `${extraction.source} ${quotedName(extraction.name)}${suffixOf(extraction.which)}`
    case 'markup':
      return formatSelector(extraction.selector) + suffixOf(extraction.which)
    case 'cookie':
    case 'timing':
    case 'group':
      return `${extraction.source} ${extraction.name}`
    case 'status':
      return 'status'
  }
}

function suffixOf(which: Which): string {
  return which === 1 ? '' : ` ${which}`
}

/** Returns null if the text is not a valid choice. */
function parseWhich(text: string): Which | null {
  const word = text.toLowerCase()
  if (word === 'last' || word === 'random' || word === 'all') return word
  return /^[1-9]\d{0,4}$/.test(word) && Number(word) <= MAX_MATCHES ? Number(word) : null
}

function whichProblem(value: string): ParsedExtraction {
  return refuse(
    msg('extract.whichInvalid', { value: show(value) }),
    msg('extract.whichExample', { most: MAX_MATCHES.toLocaleString('en') }),
  )
}

function quotedName(name: string): string {
  return /^[^\s"']+$/.test(name) ? name : name.includes('"') ? `'${name}'` : `"${name}"`
}

/** Parses the name of a tag, in quotes if it contains spaces. */
function parseTag(source: 'input' | 'meta', rest: string): ParsedExtraction {
  const [, quoted, bare, after] = /^(?:("[^"]+"|'[^']+')|([^\s"']+))(?:\s+(\S+))?$/.exec(rest) ?? []
  const name = quoted?.slice(1, -1) ?? bare
  if (name === undefined)
    return refuse(
      msg('extract.tagInvalid', { value: show(rest), source }),
      msg('hint.exampleAfterColon', { example: source === 'input' ? 'input csrf_token' : 'meta csrf-token' }),
    )
  const which = parseWhich(after ?? '1')
  return which === null ? whichProblem(after!) : accept({ source, name, which })
}

function parseMarkup(language: Selector['language'], text: string): ParsedExtraction {
  const parsed = parseSelector(language, text)
  if (!parsed.ok) return parsed
  const which = parseWhich(parsed.rest || '1')
  return which === null ? whichProblem(parsed.rest) : accept({ source: 'markup', selector: parsed.selector, which })
}

function parseJson(text: string): ParsedExtraction {
  const parsed = parseFullJsonPath(text)
  if (!parsed.ok) return refuse(parsed.message, parsed.hint)
  const rest = parsed.rest.trim().toLowerCase().replace(/\s+/g, ' ')
  const form = JSON_FORMS.find((one) => ` ${rest}`.endsWith(` ${one}`))
  const which = parseWhich(rest.slice(0, rest.length - (form?.length ?? 0)).trim() || '1')
  return which !== null && /^(?:\s|$)/.test(parsed.rest)
    ? accept({ source: 'json', path: parsed.path, which, ...(form && { form }) })
    : refuse(
        msg('extract.afterPath', { path: formatJsonPath(parsed.path) }),
        msg('hint.write', { text: formatJsonPath(parsed.path) }),
      )
}

function parseHeader(rest: string): ParsedExtraction {
  const name = TOKEN.exec(rest)?.[0].toLowerCase() ?? ''
  const after = rest.slice(name.length)
  if (name === '' || /^[^\s]/.test(after))
    return refuse(msg('check.headerMissing', { value: show(rest) }), msg('extract.headerExample'))
  if (after.trim() === '') return accept({ source: 'header', name, pattern: null, which: 1 })
  return parsePattern(after.trim(), `header ${name} "/orders/(\\d+)"`, (pattern, which) => ({
    source: 'header',
    name,
    pattern,
    which,
  }))
}

function parsePattern(
  given: string,
  example: string,
  make: (pattern: string, which: Which) => Extraction,
): ParsedExtraction {
  const text = given.replace(/^matches\s+/i, '')
  // A choice such as `last` or `random` can only follow a pattern in quotes.
  const [, quoted = '', choice] = /^(["'][^]*["'])\s+([^\s"']+)$/.exec(text) ?? []
  const isChosen = choice !== undefined && unquoteExpression(quoted) !== null
  const which = isChosen ? parseWhich(choice) : 1
  if (which === null) return whichProblem(choice!)
  const written = isChosen ? quoted : text
  const pattern = unquotePattern(written)
  if (pattern === null || written === '')
    return refuse(
      written === '' ? msg('extract.expressionMissing') : msg('check.quotesOpen', { value: show(written) }),
      msg('hint.exampleAfterColon', { example }),
    )
  return expressionProblem(pattern) ?? accept(make(pattern, which))
}

function accept(extraction: Extraction): ParsedExtraction {
  return { ok: true, extraction }
}
