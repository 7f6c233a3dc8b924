<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import { monitoredColumns } from '../../../../shared/charts/columns.ts'
import { pointAt, TIME_INSET, xWithin, type PlotBox } from '../../../../shared/charts/plot-box.ts'
import { seriesRange, type SeriesChart } from '../../../../shared/charts/series-charts.ts'
import { signedTicks } from '../../../../shared/ticks.ts'
import { elapsed } from '../../../../shared/format.ts'
import type { ChartPoint } from '../../../../shared/results/summary.ts'
import { monitoredIn, type MonitoredPoint } from '../../../../shared/results/views/monitored.ts'
import { seriesSource, seriesTick, seriesValue } from '../../../../shared/results/views/series-text.ts'
import ChartSurface from '../../charts/ChartSurface.vue'
import type { LinePlot } from '../../charts/line-plot.ts'
import LinePlotView from '../../charts/LinePlotView.vue'
import { MAX_COLUMNS, useRunCharts, type TimeRange } from '../../charts/run-charts.ts'
import { useInSight } from '../../composables/use-drawing.ts'
import { useText } from '../../locales/use-text.ts'

/** Series of the target over time. The legend takes the place of a tooltip, so all charts show a second at once. */
const props = defineProps<{
  chart: SeriesChart
  /** The time range of the finding that refers to this chart. */
  marked: TimeRange | null
  /** For lines that are not series of a monitor. */
  read?: (point: ChartPoint) => MonitoredPoint
}>()
const INSET = { ...TIME_INSET, top: 6 }
const COLOURS = ['p50', 'p95', 'p99']
const charts = useRunCharts()
const { t, language } = useText()
// A run can have 200 charts, each with the seconds of a day.
const isInSight = useInSight(useTemplateRef<HTMLElement>('figure'))
const hasFocus = ref(false)

const data = computed(() =>
  monitoredColumns(
    isInSight.value ? (props.read ? charts.allInView.value.map(props.read) : charts.allInView.value) : [],
    props.chart.lines.map(({ index }) => index),
    1000,
    MAX_COLUMNS,
  ),
)
const lines = computed(() =>
  props.chart.lines.map((line, i) => {
    const values = data.value.columns[line.index] ?? []
    const max = values.reduce<number>((found, value) => Math.max(found, value ?? found), -Infinity)
    return { ...line, values, max, colour: line.isLimit ? 'target' : (COLOURS[i] ?? 'accent') }
  }),
)
const plot = computed<LinePlot>(() => {
  const { min, max } = seriesRange(props.chart.unit, lines.value)
  return {
    inset: INSET,
    log: false,
    lines: lines.value.map(({ colour, isLimit }) =>
      isLimit ? { colour, width: 1, dash: [4, 4] } : { colour, width: 1.75 },
    ),
    fromMs: charts.fromMs.value,
    toMs: charts.toMs.value,
    yMin: min,
    yMax: max,
    yTicks: signedTicks(min, max, 3),
    yLabel: (value) => seriesTick(value, props.chart.unit),
    data: [data.value.x, ...lines.value.map(({ values }) => values)],
  }
})
/** The second under the crosshair, or the newest of a live run. Without one, the legend shows the highest values. */
const second = computed(() => {
  if (!isInSight.value) return null
  const atMs = charts.cursorMs.value ?? (charts.live.value && charts.zoom.value === null ? Infinity : null)
  return atMs === null ? null : pointAt(charts.seconds.value, atMs)
})

function valueOf({ index, max, isLimit }: (typeof lines.value)[number]): string {
  const shown = second.value === null ? max : monitoredIn(props.read?.(second.value) ?? second.value, index)
  // Packed seconds have seven exact digits.
  const value = seriesValue(shown && Number(shown.toPrecision(7)), props.chart.unit, language.value)
  return second.value !== null || isLimit || max === -Infinity ? value : t('monitored.max', { value })
}

function rangeStyle(box: PlotBox, { fromMs, toMs }: TimeRange): Record<string, string> {
  const xOf = (ms: number): number => xWithin(box, charts.fromMs.value, charts.toMs.value, ms)
  return {
    left: `${xOf(fromMs)}px`,
    width: `${xOf(toMs) - xOf(fromMs)}px`,
    top: `${box.top}px`,
    height: `${box.height}px`,
  }
}
</script>

<template>
  <figure ref="figure" data-testid="series-chart" @focusin="hasFocus = true" @focusout="hasFocus = false">
    <figcaption>
      <b class="truncate" :title="chart.title">{{ chart.title }}</b>
      <span class="dim truncate" :title="seriesSource(chart)">{{ seriesSource(chart) }}</span>
      <p
        :class="{ several: lines.length > 1 }"
        :aria-live="hasFocus && charts.cursorMs.value !== null ? 'polite' : 'off'"
        aria-atomic="true"
      >
        <span v-if="hasFocus && second" class="sr-only">{{ elapsed(second.atMs) }}</span>
        <span v-for="line in lines" :key="line.index">
          <i :class="{ limit: line.isLimit }" :style="{ color: `var(--${line.colour})` }" />
          {{ lines.length > 1 || line.name !== chart.title ? line.name : '' }} <b>{{ valueOf(line) }}</b>
        </span>
      </p>
    </figcaption>
    <ChartSurface class="plot" :inset="INSET" :label="`${chart.title}, ${seriesSource(chart)}`" no-tooltip>
      <template #default="{ width, height, box }">
        <div v-if="marked" class="marked" :style="rangeStyle(box, marked)" data-testid="finding-range" />
        <LinePlotView v-if="isInSight" :plot="plot" :width="width" :height="height" />
      </template>
    </ChartSurface>
  </figure>
</template>

<style scoped>
figure {
  position: relative;
  margin: 0;
  border-top: 1px solid var(--border);
}
figcaption {
  display: grid;
  grid-template-columns: fit-content(55%) minmax(0, 1fr) auto;
  gap: 0 8px;
  padding: 5px 20px 0 14px;
  font-size: 12px;
}
p {
  gap: 0 14px;
  color: var(--text-2);
  white-space: nowrap;
}
/* Fixed columns, so that nothing moves when the values change. */
.several {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(220px, 1fr));
  grid-column: 1 / -1;
}
b {
  font-weight: 600;
  color: var(--text);
}
i {
  display: inline-block;
  width: 12px;
  border-top: 2px solid;
  vertical-align: 3px;
}
.limit {
  border-top-style: dotted;
}
.plot {
  height: 96px;
}
.marked {
  position: absolute;
  background: color-mix(in srgb, var(--accent) 10%, transparent);
}
</style>
