import type { Labels, Metrics, RawSeries } from './exporters/raw-series.ts'
import type { MetricSample, Scrape } from './samples.ts'

interface Tracked extends RawSeries {
  at: number
  /** When the sample was first seen, by our clock. */
  seenAt: number
}

/** How long a sample with its own timestamp is repeated: twice Prometheus's default scrape interval. */
const STALE_MS = 120_000

/** Computes rates for each series by itself, because a sum would hide the reset of one counter. */
export class RateTracker {
  private previous = new Map<string, Map<string, Tracked>>()
  private readonly discarded = new WeakSet<RawSeries>()

  next(scrape: Scrape, keep: (name: string, labels: Labels) => boolean): Metrics {
    const present = new Map<string, Map<string, Tracked>>()
    const metrics = new Map<string, RawSeries[]>()
    for (const [name, samples] of scrape.samples) {
      const before = this.previous.get(name)
      const tracked = new Map<string, Tracked>()
      for (const sample of samples) {
        if (!keep(name, sample.labels)) continue
        const key = keyOf(sample.labels)
        const last = before?.get(key)
        tracked.set(key, advance(last && !this.discarded.has(last) ? last : undefined, sample, scrape.at))
      }
      present.set(name, tracked)
      if (tracked.size > 0) metrics.set(name, [...tracked.values()])
    }
    this.previous = present
    return metrics
  }

  /** The next rates of these series are gaps, because their present values are not real. */
  discard(series: readonly RawSeries[]): void {
    for (const one of series) this.discarded.add(one)
  }
}

/** The parser reuses its objects of labels from one scrape to the next. */
const KEYS = new WeakMap<Labels, string>()

function keyOf(labels: Labels): string {
  let key = KEYS.get(labels)
  if (key === undefined) KEYS.set(labels, (key = JSON.stringify(labels, Object.keys(labels).sort())))
  return key
}

function advance(before: Tracked | undefined, { labels, value, at: ownAt }: MetricSample, now: number): Tracked {
  const at = ownAt ?? now
  if (before?.at === at) return now - before.seenAt > STALE_MS ? { ...before, value: NaN, rate: NaN } : before
  const rate = before && at > before.at ? (increase(before.value, value) * 1000) / (at - before.at) : NaN
  return { labels, value, rate, at, seenAt: now }
}

function increase(before: number, value: number): number {
  if (value >= before) return value - before
  // A small step back, which Linux's iowait can make, is no restart from zero. Counting it as one gives a huge peak.
  return value < before * 0.9 ? value : NaN
}
