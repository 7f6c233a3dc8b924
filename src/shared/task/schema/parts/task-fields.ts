import { msg } from '../../../messages/en/task.ts'
import { english, messageOfField, type Text } from '../../../messages/message.ts'
import type { Problem } from '../../../errors.ts'
import { z } from 'zod'
import { formatDuration, parseDuration } from '../../../duration.ts'
import { parseDecimal } from '../../../quantity.ts'
import { show } from '../../../suggest.ts'
import { MIN_RATE, perSecondOf, writtenRate } from '../../load/rate-text.ts'

// By default zod compiles schemas with `new Function`. That pays off only after thousands of inputs, slows down every
// start, and is forbidden on some hosts.
z.config({ jitless: true })

/**
 * Readers for the fields of a task. Each converts what people write to the canonical value, or refuses it with advice.
 */

/** Reports what is wrong with a field and how to correct it. `path` is relative to the field. */
export type Refuse = (message: Text, hint: Text, path?: (string | number)[]) => undefined

/** Refuses a field with the problem that the parser of its text found. */
export function refuseAs(refuse: Refuse, problem: Problem, path?: (string | number)[]): undefined {
  return refuse(messageOfField(problem, 'message'), messageOfField(problem, 'hint') ?? '', path)
}

export const MAX_RATE = 10_000_000
const MAX_DURATION_MS = 7 * 24 * 3_600_000

/**
 * Defines a field with a reader function. The reader returns the value, or calls `refuse` at least once and returns
 * undefined. `meta` describes the field in the OpenAPI document.
 */
export function field<T>(read: (value: unknown, refuse: Refuse) => T | undefined, meta: z.GlobalMeta) {
  return z
    .unknown()
    .meta(meta)
    .transform((value, context): T => {
      const result = read(value, (message, hint, path = []) => {
        context.issues.push({
          code: 'custom',
          message: english(message),
          params: { message, hint },
          path,
          input: value,
        })
        return undefined
      })
      return result ?? (undefined as T)
    })
}

/** Converts `500`, `500/s`, `30000/m`, `12k` or `1,200` to iterations per second, between `min` and ten million. */
export function readRate(value: unknown, refuse: Refuse, min = MIN_RATE): number | undefined {
  const rate = typeof value === 'string' ? signed(value, perSecondOf) : value
  if (typeof rate !== 'number' || Number.isNaN(rate))
    return refuse(msg('load.rateInvalid', { value: show(value) }), msg('load.rateExample'))
  if (rate < min)
    return refuse(
      msg('load.rateTooLow', { least: min === 0 ? 0 : writtenRate(min, 'h') }),
      min === 0 ? msg('hint.zeroOrMore') : msg('load.rateLowExample'),
    )
  if (rate > MAX_RATE) return refuse(msg('load.rateTooHigh'), msg('load.checkUnit'))
  return rate
}

/** Reads a whole number from `min` to `max`; also accepts `1,000` and `2k`. */
export function readCount(min: number, max: number) {
  return (value: unknown, refuse: Refuse): number | undefined => {
    const count = typeof value === 'string' ? signed(value) : value
    // Built only when needed: the first `toLocaleString` loads the locale data, which takes 16 ms at every start.
    const range = (): Text => msg('number.range', { least: min, most: max.toLocaleString('en') })
    if (typeof count !== 'number' || Number.isNaN(count))
      return refuse(msg('number.invalid', { value: show(value) }), range())
    if (count < min) return refuse(msg('number.tooLow', { least: min }), range())
    if (count > max) return refuse(msg('number.tooHigh', { most: max.toLocaleString('en') }), range())
    return Number.isInteger(count)
      ? count
      : refuse(msg('number.notInteger', { value: count }), msg('hint.didYouMeanValue', { value: Math.round(count) }))
  }
}

/** Reads any duration that `duration.ts` accepts, within the limits (ms), and returns its canonical text. */
export function readDuration(minMs: number, maxMs = MAX_DURATION_MS) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    const ms = typeof value === 'string' || typeof value === 'number' ? parseDuration(value) : null
    if (ms === null) return refuse(msg('duration.invalid', { value: show(value) }), durationHint(value))
    if (ms < minMs) return refuse(msg('number.tooLow', { least: formatDuration(minMs) }), msg('duration.shortExample'))
    return ms > maxMs
      ? refuse(msg('number.tooHigh', { most: formatDuration(maxMs) }), msg('duration.shorten'))
      : formatDuration(ms)
  }
}

/** Reads one line of text, trimmed, without control characters and of limited length. */
export function readLine(what: Text, maxCharacters: number) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    const text = typeof value === 'number' || typeof value === 'boolean' ? String(value) : value
    if (typeof text !== 'string')
      return refuse(msg('field.notText', { name: what, value: show(value) }), msg('hint.quote'))
    if (/[\u0000-\u001f\u007f]/.test(text) || !text.isWellFormed())
      return refuse(msg('field.controlCharacters', { name: what }), msg('hint.oneLine'))
    if (text.trim() === '') return refuse(msg('field.empty', { name: what }), msg('hint.writeOrOmit'))
    return text.length > maxCharacters
      ? refuse(msg('field.tooLong', { name: what, most: maxCharacters }), msg('hint.shorten'))
      : text.trim()
  }
}

/** Parses a number with an optional minus sign; NaN if it is not a number. */
function signed(text: string, parse = parseDecimal): number {
  const negative = /^\s*-/.test(text)
  const number = parse(negative ? text.trim().slice(1) : text) ?? NaN
  return negative ? -number : number
}

function durationHint(value: unknown): Text {
  const written = /^\s*(\d{1,6})\s*(?:min|mins|minutes?)\s*$/i.exec(typeof value === 'string' ? value : '')?.[1]
  return written === undefined
    ? msg('duration.example')
    : msg('duration.minutes', { minutes: Number(written), seconds: Number(written) * 60 })
}

/**
 * JSON Schema of the fields of a task, for completion in editors and for the OpenAPI document. Values are validated by
 * the readers in `task-fields.ts`, not by this schema.
 */

const DECIMAL = String.raw`(\d{1,3}(,\d{3})+(\.\d+)?|\d+(\.\d+)?|\.\d+)[kKM]?`
const RATE = String.raw`^\s*${DECIMAL}\s*(([rR][eE][qQ]([uU][eE][sS][tT][sS])?)?\s?/\s?([sS]([eE][cC])?|[mM]([iI][nN])?|[hH])|[rR][pP][sS])?\s*$`
const DURATION = String.raw`^\s*(\d+(\.\d+)?|(?=\d)(\d+(\.\d+)?h)?(\d+(\.\d+)?m)?(\d+(\.\d+)?s)?(\d+(\.\d+)?ms)?)\s*$`

/**
 * A rate such as `500`, `500/s` or `12k`.
 * @param min lowest rate, in iterations per second.
 */
export function rateMeta(description: string, min: number) {
  return {
    type: ['number', 'string'],
    minimum: min,
    maximum: 10_000_000,
    pattern: RATE,
    description,
    examples: [500, '500/s', '12k', '600/h'],
  }
}

/** A duration such as `30s` or `1m30s`; a bare number means seconds. */
export function durationMeta(description: string, examples: string[]) {
  return {
    type: ['string', 'number'],
    minimum: 0,
    pattern: DURATION,
    description: `${description} A number without a unit is in seconds.`,
    examples,
  }
}

export function countMeta(description: string, max: number, examples: number[]) {
  return {
    type: ['integer', 'string'],
    minimum: 1,
    maximum: max,
    pattern: String.raw`^\s*${DECIMAL}\s*$`,
    description,
    examples,
  }
}

/** An object of names and values, as under `vars`. */
export function valuesMeta(description: string, example: Record<string, string>) {
  return {
    type: 'object',
    propertyNames: { pattern: String.raw`^[A-Za-z_][\w-]{0,63}$` },
    additionalProperties: { type: ['string', 'number', 'boolean'] },
    description,
    examples: [example],
  }
}
