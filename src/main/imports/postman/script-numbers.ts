import { asConverted, textPartsOf, type ScriptValue } from './script-values.ts'

/** Calculates with known numbers, dates and random numbers. Null if the result is unknown. */
export function calculated(left: ScriptValue, operator: string, right: ScriptValue): ScriptValue | null {
  if (left.is === 'fixed' && right.is === 'fixed') return ofKnown(left.value, operator, right.value)
  if (left.is === 'fixed' && (operator === '+' || operator === '*') && typeof left.value === 'number')
    return calculated(right, operator, left)
  if (right.is !== 'fixed' || typeof right.value !== 'number') return null
  const by = right.value
  switch (left.is) {
    case 'length':
      return operator === '-' ? { ...left, minus: left.minus + by } : null
    case 'time':
      return ofTime(left, operator, by)
    case 'random':
      return ofRandom(left, operator, by)
    case 'json':
      return operator === '*' && by === 1 ? left : null
  }
  return null
}

function ofKnown(a: unknown, operator: string, b: unknown): ScriptValue | null {
  if (operator === '+' && (typeof a !== 'number' || typeof b !== 'number')) return null
  const [x, y] = [Number(a), Number(b)]
  const result = { '+': x + y, '-': x - y, '*': x * y, '/': x / y, '%': x % y, '|': x | y }[operator]
  return result === undefined ? null : { is: 'fixed', value: result }
}

function ofTime({ time }: Extract<ScriptValue, { is: 'time' }>, operator: string, by: number): ScriptValue | null {
  const { shiftMs, format } = time
  const isMs = format === 'ms' || format === 'date'
  if (operator === '*' && by === 1) return { is: 'time', time: { shiftMs, format: isMs ? 'ms' : format } }
  if (operator === '/' && by === 1000 && isMs) return { is: 'time', time: { shiftMs, format: 's' } }
  if ((operator === '+' || operator === '-') && (format === 'ms' || format === 's')) {
    const distance = (format === 's' ? 1000 : 1) * by * (operator === '-' ? -1 : 1)
    return { is: 'time', time: { shiftMs: shiftMs + distance, format } }
  }
  return null
}

function ofRandom(
  { from, to, isWhole, origin }: Extract<ScriptValue, { is: 'random' }>,
  operator: string,
  by: number,
): ScriptValue | null {
  const shift = operator === '+' ? by : operator === '-' ? -by : null
  if (shift !== null)
    return { is: 'random', from: from + shift, to: to + shift, isWhole: isWhole && Number.isInteger(by), origin }
  if (operator === '|') return rounded({ is: 'random', from, to, isWhole, origin }, 'floor')
  return operator === '*' && by > 0 && (!isWhole || by === 1)
    ? { is: 'random', from: from * by, to: to * by, isWhole, origin }
    : null
}

/** The value after `toString(radix)`. */
export function inRadix(value: ScriptValue, radix: unknown): ScriptValue | null {
  if (radix === 10) return asConverted(value)
  if (typeof radix !== 'number' || !(radix >= 2 && radix <= 36)) return null
  if (value.is === 'fixed')
    return typeof value.value === 'number' ? { is: 'fixed', value: value.value.toString(radix) } : value
  if (value.is === 'random' && !value.isWhole)
    return radix === 36 ? { is: 'letters', length: 11, start: 0, origin: value.origin } : null
  const [part] = value.is === 'random' || value.is === 'time' ? (textPartsOf(value) ?? []) : []
  return typeof part === 'object' && 'template' in part
    ? { is: 'text', parts: [{ ...part, isApproximate: true }] }
    : null
}

/** The value after `Math.floor`, `Math.round` or `Math.ceil`. */
export function rounded(value: ScriptValue, how: string): ScriptValue | null {
  if (value.is === 'fixed') {
    const number = Number(value.value)
    return {
      is: 'fixed',
      value: how === 'ceil' ? Math.ceil(number) : how === 'round' ? Math.round(number) : Math.floor(number),
    }
  }
  if (value.is !== 'random' || value.isWhole) return value.is === 'random' || value.is === 'time' ? value : null
  const { from, to } = value
  const [first, last] =
    how === 'ceil'
      ? [Math.floor(from) + 1, Math.ceil(to)]
      : how === 'round'
        ? [Math.round(from), Math.round(to)]
        : [Math.floor(from), Math.ceil(to) - 1]
  return { ...value, from: first, to: Math.max(first, last), isWhole: true }
}
