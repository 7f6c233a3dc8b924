<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../locales/use-text.ts'
import ChartSurface from './ChartSurface.vue'
import LinePlotView from './LinePlotView.vue'
import { lastRate, maxCompleted, rateColumns } from '../../../shared/charts/columns.ts'
import type { LinePlot } from './line-plot.ts'
import { planPoints } from '../../../shared/charts/plan-line.ts'
import { RATE_INSET, type PlotBox } from '../../../shared/charts/plot-box.ts'
import { MAX_COLUMNS, useRunCharts } from './run-charts.ts'
import UsersLayer from './UsersLayer.vue'
import { rateAxis } from '../../../shared/results/counting/series/mean-rates.ts'

/** The achieved rate against the planned target rate (dashed), with failures at the bottom, and the virtual users. */
const charts = useRunCharts()
const { means, period } = charts
const wide = charts.wide.iterations
const { t } = useText()

const plan = computed(() => charts.planned.value.plan)
const axis = computed(() => {
  const planned = Math.max(0, ...plan.value.map(([, rate]) => rate))
  return rateAxis(Math.max(planned * 1.15, (means.value?.peak ?? maxCompleted(wide.value.points)) * 1.05), period.value)
})
/** The requests of a step are drawn as counted, also in the incomplete last second. */
const isStep = computed(() => charts.place.value?.step !== undefined)
const endMs = computed(() => (charts.live.value || isStep.value ? Infinity : charts.view.value.elapsedMs))
const plot = computed<LinePlot>(() => {
  const { x, columns } = means.value ?? rateColumns(wide.value.points, wide.value.spanMs, MAX_COLUMNS, endMs.value)
  return {
    inset: RATE_INSET,
    log: false,
    lines: [
      { colour: 'accent', width: 1.75, fill: 0.26 },
      { colour: 'bad', width: 1, fill: 0.8 },
    ],
    fromMs: charts.fromMs.value,
    toMs: charts.toMs.value,
    yMin: 0,
    yMax: axis.value.peak,
    yTicks: axis.value.ticks,
    yLabel: axis.value.label,
    data: [x, columns.achieved, columns.failed],
  }
})
const yOf = (box: PlotBox) => (rate: number) => box.top + box.height * (1 - rate / axis.value.peak)
const hasUsers = computed(() => charts.users.value.length > 0)
/** Room for the label of the achieved rate, and for the axis of the users, px. */
const [LABEL_PX, AXIS_PX] = [60, 29]
/** Moves a label that would cover the axis of the users to the right of it. */
function labelX({ left, width }: PlotBox, x: number): number {
  return hasUsers.value && x + LABEL_PX > left + width ? left + width + AXIS_PX : x
}
const last = computed(() =>
  means.value === null
    ? lastRate(wide.value.points, wide.value.spanMs, endMs.value)
    : { atMs: charts.nowMs.value, completed: means.value.columns.achieved.at(-1) ?? 0 },
)
const shown = computed(() => charts.nowMs.value >= charts.fromMs.value && charts.nowMs.value <= charts.toMs.value)
const endTarget = computed(() => plan.value.at(-1)?.[1] ?? null)
/** Positions the label of the achieved rate so that it overlaps neither the target label nor the time axis. */
function labelY(box: PlotBox): number {
  const y = yOf(box)(last.value?.completed ?? 0)
  const target = endTarget.value
  const atEnd = charts.nowMs.value >= charts.toMs.value - 1
  if (atEnd && target !== null && Math.abs(y - yOf(box)(target)) < 14) return yOf(box)(target) + 14
  return charts.live.value ? Math.min(y + 14, box.top + box.height - 8) : y
}
</script>

<template>
  <ChartSurface :inset="RATE_INSET" :label="t('chart.rateLabel')" flags data-testid="chart-rate">
    <template #default="{ width, height, box, xOf }">
      <LinePlotView :plot="plot" :width="width" :height="height" />
      <svg class="over" :width="width" :height="height" aria-hidden="true">
        <clipPath id="rate-clip">
          <rect :x="box.left" :y="box.top - 2" :width="box.width" :height="box.height + 4" />
        </clipPath>
        <polyline clip-path="url(#rate-clip)" :points="planPoints(plan, xOf, yOf(box), 0)" />
        <UsersLayer v-if="hasUsers" :box="box" :x-of="xOf" />
        <circle v-if="last && shown && charts.live.value" :cx="xOf(last.atMs)" :cy="yOf(box)(last.completed)" r="3.4" />
      </svg>
    </template>
    <template #labels="{ box, xOf }">
      <span
        v-if="endTarget !== null"
        class="end target"
        :style="{ left: `${box.left + box.width + 6}px`, top: `${yOf(box)(endTarget)}px` }"
      >
        {{ t('chart.target') }}
      </span>
      <span
        v-if="last && shown"
        class="end achieved"
        :style="{ left: `${labelX(box, xOf(last.atMs) + 8)}px`, top: `${labelY(box)}px` }"
      >
        {{ t('chart.achievedShort') }}
      </span>
    </template>
  </ChartSurface>
</template>

<style scoped>
.over {
  position: absolute;
  inset: 0;
  pointer-events: none;
}
polyline {
  fill: none;
  stroke: var(--target);
  stroke-width: 1.25;
  stroke-dasharray: 5 4;
  stroke-opacity: 0.8;
}
circle {
  fill: var(--accent);
  stroke: var(--surface);
  stroke-width: 1.5;
}
.end {
  position: absolute;
  transform: translateY(-50%);
  font-size: 11px;
  line-height: 14px;
  white-space: nowrap;
  pointer-events: none;
}
.target {
  color: var(--text-2);
}
.achieved {
  color: var(--accent);
  font-weight: 600;
}
</style>
