import type { MetricSample, Scrape } from '../samples.ts'

export type Labels = MetricSample['labels']

/** A series as the exporter reports it. NaN stands for a gap. */
export interface RawSeries {
  labels: Labels
  value: number
  /** Increase per second between the last two samples, if the series is a counter. */
  rate: number
}

/** Series by the name of their samples. */
export type Metrics = ReadonlyMap<string, readonly RawSeries[]>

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

  next(scrape: Scrape, keep: (name: string, labels: Labels) => boolean): Metrics {
    const present = new Map<string, Map<string, Tracked>>()
    const metrics = new Map<string, RawSeries[]>()
    for (const [name, samples] of scrape.samples) {
      const before = this.previous.get(name)
      const tracked = new Map<string, Tracked>()
      for (const sample of samples) {
        if (!keep(name, sample.labels)) continue
        const key = keyOf(sample.labels)
        tracked.set(key, advance(tracked.get(key) ?? before?.get(key), sample, scrape.at))
      }
      present.set(name, tracked)
      if (tracked.size > 0) metrics.set(name, [...tracked.values()])
    }
    this.previous = present
    return metrics
  }
}

function keyOf(labels: Labels): string {
  let key = ''
  for (const label of Object.keys(labels).sort()) key += `${label}\0${labels[label]}\0`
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

/** Divides series into groups. Those for which `groupOf` returns undefined are left out. */
export function groupBy(
  metrics: Metrics,
  names: Iterable<string>,
  groupOf: (labels: Labels) => string | undefined,
): Map<string, Metrics> {
  const groups = new Map<string, Map<string, RawSeries[]>>()
  for (const name of new Set(names)) {
    for (const series of metrics.get(name) ?? []) {
      const key = groupOf(series.labels)
      if (key === undefined) continue
      let group = groups.get(key)
      if (!group) groups.set(key, (group = new Map<string, RawSeries[]>()))
      const list = group.get(name)
      if (list) list.push(series)
      else group.set(name, [series])
    }
  }
  return groups
}
