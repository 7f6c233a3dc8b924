import type { RunView } from '../../results/run.ts'

/** The blocks with which a comparison opens, whatever it compares. Screens, reports and the terminal only lay them out. */

export type Tone = RunView['tone']

/** One side of the arrow, such as `✓ Passed` or `52 users`. */
export interface Side {
  /** May be empty. */
  mark: string
  label: string
  tone: Tone
}

export interface Headline {
  tone: Tone
  /** Names the two sides if there are several headlines, such as `A → C`. Otherwise empty. */
  pair: string
  before: Side
  after: Side
  /** Follows the two sides, such as `with 20 users in both runs`. May be empty. */
  context: string
  /** What has changed, by how much, and whether it still holds. */
  sentence: string
  /** What else has changed. May be empty. */
  detail: string
  /** Reasons to read the comparison with care, the most important first. */
  notes: string[]
}

/** A figure before and after, drawn as two bars. */
export interface BarPair {
  key: string
  name: string
  /** Which figure it is, such as `p95`. May be empty. */
  figure: string
  before: string
  after: string
  /** For example `4.6 × as long`. May be empty. */
  amount: string
  tone: 'ok' | 'bad' | 'plain'
  /** The lengths of the two bars, 0–1. */
  shares: [before: number, after: number]
  /** A line across the bars. */
  limit?: { share: number; text: string }
  /** May be empty. */
  note: string
}

/** For example `571 ms → 2.64 s, 4.6 × as long`. */
export function barText({ before, after, amount }: BarPair, comma = ', '): string {
  return `${before} → ${after}${amount && `${comma}${amount}`}`
}
