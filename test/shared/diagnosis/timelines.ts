import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import type { Second, Timeline } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { SIGNALS, type Signal } from '../../../src/shared/task/signals.ts'

/** A constant, the values before and after the knee, or the value of each second. */
export type Signals = Partial<Record<Signal, number | [number, number | null] | ((i: number) => number)>>

/** The index of the second with 150 req/s. */
export const KNEE = 14

/** A healthy ramp of 10, 20, 30, … req/s at 50 ms, with changes. */
export function ramp(change: (i: number) => Partial<Second> | false, signals: Signals = {}, length = 30): Timeline {
  const seconds = Array.from({ length }, (_, i): Second => {
    const own = change(i) || {}
    const { load = 10 * (i + 1), p50 = 50, completed = load } = own
    const monitored = Object.values(signals).map((value) =>
      typeof value === 'function' ? value(i) : Array.isArray(value) ? value[i < KNEE ? 0 : 1] : value,
    )
    const times = { p50, p95: p50, serviceP50: p50, serviceP99: p50, loopLagMs: 1 }
    const counts = { completed, failed: 0, dropped: 0, inFlight: (completed * (p50 ?? 0)) / 1000 }
    return { atMs: 1000 * (i + 1), load, ...times, ...counts, statuses: { 200: completed }, monitored, ...own }
  })
  const series = (Object.keys(signals) as Signal[]).map((signal) => ({
    monitor: 'shop',
    subject: '',
    name: signal,
    signal,
    unit: SIGNALS[signal],
  }))
  return { unit: 'req/s', series, seconds }
}

/** A target that can answer 140 req/s, and queues the rest. */
export function queueing(i: number): Partial<Second> {
  return i < KNEE ? {} : { completed: 140, p50: 200 + 100 * (i - KNEE) }
}

export function rulesOf(timeline: Timeline): string[] {
  return diagnose(timeline).findings.map(({ rule }) => rule)
}
