<script setup lang="ts">
import { computed } from 'vue'
import type { LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { rateUnit } from '../../../shared/task/workload/steps.ts'
import HeatMap from '../charts/HeatMap.vue'
import LatencyChart from '../charts/LatencyChart.vue'
import RateChart from '../charts/RateChart.vue'
import RequestChart from '../charts/RequestChart.vue'
import { useRunCharts } from '../charts/run-charts.ts'
import SegmentedControl from '../components/SegmentedControl.vue'
import { useText } from '../locales/use-text.ts'
import ChartCard from './ChartCard.vue'
import EventList from './EventList.vue'

/** The charts over time: the rates, the response times, those in the slot, and the heat map. */
defineProps<{
  scale: LatencyScale
  thresholds: { label: string; ms: number }[]
  /** Whether the later points of the run are still being loaded. */
  isLoading: boolean
  /** Whether to show the charts of the rate and the response time, and whether to show the other two. */
  main: boolean
  details: boolean
}>()
const charts = useRunCharts()
const { step, part } = charts
const { t } = useText()
/**
 * A step is measured in requests. The whole run or a scenario is measured in iterations if it has steps or a script.
 */
const unit = computed(() => {
  const { spec } = charts.view.value.run
  const scenario = spec.scenarios?.[charts.scenario.value?.name ?? '']
  if (step.value === null) return rateUnit(spec)
  if (part.value.step !== undefined) return part.value.transaction ? '/s' : 'req/s'
  return scenario !== undefined && (scenario.steps ?? spec.script) !== undefined ? 'iter/s' : 'req/s'
})
const shownUnit = computed(() => unit.value.replace(/s$/, charts.period.value))
const RATE_TITLES = { 'req/s': 'run.rate', 'iter/s': 'run.iterationRate', '/s': 'run.transactions' } as const
const spans = computed(() => [
  { value: 'whole' as const, label: t('run.whole') },
  { value: 'recent' as const, label: t('run.recent') },
])
const scales = computed(() => [
  { value: 'log' as const, label: t('run.log') },
  { value: 'linear' as const, label: t('run.linear') },
])
</script>

<template>
  <ChartCard v-if="main" class="rate" :title="t(RATE_TITLES[unit])">
    <template #beside>
      <small>{{ charts.means.value === null ? shownUnit : t('chart.movingMean', { unit: shownUnit }) }}</small>
      <small v-if="isLoading" role="status" data-testid="run-loading">{{ t('run.loadingRest') }}</small>
    </template>
    <template #notes><EventList v-if="!isLoading" /></template>
    <template #right>
      <button v-if="step !== null" type="button" class="link" data-testid="all-steps" @click="charts.select(null)">
        {{ t(charts.scenario.value === null ? 'run.allSteps' : 'scenarios.all') }}
      </button>
      <button v-if="charts.zoom.value" type="button" class="link" @click="charts.zoom.value = null">
        {{ t('run.resetZoom') }}
      </button>
      <SegmentedControl v-model="charts.span.value" :options="spans" :label="t('run.span')" />
    </template>
    <RateChart />
  </ChartCard>
  <ChartCard
    v-if="details && charts.showsRequests.value"
    class="requests"
    :title="t('run.rate')"
    :sub="t('chart.requestsSub')"
  >
    <RequestChart />
  </ChartCard>
  <ChartCard v-if="main" class="latency" :title="t('run.latency')" :sub="t('run.latencySub')">
    <template #right>
      <SegmentedControl v-model="charts.scale.value" :options="scales" :label="t('run.scale')" />
    </template>
    <LatencyChart :scale="scale" :thresholds="thresholds" />
  </ChartCard>
  <slot />
  <ChartCard v-if="details" class="heat" :title="t('run.heat')" :sub="t('run.heatSub')"
    ><HeatMap :scale="scale"
  /></ChartCard>
</template>

<style scoped>
.rate {
  flex: 1 1 212px;
  min-height: 170px;
}
.requests {
  flex: 1 1 150px;
  min-height: 150px;
}
.latency {
  flex: 1 1 242px;
  min-height: 170px;
}
.heat {
  flex: 1 1 196px;
  min-height: 170px;
}
small {
  flex: none;
  font-size: 12px;
  color: var(--text-3);
}
</style>
