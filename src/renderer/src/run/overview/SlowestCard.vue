<script setup lang="ts">
import { partKey } from '../../../../shared/compare/part-name.ts'
import type { Slowest } from '../../../../shared/overview/parts.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import { useCanChart } from '../common/use-can-chart.ts'

/** The slowest transactions of the whole run. Clicking a name charts it. */
defineProps<{ slowest: Slowest }>()
defineEmits<{ all: [] }>()
const { part, select } = useRunCharts()
const canChart = useCanChart()
const { t } = useText()
</script>

<template>
  <CardBox :title="slowest.title" data-testid="slowest-parts">
    <template #right>p95</template>
    <ol>
      <li v-for="row in slowest.rows" :key="row.key" :class="{ chosen: row.key === partKey(part) }">
        <button
          v-if="canChart(row.place)"
          type="button"
          class="name truncate"
          :title="row.name"
          :aria-pressed="row.key === partKey(part)"
          @click="select(row.key === partKey(part) ? null : row.place)"
        >
          {{ row.name }}
        </button>
        <span v-else class="name truncate" :title="row.name">{{ row.name }}</span>
        <small v-if="row.hasFailed" class="bad">{{ t('overview.errors', { share: row.errors }) }}</small>
        <b>{{ row.p95 }}</b>
        <span class="bar" aria-hidden="true"><i :style="{ width: `${Math.round(100 * row.share)}%` }" /></span>
      </li>
    </ol>
    <p>
      <span class="dim">{{ slowest.rows.length === 0 ? t('run.noAnswersYet') : slowest.more }}</span>
      <button type="button" class="link" @click="$emit('all')">{{ t('overview.allSteps') }}</button>
    </p>
  </CardBox>
</template>

<style scoped>
ol {
  display: flex;
  flex: 1;
  flex-direction: column;
  margin: 0;
  padding: 2px 14px 0;
  list-style: none;
}
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto auto;
  align-content: center;
  align-items: baseline;
  flex: 1 0 32px;
  max-height: 48px;
}
.name {
  border-radius: 3px;
  line-height: 24px;
}
button.name:hover,
.chosen .name {
  color: var(--accent);
}
small {
  margin-left: 8px;
  font-size: 12px;
}
b {
  grid-column: 3;
  margin-left: 10px;
  font-weight: 600;
}
.bar {
  grid-column: 1 / -1;
  height: 4px;
  border-radius: 2px;
  background: var(--grid);
}
.bar i {
  display: block;
  min-width: 3px;
  height: 100%;
  border-radius: 2px;
  background: var(--p95);
}
p {
  display: flex;
  justify-content: space-between;
  gap: 8px;
  padding: 2px 14px 6px;
  font-size: 12px;
  line-height: 24px;
}
</style>
