import {
  computed,
  inject,
  provide,
  ref,
  shallowRef,
  triggerRef,
  watch,
  type ComputedRef,
  type InjectionKey,
  type Ref,
} from 'vue'
import { bandsOf, type Band } from '../../../shared/charts/bands.ts'
import { flagsOf, isFrequent, type Flag } from '../../../shared/charts/flag-marks.ts'
import { targetAt } from '../../../shared/charts/plan-line.ts'
import { pointAt, pointsWithin } from '../../../shared/charts/plot-box.ts'
import type { ChartPoint, RunEvent } from '../../../shared/results/summary.ts'
import { secondsOfStep } from '../../../shared/results/views/step-seconds.ts'
import { stretchOf, type Stretch } from '../../../shared/results/views/stretch.ts'
import type { RunView, ScenarioView } from '../../../shared/results/run.ts'
import { rateUnit } from '../../../shared/task/steps/steps.ts'
import { activeUsers } from '../../../shared/charts/active-users.ts'
import { createSelection, type ChartSelection } from './chart-selection.ts'
import type { StepPlace } from '../../../shared/results/more-steps.ts'
import { reuseEqual } from '../../../shared/reuse-equal.ts'
import { meanRateLines, type MeanRates } from '../../../shared/results/counting/series/mean-rates.ts'
import { widePoints, type WidePoints, type WidthOptions } from '../../../shared/charts/wide-points.ts'
import type { RatePeriod } from '../../../shared/format.ts'
import { endedScenarios } from '../../../shared/results/views/planned-users.ts'

export interface TimeRange {
  fromMs: number
  toMs: number
}

/**
 * The state that all charts of one run share: data points (one per second), visible time range, scale and crosshair.
 */
export interface RunCharts extends ChartSelection {
  points: Readonly<Ref<readonly ChartPoint[]>>
  /** The points in the visible time range. If a step is selected, they hold only its results. */
  inView: ComputedRef<readonly ChartPoint[]>
  /** What the lines in view are drawn from: points of several seconds if there are few requests, or few iterations. */
  wide: Record<'requests' | 'iterations', ComputedRef<WidePoints>>
  /** The points in the visible time range, not limited to the selected step or scenario. */
  allInView: ComputedRef<readonly ChartPoint[]>
  /** The virtual users of the run or of the selected scenario. Empty without any. */
  users: ComputedRef<[number, number][]>
  /** The planned load of the run or of the selected scenario. Empty if a step is selected. */
  planned: ComputedRef<Pick<RunView, 'plan'>>
  /** Whether requests are shown besides iterations: for the whole of a run with steps or a script. */
  showsRequests: ComputedRef<boolean>
  /** The period of the rates of the run or of the selected scenario. */
  period: ComputedRef<RatePeriod>
  /** Replaces the single seconds in the rate chart of a slow run. */
  means: ComputedRef<MeanRates | null>
  view: Readonly<Ref<RunView>>
  live: ComputedRef<boolean>
  span: Ref<'whole' | 'recent'>
  zoom: Ref<TimeRange | null>
  scale: Ref<'log' | 'linear'>
  fromMs: ComputedRef<number>
  toMs: ComputedRef<number>
  nowMs: ComputedRef<number>
  flags: ComputedRef<Flag[]>
  bands: ComputedRef<Band[]>
  /** Totals for the zoomed time range, limited to the selected scenario if there is one. Null when not zoomed. */
  stretch: ComputedRef<Stretch | null>
  /** Time under the crosshair, ms. Null without a crosshair. */
  cursorMs: Ref<number | null>
  cursorPoint: ComputedRef<ChartPoint | null>
  /** All seconds of the whole run. */
  seconds: Readonly<Ref<readonly ChartPoint[]>>
  /** End of the second that the user has clicked, ms. Null: none. */
  second: Ref<number | null>
}

const NO_PLAN: Pick<RunView, 'plan'> = { plan: [] }
const KEY: InjectionKey<RunCharts> = Symbol('run charts')
const RECENT_MS = 120_000
const HALF_SECOND_MS = 500
/** Width of a plot on a typical screen. It is fixed, so that resizing the window does not recompute the columns. */
export const PIXELS = 660
/** Maximum number of values drawn per line. Each pixel needs two: its lowest and its highest value. */
export const MAX_COLUMNS = 2 * PIXELS
const MAX_REDRAW_MS = 5000

export function provideRunCharts(points: RunCharts['points'], view: RunCharts['view']): RunCharts {
  const charts = createRunCharts(points, view)
  provide(KEY, charts)
  return charts
}

export function useRunCharts(): RunCharts {
  const charts = inject(KEY)
  if (charts === undefined) throw new Error('A chart of a run is used outside a run.')
  return charts
}

export function createRunCharts(all: RunCharts['points'], view: RunCharts['view']): RunCharts {
  const live = computed(() => view.value.run.endedAt === null)
  const [span, zoom]: [RunCharts['span'], RunCharts['zoom']] = [ref('whole'), ref(null)]
  const cursorMs = ref<number | null>(null)
  const selection = createSelection(view)
  const { step, scenario, place } = selection
  const planned = computed(() => (place.value?.step === undefined ? (scenario.value ?? view.value) : NO_PLAN))
  const seconds = throttled(all, () => (live.value ? msPerPixel(view.value, span.value, zoom.value) : 0))
  watch([span, zoom, live], seconds.refresh, { flush: 'sync' })
  const points = ofSelection(seconds.shown, place, planned)
  const period = computed(() => (scenario.value ?? view.value).totals.shownPer ?? 's')
  const nowMs = computed(() => points.value.at(-1)?.atMs ?? 0)
  const range = computed(() => visibleRange(view.value, nowMs.value, span.value, zoom.value))
  const [fromMs, toMs] = [computed(() => range.value.fromMs), computed(() => range.value.toMs)]
  const allInView = computed(() => pointsWithin(seconds.shown.value, fromMs.value, toMs.value))
  const events = computed(() => view.value.events)
  const inView = computed(() =>
    step.value === null ? allInView.value : pointsWithin(points.value, fromMs.value, toMs.value),
  )
  const wide = (of: NonNullable<WidthOptions['of']>): ComputedRef<WidePoints> =>
    computed(() => widePoints(points.value, { range: range.value, of, isLive: live.value }))
  return {
    points,
    inView,
    wide: { requests: wide('requests'), iterations: wide('iterations') },
    allInView,
    ...selection,
    users: usersLine(seconds.shown, view, () => scenario.value?.name),
    planned,
    period,
    means: computed(() => meanRateLines(points.value, period.value)),
    showsRequests: computed(() => step.value === null && rateUnit(view.value.run.spec) === 'iter/s'),
    view,
    live,
    span,
    zoom,
    stretch: computed(() => {
      if (zoom.value === null) return null
      const own = scenario.value
      const shown = own === null ? allInView.value : pointsOf(allInView.value, { scenario: step.value ?? 0 }, own)
      return stretchOf(shown, period.value, { points: seconds.shown.value, totals: (own ?? view.value).totals })
    }),
    scale: ref('log'),
    nowMs,
    cursorMs,
    fromMs,
    toMs,
    flags: computed(() => flagsOf(events.value).filter((flag) => concerns(flag, scenario.value))),
    bands: computed(() => bandsOf(points.value)),
    seconds: all,
    second: ref(null),
    cursorPoint: computed(() => pointUnder(cursorMs.value, all.value, place.value, planned.value)),
  }
}

/** The points of the selected step or scenario, or those of the whole run. */
function ofSelection(
  seconds: RunCharts['points'],
  place: RunCharts['place'],
  planned: RunCharts['planned'],
): RunCharts['points'] {
  const points = shallowRef(seconds.value)
  watch(
    [seconds, place],
    () => {
      const before = points.value
      points.value = place.value === null ? seconds.value : pointsOf(seconds.value, place.value, planned.value)
      if (points.value === before) triggerRef(points) // The array is the same, with more points in it.
    },
    { flush: 'sync' },
  )
  return points
}

function pointUnder(
  ms: number | null,
  seconds: readonly ChartPoint[],
  place: StepPlace | null,
  planned: Pick<RunView, 'plan'>,
): ChartPoint | null {
  const second = ms === null ? null : pointAt(seconds, ms)
  return second === null || place === null ? second : (pointsOf([second], place, planned)[0] ?? null)
}

/** The points of a step or a scenario, with its target rate. */
function pointsOf(seconds: readonly ChartPoint[], place: StepPlace, { plan }: Pick<RunView, 'plan'>): ChartPoint[] {
  const points = secondsOfStep(seconds, place)
  for (const point of points) point.target = targetAt(plan, point.atMs - HALF_SECOND_MS) ?? 0
  return points
}

/** Whether an event only says what the stripes of a chart show: that a load generator was late. */
export function isStriped(event: RunEvent): boolean {
  return event.kind === 'generator-problem' && isFrequent(event)
}

/** Whether to show an event. While a scenario is selected, the events of other scenarios are hidden. */
function concerns({ event: { detail } }: Flag, scenario: ScenarioView | null): boolean {
  return scenario === null || detail.scenario === undefined || detail.scenario === scenario.name
}

/**
 * Limits how often the charts of a long run are redrawn. A second that is narrower than a pixel shows nothing new, so
 * the charts wait until a full pixel has passed, but at most five seconds. The figures above the charts still change
 * every second.
 */
function throttled(
  all: RunCharts['points'],
  stepMs: () => number,
): { shown: Readonly<Ref<readonly ChartPoint[]>>; refresh: () => void } {
  const shown = shallowRef(all.value)
  let drawnMs = 0
  const refresh = (): void => {
    drawnMs = all.value.at(-1)?.atMs ?? 0
    shown.value = all.value
    triggerRef(shown)
  }
  watch(
    all,
    (points) => {
      const passed = (points.at(-1)?.atMs ?? 0) - drawnMs
      if (passed <= 0 || passed >= stepMs()) refresh()
    },
    { flush: 'sync' },
  )
  return { shown, refresh }
}

/** Returns the time that one pixel of a chart covers during a run. */
function msPerPixel(view: RunView, span: 'whole' | 'recent', zoom: TimeRange | null): number {
  const shownMs = span === 'recent' ? RECENT_MS : zoom === null ? (view.plannedMs ?? 0) : zoom.toMs - zoom.fromMs
  return Math.min(MAX_REDRAW_MS, shownMs / PIXELS)
}

/**
 * Returns both ends of the time axis. It covers the planned duration during a run, and the actual duration afterwards,
 * even if not all points have been loaded yet.
 */
function visibleRange(view: RunView, nowMs: number, span: 'whole' | 'recent', zoom: TimeRange | null): TimeRange {
  if (zoom !== null) return zoom
  if (span === 'recent') {
    const fromMs = Math.max(nowMs - RECENT_MS, 0)
    return { fromMs, toMs: fromMs + RECENT_MS }
  }
  if (view.run.endedAt !== null) {
    const wholeSecondsMs = Math.floor(view.elapsedMs / 1000) * 1000
    return { fromMs: 0, toMs: Math.max(nowMs, wholeSecondsMs, 2000) }
  }
  return { fromMs: 0, toMs: Math.max(view.plannedMs ?? nowMs * 1.25, nowMs, 10_000) }
}

/** An equal line keeps its array, so that it is drawn again only after a change of the users. */
function usersLine(
  points: RunCharts['points'],
  view: RunCharts['view'],
  scenario: () => string | undefined,
): RunCharts['users'] {
  return computed<[number, number][]>((before) => {
    const { run, scenarios } = view.value
    return reuseEqual(
      before,
      activeUsers(
        points.value,
        run.spec,
        scenario(),
        run.endedAt === null ? endedScenarios(scenarios) : scenarios,
        view.value,
      ),
    )
  })
}
