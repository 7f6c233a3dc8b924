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
  private previous = new Map<string, Tracked[]>()
  private readonly discarded = new WeakSet<RawSeries>()

  next(scrape: Scrape, keep: (name: string, labels: Labels) => boolean): Metrics {
    const present = new Map<string, Tracked[]>()
    for (const [name, samples] of scrape.samples) {
      const kept = samples.filter(({ labels }) => keep(name, labels))
      if (kept.length > 0) present.set(name, this.track(this.previous.get(name) ?? [], kept, scrape.at))
    }
    this.previous = present
    return present
  }

  private track(before: readonly Tracked[], samples: readonly MetricSample[], now: number): Tracked[] {
    const after = (last: Tracked | undefined, sample: MetricSample): Tracked =>
      advance(last && !this.discarded.has(last) ? last : undefined, sample, now)
    // Exporters usually list the same series in the same order, so none has to be looked up.
    if (samples.every(({ labels }, index) => labels === before[index]?.labels))
      return samples.map((sample, index) => after(before[index], sample))
    const known = byLabels(before)
    return Array.from(byLabels(samples), ([key, sample]) => after(known.get(key), sample))
  }

  /** The next rates of these series are gaps, because their present values are not real. */
  discard(series: readonly RawSeries[]): void {
    for (const one of series) this.discarded.add(one)
  }
}

function byLabels<T extends { labels: Labels }>(series: readonly T[]): Map<string, T> {
  return new Map(series.map((one) => [keyOf(one.labels), one]))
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
