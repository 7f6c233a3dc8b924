<script setup lang="ts">
import { computed } from 'vue'
import { requestLine } from '../../../shared/charts/columns.ts'
import { TIME_INSET } from '../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import { shortTick } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import ChartSurface from './ChartSurface.vue'
import type { LinePlot } from './line-plot.ts'
import LinePlotView from './LinePlotView.vue'
import { MAX_COLUMNS, useRunCharts } from './run-charts.ts'

/** The answered requests of each second, for a run whose iterations send several. */
const charts = useRunCharts()
const { t } = useText()

const plot = computed<LinePlot>(() => {
  const { points, spanMs } = charts.wide.requests.value
  const { x, responses, peak } = requestLine(points, spanMs, MAX_COLUMNS)
  return {
    inset: TIME_INSET,
    log: false,
    lines: [{ colour: 'accent', width: 1.75, fill: 0.26 }],
    fromMs: charts.fromMs.value,
    toMs: charts.toMs.value,
    yMin: 0,
    yMax: peak,
    yTicks: linearTicks(peak, 3),
    yLabel: shortTick,
    data: [x, responses],
  }
})
</script>

<template>
  <ChartSurface :inset="TIME_INSET" :label="t('chart.requestsLabel')" data-testid="chart-requests">
    <template #default="{ width, height }">
      <LinePlotView :plot="plot" :width="width" :height="height" />
    </template>
  </ChartSurface>
</template>
