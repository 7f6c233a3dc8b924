import { parseDuration } from '../../duration.ts'
import { AppError, explanationOf } from '../../errors.ts'
import { count, type RatePeriod } from '../../format.ts'
import { msg } from '../../messages/en/capacity.ts'
import type { Text } from '../../messages/message.ts'
import { parseDecimal } from '../../quantity.ts'
import { MAX_USERS, parseRate } from './parts/load-schema.ts'

/**
 * Reads where a capacity search starts or ends: a number of users, or a rate. Throws AppError `bad-input`.
 * @param unit `users`, or the period of a rate that names none.
 * @param place the flag or field.
 */
export function readLevel(text: string, unit: 'users' | RatePeriod, place: string): number {
  if (unit !== 'users') {
    const read = parseRate(unit === 's' || parseDecimal(text) === null ? text : `${text}/${unit}`)
    if (read.ok) return read.rate
    throw wrongValue(place, explanationOf(read.problem))
  }
  const users = parseDecimal(text.replace(/\s*users?$/, '')) ?? 0
  if (Number.isInteger(users) && users >= 1 && users <= MAX_USERS) return users
  throw wrongValue(place, msg('capacity.wrongUsers', { text, most: count(MAX_USERS) }))
}

/** Reads for how long a search measures a level, ms. Throws AppError `bad-input`. @param place the flag or field. */
export function readHold(text: string, place: string): number {
  const ms = parseDuration(text) ?? 0
  if (ms < 1000 || ms > 3_600_000) throw wrongValue(place, msg('capacity.wrongTime', { text }))
  return ms
}

export function wrongValue(place: string, problem: Text): AppError {
  return new AppError('bad-input', msg('text.placed', { place, problem }))
}
