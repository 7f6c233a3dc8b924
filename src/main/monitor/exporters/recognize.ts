import { SIGNALS, type Signal } from '../../../shared/task/signals.ts'
import type { Exporter } from './exporter.ts'
import { POD_LIMITS } from './pod-limits.ts'
import { groupBy, type Metrics } from './raw-series.ts'
import { EXPORTER_MARKS, EXPORTERS } from './table.ts'

export interface Recognized {
  name: string
  /** The samples that the values come from. */
  names: readonly string[]
  /** The exporter cannot reach its target. */
  isDown: boolean
  values: { subject: string; signal: Signal; value: number }[]
}

const ROWS = EXPORTERS.map((exporter) => ({
  exporter,
  names: Object.values(exporter.signals).flatMap(({ names }) => names),
}))

/** All samples that the table reads. */
export const KNOWN_NAMES: readonly string[] = [
  ...ROWS.flatMap(({ exporter, names }) => names.concat(exporter.up ?? [])),
  ...EXPORTER_MARKS,
  POD_LIMITS,
]

/** Applies the table to the metrics of one instance. */
export function recognize(metrics: Metrics): Recognized[] {
  const found = ROWS.flatMap(({ exporter, names }) => {
    const up = exporter.up === undefined ? undefined : metrics.get(exporter.up)
    // Whatever an exporter reports while its target is down was not measured.
    const isDown = up?.every(({ value }) => value === 0) ?? false
    const values = valuesOf(exporter, names, metrics).map((entry) => (isDown ? { ...entry, value: NaN } : entry))
    return up || values.length > 0 ? [{ name: exporter.name, names, kind: exporter.kind, isDown, values }] : []
  })
  const isExporter = found.some(({ kind }) => kind === 'exporter') || EXPORTER_MARKS.some((name) => metrics.has(name))
  return isExporter ? found.filter(({ kind }) => kind !== 'self') : found
}

function valuesOf(exporter: Exporter, names: readonly string[], metrics: Metrics): Recognized['values'] {
  if (!names.some((name) => metrics.has(name))) return []
  const subjects = exporter.subject ? groupBy(metrics, names, exporter.subject) : new Map([['', metrics]])
  return [...subjects].flatMap(([subject, group]) =>
    Object.entries(exporter.signals).flatMap(([name, formula]) => {
      const signal = name as Signal
      const value = formula.of(group)
      if (value === undefined) return []
      // The exporter measures a little before we note the time, so busy seconds per second can exceed 1.
      return [{ subject, signal, value: SIGNALS[signal] === 'share' ? Math.min(1, value) : value }]
    }),
  )
}
