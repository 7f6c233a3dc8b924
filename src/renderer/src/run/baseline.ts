import { computed, shallowRef, watch, type ComputedRef, type ShallowRef } from 'vue'
import { changeFigure, changeText } from '../../../shared/compare/change-text.ts'
import { changeBetween, minNoise } from '../../../shared/compare/judge.ts'
import type { Change, ComparedFigure, Comparison } from '../../../shared/compare/compare.ts'
import { unitOf, type Metric } from '../../../shared/compare/metrics.ts'
import type { ComparisonTextKey } from '../../../shared/locales/comparison.ts'
import type { Words } from '../../../shared/locales/words.ts'
import type { RunTotals, RunView } from '../../../shared/results/run.ts'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge, type ScreenBridge } from '../stores/bridge.ts'
import { baselineFor } from '../stores/comparable-run.ts'
import { createReads } from '../stores/reads.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import { lastingUsers } from '../../../shared/task/workload/user-rows.ts'

interface Baseline {
  view: RunView
  /** The comparison, once the run has ended. */
  judged: Comparison | null
}

/**
 * Compares the figures of a run, or of one of its scenarios, with the baseline of its task. `changeOf` returns null if
 * the task has no baseline, if this run is the baseline, or if its load is another.
 */
export function useBaseline(
  view: () => RunView,
  scenario: () => string | null,
): { changeOf: (metric: TileMetric) => TileChange | null; name: ComputedRef<string> } {
  const { t, language } = useText()
  const baseline = followBaseline(useBridge(), view)

  return {
    changeOf: (metric) => {
      const { run, totals, recent } = view()
      const now = run.endedAt === null ? recent : totals
      if (baseline.value === null) return null
      const { view: base, judged } = baseline.value
      if (judged?.comparable === false || !hasSameLoad(view(), base)) return null
      if (scenario() === null) return tileChange(metric, now, base.totals, judged, t)
      const same = base.scenarios?.find(({ name }) => name === scenario())
      const sameJudged = judged?.scenarios?.find(({ name }) => name === scenario()) ?? null
      return same === undefined ? null : tileChange(metric, now, same.totals, sameJudged, t)
    },
    name: computed(() =>
      baseline.value === null
        ? ''
        : t('tile.baseline', { time: moment(baseline.value.view.run.startedAt, language.value) }),
    ),
  }
}

/**
 * Loads the baseline for a run. It is reloaded only when the run ends or is set or unset as the baseline, not every
 * second.
 */
export function followBaseline(bridge: Pick<ScreenBridge, 'invoke'>, view: () => RunView): ShallowRef<Baseline | null> {
  const baseline = shallowRef<Baseline | null>(null)
  const reads = createReads()
  watch(
    [() => view().run.id, () => view().run.endedAt, () => view().run.baseline],
    async (_is, _was, onCleanup) => {
      onCleanup(reads.outdate)
      const answer = baselineOf(bridge, view().run).catch(() => null) // Without a baseline the tiles show no comparison.
      await reads.read(answer, (found) => (baseline.value = found))
    },
    { immediate: true },
  )
  return baseline
}

async function baselineOf(bridge: Pick<ScreenBridge, 'invoke'>, run: RunView['run']): Promise<Baseline | null> {
  const base = await baselineFor(bridge, run)
  if (base === undefined) return null
  const judged =
    run.endedAt === null
      ? null
      : await bridge.invoke('run.compare', { ids: [base.id, run.id], baseline: true }).catch(() => null)
  return { view: await bridge.invoke('run.get', { id: base.id }), judged }
}

/** Whether two runs have the same users or rates all the time. Their lengths may differ. */
export function hasSameLoad(...runs: [Pick<RunView, 'run' | 'events'>, Pick<RunView, 'run' | 'events'>]): boolean {
  const [one, other] = runs.map(({ run: { spec }, events }) => [
    spec.tags['capacity'],
    events.filter(({ kind }) => ['rate-changed', 'users-changed'].includes(kind)).map(({ detail }) => detail['to']),
    Object.values(spec.scenarios ?? { spec }).map(({ load, pacing }) => [
      load.stages?.map(({ duration: _, ...level }) => level) ??
        (isClosed(load) ? { users: lastingUsers(load) } : load.rate),
      pacing,
    ]),
  ])
  return JSON.stringify(one) === JSON.stringify(other)
}

/** The metrics that a tile compares with the baseline. */
export type TileMetric = Extract<Metric, 'rate' | 'errors' | 'p50' | 'p95' | 'p99'>

export interface TileChange {
  /** The change as text, such as `+31%` or `+0.04 points`. */
  figure: string
  /** The change with an explanation. */
  words: string
  verdict: Change
}

/**
 * Compares a figure with the baseline. A finished run uses the full comparison (`judged`). A live run shows only five
 * seconds, which is too little to call it better or worse; a very small change is marked as within noise. Returns null
 * if there is nothing to compare, or if the values vary too much.
 */
export function tileChange(
  metric: TileMetric,
  now: RunTotals,
  base: RunTotals,
  judged: Pick<Comparison, 'metrics'> | null,
  words: Words<ComparisonTextKey>,
): TileChange | null {
  const found =
    judged?.metrics.find((compared) => compared.metric === metric)?.figures[1] ?? unjudged(metric, now, base)
  if (found === null || found.change === null) return null
  const unit = unitOf(metric)
  if (found.unsteady === true) return null
  return {
    figure: changeFigure(unit, found.change, words),
    words: changeText({ unit }, found, words),
    verdict: found.verdict,
  }
}

function unjudged(metric: TileMetric, now: RunTotals, base: RunTotals): ComparedFigure | null {
  const [value, from] = [figureOf(metric, now), figureOf(metric, base)]
  if (value === null || from === null) return null
  const change = changeBetween(metric, from, value)
  const isSmall = change !== null && Math.abs(change) <= minNoise(metric)
  return { value, change, noise: isSmall ? minNoise(metric) : null, verdict: isSmall ? 'within-noise' : 'not-judged' }
}

function figureOf(metric: TileMetric, totals: RunTotals): number | null {
  if (totals.completed === 0) return null
  if (metric === 'rate') return totals.achievedRate
  return metric === 'errors' ? totals.errorRate : totals[metric]
}
