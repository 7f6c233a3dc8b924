import { PERIOD_SECONDS, type RatePeriod } from '../../format.ts'
import { exact, parseDecimal } from '../../quantity.ts'

/** Rates as people write them: `500`, `12k/s`, `600/h`. */

/** One per hour. */
export const MIN_RATE = 1 / PERIOD_SECONDS.h
/** A lower rate per second is hard to read. */
export const SLOW_RATE = 0.1

const UNIT = /\s*(?:(?:req(?:uests)?)?\s?\/\s?(s|sec|m|min|h)|rps)$/i

/** The period that a written rate names, if any. */
export function periodIn(written: unknown): RatePeriod | undefined {
  const unit = typeof written === 'string' ? UNIT.exec(written.trimEnd()) : null
  return unit === null ? undefined : ((unit[1]?.[0]?.toLowerCase() ?? 's') as RatePeriod)
}

/**
 * Converts a rate to a number per second; null if it is not valid. It is not rounded, or `1/h` would be 1.0008 per hour.
 * @param period applies to a number without a unit.
 */
export function perSecondOf(text: string, period: RatePeriod = 's'): number | null {
  const amount = parseDecimal(text.trimEnd().replace(UNIT, ''))
  return amount === null ? null : amount / PERIOD_SECONDS[periodIn(text) ?? period]
}

/** For files, flags and fields: `600/h`, or a plain number per second. */
export function writtenRate(perSecond: number, period: RatePeriod = 's'): string | number {
  return period === 's' ? perSecond : `${exact(perSecond * PERIOD_SECONDS[period])}/${period}`
}
