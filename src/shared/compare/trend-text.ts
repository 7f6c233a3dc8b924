import type { TrendTextKey } from '../locales/trend.ts'
import type { Words } from '../locales/words.ts'
import { metricName, metricValue, partName } from './change-text.ts'
import { unitOf } from './metrics.ts'
import { isWholeRun, partKey } from './part-name.ts'
import { differentServers, mayBeSameServers, type RunServers } from './run-servers.ts'
import type { Trend, TrendChange, TrendMetric, TrendRun } from './trend.ts'

/** For example `131 ms`, `0.42%` or `990 req/s`. */
export function trendValue(metric: TrendMetric, run: Pick<TrendRun, 'values' | 'unit' | 'shownPer'>): string {
  return figure(metric, run.values[metric], run)
}

/**
 * For example `Slower since run 01J9K4AB (release 1.4.2): p95 86.0 ms → 131 ms`.
 * @param nameOf returns the display name of a run, without its release.
 */
export function trendChangeText(
  { metric, verdict, since, before, from, to, ...part }: TrendChange,
  { runs }: Trend,
  nameOf: (run: TrendRun) => string,
  words: Words<TrendTextKey>,
): string {
  const run = runs.find(({ id }) => id === since)
  if (run === undefined) return ''
  const name = nameOf(run)
  const kind =
    metric === 'rate' || metric === 'errors' ? (`trend.${verdict}.${metric}` as const) : (`trend.${verdict}` as const)
  const change = words(kind, {
    run: run.release === null ? name : words('trend.release', { run: name, release: run.release }),
    figures: words('trend.figures', {
      metric: `${isWholeRun(part) ? '' : `${partName(part, words)} `}${metricName(metric, words)}`,
      from: figure(metric, from, run),
      to: figure(metric, to, run),
    }),
  })
  const [one, other] = [serversOf(runs.find(({ id }) => id === before)), serversOf(run)]
  return mayBeSameServers(one, other)
    ? change
    : words('trend.otherServers', { change, from: differentServers(one, other), to: differentServers(other, one) })
}

function serversOf(run: TrendRun | undefined): RunServers {
  return { servers: run?.servers ?? [], machine: run?.machine }
}

/**
 * The changes of steps and scenarios, oldest first. Percentiles that changed together count as one change, which is
 * described by `preferred` if that is one of them.
 */
export function distinctPartChanges({ partChanges = [] }: Trend, preferred: TrendMetric): TrendChange[] {
  const together = Map.groupBy(partChanges, (one) => [partKey(one), one.since, one.verdict, unitOf(one.metric)].join())
  return [...together.values()].map((changes) => changes.find(({ metric }) => metric === preferred) ?? changes[0]!)
}

/** A line for each of the figures that could not be judged in every run, and one for steps and scenarios. */
export function undecidedTexts({ runs }: Trend, metrics: readonly TrendMetric[], words: Words<TrendTextKey>): string[] {
  const line = (metric: string, isOpen: (run: TrendRun) => boolean): string[] => {
    const count = runs.filter(isOpen).length
    return count === 0 ? [] : [words('trend.undecided', { metric, count, total: runs.length })]
  }
  return [
    ...metrics.flatMap((metric) => line(metricName(metric, words), ({ notJudged = [] }) => notJudged.includes(metric))),
    ...line(words('trend.someParts'), ({ partsNotJudged = 0 }) => partsNotJudged > 0),
  ]
}

function figure(
  metric: TrendMetric,
  value: number | null,
  { unit, shownPer }: Pick<TrendRun, 'unit' | 'shownPer'>,
): string {
  if (metric === 'rate') return metricValue({ unit: unit === 'req/s' ? '/s' : unit, shownPer }, value)
  return metricValue({ unit: unitOf(metric) }, value)
}
