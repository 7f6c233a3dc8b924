<script setup lang="ts">
import { computed } from 'vue'
import { latencyScale, type LatencyScale } from '../../../../shared/charts/latency-scale.ts'
import { latencyThresholds } from '../../../../shared/results/views/labels.ts'
import { hasEstimates } from '../../../../shared/charts/wide-points.ts'
import HeatMap from '../../charts/HeatMap.vue'
import LatencyChart from '../../charts/LatencyChart.vue'
import { useRunCharts } from '../../charts/run-charts.ts'
import { goalsOfSelection } from '../../charts/selected-part.ts'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import { reuseEqual } from '../../../../shared/reuse-equal.ts'
import ChartCard from '../common/ChartCard.vue'

/** The percentiles over time, and on request the heat map with the same scale. */
defineProps<{ withService: boolean; withHeat?: boolean }>()
const charts = useRunCharts()
const { t } = useText()
/** An equal result reuses the old one, so that the charts are redrawn only when a limit changes. */
const thresholds = computed<ReturnType<typeof latencyThresholds>>((before) =>
  reuseEqual(before, latencyThresholds(goalsOfSelection(charts), t)),
)
const scale = computed<LatencyScale>((before) => {
  const limits = thresholds.value.map(({ ms }) => ms)
  return reuseEqual(before, latencyScale(charts.points.value, charts.scale.value, limits))
})
const sub = computed(() =>
  [t('run.latencySub'), ...(hasEstimates(charts.wide.requests.value.points) ? [t('chart.estimated')] : [])].join(' · '),
)
const scales = computed(() => [
  { value: 'log' as const, label: t('run.log') },
  { value: 'linear' as const, label: t('run.linear') },
])
</script>

<template>
  <ChartCard class="latency" :title="t('run.latency')" :sub="sub">
    <template #right>
      <SegmentedControl v-model="charts.scale.value" :options="scales" :label="t('run.scale')" />
    </template>
    <LatencyChart :scale="scale" :thresholds="thresholds" :with-service="withService" />
  </ChartCard>
  <ChartCard v-if="withHeat" class="heat" :title="t('run.heat')" :sub="t('run.heatSub')">
    <HeatMap :scale="scale" />
  </ChartCard>
</template>

<style scoped>
.latency {
  height: 242px;
}
.heat {
  height: 196px;
}
</style>
