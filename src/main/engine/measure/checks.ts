import { msg } from '../../../shared/messages/en/engine.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { examinesBody, formatCheck, isDefaultCheck } from '../../../shared/task/expressions/check.ts'
import type {
  AnswerFigure,
  Check,
  TextComparison,
  StatusRange,
  ValueComparison,
} from '../../../shared/task/expressions/check.ts'
import {
  includes,
  isJsonTest,
  isOfKind,
  jsonLength,
  type JsonTest,
} from '../../../shared/task/expressions/json-test.ts'
import { compileSelector } from '../../content/selectors.ts'
import { jsonIfValid } from '../../../shared/if-valid.ts'
import { rpcErrorIn } from '../transport/streams/reported-errors.ts'
import { failingRpcErrors, type RpcError } from '../../../shared/task/expressions/json-rpc.ts'
import type { ModelAnswer } from '../../../shared/results/model-answer.ts'
import { eventsIn, JsonReader, textOfValue } from '../json/json-reader.ts'
import { compilePattern } from '../transport/common/pattern.ts'
import { SEARCHED_BODY_BYTES } from '../transport/common/response-collector.ts'
import { statusText, headerValues } from '../transport/common/response-head.ts'
import type { GrpcOutcome } from '../transport/common/response-reader.ts'
import { needsWholeBody, WHOLE_BODY_BYTES, withBodyLimit, type Unread } from './unread-body.ts'
import { mapCheck } from '../../../shared/task/expressions/map-texts.ts'
import { compileWithValues } from '../request/expression-values.ts'
import type { ValueSources } from '../request/variables.ts'
import { untypedFits, compares, textFits, valueFits } from './comparisons.ts'
import { jsonItems } from '../json/json-items.ts'

/** Why a response counts as failed. `status` is 0 unless the status itself was wrong, see ErrorTally. */
export interface CheckFailure {
  status: number
  message: Text
  /** No check of the task has failed, only the default one of the status or of JSON-RPC. */
  isUntested?: true
}

/** Limit of the body in an error sample. */
export const SAMPLE_BODY_BYTES = 4096
/**
 * The compiled checks of a task. Which statuses fail is computed in advance, so that a typical task costs one look-up
 * per response.
 */
export class Checks {
  readonly count: number
  readonly needsContent: boolean
  /** A check examines the body. */
  readonly readsBody: boolean
  /** Limit of a collected body: as much as the checks and an error sample need. */
  readonly maxBodyBytes: number
  readonly #json: JsonReader
  readonly #rpcErrors: readonly RpcError[] | null
  readonly #checks: readonly Check[]
  /** At the indexes of the checks that have variables. */
  readonly #variants: (((n: number) => Variant | null) | null)[]
  readonly #predicates: Predicate[]
  readonly #failures: ((exchange: Exchange) => CheckFailure)[]
  /** Index of the default check; −1: none. */
  readonly #default: number
  readonly #ofStatus: Predicate[]
  /** By status, once it has occurred: 1 if a check on it fails, otherwise −1. */
  readonly #refused = new Int8Array(1000)

  /**
   * @param json may be shared with other code that reads the same bodies, if that code runs after {@link judge}.
   * @param sources of variables. Without them, all texts are taken as they are.
   * @param isRpc the request may be a call of JSON-RPC, so an error in its response fails it.
   */
  constructor(checks: readonly Check[], json = new JsonReader(), sources?: ValueSources, isRpc = false) {
    this.#json = json
    this.#rpcErrors = isRpc ? failingRpcErrors(checks) : null
    this.count = checks.length
    this.readsBody = isRpc || checks.some(examinesBody)
    this.needsContent =
      this.readsBody ||
      checks.some(({ subject }) => subject === 'header' || subject === 'size') ||
      checks.some((check) => check.subject === 'status' && 'value' in check && typeof check.value === 'string')
    this.maxBodyBytes = Math.max(bodyBytesFor(checks), isRpc ? SEARCHED_BODY_BYTES : 0)
    this.#checks = checks
    this.#variants = checks.map((check) => (sources ? compileWithValues(check, mapCheck, sources, variantOf) : null))
    this.#predicates = checks.map((check, i) => {
      const variant = this.#variants[i]
      return onlyIfRead(
        check,
        variant ? (exchange) => variant(exchange.n ?? 1)?.holds(exchange) === true : predicateOf(check, json),
      )
    })
    this.#failures = checks.map(failureOf)
    this.#default = checks.findIndex(isDefaultCheck)
    this.#ofStatus = this.#predicates.filter((_, i) => checks[i]!.subject === 'status' && this.#variants[i] === null)
  }

  /** The checks with the values of iteration `n`; null for one that these make unusable. */
  filled(n: number): (Check | null)[] {
    return this.#variants.map((variant, i) => (variant === null ? this.#checks[i]! : (variant(n)?.check ?? null)))
  }

  /** Whether this status fails a check; known before the response is complete. */
  refusesStatus(status: number): boolean {
    if (this.#refused[status] === 0) this.#refused[status] = refuses(this.#ofStatus, status) ? 1 : -1
    return this.#refused[status] === 1
  }

  /** The error that the response to a call of JSON-RPC reports despite a good status; null if there is none. */
  rpcErrorOf({ status, body }: Exchange): Text | null {
    const kinds = this.#rpcErrors
    if (kinds === null || body === null || status >= 300 || this.refusesStatus(status)) return null
    // Most responses need not be parsed.
    if (!body.includes('rror"') || !body.includes('"jsonrpc"')) return null
    // A server of MCP may answer any call with events.
    const messages = [body, ...eventsIn(body)].flatMap((text) => jsonIfValid(text.toString('utf8')) ?? [])
    return rpcErrorIn(messages, kinds)
  }

  /**
   * Counts the result of each check. Returns why the exchange failed, or null. If several checks fail, a wrong status
   * takes precedence, then an error of JSON-RPC or a wrong gRPC status, then the first failed check.
   */
  judge(exchange: Exchange, passed: Float64Array, failed: Float64Array): CheckFailure | null {
    let first = -1
    this.#json.turn()
    for (let i = 0; i < this.count; i++) {
      if (this.#predicates[i]!(exchange)) {
        passed[i]!++
      } else {
        failed[i]!++
        if (first === -1) first = i
      }
    }
    const reported = this.#rpcErrors === null ? null : this.rpcErrorOf(exchange)
    if (reported !== null) return { status: 0, message: reported, ...(first === -1 && { isUntested: true }) }
    if (first === -1) return null
    // The default check is the last one.
    if (first === this.#default) return { ...this.#failures[first]!(exchange), isUntested: true }
    if (this.refusesStatus(exchange.status)) return { status: exchange.status, message: statusText(exchange.status) }
    const ofCall = this.#checks.findIndex(
      ({ subject }, i) => subject === 'grpc-status' && !this.#predicates[i]!(exchange),
    )
    return this.#failures[ofCall === -1 ? first : ofCall]!(exchange)
  }
}

/** For a check without variables that is judged by itself. The function returns null if a response passes it. */
export function judgeOf(check: Check): (exchange: Exchange) => CheckFailure | null {
  const [{ holds }, failure] = [variantOf(check), failureOf(check)]
  return (exchange) => (holds(exchange) ? null : failure(exchange))
}

/** A check whose variables are filled in. */
interface Variant {
  check: Check
  holds: Predicate
}

function variantOf(check: Check): Variant {
  const json = new JsonReader()
  return { check, holds: json.releasing(predicateOf(check, json)) }
}

function refuses(ofStatus: readonly Predicate[], status: number): boolean {
  const exchange: Exchange = { status, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }
  return ofStatus.some((holds) => !holds(exchange))
}

function failureOf(check: Check): (exchange: Exchange) => CheckFailure {
  if (check.subject === 'status') return ({ status }) => ({ status, message: statusText(status) })
  if (check.subject === 'grpc-status')
    return ({ grpc }) => ({ status: 0, message: grpc == null ? formatCheck(check) : `grpc ${grpc.text}` })
  const failure = { status: 0, message: formatCheck(check) }
  if (check.subject === 'stream') {
    const unknown = { status: 0, message: msg('check.notMeasured', { check: failure.message }) }
    return (exchange) => (answerFigureOf(exchange, check.figure) === null ? unknown : failure)
  }
  if (!examinesBody(check)) return () => failure
  return (exchange) =>
    exchange.unread == null ? failure : { status: 0, message: withBodyLimit(failure.message, exchange) }
}

/** Makes a check fail if its result depends on a part of the body that was not read. */
function onlyIfRead(check: Check, holds: Predicate): Predicate {
  if (needsWholeBody(check)) return (exchange) => exchange.unread == null && holds(exchange)
  return check.subject === 'body' ? (exchange) => exchange.unread !== 'encoded' && holds(exchange) : holds
}

function bodyBytesFor(checks: readonly Check[]): number {
  if (checks.some((check) => check.subject === 'body' && needsWholeBody(check))) return WHOLE_BODY_BYTES
  return checks.some((check) => examinesBody(check) || check.subject === 'size')
    ? SEARCHED_BODY_BYTES
    : SAMPLE_BODY_BYTES
}

/** What the checks of a task can examine. Head and body are null unless a check needs them. */
export interface Exchange {
  /** Number of the iteration, for variables; default: 1. */
  n?: number
  status: number
  /** Raw head, and collected body after decompression. */
  head: Buffer | null
  body: Buffer | null
  /** Collected size of a body with a Content-Encoding, before decoding, bytes. */
  encodedBytes?: number | null
  /** The bytes of `body` before it was converted to UTF-8, if it was. */
  unconverted?: Buffer | null
  /** The body may end anywhere, because a stream is read only as far as it is needed. */
  isStream?: boolean
  /** Set by `ContentDecoder` if `body` is not the whole content. */
  unread?: Unread | null
  bytesReceived: number
  /** From the due time to the last byte. */
  responseTimeMs: number
  /** Result of a gRPC call; undefined or null for every other protocol. */
  grpc?: GrpcOutcome | null
  /** Only if a language model has streamed the response. */
  answer?: ModelAnswer | null
}

export type Predicate = (exchange: Exchange) => boolean

/**
 * Compiles a check.
 * @param json reads the bodies; the caller announces each new body with `turn()`.
 */
function predicateOf(check: Check, json: JsonReader): Predicate {
  switch (check.subject) {
    case 'status':
      if (check.operator === 'in') return ({ status }) => within(check.ranges, status)
      return ({ status }) => compares(status, check.operator, Number(check.value))
    case 'body':
      return bodyPredicate(check.operator, check.text)
    case 'json':
      return jsonPredicate(check, json)
    case 'markup':
      return markupPredicate(check)
    case 'header':
      return headerPredicate(check)
    case 'size':
      return (exchange) => compares(sizeOf(exchange), check.operator, check.bytes)
    case 'duration':
      return ({ responseTimeMs }) => compares(responseTimeMs, check.operator, check.ms)
    case 'stream':
      return (exchange) => {
        const value = answerFigureOf(exchange, check.figure)
        return value !== null && compares(value, check.operator, check.limit)
      }
    case 'grpc-status':
      return ({ grpc }) => (grpc != null && check.codes.includes(grpc.code)) === (check.operator !== '!=')
  }
}

/** Counted tokens without a mean time between them, such as a single one, are judged by their longest wait. */
export function answerFigureOf({ answer }: Exchange, figure: AnswerFigure): number | null {
  return answer?.[figure] ?? (figure === 'tokenGap' && answer?.tokens != null ? answer.textGap : null)
}

function bodyPredicate(operator: TextComparison, text: string): Predicate {
  const wanted = Buffer.from(text, 'utf8')
  const empty = Buffer.alloc(0)
  switch (operator) {
    case '==':
      return ({ body }) => (body ?? empty).equals(wanted)
    case '!=':
      return ({ body }) => !(body ?? empty).equals(wanted)
    case 'contains':
      return ({ body }) => (body ?? empty).includes(wanted)
    case 'not contains':
      return ({ body }) => !(body ?? empty).includes(wanted)
    case 'matches':
    case 'not matches': {
      const pattern = compilePattern(text, 'checks')
      return ({ body }) => pattern.test((body ?? empty).toString('utf8')) === (operator === 'matches')
    }
  }
}

function headerPredicate(check: Extract<Check, { subject: 'header' }>): Predicate {
  const fits = 'text' in check ? textFits(check.operator, check.text) : () => true
  const wanted = !isNegative(check.operator)
  return ({ head }) => (head === null ? [] : headerValues(head.toString('latin1'), check.name)).some(fits) === wanted
}

/** One of the values at the path has to match; for negative comparisons none may. */
function jsonPredicate(check: Extract<Check, { subject: 'json' }>, json: JsonReader): Predicate {
  const place = json.add(check.path)
  const wanted = !isNegative(check.operator)
  if ('part' in check && check.isUntyped) {
    const fits = untypedFits('==', String(check.part))
    return ({ body }) =>
      json
        .values(body, place)
        ?.some(
          (value, index) =>
            includes(value, check.part) ||
            (Array.isArray(value) && jsonItems(json.textOf(body!, place, value, index) ?? '')?.some(fits)),
        ) === wanted
  }
  if (isJsonTest(check)) {
    const passes = testFits(check)
    return ({ body }) => json.values(body, place)?.some(passes) === wanted
  }
  if (!('text' in check) && !('value' in check)) return ({ body }) => isPresent(json.count(body, place), wanted)
  if ('isUntyped' in check) {
    const fits = valueFits(check)
    const isEquality = check.operator === '==' || check.operator === '!='
    return ({ body }) =>
      json
        .values(body, place)
        ?.some((value, index) =>
          isEquality && typeof value === 'string'
            ? value === check.value
            : fits(json.textOf(body!, place, value, index) ?? ''),
        ) === wanted
  }
  if ('digits' in check) {
    const fits = valueFits(check)
    return ({ body, grpc }) =>
      json.values(body, place)?.some((value, index) => {
        const isNumber = typeof (grpc == null ? value : asNumber(value)) === 'number'
        return isNumber && fits(json.textOf(body!, place, value, index) ?? '')
      }) === wanted
  }
  if ('text' in check && check.operator.endsWith('matches')) {
    const fits = textFits(check.operator, check.text)
    return ({ body }) =>
      json.values(body, place)?.some((value, index) => {
        const text = Number.isInteger(value)
          ? wholeText(value as number, json.writtenTextOf(body!, place, value, index))
          : textOfValue(value)
        return text !== null && fits(text)
      }) === wanted
  }
  const fits = jsonFits(check)
  // In gRPC's JSON mapping, 64-bit integers are strings.
  const fitsInGrpc =
    'value' in check && typeof check.value === 'number' ? (value: unknown) => fits(asNumber(value)) : fits
  return ({ body, grpc }) => json.values(body, place)?.some(grpc == null ? fits : fitsInGrpc) === wanted
}

/** A pattern sees all digits of a whole number, and can tell `5.0` from `5`. */
function wholeText(value: number, written: string | null): string | null {
  return written !== null && /[.e]/i.test(written) && Math.abs(value) < 1e21 ? `${value}.0` : written
}

/** Like {@link jsonPredicate}. A body that cannot be parsed fails negative comparisons too. */
function markupPredicate(check: Extract<Check, { subject: 'markup' }>): Predicate {
  const select = compileSelector(check.selector, 'checks')
  const wanted = !isNegative(check.operator)
  if (check.operator.endsWith('exists')) return (exchange) => select(exchange)?.exists === wanted
  const fits = valueFits(check)
  return (exchange) => select(exchange)?.values.some(fits) === wanted
}

function testFits(test: JsonTest): (value: unknown) => boolean {
  if ('kind' in test) return (value) => isOfKind(value, test.kind)
  if ('part' in test) return (value) => includes(value, test.part)
  return (value) => {
    const length = jsonLength(value)
    return length !== null && compares(length, test.comparison, test.length)
  }
}

function asNumber(value: unknown): unknown {
  return typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
}

/** @param count null if the body is not JSON. Both `exists` and `not exists` then fail. */
function isPresent(count: number | null, wanted: boolean): boolean {
  return count !== null && count > 0 === wanted
}

function jsonFits(check: Exclude<ValueComparison, { operator: 'exists' | 'not exists' }>): (value: unknown) => boolean {
  if ('text' in check) {
    const fits = textFits(check.operator, check.text)
    return (value) => {
      const text = textOfValue(value)
      return text !== null && fits(text)
    }
  }
  const { operator, value: bound } = check
  if (operator === '==' || operator === '!=') return (value) => value === bound
  return (value) => typeof value === 'number' && compares(value, operator, Number(bound))
}

function isNegative(operator: string): boolean {
  return operator === '!=' || operator === 'is not' || operator.startsWith('not ')
}

/**
 * Size of the gRPC messages, or of the body as received. If the body was too long to be collected whole, everything
 * received except the head.
 */
export function sizeOf({ head, body, encodedBytes, bytesReceived, grpc }: Exchange): number {
  if (grpc != null) return grpc.bytes
  const collected = encodedBytes ?? body?.length ?? Infinity
  return collected < SEARCHED_BODY_BYTES ? collected : bytesReceived - (head?.length ?? 0)
}

function within(ranges: readonly StatusRange[], status: number): boolean {
  return ranges.some(([from, to]) => status >= from && status <= to)
}
