import { partKey, type PartName } from '../compare/part-name.ts'
import { count, latency, percent } from '../format.ts'
import type { OverviewWords } from '../locales/overview.ts'
import type { StepPlace } from '../results/more-steps.ts'
import type { StepRow } from '../results/views/step-rows.ts'

const MAX_SLOWEST = 5

export interface Slowest {
  /** `Slowest transactions` or `Slowest steps`. */
  title: string
  /** The slowest first. Empty for a single request. */
  rows: SlowPart[]
  /** Says how many are left out, and how many of those have failures. Empty if all are shown. */
  more: string
}

export interface SlowPart {
  key: string
  /** With its scenario only if another scenario has the same name in it. */
  name: string
  place: StepPlace
  p95: string
  /** Its p95 as a share of the highest, for a bar. */
  share: number
  errors: string
  hasFailed: boolean
  count: string
}

/** The slowest transactions, and steps outside of them. Those with failures take the places of the faster ones. */
export function slowestOf(steps: readonly StepRow[], words: OverviewWords): Slowest {
  const all = steps.length < 2 ? [] : candidates(steps).sort((a, b) => p95Of(b) - p95Of(a))
  const failing = all.filter(hasFailed).sort((a, b) => (b.errors ?? 0) - (a.errors ?? 0))
  const chosen = new Set([...new Set([...all.slice(0, 1), ...failing, ...all])].slice(0, MAX_SLOWEST))
  const hidden = { count: all.length - chosen.size, failing: failing.filter((row) => !chosen.has(row)).length }
  const nameOf = shortNames(steps)
  return {
    title: words(all.some(({ transaction }) => transaction) ? 'result.slowest' : 'result.slowestSteps'),
    rows: all
      .filter((row) => chosen.has(row))
      .map((row) => ({
        key: partKey(row),
        name: row.includesPauses ? words('compare.withPauses', { name: nameOf(row) }) : nameOf(row),
        place: row.place,
        p95: latency(row.times.p95),
        share: p95Of(row) / (p95Of(all[0]!) || 1),
        errors: percent(row.errors),
        hasFailed: hasFailed(row),
        count: count(row.count),
      })),
    more: hidden.count === 0 ? '' : words(hidden.failing === 0 ? 'result.more' : 'result.moreFailing', hidden),
  }
}

/** Transactions stand for their steps, except for a failure that they do not show. A time with pauses does not. */
function candidates(steps: readonly StepRow[]): StepRow[] {
  const executed = steps.filter((row) => row.count > 0)
  const transactions = executed.filter(({ transaction, includesPauses }) => transaction && !includesPauses)
  const contains = (outer: StepRow, row: StepRow): boolean =>
    outer.scenario === row.scenario && outer.step === row.within
  return executed.filter(
    (row) =>
      row.transaction === true ||
      !transactions.some((outer) => contains(outer, row) && (hasFailed(outer) || !hasFailed(row))),
  )
}

/** Names a step or transaction without its scenario, unless that is needed to tell it from another. */
export function shortNames(parts: readonly PartName[]): (part: PartName) => string {
  const byName = Map.groupBy(parts, ({ step }) => step)
  return ({ scenario, step }) => {
    const isShared = byName.get(step)?.some((other) => other.scenario !== scenario) === true
    return step === undefined ? (scenario ?? '') : isShared && scenario !== undefined ? `${scenario} › ${step}` : step
  }
}

function p95Of({ times }: StepRow): number {
  return times.p95 ?? 0
}

function hasFailed({ failed }: StepRow): boolean {
  return (failed ?? 0) > 0
}
