/**
 * What judging a threshold gives. The types of the library include these. They cannot include `metric-table.ts`, whose
 * type is inferred, so this file must not import it.
 */

/** Empty for a total. */
export type CountUnit = '' | '/s' | '/m' | '/h'

/** A transaction, a scenario, or a transaction in a scenario. */
export interface Part {
  scenario?: string
  transaction?: string
}

/** A period of the run, in ms since its start. */
export interface Window {
  fromMs: number
  toMs: number
}

/** What a threshold measures, in one window. */
export interface WindowFigure extends Window {
  value: number
}

export interface Judgement {
  /** Measured value in `unit`, or null. */
  value: number | null
  unit: 'ms' | '%' | CountUnit
  /** Whether the threshold is met. Also false without a value, so a live view must wait for the first one. */
  ok: boolean
  /** For a threshold on each transaction: the one with the worst value. */
  worst?: Part
  /** For a threshold on every window: the one with the worst value. */
  window?: Window
}
