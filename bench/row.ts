import type { Rounds } from './rounds.ts'
import { spreadOf, type Spread } from './statistics.ts'

/** One row of the table: a measured value with its goal. */
export interface Row {
  what: string
  unit: string
  /** Highest value that meets the goal. Null for a value without a goal, which is shown to explain another one. */
  goal: number | null
  spread: Spread
  /** Number of rounds that were discarded because other programs were busy. */
  discarded: number
  /** False if it was measured on a busy machine. */
  quiet: boolean
  /** A remark for the reader, for example why nothing was measured. */
  note: string
  /** Heading of its table, in a group with several. */
  table?: string
}

export type Outcome = 'met' | 'not met' | 'not measured' | ''

/** Compares the median with the goal. Empty without a goal. */
export function outcomeOf({ goal, spread }: Row): Outcome {
  if (spread.n === 0) return 'not measured'
  if (goal === null) return ''
  return spread.median <= goal ? 'met' : 'not met'
}

/**
 * Creates a row from rounds.
 * @param of calculates the value from the results of all contestants in one round
 */
export function rowOf<T>(
  what: string,
  unit: string,
  goal: number | null,
  rounds: Rounds<T>,
  of: (round: T[]) => number,
  note = '',
): Row {
  return {
    what,
    unit,
    goal,
    spread: spreadOf(rounds.kept.map(of)),
    discarded: rounds.discarded,
    quiet: rounds.quiet,
    note,
  }
}

/** A row without a value, with the reason. */
export function emptyRow(what: string, unit: string, goal: number | null, why: string): Row {
  return { what, unit, goal, spread: spreadOf([]), discarded: 0, quiet: true, note: why }
}

/** A row for values that were not measured in rounds. */
export function plainRow(what: string, unit: string, goal: number | null, values: readonly number[], note = ''): Row {
  return { what, unit, goal, spread: spreadOf(values), discarded: 0, quiet: true, note }
}
