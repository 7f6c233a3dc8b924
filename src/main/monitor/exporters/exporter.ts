import type { Signal } from '../../../shared/task/signals.ts'
import type { Formula } from './formulas.ts'
import type { Labels } from './raw-series.ts'

/** A row of the table: how the metrics of an exporter or a library become signals. */
export interface Exporter {
  /** Shown to the user. Several rows can have the same name. */
  name: string
  /** The project and the version that the names and units were checked against. */
  source: string
  /** `exporter`: a program beside the target. `self`: describes whichever process serves the metrics. */
  kind?: 'exporter' | 'self'
  /** A gauge that is 0 while the exporter cannot reach the target. */
  up?: string
  /** Names the pool or container of a series; undefined leaves the series out. Without it, all series are added up. */
  subject?: (labels: Labels) => string | undefined
  /** The most useful first. */
  signals: Partial<Record<Signal, Formula>>
}

/** The subject is the first of these labels that a series has. */
export function byLabel(...names: string[]): (labels: Labels) => string {
  return (labels) => names.map((name) => labels[name]).find(Boolean) ?? ''
}
