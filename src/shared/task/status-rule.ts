/**
 * An error status fails its request, unless a check or a test accepts it by naming it: alone, in a list, or in a range
 * such as `4xx` or `< 500`. One that only rules out other statuses, such as `!= 429` or `>= 200`, names nothing.
 */

export type Bound = '<' | '<=' | '>' | '>='

/** The parts of a parsed check that the rule reads. A text as `value` is a variable. */
interface StatusCheck {
  subject: string
  operator: string
  value?: unknown
  codes?: readonly number[]
}

export function isBound(operator: string): operator is Bound {
  return /^[<>]=?$/.test(operator)
}

/** Whether a check accepts only statuses that it names. It then takes the place of the default check of its subject. */
export function namesStatuses({ subject, operator, value, codes }: StatusCheck): boolean {
  if (subject === 'grpc-status') return operator !== '!=' || codes![0] === 0
  if (subject !== 'status') return false
  if (!isBound(operator)) return operator !== '!='
  const isUpper = operator.startsWith('<')
  return typeof value === 'number' ? namesRange(isUpper ? 'below' : 'from', firstAbove(operator, value)) : isUpper
}

/** A bound divides the statuses in two. Returns the first of the upper part. */
export function firstAbove(operator: Bound, limit: number): number {
  return operator === '<' || operator === '>=' ? limit : limit + 1
}

/** Whether the statuses on one side of {@link firstAbove} are a range that names them. */
export function namesRange(side: 'below' | 'from', first: number): boolean {
  return side === 'below' ? first <= 600 : first >= 400
}
