import type { MetricSample } from '../../../../src/main/monitor/samples.ts'
import { SeriesReader, type SeriesReading } from '../../../../src/main/monitor/series-reader.ts'
import { parseMetricSelector } from '../../../../src/shared/task/metric-selector.ts'
import type { MonitorSpec } from '../../../../src/shared/task/monitor.ts'

/**
 * Reads a table with a series in each line and a scrape in each column: `name{label="a"} 0 5 9`. The scrapes are one
 * second apart. A line repeats its last value; `-` is a missing sample, and `5@15` one with its own time in seconds.
 */
export function readAll(
  table: string,
  spec: Partial<MonitorSpec> = {},
  types: Record<string, string> = {},
): SeriesReading[] {
  const reader = new SeriesReader({ name: 'shop', url: 'http://127.0.0.1/metrics', ...spec })
  const rows = Array.from(table.matchAll(/([\w:]+(?:\{.*\})?) (.*)/g), ([, series, cells]) => ({
    ...parseMetricSelector(series!)!,
    cells: cells!.split(' '),
  }))
  return Array.from({ length: Math.max(...rows.map(({ cells }) => cells.length)) }, (_, second) => {
    const samples = new Map<string, MetricSample[]>()
    for (const { name, matchers, cells } of rows) {
      const [text, at] = (cells[second] ?? cells.at(-1)!).split('@')
      if (text === '-' || !reader.names.has(name)) continue
      const labels = Object.fromEntries(matchers.map(({ label, value }) => [label, value]))
      const sample = { labels, value: Number(text), ...(at !== undefined && { at: Number(at) * 1000 }) }
      samples.set(name, [...(samples.get(name) ?? []), sample])
    }
    return reader.read({ at: second * 1000, samples, types: new Map(Object.entries(types)) })
  })
}

/** Rounded values by subject and name. */
export function valuesOf({ values }: SeriesReading): Record<string, number | null> {
  return Object.fromEntries(
    values.map(({ subject, name, value }) => [`${subject} ${name}`.trim(), value && Number(value.toFixed(6))]),
  )
}

export type Case = [exporter: string, title: string, table: string, values: Record<string, number>]

export function lastReading(table: string): { recognized: string[]; values: Record<string, number | null> } {
  const reading = readAll(table).at(-1)!
  return { recognized: reading.recognized, values: valuesOf(reading) }
}
