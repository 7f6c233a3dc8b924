import type { Labels, Metrics, RawSeries } from './exporters/raw-series.ts'
import type { MetricSample, Scrape } from './samples.ts'

export interface Tracked extends RawSeries {
  at: number
  origin: number
  /** When the sample was first seen, by our clock. */
  seenAt: number
}

interface Read {
  at: number
  tookMs: number
  series: Map<string, Tracked[]>
}

/** A rate spans further reads, up to `MAX_READS`, until slow answers can change it by no more than this share. */
const MAX_ERROR = 0.1
const MAX_READS = 10
/** How long a sample with its own timestamp is repeated: twice Prometheus's default scrape interval. */
const STALE_MS = 120_000

/** Computes rates for each series by itself, because a sum would hide the reset of one counter. */
export class RateTracker {
  /** The newest first. */
  private reads: Read[] = []
  private fastestMs = Infinity
  private readonly discarded = new WeakSet<RawSeries>()

  next(scrape: Scrape, keep: (name: string, labels: Labels) => boolean): Metrics {
    const { at, tookMs = 0 } = scrape
    this.fastestMs = Math.min(this.fastestMs, tookMs)
    const before = this.startOfRates(at, tookMs)?.series
    const present = new Map<string, Tracked[]>()
    for (const [name, samples] of scrape.samples) {
      const kept = samples.filter(({ labels }) => keep(name, labels))
      if (kept.length > 0) present.set(name, this.track(before?.get(name) ?? [], kept, at))
    }
    this.reads = [{ at, tookMs, series: present }, ...this.reads].slice(0, MAX_READS)
    return present
  }

  /** An overloaded target answers late, so the time at which it read its counters is known only roughly. */
  private startOfRates(at: number, tookMs: number): Read | undefined {
    const errors = this.reads.map((read) =>
      Math.max(MAX_ERROR, (Math.max(read.tookMs, tookMs) - this.fastestMs) / Math.max(1, at - read.at)),
    )
    return this.reads[errors.indexOf(Math.min(...errors))]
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
  return new Map(series.map((one) => [labelsKey(one.labels), one]))
}

/** The parser reuses its objects of labels from one scrape to the next. */
const KEYS = new WeakMap<Labels, string>()

export function labelsKey(labels: Labels): string {
  let key = KEYS.get(labels)
  if (key === undefined) KEYS.set(labels, (key = JSON.stringify(labels, Object.keys(labels).sort())))
  return key
}

export function advance(before: Tracked | undefined, sample: MetricSample, now: number): Tracked {
  const { labels, value, at: ownAt, origin = 0 } = sample
  const at = ownAt ?? now
  if (before?.at === at) return now - before.seenAt > STALE_MS ? { ...before, value: NaN, rate: NaN } : before
  const rate =
    before?.origin === origin && at > before.at ? (increase(before.value, value) * 1000) / (at - before.at) : NaN
  return { labels, value, rate, at, origin, seenAt: now }
}

function increase(before: number, value: number): number {
  if (value >= before) return value - before
  // A small step back, which Linux's iowait can make, is no restart from zero. Counting it as one gives a huge peak.
  return value < before * 0.9 ? value : NaN
}
