import { parseDuration } from '../../duration.ts'
import { AppError, explanationOf } from '../../errors.ts'
import { count, type RatePeriod } from '../../format.ts'
import { msg } from '../../messages/en/capacity.ts'
import type { Text } from '../../messages/message.ts'
import { parseDecimal } from '../../quantity.ts'
import { periodIn } from '../load/rate-text.ts'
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

export const MAX_LEVELS = 50

/**
 * Reads the loads of a sweep: `1,2,4,8`, or `600,1200/h`. The period of the last rate applies to those that name none.
 * Throws AppError `bad-input`.
 */
export function readLevels(
  text: string,
  unit: 'users' | RatePeriod,
  place: string,
): { levels: number[]; shownPer?: RatePeriod } {
  const written = text.split(/[,，]/).map((one) => one.trim())
  if (written.length > MAX_LEVELS) throw wrongValue(place, msg('sweep.tooMany', { most: MAX_LEVELS }))
  // The thousands of 1,000.
  if (written.some((one) => /^0\d/.test(one))) throw wrongValue(place, msg('sweep.order'))
  const period = unit === 'users' ? unit : (periodIn(text) ?? unit)
  return {
    levels: written.map((one) => readLevel(one, period, place)),
    ...(period !== 'users' && { shownPer: period }),
  }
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
