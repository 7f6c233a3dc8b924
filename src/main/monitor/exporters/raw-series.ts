export type Labels = Readonly<Record<string, string>>

/** A series as the exporter reports it. NaN stands for a gap. */
export interface RawSeries {
  labels: Labels
  value: number
  /** Increase per second between the last two samples, if the series is a counter. */
  rate: number
}

/** Series by the name of their samples. */
export type Metrics = ReadonlyMap<string, readonly RawSeries[]>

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
