import { msg } from '../../messages/en/expressions.ts'
import type { Text } from '../../messages/message.ts'
import { refuse, type Problem } from '../../errors.ts'
import { formatBytes, formatTime, parseBytes, parseTime } from '../../quantity.ts'
import { needsBacktracking } from './backtracking.ts'
import { parseFullJsonPath } from './full-json-path.ts'
import { formatJsonPath, type JsonPath } from './json-path.ts'
import { formatJsonTest, isJsonTest, JSON_KINDS, type JsonTest } from './json-test.ts'
import { unquote, unquotePattern } from './quotes.ts'
import { formatSelector, parseSelector, type Selector } from './selector.ts'
import { namesStatuses } from '../status-rule.ts'
import { GRPC_STATUSES, grpcStatusOf, protocolOf } from '../protocol.ts'
import { didYouMean, show } from '../../suggest.ts'

/**
 * A check: a condition that a single response must fulfil. Each is written as one line of text:
 *
 *     status == 200 · status in 200-299,304 · status in 2xx
 *     body contains "id" · body not contains "error" · body == "pong"
 *     header content-type contains "json" · header etag exists
 *     $.ok == true · $.items[0].sku exists · $.items[*].name matches "^a" (json-path.ts; one match suffices)
 *     $.id is number · $.items length > 0 · $.tags includes "new" (json-test.ts)
 *     css "h1" == "Cart" · xpath "count(//item)" > 0 (selector.ts; one match suffices)
 *     size < 10kb · duration < 500ms
 *     stream.firstText < 1s · stream.tokensPerSecond > 20 (the answer of a language model)
 *     grpc-status == OK · grpc-status in OK,NOT_FOUND (over grpc://; names or numbers)
 *
 * {@link parseCheck} parses it, {@link formatCheck} writes the canonical form, which parses to the same check.
 */
export type Check =
  /** A text as `value` is a variable. */
  | { subject: 'status'; operator: Comparison; value: number | string }
  | { subject: 'status'; operator: 'in'; ranges: StatusRange[] }
  | { subject: 'body'; operator: TextComparison; text: string }
  | { subject: 'header'; name: string; operator: TextComparison; text: string }
  | { subject: 'header'; name: string; operator: 'exists' | 'not exists' }
  | ({ subject: 'json'; path: JsonPath } & (ValueComparison | JsonTest))
  | ({ subject: 'markup'; selector: Selector } & ValueComparison)
  | { subject: 'size'; operator: Comparison; bytes: number }
  | { subject: 'duration'; operator: Comparison; ms: number }
  | { subject: 'stream'; figure: AnswerFigure; operator: Comparison; limit: number }
  | { subject: 'grpc-status'; operator: '==' | '!=' | 'in'; codes: number[] }

/** A comparison of one value, which comes from a JSON body or was extracted by a step (see `condition.ts`). */
export type ValueComparison =
  /** `digits`: the exact digits of an integer that is too long for `value`. `isUntyped`: it came from variables. */
  | { operator: Comparison; value: string | number | boolean | null; digits?: string; isUntyped?: true }
  | { operator: 'contains' | 'not contains' | 'matches' | 'not matches'; text: string }
  | { operator: 'exists' | 'not exists' }

const ANSWER_TIMES = ['firstText', 'tokenGap', 'textGap'] as const
/** The figures of one answer of a language model, under the names of their thresholds. */
export const ANSWER_FIGURES = [...ANSWER_TIMES, 'tokensPerSecond', 'tokens', 'promptTokens'] as const
export type AnswerFigure = (typeof ANSWER_FIGURES)[number]

export type Comparison = '==' | '!=' | '<' | '<=' | '>' | '>='
/**
 * Case-sensitive. A missing header fulfils only the negated operators. Regular expressions (`matches`) are limited to
 * those that can be matched in linear time.
 */
export type TextComparison = '==' | '!=' | 'contains' | 'not contains' | 'matches' | 'not matches'
/** Both ends are included. */
export type StatusRange = [from: number, to: number]

/** `problem.path` is empty; the caller fills in the path of the expression. */
export type ParsedCheck = Parsed<Check>
type Parsed<T> = { ok: true; check: T } | { ok: false; problem: Problem }

/** Applies unless a check or a test names the status, see `status-rule.ts`. */
export const DEFAULT_STATUS_CHECK = 'status < 400'
/** A redirect that is not followed is neither a stream nor a WebSocket. */
export const DEFAULT_STREAM_CHECK = 'status < 300'
/** Applies over gRPC, where the trailers of the response hold the status of the call. */
export const DEFAULT_GRPC_CHECK = 'grpc-status == OK'

const SUBJECTS = ['status', 'body', 'header', 'size', 'duration', 'grpc-status', '$.path', 'css', 'xpath']
const ONE_VARIABLE = /^\{\{[^{}]+\}\}$/
const MAX_LENGTH = 4096
const MAX_EXPRESSION = 1000

export function parseCheck(expression: string): ParsedCheck {
  const text = expression.trim()
  if (text === '') return refuse(msg('check.empty'), msg('check.example'))
  if (text.length > MAX_LENGTH) return refuse(msg('check.tooLong', { most: MAX_LENGTH }), msg('check.shorten'))
  if (text.startsWith('$')) return parseJson(text)
  const [, word = '', rest = ''] = /^([^\s=!<>]*)\s*([^]*)$/.exec(text) ?? []
  if (isAnswerCheck(word)) return parseAnswer(word, rest)
  switch (word.toLowerCase()) {
    case 'status':
      return parseStatus(rest)
    case 'body':
      return parseText(rest, 'body', (operator, value) => ({ subject: 'body', operator, text: value }))
    case 'header':
      return parseHeader(rest)
    case 'css':
    case 'xpath':
      return parseMarkup(word.toLowerCase() as Selector['language'], rest)
    case 'size':
      return parseAmount(rest, 'size < 10kb', parseBytes, (operator, bytes) => ({ subject: 'size', operator, bytes }))
    case 'duration':
      return parseAmount(rest, 'duration < 500ms', parseTime, (operator, ms) => ({ subject: 'duration', operator, ms }))
    case 'grpc-status':
      return parseGrpcStatus(rest)
    default:
      return refuse(msg('check.subjectUnknown', { value: show(word === '' ? text : word) }), didYouMean(word, SUBJECTS))
  }
}

/** Writes a check in its canonical form. */
export function formatCheck(check: Check): string {
  switch (check.subject) {
    case 'status':
      return check.operator === 'in'
        ? `status in ${check.ranges.map(formatRange).join(',')}`
        : `status ${check.operator} ${check.value}`
    case 'body':
      return `body ${check.operator} ${JSON.stringify(check.text)}`
    case 'header':
      return 'text' in check
        ? `header ${check.name} ${check.operator} ${JSON.stringify(check.text)}`
        : `header ${check.name} ${check.operator}`
    case 'json':
      return `${formatJsonPath(check.path)} ${isJsonTest(check) ? formatJsonTest(check) : formatComparison(check)}`
    case 'markup':
      return `${formatSelector(check.selector)} ${formatComparison(check)}`
    case 'size':
      return `size ${check.operator} ${formatBytes(check.bytes)}`
    case 'duration':
      return `duration ${check.operator} ${formatTime(check.ms)}`
    case 'stream':
      return `stream.${check.figure} ${check.operator} ${formatAnswerLimit(check)}`
    case 'grpc-status':
      return `grpc-status ${check.operator} ${check.codes.map((code) => GRPC_STATUSES[code]).join(',')}`
  }
}

export function formatAnswerLimit({ figure, limit }: { figure: AnswerFigure; limit: number }): string {
  return isAnswerTime(figure) ? formatTime(limit) : String(limit)
}

export function isAnswerTime(figure: string): boolean {
  return ANSWER_TIMES.some((one) => one === figure)
}

export function examinesBody({ subject }: Check): boolean {
  return subject === 'body' || subject === 'json' || subject === 'markup'
}

export function formatComparison(comparison: ValueComparison): string {
  if ('value' in comparison) return `${comparison.operator} ${comparison.digits ?? JSON.stringify(comparison.value)}`
  return 'text' in comparison ? `${comparison.operator} ${JSON.stringify(comparison.text)}` : comparison.operator
}

interface CheckedTask {
  checks: readonly string[]
  request?: { url: string; stream?: string | undefined }
  code?: { after?: unknown }
}

/**
 * All checks of a task, in the order in which their results are counted: its own, then the default check. The
 * expressions must have been validated.
 */
export function checksOf(spec: CheckedTask): Check[] {
  const checks = parsedChecks(spec.checks)
  // A test may name the status, so the default check waits for the code.
  const expression = spec.code?.after === undefined ? defaultBeside(checks, spec, protocolIn(spec)) : null
  if (expression === null) return checks
  const [added] = parsedChecks([expression])
  DEFAULT_CHECKS.add(added!)
  return [...checks, added!]
}

/** Whether a check fails a response for being slow. */
export function limitsWait(check: Check): boolean {
  if (check.subject === 'duration') return check.operator.startsWith('<')
  if (check.subject !== 'stream') return false
  if (check.figure === 'tokensPerSecond') return check.operator.startsWith('>')
  return isAnswerTime(check.figure) && check.operator.startsWith('<')
}

/** The default check of the protocol. Null if a check names the statuses that it accepts, and for TCP, which has none. */
export function defaultCheckOf(task: CheckedTask, protocol: string = protocolIn(task)): string | null {
  return defaultBeside(parsedChecks(task.checks), task, protocol)
}

function protocolIn({ request }: CheckedTask): string {
  return request === undefined ? 'http' : protocolOf(request.url)
}

function defaultBeside(checks: readonly Check[], { request }: CheckedTask, protocol: string): string | null {
  const subject = protocol === 'grpc' ? 'grpc-status' : 'status'
  if (protocol === 'tcp' || checks.some((check) => check.subject === subject && namesStatuses(check))) return null
  if (protocol === 'grpc') return DEFAULT_GRPC_CHECK
  return request?.stream === undefined && protocol === 'http' ? DEFAULT_STATUS_CHECK : DEFAULT_STREAM_CHECK
}

export function parsedChecks(expressions: readonly string[]): Check[] {
  return expressions.map((text) => parseCheck(text)).flatMap((parsed) => (parsed.ok ? [parsed.check] : []))
}

const DEFAULT_CHECKS = new WeakSet<Check>()

/** Whether {@link checksOf} has added this check. A task may also write the same expression itself. */
export function isDefaultCheck(check: Check): boolean {
  return DEFAULT_CHECKS.has(check)
}

export function isGrpcCheck(expression: string): boolean {
  return /^\s*grpc-status\b/i.test(expression)
}

export function isAnswerCheck(expression: string): boolean {
  return /^\s*stream\b/i.test(expression)
}

function parseAnswer(word: string, rest: string): ParsedCheck {
  const subjects = ANSWER_FIGURES.map((one) => `stream.${one}`)
  const figure = ANSWER_FIGURES[subjects.findIndex((one) => one.toLowerCase() === word.toLowerCase())]
  if (figure === undefined)
    return refuse(msg('check.subjectUnknown', { value: show(word) }), didYouMean(word, subjects))
  const make = (operator: Comparison, limit: number): Check => ({ subject: 'stream', figure, operator, limit })
  return isAnswerTime(figure)
    ? parseAmount(rest, `stream.${figure} < 500ms`, parseTime, make)
    : parseAmount(
        rest,
        `stream.${figure} > 20`,
        (text) => (/^\d{1,9}(\.\d{1,3})?$/.test(text) ? Number(text) : null),
        make,
      )
}

function parseGrpcStatus(rest: string): ParsedCheck {
  const example = msg('check.grpcExample')
  const match = /^(==|!=|in\b|=)\s*([^]+)$/i.exec(rest)
  if (match === null) return refuse(msg('check.grpcInvalid', { value: show(`grpc-status ${rest}`) }), example)
  const operator = match[1] === '=' ? '==' : (match[1]!.toLowerCase() as '==' | '!=' | 'in')
  const words = match[2]!.split(',').map((word) => word.trim())
  const codes = words.map(grpcStatusOf)
  const wrong = codes.indexOf(null)
  if (wrong >= 0)
    return refuse(
      msg('check.grpcStatusUnknown', { value: show(words[wrong]) }),
      didYouMean(words[wrong]!.toUpperCase(), [...GRPC_STATUSES]),
    )
  if (codes.length > 1 && operator !== 'in')
    return refuse(
      msg('check.severalStatuses', { value: show(match[2]) }),
      msg('check.grpcSeveral', { statuses: words.join(',') }),
    )
  return accept({ subject: 'grpc-status', operator, codes: codes as number[] })
}

function parseStatus(rest: string): ParsedCheck {
  const set = /^in\b\s*([^]*)$/i.exec(rest)
  if (set !== null) return parseRanges(set[1] ?? '')
  const match = /^(==|!=|<=|>=|<|>|=)?\s*(\S+|\{\{.*)$/.exec(rest)
  const operator = comparison(match?.[1])
  const word = match?.[2] ?? ''
  if (operator !== null && /^\d{3}$/.test(word) && Number(word) >= 100)
    return accept({ subject: 'status', operator, value: Number(word) })
  if (operator !== null && ONE_VARIABLE.test(word)) return accept({ subject: 'status', operator, value: word })
  if (operator === '==' && /^[\dx,-]+$/i.test(word))
    return refuse(msg('check.severalStatuses', { value: show(word) }), msg('check.statusSeveral'))
  return refuse(msg('check.statusInvalid', { value: show(`status ${rest}`) }), msg('check.statusExample'))
}

function parseRanges(text: string): ParsedCheck {
  const ranges: StatusRange[] = []
  for (const part of text.split(',').map((piece) => piece.trim())) {
    const match = /^(?:(\d{3})(?:\s*-\s*(\d{3}))?|([1-9])xx)$/i.exec(part)
    const from = Number(match?.[1] ?? `${match?.[3]}00`)
    const to = match?.[3] === undefined ? Number(match?.[2] ?? from) : from + 99
    if (match === null || from < 100)
      return refuse(msg('check.rangeInvalid', { value: show(part) }), msg('check.rangeExample'))
    if (to < from) return refuse(msg('check.rangeReversed', { range: part }), msg('check.rangeWrite', { to, from }))
    ranges.push([from, to])
  }
  return accept({ subject: 'status', operator: 'in', ranges })
}

function parseHeader(rest: string): ParsedCheck {
  const [, name = '', after = ''] = /^([#$%&'*+.^_`|~\w-]+)(?![^\s=!<>])\s*([^]*)$/.exec(rest) ?? []
  if (name === '') return refuse(msg('check.headerMissing', { value: show(rest) }), msg('check.headerExample'))
  const presence = /^(not\s+)?exists$/i.exec(after)
  if (presence !== null)
    return accept({
      subject: 'header',
      name: name.toLowerCase(),
      operator: presence[1] === undefined ? 'exists' : 'not exists',
    })
  return parseText(after, `header ${name}`, (operator, text) => ({
    subject: 'header',
    name: name.toLowerCase(),
    operator,
    text,
  }))
}

/** Two examples for the hints of a comparison: a general one, and one with a number. */
export type ComparisonExamples = readonly [any: Text, number: Text]

const JSON_EXAMPLES: ComparisonExamples = [msg('check.jsonExample'), msg('check.numberExample')]

function parseJson(text: string): ParsedCheck {
  const parsed = parseFullJsonPath(text)
  if (!parsed.ok) return refuse(parsed.message, parsed.hint)
  const { path } = parsed
  const rest = parsed.rest.trim()
  const compared = parseJsonTest(rest) ?? parseComparison(rest, formatJsonPath(path), JSON_EXAMPLES)
  return compared.ok ? accept({ subject: 'json', path, ...compared.check }) : compared
}

function parseMarkup(language: Selector['language'], text: string): ParsedCheck {
  const parsed = parseSelector(language, text)
  if (!parsed.ok) return parsed
  const { selector, rest } = parsed
  const subject = formatSelector(selector)
  const example = (end: string): Text => msg('hint.exampleAfterColon', { example: `${subject} ${end}` })
  const compared = parseComparison(rest, subject, [example('exists'), example('> 0')])
  return compared.ok ? accept({ subject: 'markup', selector, ...compared.check }) : compared
}

/** Null if the text does not begin with `is`, `length`, `includes` or their negations. */
function parseJsonTest(rest: string): Parsed<JsonTest> | null {
  const [, written, operand = ''] = /^(is(?:\s+not)?|length|(?:not\s+)?includes)\b\s*([^]*)$/i.exec(rest) ?? []
  const operator = written?.toLowerCase().replace(/\s+/, ' ') as JsonTest['operator'] | undefined
  if (operator === undefined) return null
  if (operator === 'is' || operator === 'is not') {
    const kind = JSON_KINDS.find((one) => one === operand.toLowerCase())
    return kind === undefined
      ? refuse(msg('check.kindUnknown', { value: show(operand) }), didYouMean(operand, [...JSON_KINDS]))
      : accept({ operator, kind })
  }
  if (operator === 'length') {
    const [, sign, length] = /^(==|!=|<=|>=|<|>)\s*(\d{1,15})$/.exec(operand) ?? []
    return length === undefined
      ? refuse(msg('check.lengthInvalid', { value: show(rest) }), msg('check.lengthExample'))
      : accept({ operator, comparison: sign as Comparison, length: Number(length) })
  }
  const example = msg('check.includesExample')
  if (operand === '') return refuse(msg('check.textMissing', { check: show(rest) }), example)
  const part = scalarOf(operand)
  return part === undefined
    ? refuse(msg('check.quotesOpen', { value: show(operand) }), example)
    : accept({ operator, part })
}

/**
 * Parses the operator and operand after a value, such as `== 5` or `exists`.
 * @param subject the name of the value in messages.
 */
export function parseComparison(
  rest: string,
  subject: string,
  [example, numberExample]: ComparisonExamples,
): Parsed<ValueComparison> {
  const presence = /^(not\s+)?exists$/i.exec(rest)
  if (presence !== null) return accept({ operator: presence[1] === undefined ? 'exists' : 'not exists' })
  if (/^(not\s+)?(contains|matches)\b/i.test(rest))
    return parseText(rest, subject, (operator, text) => ({ operator: operator as 'contains', text }))
  const match = /^(==|!=|<=|>=|<|>|equals\b)\s*([^]+)$/i.exec(rest)
  if (match === null)
    return refuse(msg('check.comparisonMissing', { check: show(`${subject} ${rest}`.trim()) }), example)
  const operator = match[1]!.toLowerCase() === 'equals' ? '==' : (match[1] as Comparison)
  const value = scalarOf(match[2]!)
  if (value === undefined) return refuse(msg('check.quotesOpen', { value: show(match[2]) }), example)
  if (operator !== '==' && operator !== '!=' && typeof value !== 'number' && !ONE_VARIABLE.test(String(value)))
    return refuse(msg('check.numberInvalid', { value: show(match[2]) }), numberExample)
  const isLong = /^-?[1-9]\d*$/.test(match[2]!) && typeof value === 'number' && !Number.isSafeInteger(value)
  return accept({ operator, value, ...(isLong ? { digits: match[2]! } : {}) })
}

/** Parses a number, true, false, null, quoted text or bare text. Undefined if the quotes are not closed. */
function scalarOf(text: string): string | number | boolean | null | undefined {
  if (text === 'true' || text === 'false') return text === 'true'
  if (text === 'null') return null
  if (/^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(text) && Number.isFinite(Number(text))) return Number(text)
  return unquote(text) ?? undefined
}

/**
 * Refuses regular expressions that cannot be matched in linear time. Other syntax errors are found when the expression
 * is compiled.
 */
export function expressionProblem(source: string): Extract<ParsedCheck, { ok: false }> | null {
  if (source === '') return refuse(msg('expression.empty'), msg('expression.example'))
  if (source.length > MAX_EXPRESSION)
    return refuse(msg('expression.tooLong', { most: MAX_EXPRESSION }), msg('expression.shorten'))
  return needsBacktracking(source)
    ? refuse(msg('expression.lookaround', { expression: show(source) }), msg('expression.withoutLookaround'))
    : null
}

function parseText<T>(rest: string, subject: string, make: (operator: TextComparison, text: string) => T): Parsed<T> {
  const match = /^(==|!=|equals\b|contains\b|not\s+contains\b|matches\b|not\s+matches\b)\s*([^]*)$/i.exec(rest)
  const word = match?.[1]?.toLowerCase().replace(/\s+/, ' ')
  const example = msg('check.containsExample', { subject })
  if (word === undefined) return refuse(msg('check.comparisonMissing', { check: show(`${subject} ${rest}`) }), example)
  const written = match?.[2] ?? ''
  const text = word.endsWith('matches') ? unquotePattern(written) : unquote(written)
  if (text === null) return refuse(msg('check.quotesOpen', { value: show(rest) }), example)
  const wrong = word.endsWith('matches') ? expressionProblem(text) : null
  if (wrong !== null) return wrong
  if (text === '' && word.endsWith('contains'))
    return refuse(msg('check.textMissing', { check: show(`${subject} ${rest}`) }), example)
  return accept(make(word === 'equals' ? '==' : (word as TextComparison), text))
}

function parseAmount(
  rest: string,
  example: string,
  parse: (text: string) => number | null,
  make: (operator: Comparison, amount: number) => Check,
): ParsedCheck {
  const match = /^(==|!=|<=|>=|<|>)\s*([^]*)$/.exec(rest)
  const operator = comparison(match?.[1] ?? '')
  const amount = parse(match?.[2] ?? '')
  if (operator !== null && amount !== null) return accept(make(operator, amount))
  const what = operator === null ? msg('check.needsComparison') : msg('check.needsNumber')
  return refuse(
    msg('check.amountInvalid', { subject: example.split(' ')[0] ?? '', needs: what, value: show(rest) }),
    msg('hint.exampleAfterColon', { example }),
  )
}

function comparison(sign: string | undefined): Comparison | null {
  if (sign === undefined || sign === '=') return '=='
  return sign === '' ? null : (sign as Comparison)
}

function formatRange([from, to]: StatusRange): string {
  return from === to ? String(from) : `${from}-${to}`
}

function accept<T>(check: T): Parsed<T> {
  return { ok: true, check }
}
