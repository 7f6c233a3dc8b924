<script setup lang="ts">
import { computed } from 'vue'
import type { LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { count } from '../../../shared/format.ts'
import { rateUnit } from '../../../shared/task/workload/steps.ts'
import HeatMap from '../charts/HeatMap.vue'
import LatencyChart from '../charts/LatencyChart.vue'
import RateChart from '../charts/RateChart.vue'
import RequestChart from '../charts/RequestChart.vue'
import { useRunCharts, useStepFilter } from '../charts/run-charts.ts'
import SegmentedControl from '../components/SegmentedControl.vue'
import { useText } from '../locales/use-text.ts'
import ChartCard from './ChartCard.vue'
import EventList from './EventList.vue'

/** The charts over time: the rates, the response times and the heat map. */
defineProps<{
  scale: LatencyScale
  thresholds: { label: string; ms: number }[]
  /** Whether the later points of the run are still being loaded. */
  isLoading: boolean
}>()
const charts = useRunCharts()
const { name: step, clear } = useStepFilter()
const { t } = useText()
/**
 * A step is measured in requests. The whole run or a scenario is measured in iterations if it has steps or a script.
 */
const unit = computed(() => {
  const { spec } = charts.view.value.run
  const scenario = spec.scenarios?.[charts.scenario.value?.name ?? '']
  if (step.value === null) return rateUnit(spec)
  return scenario !== undefined && (scenario.steps ?? spec.script) !== undefined ? 'iter/s' : 'req/s'
})
/** The highest number of virtual users, if it changes. */
const users = computed(() => {
  const plan = charts.planned.value.users
  return plan === undefined ? null : Math.max(...plan.map(([, each]) => each))
})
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
  <ChartCard class="rate" :title="t(unit === 'req/s' ? 'run.rate' : 'run.iterationRate')">
    <template #beside>
      <small>{{ unit }}</small>
      <small v-if="users !== null" class="truncate" data-testid="chart-users">{{
        t('chart.usersUpTo', { n: count(users) })
      }}</small>
      <small v-if="isLoading" role="status" data-testid="run-loading">{{ t('run.loadingRest') }}</small>
      <EventList v-else />
    </template>
    <template #right>
      <button v-if="step !== null" type="button" class="link" data-testid="all-steps" @click="clear">
        {{ t(charts.scenario.value === null ? 'run.allSteps' : 'scenarios.all') }}
      </button>
      <button v-if="charts.zoom.value" type="button" class="link" @click="charts.zoom.value = null">
        {{ t('run.resetZoom') }}
      </button>
      <SegmentedControl v-model="charts.span.value" :options="spans" :label="t('run.span')" />
    </template>
    <RateChart />
  </ChartCard>
  <ChartCard v-if="charts.showsRequests.value" class="requests" :title="t('run.rate')" :sub="t('chart.requestsSub')">
    <RequestChart />
  </ChartCard>
  <ChartCard class="latency" :title="t('run.latency')" :sub="t('run.latencySub')">
    <template #right>
      <SegmentedControl v-model="charts.scale.value" :options="scales" :label="t('run.scale')" />
    </template>
    <LatencyChart :scale="scale" :thresholds="thresholds" />
  </ChartCard>
  <ChartCard class="heat" :title="t('run.heat')" :sub="t('run.heatSub')"><HeatMap :scale="scale" /></ChartCard>
</template>

<style scoped>
.rate {
  flex: 1 1 212px;
}
.requests {
  flex: 1 1 150px;
  min-height: 124px;
}
/* Four charts do not fit into a low window, which scrolls instead. */
.rate:has(+ .requests),
.requests ~ :is(.latency, .heat) {
  min-height: 170px;
}
.latency {
  flex: 1 1 242px;
}
.heat {
  flex: 1 1 196px;
}
small {
  flex: none;
  font-size: 12px;
  color: var(--text-3);
}
</style>
