<script setup lang="ts">
import { computed } from 'vue'
import { countShort, timeTick } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import AxisLayer from './AxisLayer.vue'
import CanvasLayer from './CanvasLayer.vue'
import ChartSurface from './ChartSurface.vue'
import { fullestCell, heatCells, HEAT_STOPS } from '../../../shared/charts/heat-cells.ts'
import { heatPainter } from './heat-painter.ts'
import { heightOn, type LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { TIME_INSET, type PlotBox } from '../../../shared/charts/plot-box.ts'
import type { Painter } from './palette.ts'
import { PIXELS, useRunCharts } from './run-charts.ts'
import { timeTicks } from '../../../shared/ticks.ts'

/** A heat map of response times per second. The colour shows the number of responses, on a logarithmic scale. */
const props = defineProps<{ scale: LatencyScale }>()
const charts = useRunCharts()
const { t } = useText()

const times = computed(() => timeTicks(charts.fromMs.value, charts.toMs.value))
const cells = computed(() => heatCells(charts.inView.value, (charts.toMs.value - charts.fromMs.value) / PIXELS))
const peak = computed(() => Math.max(fullestCell(cells.value), 1))

/** Recomputed only when the data changes, because each new painter repaints the canvas. */
const paint = computed<Painter>(() => heatPainter(cells.value, props.scale, charts.fromMs.value, charts.toMs.value))
function levels(box: PlotBox) {
  return props.scale.ticks.map((ms) => ({
    y: box.top + box.height * (1 - heightOn(props.scale, ms)),
    label: timeTick(ms),
  }))
}
const legend = `linear-gradient(to top, ${HEAT_STOPS.map((stop) => `var(--${stop})`).join(', ')})`
</script>

<template>
  <ChartSurface :inset="TIME_INSET" :label="t('chart.heatLabel')">
    <template #default="{ width, height, box, xOf }">
      <AxisLayer :box="box" :width="width" :height="height" :times="times" :x-of="xOf" :levels="levels(box)" />
      <CanvasLayer :paint="paint" :width="width" :height="height" />
    </template>
    <template #labels="{ box }">
      <div
        v-if="cells.length > 0"
        class="legend"
        :style="{ left: `${box.left + box.width + 12}px`, bottom: `${TIME_INSET.bottom + 4}px` }"
        aria-hidden="true"
      >
        <i :style="{ background: legend }" />
        <span>{{ countShort(peak) }}</span>
        <span class="low">1</span>
      </div>
    </template>
  </ChartSurface>
</template>

<style scoped>
.legend {
  position: absolute;
  height: 66px;
  pointer-events: none;
  font-size: 11px;
  line-height: 12px;
  color: var(--text-3);
}
.legend i {
  position: absolute;
  inset: 0 auto 0 0;
  width: 8px;
  border-radius: 2px;
}
.legend span {
  position: absolute;
  left: 14px;
  top: 0;
}
.legend .low {
  top: auto;
  bottom: 0;
}
</style>
