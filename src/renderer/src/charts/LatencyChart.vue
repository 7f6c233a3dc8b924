<script setup lang="ts">
import type uPlot from 'uplot'
import { computed } from 'vue'
import { latencyColumns, latencyDots, type Dot } from '../../../shared/charts/columns.ts'
import { heightOn, type LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { spread, TIME_INSET, type PlotBox } from '../../../shared/charts/plot-box.ts'
import { timeTick } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import ChartSurface from './ChartSurface.vue'
import type { LinePlot } from './line-plot.ts'
import LinePlotView from './LinePlotView.vue'
import { MAX_COLUMNS, useRunCharts } from './run-charts.ts'

/**
 * Response time percentiles per second. The thin dashed line is the service time, which does not include the wait
 * before sending.
 */
const props = defineProps<{ scale: LatencyScale; thresholds: { label: string; ms: number }[]; withService: boolean }>()
/** Radius up to which a dot is drawn as a square. */
const SMALLEST_ROUND_PX = 1
const charts = useRunCharts()
const { t } = useText()

const wide = charts.wide.requests
const columns = computed(() => latencyColumns(wide.value.points, wide.value.spanMs, MAX_COLUMNS))
const dots = computed(() => latencyDots(charts.inView.value, 1000, MAX_COLUMNS / 4))
const plot = computed<LinePlot>(() => ({
  inset: TIME_INSET,
  log: props.scale.log,
  lines: [
    { colour: 'p99', width: 1, dash: [3, 3] },
    { colour: 'p50', width: 1.5 },
    { colour: 'p95', width: 1.5 },
    { colour: 'p99', width: 1.75 },
  ],
  fromMs: charts.fromMs.value,
  toMs: charts.toMs.value,
  yMin: props.scale.min,
  yMax: props.scale.max,
  yTicks: props.scale.ticks,
  yLabel: timeTick,
  data: [
    columns.value.x,
    props.withService ? columns.value.columns.service : columns.value.x.map(() => null),
    columns.value.columns.p50,
    columns.value.columns.p95,
    columns.value.columns.p99,
  ],
  paint: dotPainter(dots.value),
}))
const yOf = (box: PlotBox, ms: number): number => box.top + box.height * (1 - heightOn(props.scale, ms))

function endLabels(box: PlotBox) {
  const last = wide.value.points.findLast((point) => point.p50 !== null)
  if (last === undefined || charts.nowMs.value > charts.toMs.value || charts.nowMs.value < charts.fromMs.value)
    return []
  const wanted = [
    { name: 'max', value: last.max, colour: 'text-3' },
    { name: 'p99', value: last.p99, colour: 'p99' },
    { name: 'p95', value: last.p95, colour: 'p95' },
    { name: 'p50', value: last.p50, colour: 'p50' },
    { name: t('chart.service'), value: props.withService ? last.serviceP99 : null, colour: 'text-3' },
  ]
  const labels = wanted.flatMap(({ name, value, colour }) =>
    value === null ? [] : [{ name, colour, y: yOf(box, value) }],
  )
  return spread(labels, 13, box.top + 4, box.top + box.height - 4)
}

/** Paints each second's maximum as a grey dot. Of the dots in the same pixel column, only the highest is drawn. */
function dotPainter(dots: readonly Dot[]): (plot: uPlot) => void {
  return (plot) => {
    const { ctx, bbox } = plot
    const style = getComputedStyle(plot.root)
    ctx.save()
    ctx.beginPath()
    ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height)
    ctx.clip()
    mark(plot, dots, style.getPropertyValue('--max'))
    ctx.restore()
  }
}

function mark(plot: uPlot, dots: readonly Dot[], colour: string): void {
  const { ctx } = plot
  const ratio = devicePixelRatio
  const top = new Map<number, number>()
  for (const dot of dots) {
    if (dot.max === null) continue
    const x = Math.round(plot.valToPos(dot.x, 'x', true) / (3 * ratio)) * 3 * ratio
    const y = plot.valToPos(dot.max, 'y', true)
    top.set(x, Math.min(top.get(x) ?? Infinity, y))
  }
  ctx.fillStyle = colour
  for (const [x, y] of top) fillDot(ctx, x, y, ratio)
}

/** Draws the smallest dots as squares. They look the same, and hundreds of circles take longer than all the lines. */
function fillDot(ctx: CanvasRenderingContext2D, x: number, y: number, radius: number): void {
  if (radius <= SMALLEST_ROUND_PX) {
    ctx.fillRect(Math.round(x - radius), Math.round(y - radius), Math.round(2 * radius), Math.round(2 * radius))
    return
  }
  ctx.beginPath()
  ctx.arc(x, y, radius, 0, 2 * Math.PI)
  ctx.fill()
}
</script>

<template>
  <ChartSurface :inset="TIME_INSET" :label="t('chart.latencyLabel')">
    <template #default="{ width, height }">
      <LinePlotView :plot="plot" :width="width" :height="height" />
    </template>
    <template #labels="{ box, xOf }">
      <div
        v-for="threshold in thresholds"
        :key="threshold.label"
        class="threshold"
        :style="{ left: `${box.left}px`, width: `${box.width}px`, top: `${yOf(box, threshold.ms)}px` }"
      >
        <span>{{ threshold.label }}</span>
      </div>
      <b
        v-for="label in endLabels(box)"
        :key="label.name"
        :style="{
          left: `${xOf(charts.nowMs.value) + 5}px`,
          top: `${label.y}px`,
          color: `color-mix(in srgb, var(--${label.colour}) var(--word), var(--text))`,
        }"
      >
        {{ label.name }}
      </b>
    </template>
  </ChartSurface>
</template>

<style scoped>
.threshold {
  position: absolute;
  height: 0;
  border-top: 1.5px dotted color-mix(in srgb, var(--bad) 75%, transparent);
  pointer-events: none;
}
.threshold span {
  position: absolute;
  left: 6px;
  bottom: 2px;
  padding: 0 3px;
  margin-left: -3px;
  border-radius: 3px;
  background: color-mix(in srgb, var(--surface) 72%, transparent);
  font-size: 11px;
  line-height: 14px;
  color: var(--bad);
  white-space: nowrap;
}
b {
  position: absolute;
  transform: translateY(-50%);
  padding: 0 2px;
  border-radius: 3px;
  background: var(--surface);
  font-size: 11px;
  line-height: 13px;
  font-weight: 600;
  white-space: nowrap;
  pointer-events: none;
}
</style>
