import { raise, unsupported } from './errors.ts'

/** In the order of BigDecimal's constants `ROUND_…`. */
export const ROUNDINGS = ['UP', 'DOWN', 'CEILING', 'FLOOR', 'HALF_UP', 'HALF_DOWN', 'HALF_EVEN', 'UNNECESSARY'] as const
export type Rounding = (typeof ROUNDINGS)[number]

const MAX_DIGITS = 10_000

const magnitude = (n: bigint): bigint => (n < 0n ? -n : n)
const tenTo = (n: number): bigint => (n > MAX_DIGITS ? unsupported(`a number with ${n} digits`) : 10n ** BigInt(n))

function quotient(a: bigint, b: bigint, rounding: Rounding): bigint {
  const whole = a / b
  if (whole * b === a) return whole
  if (rounding === 'UNNECESSARY') raise('ArithmeticException', 'Rounding necessary')
  const negative = a < 0n !== b < 0n
  const overHalf = 2n * magnitude(a % b) - magnitude(b)
  const away = {
    UP: true,
    DOWN: false,
    CEILING: !negative,
    FLOOR: negative,
    HALF_UP: overHalf >= 0n,
    HALF_DOWN: overHalf > 0n,
    HALF_EVEN: overHalf > 0n || (overHalf === 0n && whole % 2n !== 0n),
  }[rounding]
  return away ? whole + (negative ? -1n : 1n) : whole
}

/** Java's BigDecimal: `digits` × 10^-`scale`. Groovy uses it for `1.5` and for the result of `/`. */
export class Decimal {
  readonly digits: bigint
  readonly scale: number

  constructor(digits: bigint, scale = 0) {
    this.digits = digits
    this.scale = scale
  }

  static parse(text: string): Decimal {
    const [, whole, fraction = '', exponent = '0'] =
      /^([+-]?(?=\.?\d)\d*)(?:\.(\d*))?(?:e([+-]?\d{1,9}))?$/i.exec(text) ?? raise('NumberFormatException')
    return new Decimal(BigInt(whole! + fraction), fraction.length - Number(exponent))
  }

  /** All digits of a binary fraction: 0.1 has 55. */
  static exactly(value: number): Decimal {
    if (!Number.isFinite(value)) raise('NumberFormatException', 'Infinite or NaN')
    let scale = 0
    for (; !Number.isInteger(value); scale++) value *= 2
    return new Decimal(BigInt(value) * 5n ** BigInt(scale), scale)
  }

  get precision(): number {
    return String(magnitude(this.digits)).length
  }

  get sign(): number {
    return Math.sign(Number(this.digits))
  }

  negated(): Decimal {
    return new Decimal(-this.digits, this.scale)
  }

  plus(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale)
    return new Decimal(this.withScale(scale).digits + other.withScale(scale).digits, scale)
  }

  minus(other: Decimal): Decimal {
    return this.plus(other.negated())
  }

  times(other: Decimal): Decimal {
    return new Decimal(this.digits * other.digits, this.scale + other.scale)
  }

  over(other: Decimal, scale: number, rounding: Rounding): Decimal {
    if (other.sign === 0) raise('ArithmeticException', this.sign === 0 ? 'Division undefined' : 'Division by zero')
    const shift = scale - this.scale + other.scale
    const divisor = other.digits * tenTo(Math.max(-shift, 0))
    return new Decimal(quotient(this.digits * tenTo(Math.max(shift, 0)), divisor, rounding), scale)
  }

  /** Undefined if the digits of the quotient never end. */
  exactlyOver(other: Decimal): Decimal | undefined {
    const preferred = this.scale - other.scale
    const result = this.over(other, preferred + 4 * other.precision, 'DOWN')
    return result.times(other).minus(this).sign === 0 ? result.stripped(preferred) : undefined
  }

  withScale(scale: number, rounding: Rounding = 'UNNECESSARY'): Decimal {
    return scale === this.scale ? this : this.over(new Decimal(1n), scale, rounding)
  }

  stripped(minScale: number = this.sign === 0 ? 0 : -Infinity): Decimal {
    let { digits, scale }: { digits: bigint; scale: number } = this
    for (; scale > minScale && digits % 10n === 0n; scale--) digits /= 10n
    return new Decimal(digits, scale)
  }

  plain(): string {
    if (this.scale <= 0) return String(this.withScale(0).digits)
    const text = String(magnitude(this.digits)).padStart(this.scale + 1, '0')
    return `${this.sign < 0 ? '-' : ''}${text.slice(0, -this.scale)}.${text.slice(-this.scale)}`
  }

  toString(): string {
    const exponent = this.precision - 1 - this.scale
    if (this.scale >= 0 && exponent >= -6) return this.plain()
    return `${new Decimal(this.digits, this.precision - 1).plain()}E${exponent > 0 ? '+' : ''}${exponent}`
  }
}
