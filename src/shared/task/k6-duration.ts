import { formatDuration, parseDuration } from '../duration.ts'

/** 0 for a missing or invalid duration. */
export function k6DurationMs(value: unknown): number {
  return parseDuration(k6Duration(value) ?? '') ?? 0
}

/** k6 allows days and fractions as in Go; a number is in milliseconds. */
export function k6Duration(value: unknown): string | undefined {
  if (typeof value === 'number' && value > 0) return formatDuration(value)
  const written = typeof value === 'string' ? /^(?:(\d+(?:\.\d+)?)d)?([^]*)$/.exec(value.trim()) : null
  if (written === null) return undefined
  const rest = written[2] === '' ? 0 : parseDuration((written[2] ?? '').replace(/(\d)(?:\.\d+)?[uµn]s$/, '$1ms'))
  const ms = rest === null ? null : rest + Number(written[1] ?? 0) * 86_400_000
  return ms === null || ms === 0 ? undefined : formatDuration(ms)
}
