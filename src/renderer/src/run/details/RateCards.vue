<script setup lang="ts">
import { computed } from 'vue'
import { spanText } from '../../../../shared/charts/chart-words.ts'
import RateChart from '../../charts/RateChart.vue'
import RequestChart from '../../charts/RequestChart.vue'
import { useRunCharts } from '../../charts/run-charts.ts'
import { unitOfSelection } from '../../charts/selected-part.ts'
import { useText } from '../../locales/use-text.ts'
import ChartCard from '../common/ChartCard.vue'

/** The rate over time, and that of the requests if an iteration sends several. */
const charts = useRunCharts()
const { t } = useText()
const withSpan = (sub: string, of: keyof typeof charts.wide): string =>
  [sub, spanText(charts.wide[of].value.spanMs, t)].filter(Boolean).join(' · ')
const heading = computed(() => {
  const { base, shown } = unitOfSelection(charts)
  const isTransaction = charts.part.value.transaction === true
  const unit = isTransaction ? `/${charts.period.value}` : shown
  return {
    title: t(isTransaction ? 'run.transactions' : base === 'req/s' ? 'run.rate' : 'run.iterationRate'),
    sub: charts.means.value === null ? withSpan(unit, 'iterations') : t('chart.movingMean', { unit }),
  }
})
</script>

<template>
  <ChartCard
    v-if="charts.showsRequests.value"
    class="rate"
    :title="t('run.rate')"
    :sub="withSpan(t('chart.requestsSub'), 'requests')"
  >
    <RequestChart />
  </ChartCard>
  <ChartCard class="rate" v-bind="heading"><RateChart /></ChartCard>
</template>

<style scoped>
.rate {
  height: 190px;
}
</style>
