/** Parses quantities in checks and thresholds: a number with a required unit. */

const TIME_UNITS: Record<string, number> = { us: 0.001, µs: 0.001, μs: 0.001, ms: 1, s: 1000, m: 60_000 }
/** 100 days. */
const MAX_TIME_MS = 8.64e9
const BYTE_UNITS: Record<string, number> = {
  b: 1,
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  kib: 1024,
  mib: 1024 ** 2,
  gib: 1024 ** 3,
}

/**
 * Parses a decimal number, including `1,200`, `12k` and `1.5M`. Null for anything else (signs, exponents, other
 * grouping).
 */
export function parseDecimal(text: string): number | null {
  const match = /^((?:\d{1,3}(?:,\d{3})+|\d+)(?:\.\d+)?|\.\d+)([kKM])?$/.exec(text.trim())
  if (match?.[1] === undefined) return null
  const factor = match[2] === undefined ? 1 : match[2] === 'M' ? 1e6 : 1e3
  return exact(Number(match[1].replaceAll(',', '')) * factor)
}

/**
 * Converts `200ms`, `1.5s`, `250us` or `1m` to ms, rounded to the microsecond. Null if the number or unit is invalid,
 * or above 100 days.
 */
export function parseTime(text: string): number | null {
  // The limit of a custom trend is written as a time too, and can be as small as 0.0004.
  const ms = withUnit(text, TIME_UNITS, 1e6)
  return ms === null || ms > MAX_TIME_MS ? null : ms
}

/**
 * Converts `512b`, `10kb` (1,000 bytes each) or `64KiB` (1,024 each) to bytes. Null if the number or unit is invalid.
 */
export function parseBytes(text: string): number | null {
  const bytes = withUnit(text, BYTE_UNITS)
  return bytes === null || bytes > Number.MAX_SAFE_INTEGER ? null : Math.round(bytes)
}

/** Converts `50%`, `0.5 %` or `50` to a share: 0.5, 0.005, 0.5. Null if it is not between 0 and 100. */
export function parsePercent(text: string): number | null {
  const percent = parseDecimal(text.trim().replace(/\s*%$/, ''))
  return percent === null || percent > 100 ? null : exact(percent / 100)
}

/** Inverse of {@link parseTime}: `500us`, `200ms`, `1.5s`. */
export function formatTime(ms: number): string {
  if (ms > 0 && ms < 1) return `${exact(ms * 1000)}us`
  return ms >= 1000 && ms % 100 === 0 ? `${exact(ms / 1000)}s` : `${ms}ms`
}

/** Inverse of {@link parseBytes}: `10kb`, `1500b`. */
export function formatBytes(bytes: number): string {
  if (bytes > 0 && bytes % 1e6 === 0) return `${bytes / 1e6}mb`
  return bytes > 0 && bytes % 1000 === 0 ? `${bytes / 1000}kb` : `${bytes}b`
}

/** Removes rounding errors of floating-point numbers (0.07 × 100 = 7.000000000000001). */
export function exact(value: number): number {
  return Math.round(value * 1e6) / 1e6
}

function withUnit(text: string, units: Record<string, number>, precision = 1000): number | null {
  const match = /^(\d{1,12}(?:\.\d{1,12})?|\.\d{1,12})\s*([a-zµμ]+)$/i.exec(text.trim())
  const unit = match?.[2]?.toLowerCase() ?? ''
  if (!Object.hasOwn(units, unit)) return null
  return Math.round(Number(match?.[1]) * (units[unit] ?? 0) * precision) / precision
}
