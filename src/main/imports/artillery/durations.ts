import { text } from '../common/foreign.ts'

const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|milliseconds?)$/, 0.001],
  [/^(?:s|secs?|seconds?|)$/, 1],
  [/^(?:m|mins?|minutes?)$/, 60],
  [/^(?:h|hrs?|hours?)$/, 3600],
  [/^(?:d|days?)$/, 86_400],
]

/** Converts a number, or a text such as `5m` or `1.5 hours`, to seconds. Returns null if it is not a duration. */
export function secondsOf(value: unknown): number | null {
  const [, number, unit = ''] = /^\s*(\d*\.?\d+)\s*([a-z]*)\s*$/i.exec(text(value) ?? '') ?? []
  const factor = UNITS.find(([names]) => names.test(unit.toLowerCase()))?.[1]
  return number === undefined || factor === undefined ? null : Number(number) * factor
}
