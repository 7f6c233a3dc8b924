<script setup lang="ts">
import { computed } from 'vue'
import { isAnyWithin } from '../../../shared/charts/bands.ts'
import { useText } from '../locales/use-text.ts'
import { useRunCharts } from './run-charts.ts'

/** The legend for the stripes that mark load generator problems in the charts. Shown only if stripes are in view. */
const charts = useRunCharts()
const { t } = useText()
const isNeeded = computed(() =>
  isAnyWithin(charts.bands.value, { fromMs: charts.fromMs.value, toMs: charts.toMs.value }),
)
</script>

<template>
  <p v-if="isNeeded" data-testid="stripes-legend"><i class="stripes" aria-hidden="true" />{{ t('chart.stripes') }}</p>
</template>

<style scoped>
p {
  margin: -2px 0 8px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
i {
  display: inline-block;
  width: 22px;
  height: 12px;
  margin-right: 8px;
  border: 1px solid var(--border-2);
  border-radius: 2px;
  vertical-align: -2px;
}
</style>
