<script setup lang="ts">
import { computed } from 'vue'
import { planPoints } from '../../../shared/charts/plan-line.ts'
import type { PlotBox } from '../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import { shortTick } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import { useRunCharts } from './run-charts.ts'

/** The virtual users as a dotted line in the rate chart, with their own axis on its right. */
const props = defineProps<{ box: PlotBox; xOf: (ms: number) => number }>()
const { users, toMs } = useRunCharts()
const { t } = useText()
const top = computed(() => 1.25 * Math.max(1, ...users.value.map(([, count]) => count)))
const ticks = computed(() => linearTicks(top.value, 3).filter((tick) => tick > 0 && Number.isInteger(tick)))
const right = computed(() => props.box.left + props.box.width)
const yOf = (count: number): number => props.box.top + props.box.height * (1 - count / top.value)
</script>

<template>
  <g data-testid="chart-users">
    <polyline clip-path="url(#rate-clip)" :points="planPoints(users, xOf, yOf, toMs)" />
    <path :d="`M${right} ${box.top}v${box.height}`" />
    <text :x="right + 5" :y="box.top - 8">{{ t('chart.users') }}</text>
    <text v-for="tick in ticks" :key="tick" :x="right + 5" :y="yOf(tick) + 4">
      {{ shortTick(tick) }}
    </text>
  </g>
</template>

<style scoped>
polyline,
path {
  fill: none;
  stroke: var(--p95);
}
polyline {
  stroke-width: 1.5;
  stroke-dasharray: 1.5 3;
}
text {
  font-size: 11px;
  fill: var(--p95);
}
</style>
