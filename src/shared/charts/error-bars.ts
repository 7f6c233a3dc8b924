import type { ChartPoint } from '../results/summary.ts'
import { type ErrorKind, OWN_FAULTS } from '../errors.ts'

/** Failures per second in a period, by family. */
export interface ErrorBar {
  fromMs: number
  toMs: number
  perSecond: Record<ErrorFamily, number>
  total: number
}

const MIN_PX = 5

/**
 * Bars of at least 5 px width, each with the mean rate of failures in its period.
 * @param spanMs length of one point.
 * @param leastMs the least width of a bar, to match lines whose points cover several seconds.
 */
export function errorBars(points: readonly ChartPoint[], msPerPx: number, spanMs = 1000, leastMs = spanMs): ErrorBar[] {
  const widthMs = Math.max(Math.ceil((MIN_PX * msPerPx) / spanMs) * spanMs, leastMs)
  const bars = new Map<number, { bar: ErrorBar; seen: number }>()
  for (const point of points) {
    const index = Math.floor((point.atMs - spanMs) / widthMs)
    const entry = bars.getOrInsertComputed(index, () => ({ bar: emptyBar(index * widthMs, widthMs), seen: 0 }))
    entry.seen += spanMs / 1000
    for (const { kind, status, count } of point.errors) entry.bar.perSecond[familyOf(kind, status)] += count
  }
  return [...bars.values()].map(({ bar, seen }) => averaged(bar, seen))
}

function emptyBar(fromMs: number, spanMs: number): ErrorBar {
  return { fromMs, toMs: fromMs + spanMs, perSecond: { status: 0, timeout: 0, none: 0, check: 0, own: 0 }, total: 0 }
}

function averaged(bar: ErrorBar, seconds: number): ErrorBar {
  for (const family of ERROR_FAMILIES) bar.total += bar.perSecond[family] /= seconds
  return bar
}

/** Groups of failures for charts. Each family has the same colour everywhere (token `err-…`). */
export type ErrorFamily = 'status' | 'timeout' | 'none' | 'check' | 'own'

export const ERROR_FAMILIES: readonly ErrorFamily[] = ['status', 'timeout', 'none', 'check', 'own']

/** @param status HTTP status of a failed status check, otherwise 0. */
export function familyOf(kind: ErrorKind, status: number): ErrorFamily {
  if (status >= 400) return 'status'
  if (OWN_FAULTS.has(kind)) return 'own'
  if (kind === 'timeout' || kind === 'connect-timeout') return 'timeout'
  return kind === 'check' ? 'check' : 'none'
}
