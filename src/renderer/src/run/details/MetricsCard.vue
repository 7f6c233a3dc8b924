<script setup lang="ts">
import { computed } from 'vue'
import { asMonitored, metricCharts, type MeasuredPoint } from '../../../../shared/charts/metric-charts.ts'
import { elapsed } from '../../../../shared/format.ts'
import type { OwnMetric } from '../../../../shared/task/metric-types.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import SeriesChart from '../target/SeriesChart.vue'

/** The custom metrics of the whole run over time. */
const props = defineProps<{ metrics: readonly OwnMetric[] }>()
const { cursorPoint, scenario } = useRunCharts()
const { t } = useText()
const charts = computed(() => metricCharts(props.metrics))
const read = (point: MeasuredPoint) => asMonitored(point, props.metrics)
</script>

<template>
  <CardBox
    class="metrics"
    :title="t(scenario ? 'metrics.ofAllScenarios' : 'metrics.overTime')"
    :sub="cursorPoint ? elapsed(cursorPoint.atMs) : undefined"
    data-testid="metric-charts"
  >
    <SeriesChart v-for="chart in charts" :key="chart.key" :chart="chart" :marked="null" :read="read" />
  </CardBox>
</template>

<style scoped>
.metrics {
  flex: none;
}
</style>
