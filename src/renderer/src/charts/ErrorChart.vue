<script setup lang="ts">
import { computed } from 'vue'
import { errorBars, type ErrorBar, ERROR_FAMILIES } from '../../../shared/charts/error-bars.ts'
import { ERROR_INSET, plotBox, xWithin, type PlotBox } from '../../../shared/charts/plot-box.ts'
import { linearTicks, timeTicks } from '../../../shared/ticks.ts'
import { shortTick } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import AxisLayer from './AxisLayer.vue'
import CanvasLayer from './CanvasLayer.vue'
import ChartSurface from './ChartSurface.vue'
import type { Painter } from './palette.ts'
import { useRunCharts } from './run-charts.ts'

/**
 * Failures per second, stacked by error family. For a scenario only the total is known, which is drawn as one family.
 */
const ANY_ERROR = { kind: 'check', status: 0, message: '' } as const
const charts = useRunCharts()
const { t } = useText()

const times = computed(() => timeTicks(charts.fromMs.value, charts.toMs.value, 3))
const seconds = computed(() =>
  charts.scenario.value === null
    ? charts.allInView.value
    : charts.inView.value.map((point) => ({ ...point, errors: [{ ...ANY_ERROR, count: point.failed }] })),
)
const bars = computed(() =>
  errorBars(seconds.value, (charts.toMs.value - charts.fromMs.value) / 328, 1000, charts.wide.requests.value.spanMs),
)
const max = computed(() => Math.max(bars.value.reduce((most, { total }) => Math.max(most, total), 0) * 1.15, 2))

/** Recomputed only when the data changes, because each new painter repaints the canvas. */
const paint = computed<Painter>(() =>
  barPainter(bars.value, charts.fromMs.value, charts.toMs.value, max.value, charts.scenario.value !== null),
)
function levels(box: PlotBox) {
  return linearTicks(max.value, 2).map((value) => ({
    y: box.top + box.height * (1 - value / max.value),
    label: shortTick(value),
  }))
}

/** Paints the stacked bars. In the light theme a thin dark outline keeps pale colours visible. */
function barPainter(
  bars: readonly ErrorBar[],
  fromMs: number,
  toMs: number,
  max: number,
  isOneColour: boolean,
): Painter {
  return (ctx, palette, width, height) => {
    const box = plotBox(width, height, ERROR_INSET)
    ctx.strokeStyle = palette('bar-line')
    for (const bar of bars) {
      const x = xWithin(box, fromMs, toMs, bar.fromMs)
      const thick = Math.max(xWithin(box, fromMs, toMs, bar.toMs) - x - 1, 1)
      let foot = box.top + box.height
      for (const family of ERROR_FAMILIES) {
        const tall = (bar.perSecond[family] / max) * box.height
        if (tall <= 0) continue
        ctx.fillStyle = palette(isOneColour ? 'bad' : `err-${family}`)
        ctx.fillRect(x, foot - tall, thick, tall)
        if (family === 'timeout' && tall > 2) ctx.strokeRect(x + 0.5, foot - tall + 0.5, thick - 1, tall - 1)
        foot -= tall
      }
    }
  }
}
</script>

<template>
  <ChartSurface class="chart" :inset="ERROR_INSET" :label="t('chart.errorLabel')" plain>
    <template #default="{ width, height, box, xOf }">
      <AxisLayer :box="box" :width="width" :height="height" :times="times" :x-of="xOf" :levels="levels(box)" />
      <CanvasLayer :paint="paint" :width="width" :height="height" />
    </template>
  </ChartSurface>
</template>

<style scoped>
.chart {
  flex: none;
  height: 92px;
  margin: 2px 0 4px;
}
</style>
