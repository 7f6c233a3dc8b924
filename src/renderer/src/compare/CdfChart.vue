<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import type { Cdf } from '../../../shared/charts/cdf.ts'
import { TIME_INSET } from '../../../shared/charts/plot-box.ts'
import { logTicks } from '../../../shared/ticks.ts'
import { timeTick } from '../../../shared/format.ts'
import LinePlotView from '../charts/LinePlotView.vue'
import type { LinePlot } from '../charts/line-plot.ts'
import { useElementSize } from '../composables/use-drawing.ts'
import { RUN_COLOURS } from '../../../shared/compare/run-colours.ts'

/**
 * The cumulative distribution of response times, one line per run. `colours` holds an index into `RUN_COLOURS` for each
 * line.
 */
const props = defineProps<{ cdf: Cdf; colours: readonly number[]; label: string }>()
const surface = useTemplateRef<HTMLElement>('surface')
const size = useElementSize(surface)
const TICKS = [0, 0.25, 0.5, 0.75, 0.9, 1]
const from = computed(() => props.cdf.x[0] ?? 1)
const to = computed(() => Math.max(props.cdf.x.at(-1) ?? 1, from.value * 1.1))
const plot = computed<LinePlot>(() => ({
  inset: { ...TIME_INSET, right: 24 },
  log: false,
  logX: { ticks: logTicks(from.value, to.value), label: timeTick },
  lines: props.colours.map((run) => ({ colour: RUN_COLOURS[run] ?? '', width: 1.75 })),
  fromMs: from.value,
  toMs: to.value,
  yMin: 0,
  yMax: 1,
  yTicks: TICKS,
  yLabel: (share) => `${String(Math.round(share * 100))}%`,
  data: [props.cdf.x, ...props.cdf.shares],
}))
</script>

<template>
  <div ref="surface" class="cdf" role="img" :aria-label="label">
    <LinePlotView v-if="size.width.value > 0" :plot="plot" :width="size.width.value" :height="size.height.value" />
  </div>
</template>

<style scoped>
.cdf {
  position: relative;
  height: 220px;
}
</style>
