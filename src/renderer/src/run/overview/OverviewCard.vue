<script setup lang="ts">
import { computed } from 'vue'
import { isAnyWithin } from '../../../../shared/charts/bands.ts'
import type { GeneratorStatement } from '../../../../shared/overview/generator.ts'
import OverviewLanes from '../../charts/OverviewLanes.vue'
import { useRunCharts } from '../../charts/run-charts.ts'
import { useOverviewChart } from '../../charts/overview-chart.ts'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import ChartCard from '../common/ChartCard.vue'
import EventList from './EventList.vue'

/** The one chart of the first screen, with the controls that apply to all charts. */
const props = defineProps<{
  /** Whether the later points of the run are still being loaded. */
  isLoading: boolean
  generator: GeneratorStatement
}>()
const charts = useRunCharts()
const { t } = useText()
const range = computed(() => ({ fromMs: charts.fromMs.value, toMs: charts.toMs.value }))
const chart = useOverviewChart(charts)
const stripes = computed(() => {
  if (!isAnyWithin(charts.bands.value, range.value)) return ''
  const { state, text } = props.generator
  return state === 'kept-up' || state === 'unknown' ? t('result.generator.moments') : text
})
const spans = computed(() => [
  { value: 'whole' as const, label: t('run.whole') },
  { value: 'recent' as const, label: t('run.recent') },
])
</script>

<template>
  <ChartCard :title="t('overview.chart')" v-bind="chart.note === '' ? {} : { sub: chart.note }">
    <template #beside>
      <small v-if="isLoading" class="dim" role="status" data-testid="run-loading">{{ t('run.loadingRest') }}</small>
    </template>
    <template #right>
      <button
        v-if="charts.step.value !== null"
        type="button"
        class="link"
        data-testid="all-steps"
        @click="charts.select(null)"
      >
        {{ t(charts.scenario.value === null ? 'run.allSteps' : 'scenarios.all') }}
      </button>
      <button v-if="charts.zoom.value" type="button" class="link" @click="charts.zoom.value = null">
        {{ t('run.resetZoom') }}
      </button>
      <SegmentedControl v-model="charts.span.value" :options="spans" :label="t('run.span')" />
    </template>
    <OverviewLanes :chart="chart" />
    <template #below>
      <div class="below">
        <p v-if="stripes" data-testid="stripes-legend">
          <i class="stripes" role="img" :aria-label="t('overview.stripes')" />{{ stripes }}
        </p>
        <div class="list"><EventList v-if="!isLoading" /></div>
      </div>
    </template>
  </ChartCard>
</template>

<style scoped>
small {
  flex: none;
  font-size: 12px;
}
.below {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  align-items: center;
  column-gap: 16px;
  min-height: 28px;
  padding: 0 14px 4px;
  font-size: 12px;
  color: var(--text-2);
}
.list {
  display: flex;
  flex: 1 1 200px;
  align-items: center;
  min-width: 0;
  gap: 8px;
}
i {
  display: inline-block;
  width: 16px;
  height: 6px;
  margin-right: 6px;
  border-radius: 2px;
  background-color: color-mix(in srgb, var(--warn) 30%, transparent);
  vertical-align: 1px;
}
</style>
