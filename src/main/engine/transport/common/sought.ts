import type { Expectation } from '../../../../shared/task/expressions/expect.ts'
import { compilePattern, type Pattern } from './pattern.ts'
import { SEARCHED_BODY_BYTES } from './response-collector.ts'

/** The bytes or the regular expression that `expect` searches for. Null matches nothing. */
export type Sought = Buffer | Pattern | null

export interface Expected {
  expect: Expectation
  /** Set if `expect` has variables. Returns what it searches for in iteration `n`. */
  soughtFor?: (n: number) => Sought
}

/** Throws like {@link compilePattern}. */
export function soughtOf(expect: Expectation): Sought {
  if (!('text' in expect) || expect.text === '') return null
  return expect.answer === 'matches' ? compilePattern(expect.text, 'request.expect') : Buffer.from(expect.text)
}

/** Returns what to search for in each iteration. */
export function soughtIn(message: Expected): (n: number) => Sought {
  if (message.soughtFor !== undefined) return message.soughtFor
  const sought = soughtOf(message.expect)
  return () => sought
}

export function isFound(sought: Sought, message: Buffer): boolean {
  if (Buffer.isBuffer(sought)) return message.includes(sought)
  return sought?.test(message.toString(), message.length >= SEARCHED_BODY_BYTES) === true
}
