import type { ScriptValue } from './script-values.ts'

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
  const isMs = format === 'ms' || format === 'date' || format === 'moment'
  if (operator === '*' && by === 1 && isMs) return { is: 'time', time: { shiftMs, format: 'ms' } }
  if (operator === '/' && by === 1000 && isMs) return { is: 'time', time: { shiftMs, format: 'seconds' } }
  if ((operator === '+' || operator === '-') && ['ms', 's', 'seconds'].includes(format)) {
    const distance = (format === 'ms' ? 1 : 1000) * by * (operator === '-' ? -1 : 1)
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
  if (shift !== null && Number.isInteger(by))
    return { is: 'random', from: from + shift, to: to + shift, isWhole, origin }
  if (operator === '|' && by === 0) return rounded({ is: 'random', from, to, isWhole, origin }, 'floor')
  return operator === '*' && by > 0 && (!isWhole || by === 1)
    ? { is: 'random', from: from * by, to: to * by, isWhole, origin }
    : null
}

/** The value after `Math.floor`, `Math.round` or `Math.ceil`. */
export function rounded(value: ScriptValue, how: 'floor' | 'round' | 'ceil'): ScriptValue | null {
  if (value.is === 'fixed') return { is: 'fixed', value: Math[how](Number(value.value)) }
  if (value.is === 'time')
    return /^(?:seconds|s)$/.test(value.time.format) ? { is: 'time', time: { ...value.time, format: 's' } } : null
  if (value.is !== 'random') return null
  if (value.isWhole) return value
  const { from, to } = value
  const [first, last] =
    how === 'ceil'
      ? [Math.floor(from) + 1, Math.ceil(to)]
      : how === 'round'
        ? [Math.round(from), Math.round(to)]
        : [Math.floor(from), Math.ceil(to) - 1]
  return { ...value, from: first, to: Math.max(first, last), isWhole: true }
}
