<script setup lang="ts">
import { computed } from 'vue'
import { count, elapsed, latency } from '../../../shared/format.ts'
import { handledIn, responsesIn } from '../../../shared/results/counting/series/second-counts.ts'
import { useText } from '../locales/use-text.ts'
import { useRunCharts } from './run-charts.ts'

/** The visible seconds as a table, newest first. The number of rows is limited to keep the page fast. */
const MAX_ROWS = 600
const charts = useRunCharts()
const { t } = useText()
const whole = computed(() => charts.step.value === null)
const hasTarget = computed(() => whole.value || charts.scenario.value !== null)
const rows = computed(() => charts.inView.value.slice(-MAX_ROWS).reverse())
</script>

<template>
  <div class="scroll" tabindex="0" :aria-label="t('chart.asTable')">
    <table class="table">
      <thead>
        <tr>
          <th scope="col">{{ t('chart.time') }}</th>
          <th scope="col">{{ t('chart.targetRate') }}</th>
          <th scope="col">{{ t('chart.completed') }}</th>
          <th scope="col">{{ t('chart.failed') }}</th>
          <th scope="col">{{ t('chart.dropped') }}</th>
          <th v-if="charts.showsRequests.value" scope="col">{{ t('chart.responses') }}</th>
          <th scope="col">p50</th>
          <th scope="col">p95</th>
          <th scope="col">p99</th>
          <th scope="col">max</th>
          <th scope="col">{{ t('chart.serviceP99') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="point in rows" :key="point.atMs">
          <td>{{ elapsed(point.atMs) }}</td>
          <td>{{ hasTarget ? count(point.target) : '–' }}</td>
          <td>{{ count(handledIn(point)) }}</td>
          <td>{{ count(point.failed) }}</td>
          <td>{{ whole ? count(point.dropped) : '–' }}</td>
          <td v-if="charts.showsRequests.value">{{ count(responsesIn(point)) }}</td>
          <td>{{ latency(point.p50) }}</td>
          <td>{{ latency(point.p95) }}</td>
          <td>{{ latency(point.p99) }}</td>
          <td>{{ latency(point.max) }}</td>
          <td>{{ latency(point.serviceP99) }}</td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.scroll {
  flex: 1 1 0;
  min-height: 0;
  margin-top: 6px;
  overflow: auto;
  border-radius: 0 0 var(--radius-card) var(--radius-card);
}
thead {
  position: sticky;
  top: 0;
  background: var(--surface);
}
td {
  height: 22px;
}
</style>
