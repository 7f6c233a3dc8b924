<script setup lang="ts">
import { computed } from 'vue'
import { count, countShort, latency, percent, plainNumber, rateShort } from '../../../../shared/format.ts'
import { metricText } from '../../../../shared/results/views/metric-text.ts'
import type { MetricResult } from '../../../../shared/results/summary.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'

/** The metrics that a script has created, over the whole run: first those with percentiles, then single values. */
const props = defineProps<{ metrics: readonly MetricResult[] }>()
const { t } = useText()
const STATS = ['p50', 'p95', 'p99', 'max'] as const
const trends = computed(() => props.metrics.filter((metric) => metric.type === 'trend'))
const others = computed(() => props.metrics.filter((metric) => metric.type !== 'trend'))

/** The result, and the figures behind it. */
function valueOf(metric: (typeof others.value)[number]): [value: string, note: string] {
  switch (metric.type) {
    case 'counter':
      return [plainNumber(metric.count), `${rateShort(metric.perSecond)}/s`]
    case 'gauge':
      return [plainNumber(metric.value), `${plainNumber(metric.min)} – ${plainNumber(metric.max)}`]
    case 'rate':
      return [
        percent(metric.total === 0 ? null : metric.passed / metric.total),
        `${count(metric.passed)} / ${countShort(metric.total)}`,
      ]
  }
}
</script>

<template>
  <CardBox class="metrics" :title="t('run.metrics')" data-testid="metrics-card">
    <ScrolledTable class="scroll" :label="t('run.metrics')">
      <thead>
        <tr>
          <th scope="col">{{ t('run.metric') }}</th>
          <template v-if="trends.length > 0">
            <th v-for="name in STATS" :key="name" scope="col" :class="name">{{ name }}</th>
          </template>
          <th v-else scope="col">{{ t('run.metricValue') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="metric in trends" :key="metric.name" :title="`${metric.name}: ${metricText(metric)}`">
          <td class="name">{{ metric.name }}</td>
          <td v-for="name in STATS" :key="name" :class="name">
            {{ metric.unit === 'ms' ? latency(metric[name]) : plainNumber(metric[name]) }}
          </td>
        </tr>
        <tr v-for="metric in others" :key="metric.name" :title="`${metric.name}: ${metricText(metric)}`">
          <td class="name">{{ metric.name }}</td>
          <td :colspan="trends.length > 0 ? STATS.length : 1">
            <span class="dim">{{ valueOf(metric)[1] }}</span> <b>{{ valueOf(metric)[0] }}</b>
          </td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
.metrics {
  flex: none;
}
.scroll {
  max-height: 216px;
}
.name {
  width: 100%;
  max-width: 0;
  white-space: normal;
  overflow-wrap: anywhere;
}
b {
  margin-left: 6px;
  font-weight: 600;
}
@media (max-width: 1240px) and (min-width: 1001px) {
  .max {
    display: none;
  }
  .p99 {
    padding-right: 14px;
  }
}
</style>
