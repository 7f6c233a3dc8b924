import type { Comparison, TextComparison, ValueComparison } from '../../../shared/task/expressions/check.ts'
import { compilePattern } from '../transport/common/pattern.ts'

const NUMBER = /^-?(?:0|[1-9]\d{0,399})(?:\.\d+)?$/

/** Like {@link valueFits}, for a bound from variables. It equals the same text, and the same number in other digits. */
export function untypedFits(operator: Comparison, bound: string): (value: string) => boolean {
  const digits = /^-?\d{16,400}$/.test(bound) && { digits: bound }
  const fitsNumber = valueFits({ operator, value: bound.trim() === '' ? NaN : Number(bound), ...digits })
  if (operator !== '==' && operator !== '!=') return fitsNumber
  return (value) => value === bound || (NUMBER.test(bound) && NUMBER.test(value) && fitsNumber(value))
}

/**
 * Compiles the positive form of a comparison with an extracted value, which is always text. Numbers are compared as
 * numbers: "5.0" equals 5.
 */
export function valueFits(comparison: ValueComparison): (value: string) => boolean {
  if ('text' in comparison) return textFits(comparison.operator, comparison.text)
  if (!('value' in comparison)) return () => true
  const { operator, value: bound, digits } = comparison
  if (comparison.isUntyped || (typeof bound === 'string' && /[<>]/.test(operator)))
    return untypedFits(operator, String(bound))
  if (typeof bound !== 'number') return (value) => value === String(bound)
  const positive = operator === '!=' ? '==' : operator
  return (value) =>
    digits !== undefined && /^-?\d{1,400}$/.test(value)
      ? compares(Number(BigInt(value) - BigInt(digits)), positive, 0)
      : value.trim() !== '' && compares(Number(value), positive, bound)
}

/** Compiles the positive form of a comparison; the caller inverts it for `!=` and `not …`. */
export function textFits(operator: TextComparison, text: string): (value: string) => boolean {
  switch (operator) {
    case '==':
    case '!=':
      return (value) => value === text
    case 'contains':
    case 'not contains':
      return (value) => value.includes(text)
    case 'matches':
    case 'not matches': {
      const pattern = compilePattern(text, 'checks')
      return (value) => pattern.test(value)
    }
  }
}

export function compares(value: number, operator: Comparison, bound: number): boolean {
  switch (operator) {
    case '==':
      return value === bound
    case '!=':
      return value !== bound
    case '<':
      return value < bound
    case '<=':
      return value <= bound
    case '>':
      return value > bound
    case '>=':
      return value >= bound
  }
}
