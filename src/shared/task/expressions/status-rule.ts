import type { Check } from './check.ts'

/**
 * An error status fails its request, unless a check or a test accepts it by naming it: alone, in a list, or in a range
 * such as `4xx` or `< 500`. One that only rules out other statuses, such as `!= 429` or `>= 200`, names nothing.
 */

export type Bound = '<' | '<=' | '>' | '>='

export function isBound(operator: string): operator is Bound {
  return /^[<>]=?$/.test(operator)
}

/** Whether a check accepts only statuses that it names. It then takes the place of the default check of its subject. */
export function namesStatuses(check: Check): boolean {
  if (check.subject === 'grpc-status') return check.operator !== '!=' || check.codes[0] === 0
  if (check.subject !== 'status' || check.operator === '!=') return false
  if (check.operator === 'in' || check.operator === '==') return true
  const isUpper = check.operator.startsWith('<')
  if (typeof check.value === 'string') return isUpper
  return namesRange(isUpper ? 'below' : 'from', firstAbove(check.operator, check.value))
}

/** A bound divides the statuses in two. Returns the first of the upper part. */
export function firstAbove(operator: Bound, limit: number): number {
  return operator === '<' || operator === '>=' ? limit : limit + 1
}

/** Whether the statuses on one side of {@link firstAbove} are a range that names them. */
export function namesRange(side: 'below' | 'from', first: number): boolean {
  return side === 'below' ? first <= 600 : first >= 400
}
