import {
  hasJudgedTime,
  isInDoubt,
  isUndecided,
  comparedParts,
  shownVerdict,
  type ComparedPart,
  type ComparedParts,
} from '../compare/cannot-tell.ts'
import { metricName, metricValue, tolerancesText } from '../compare/change-text.ts'
import type { ComparedMetric, Comparison } from '../compare/comparison.ts'
import { timingOf } from '../compare/metrics.ts'
import { partKey } from '../compare/part-name.ts'
import type { OverviewWords, Wording } from '../locales/overview.ts'
import { shortNames } from './parts.ts'
import type { StepRow } from '../results/views/step-rows.ts'

const MAX_CHANGES = 3
/** Of several figures of a part that have changed, the first in this list stands for it. */
const PREFERRED = ['p95', 'p50', 'p90', 'p99']
/** The remarks of a comparison that change what its figures mean. */
const SHOWN_REMARKS = /^compare\.(?:servers|lengths|\w+Baseline)$/

export interface BaselineChange {
  /** Names the release of the baseline, if that is known. */
  title: string
  tone: 'ok' | 'bad' | 'plain'
  /** The largest changes beyond noise, the worse ones first. */
  changes: FigureChange[]
  /** Why there are no changes, or how many are left out; then what is tolerated. */
  note: string
}

export interface FigureChange {
  key: string
  tone: 'ok' | 'bad'
  /** What has changed, such as `Save` or `Save (errors)`. A name alone stands for its p95. */
  name: string
  before: string
  now: string
  /** For example `Save: 300 ms → 2.60 s, mostly in POST /orders`. */
  text: string
}

export interface Changed {
  part: ComparedPart
  metric: ComparedMetric
  verdict: 'worse' | 'better' | 'tolerated'
}

/** What has changed since the baseline, which is the first run of the comparison. */
export function changeOf(baseline: Comparison, steps: readonly StepRow[], wording: Wording): BaselineChange {
  const change = figureChanges(baseline, steps, wording)
  const remarks = baseline.comparable ? baseline.warnings.filter(({ key }) => SHOWN_REMARKS.test(key)) : []
  const { words } = wording
  const release = baseline.runs[0]?.release
  const notes = [
    ...remarks.map((one) => wording.sentence(one)),
    change.note,
    baseline.comparable ? words('result.tolerance', { tolerances: tolerancesText(baseline, words) }) : '',
  ]
  return {
    ...change,
    title: release === undefined ? words('result.since') : words('result.sinceRelease', { release }),
    note: notes.filter(Boolean).join(' '),
  }
}

/** The largest changes that are within the tolerance, such as `Save: 300 ms → 340 ms`. Empty if there are none. */
export function toleratedText(compared: ComparedParts, steps: readonly StepRow[], words: OverviewWords): string {
  const nameOf = shortNames(comparedParts(compared))
  const all = mainChanges(compared, steps, ['tolerated'])
  const texts = all
    .slice(0, MAX_CHANGES)
    .map((one) => figureChange(one, nameOf(one.part), words, mainStep(one, compared, steps)).text)
  const more = all.length > MAX_CHANGES ? ` ${words('compare.more', { count: all.length - MAX_CHANGES })}` : ''
  return texts.join('; ') + more
}

function figureChanges(
  baseline: Comparison,
  steps: readonly StepRow[],
  wording: Wording,
): Omit<BaselineChange, 'title'> {
  const { words } = wording
  const verdict = shownVerdict(baseline)
  if (verdict === 'not-comparable') {
    const [reason] = baseline.warnings
    return { tone: 'plain', changes: [], note: reason ? wording.sentence(reason) : words('comparison.not-comparable') }
  }
  const all = mainChanges(baseline, steps)
  const nameOf = shortNames(comparedParts(baseline))
  const changes = toleratedText(baseline, steps, words)
  if (all.length === 0) {
    const notes = [
      changes && words('result.tolerated', { changes }),
      changes === '' || baseline.cannotTell ? unchangedText(baseline, nameOf, words) : '',
    ]
    return { tone: 'plain', changes: [], note: notes.join(' ').trim() }
  }
  const notes = [
    all.length > MAX_CHANGES ? words('compare.more', { count: all.length - MAX_CHANGES }) : '',
    verdict !== 'worse' && baseline.cannotTell ? unchangedText(baseline, nameOf, words) : '',
  ]
  return {
    tone: verdict === 'worse' ? 'bad' : 'ok',
    changes: all
      .slice(0, MAX_CHANGES)
      .map((one) => figureChange(one, nameOf(one.part), words, mainStep(one, baseline, steps))),
    note: notes.join(' ').trim(),
  }
}

/** What has changed in the second run and no other change stands for. The worse ones come first, then the largest. */
export function mainChanges(
  compared: ComparedParts,
  steps: readonly StepRow[],
  verdicts: readonly Changed['verdict'][] = ['worse', 'better'],
): Changed[] {
  const parts = comparedParts(compared)
  return verdicts.flatMap((direction) => {
    const changed = parts.flatMap((part) => changedIn(part, direction))
    return changed.filter((one) => !changed.some((other) => explains(other, one, steps))).sort(largestFirst)
  })
}

/** What could not be judged must not pass for unchanged. */
function unchangedText(baseline: Comparison, nameOf: (part: ComparedPart) => string, words: OverviewWords): string {
  if (baseline.cannotTell === undefined) return words('result.same')
  if (baseline.cannotTell === 'all') return words('comparison.too-few')
  const names = new Set(
    comparedParts(baseline)
      .filter(isUndecided)
      .map((part) => undecidedName(part, nameOf(part) || words('compare.wholeRun'), words)),
  )
  const more = names.size > MAX_CHANGES ? ` ${words('compare.more', { count: names.size - MAX_CHANGES })}` : ''
  return words('result.cannotTell', { names: `${[...names].slice(0, MAX_CHANGES).join(', ')}${more}` })
}

/** A part whose times were judged is named with the figures that were not. */
function undecidedName(part: ComparedPart, name: string, words: OverviewWords): string {
  if (!hasJudgedTime(part)) return name
  const open = part.metrics.filter(({ metric, figures }) => figures.some((one) => isInDoubt(part, metric, one)))
  return words('result.figureOf', { name, figure: open.map(({ metric }) => metric).join(', ') })
}

/** One change for each kind of figure, such as response time, errors or time to the first text. */
function changedIn(part: ComparedPart, verdict: Changed['verdict']): Changed[] {
  const rank = ({ metric }: ComparedMetric): number => {
    if (metric === 'tokensPerSecond.p50') return -1
    const place = PREFERRED.indexOf(timingOf(metric)?.stat ?? metric)
    return place < 0 ? PREFERRED.length : place
  }
  const changed = part.metrics
    .filter(({ figures }) => figures[1]?.verdict === verdict)
    .sort((a, b) => rank(a) - rank(b))
  return [...Map.groupBy(changed, kindOfMetric).values()].map(([metric]) => ({ part, metric: metric!, verdict }))
}

/** `time` for all percentiles of the response time. */
export function kindOfMetric({ metric }: ComparedMetric): string {
  const timing = timingOf(metric)?.timing
  // The time between tokens says the same as the speed of an answer.
  if (timing === 'tokenGap') return 'tokensPerSecond'
  return timing ?? (/^p\d/.test(metric) ? 'time' : metric)
}

/** A transaction stands for its steps, and both stand for their scenario and the whole run. */
function explains(one: Changed, other: Changed, steps: readonly StepRow[]): boolean {
  // Users who wait longer complete fewer iterations, which says nothing new.
  if (other.metric.metric === 'rate' && one.part.transaction === true && kindOfMetric(one.metric) === 'time')
    return true
  if (one === other || kindOfMetric(one.metric) !== kindOfMetric(other.metric)) return false
  const [part, rest] = [one.part, other.part]
  if (rest.step === undefined)
    return rest.scenario === undefined || (rest.scenario === part.scenario && part.step !== undefined)
  if (part.transaction !== true || rest.transaction === true || part.scenario !== rest.scenario) return false
  return steps.some((row) => row.within === part.step && partKey(row) === partKey(rest))
}

/** The only step that accounts for more than half of the change of a transaction, at any depth. */
function mainStep(
  { part, metric, verdict }: Changed,
  compared: ComparedParts,
  rows: readonly StepRow[],
): string | undefined {
  if (part.transaction !== true) return undefined
  const own = rows.filter(({ scenario }) => scenario === part.scenario)
  const inside = new Set([part.step])
  for (const name of inside) for (const row of own) if (row.within === name) inside.add(row.step)
  const countOf = (one: ComparedPart): number => own.find((row) => partKey(row) === partKey(one))?.count ?? 0
  const found = comparedParts(compared).filter((step) => {
    if (step.transaction === true || step.scenario !== part.scenario || !inside.has(step.step)) return false
    if (!changedIn(step, verdict).some((one) => kindOfMetric(one.metric) === kindOfMetric(metric))) return false
    const same = step.metrics.find((one) => one.metric === metric.metric)
    // A step in a loop adds its change several times.
    return (
      same !== undefined &&
      (differenceOf(same) / differenceOf(metric)) * Math.max(1, countOf(step) / countOf(part)) > 0.5
    )
  })
  return found.length === 1 && found[0]!.step !== part.step ? found[0]!.step : undefined
}

function differenceOf({ figures }: ComparedMetric): number {
  return (figures[1]?.value ?? 0) - (figures[0]?.value ?? 0)
}

function largestFirst(one: Changed, other: Changed): number {
  // Longer visits and a lower rate mostly follow from slower responses.
  const follows = (metric: ComparedMetric): boolean => metric.unit !== 'ms' || kindOfMetric(metric) === 'iteration'
  const rank = ({ part, metric }: Changed): number =>
    metric.unit === 'share' ? 0 : follows(metric) ? 3 : part.transaction ? 1 : 2
  const size = ({ metric }: Changed): number => Math.abs(differenceOf(metric))
  return rank(one) - rank(other) || size(other) - size(one)
}

function figureChange(
  { part, metric, verdict }: Changed,
  of: string,
  words: OverviewWords,
  step?: string,
): FigureChange {
  const [before, now] = [0, 1].map((run) => metricValue(metric, metric.figures[run]?.value ?? null)) as [string, string]
  const figure = metric.metric === 'p50' ? words('result.median') : metricName(metric.metric, words)
  const subject = of === '' && kindOfMetric(metric) === 'time' ? words('run.latency') : of
  const name =
    subject === '' ? figure : metric.metric === 'p95' ? subject : words('result.figureOf', { name: subject, figure })
  const change = words('result.change', { name, before, now })
  const text = step === undefined ? change : words('result.mostlyIn', { change, step })
  return { key: `${partKey(part)}${metric.metric}`, tone: verdict === 'worse' ? 'bad' : 'ok', name, before, now, text }
}
